export interface ComposeArguments {
  /** As they were typed. */
  words: readonly string[]
  /** The options before the command that select the project, ready for `docker compose config`. */
  projectOptions: string[]
  /** '' if there is none. */
  command: string
  /** The number of words up to and including the command. */
  commandEnd: number
  /** The values of each option, by its long name. A switch has the value `true` unless it is given a value. */
  options: Map<string, string[]>
  /** The words after the command that are not options. For `run`, only the service. */
  operands: string[]
}

const globalNames: Record<string, string> = { f: 'file', p: 'project-name', h: 'help' }
const commandNames: Record<string, string> = {
  d: 'detach',
  t: 'timeout',
  s: 'signal',
  m: 'memory',
  w: 'watch',
  h: 'help',
}
const runNames: Record<string, string> = {
  d: 'detach',
  e: 'env',
  l: 'label',
  p: 'publish',
  u: 'user',
  v: 'volume',
  w: 'workdir',
}
const projectOptionNames = ['file', 'project-name', 'project-directory', 'env-file', 'profile', 'compatibility']
const optionsWithValue = new Set(
  `file project-name project-directory env-file profile ansi parallel progress
   attach no-attach exit-code-from pull scale timeout wait-timeout rmi signal policy
   cap-add cap-drop entrypoint env env-from-file label name publish user volume workdir
   build-arg builder memory provenance sbom ssh format`.split(/\s+/),
)

export function parseComposeArguments(args: readonly string[]): ComposeArguments {
  const parsed: ComposeArguments = {
    words: args,
    projectOptions: [],
    command: '',
    commandEnd: 0,
    options: new Map(),
    operands: [],
  }
  const rest = [...args]
  const add = (name: string, attached: string | undefined): void => {
    const value = attached ?? (optionsWithValue.has(name) ? (rest.shift() ?? '') : 'true')
    parsed.options.getOrInsert(name, []).push(value)
    if (projectOptionNames.includes(name)) parsed.projectOptions.push(`--${name}=${value}`)
  }
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, long, attached] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? []
    if (long !== undefined) add(long, attached)
    else if (/^-[^-]/.test(word)) addShortOptions(word, shortNames(parsed.command), add)
    else if (word === '--') continue
    else if (parsed.command === '') Object.assign(parsed, { command: word, commandEnd: args.length - rest.length })
    else parsed.operands.push(word)
    // The remaining words are the container's command.
    if (['run', 'exec'].includes(parsed.command) && parsed.operands.length > 0) break
  }
  return parsed
}

function shortNames(command: string): Record<string, string> {
  if (command === '') return globalNames
  if (command === 'run' || command === 'exec') return runNames
  return command === 'rm' ? { h: 'help' } : commandNames
}

/** One word can hold several switches, followed by one option with its value: `-dt5`. */
function addShortOptions(
  word: string,
  names: Record<string, string>,
  add: (name: string, value: string | undefined) => void,
): void {
  for (let at = 1; at < word.length; at++) {
    const name = names[word.charAt(at)] ?? word.charAt(at)
    const hasValue = optionsWithValue.has(name)
    add(name, (hasValue && word.slice(at + 1).replace(/^=/, '')) || undefined)
    if (hasValue) return
  }
}

export const isSet = ({ options }: ComposeArguments, name: string): boolean =>
  /^(true|1|t)$/i.test(options.get(name)?.at(-1) ?? '')

/** From Compose 5.7.2, `up --wait` attaches to the containers, and stops them on Ctrl-C. Earlier releases detach even with `--detach=false`. */
export function detachedIfWaiting(args: readonly string[]): string[] {
  const parsed = parseComposeArguments(args)
  if (parsed.command !== 'up' || !isSet(parsed, 'wait')) return [...args]
  const rest = args.slice(parsed.commandEnd).filter((word) => !/^(-d|--detach)(=|$)/.test(word))
  return [...args.slice(0, parsed.commandEnd), '--detach', ...rest]
}

/** The replica counts that `--scale web=3` or `scale web=3` ask for. */
export function requestedScales({ command, options, operands }: ComposeArguments): [service: string, count: number][] {
  return (command === 'scale' ? operands : (options.get('scale') ?? [])).flatMap((word) => {
    const [, service, count] = /^(.+)=(\d+)$/.exec(word) ?? []
    return service === undefined ? [] : [[service, Number(count)]]
  })
}

export const creatingCommands = ['up', 'create', 'run', 'scale', 'watch']
