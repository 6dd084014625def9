/** Shell completion. Docker calls `__complete` with the typed words, and expects Cobra's format. The candidates come from the usage lines. */
import { composeCompletion } from '../proxy/docker-cli.ts'
import { commands, setupOptions, subcommands } from './command-table.ts'
import { hostNames, serviceNames } from './completion-names.ts'

/** The last line of the output tells the shell what else to offer. */
const directives = { files: ':0', nothing: ':4', directories: ':16' }

/** @param words follow `docker rollcall`. The last word is incomplete, and may be empty. */
export async function completion(words: readonly string[], environment: NodeJS.ProcessEnv): Promise<string> {
  const typed = words.slice(0, -1)
  let partial = words.at(-1) ?? ''
  if (typed[0] === 'compose') return composeCompletion(words.slice(1)).catch(() => directives.files)
  const [, option, value = ''] = /^(--[^=]+)=(.*)$/s.exec(partial) ?? []
  if (option !== undefined) {
    typed.push(option)
    partial = value
  }
  const found = await candidates(typed, partial.startsWith('-'), environment).catch(() => [])
  if (typeof found === 'string') return directives[found]
  return [...found.filter((each) => each.startsWith(partial)), directives.nothing].join('\n')
}

async function candidates(
  [command, ...words]: string[],
  wantsOption: boolean,
  environment: NodeJS.ProcessEnv,
): Promise<string[] | keyof typeof directives> {
  if (command === undefined) return Object.entries(commands).map(([name, [, summary]]) => `${name}\t${summary}`)
  const args = words.map((word) => (word === '-i' ? '--identity' : word))
  const actions = subcommands.get(command)
  if (actions && args.length === 0) return [...actions.keys()]
  const page = actions ? actions.get(args.shift() ?? '') : new Map(Object.entries(commands)).get(command)
  // A new host is not in the cluster yet.
  const usage = page?.[0].replace('[OPTIONS]', setupOptions).replace(/\[NAME=\]USER@.*/, '')
  if (usage === undefined) return []
  const optionPattern = /\[(--[\w-]+)(?: ([\w:]+))?\]/g
  const options = new Map([...usage.matchAll(optionPattern)].map(([, name = '', value]) => [name, value]))
  if (wantsOption) return [...options.keys(), '--help'].filter((name) => !args.includes(name))
  const operands = args.filter((word, at) => !word.startsWith('-') && !options.get(args[at - 1] ?? ''))
  const placeholders = usage.replace(optionPattern, '').match(/[A-Z]+/g) ?? []
  const repeated = usage.endsWith('...]') ? placeholders.at(-1) : undefined
  const expected = options.get(args.at(-1) ?? '') ?? placeholders[operands.length] ?? repeated
  if (args.at(-1) === '--witness') return []
  if (expected === 'json') return ['json', 'table']
  // The operands of these commands are not in the cluster.
  if (command === 'connect' && expected !== 'FILE') return []
  if (command === 'plan') return 'files'
  switch (expected) {
    case 'FILE':
      return 'files'
    case 'DIRECTORY':
      return 'directories'
    case 'HOST':
      return hostNames(environment).filter(isPlainName)
    case 'PROJECT':
      return [...(await serviceNames(environment)).keys()].filter(isPlainName)
    case 'SERVICE': {
      const [project = '', ...chosen] = operands
      const services = (await serviceNames(environment)).get(project) ?? []
      return services.filter((name) => isPlainName(name) && !chosen.includes(name))
    }
    default:
      return []
  }
}

/** Other users write these names, and Bash's completion expands the candidates. */
const isPlainName = (name: string): boolean => /^\w[\w.-]*$/.test(name)
