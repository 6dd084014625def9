/** Parses the plugin's arguments. */
import { PluginError } from 'rollcall-core/model/errors'
import { type Command, commands } from './command-table.ts'

interface CommandLine {
  command: Command | 'docker-cli-plugin-metadata' | undefined
  args: string[]
  help: boolean
  /** Docker's option `--config`. */
  config: string | undefined
}

/** Exits with status 2. */
export class UsageError extends PluginError {
  readonly isUsageError = true

  constructor(message: string) {
    super(400, `${message}. See "docker rollcall --help"`)
  }
}

const isHelp = (word = ''): boolean => /^(-h|--help|help)$/.test(word)

export function parseCommandLine(words: readonly string[]): CommandLine {
  const rest = [...words]
  let config: string | undefined
  while (rest[0]?.startsWith('-') && !isHelp(rest[0]) && rest[0] !== '--version') {
    const [, option = '', inline] = /^(--[^=]*|-.?)=?(.+)?$/s.exec(rest.shift() ?? '') ?? []
    const hasValue = /^(-[cHl]|--(config|context|host|log-level|tls(cacert|cert|key)))$/.test(option)
    if (!hasValue && !/^(-D|--debug|--tls|--tlsverify)$/.test(option))
      throw new UsageError(`unknown option "${option}"`)
    const value = hasValue ? (inline ?? rest.shift()) : undefined
    if (option === '--config') config = value
  }
  let help = false
  while (rest[0] === 'rollcall' || isHelp(rest[0])) help = rest.shift() !== 'rollcall' || help
  const [word, ...args] = rest
  const command = (word === '--version' ? 'version' : word) as CommandLine['command']
  if (command === undefined) return { command, args, help: true, config }
  if (command !== 'docker-cli-plugin-metadata' && !Object.hasOwn(commands, command))
    throw new UsageError(
      `unknown command "${command}"${/^(up|down|ps|logs|exec|run)$/.test(command) ? `; use "docker rollcall compose ${command}"` : ''}`,
    )
  // Compose has its own help.
  help ||= command !== 'compose' && args.some((each) => each === '-h' || each === '--help')
  if (!help && command === 'host' && args[0] === 'ls') {
    if (args.length > 1) throw new UsageError('host ls takes no arguments')
    return { command: 'hosts', args: [], help, config }
  }
  if (!help && /^(disconnect|hosts|serve|version)$/.test(command) && args.length > 0)
    throw new UsageError(`${command} takes no arguments`)
  if (!help && command === 'forget' && args.length === 0) throw new UsageError('forget requires a project')
  return { command, args, help, config }
}

interface ParsedOperands {
  operands: string[]
  flags: Set<string>
  /** The last value of each option. */
  values: Partial<Record<string, string>>
  /** All values of each option. */
  lists: Partial<Record<string, string[]>>
}

/** Separates a command's operands from its options. `-y` is short for `--yes`. @param valued the options that have a value */
export function parseOperands(
  command: Command,
  args: readonly string[],
  known: readonly string[] = ['yes'],
  valued: readonly string[] = [],
): ParsedOperands {
  const operands: string[] = []
  const flags = new Set<string>()
  const values: Record<string, string> = Object.create(null)
  const lists: Record<string, string[]> = Object.create(null)
  const rest = [...args]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name = '', inline] = /^--([^=]+)(?:=(.*))?$/s.exec(word === '-y' ? '--yes' : word) ?? []
    if (!word.startsWith('-')) operands.push(word)
    else if (known.includes(name) && inline === undefined) flags.add(name)
    else if (!valued.includes(name)) throw new UsageError(`${command} has no option "${word}"`)
    else {
      values[name] = inline ?? rest.shift() ?? ''
      lists[name] = [...(lists[name] ?? []), values[name]]
    }
    if (values[name] === '' || values[name]?.startsWith('--'))
      throw new UsageError(`the option --${name} requires a value`)
  }
  return { operands, flags, values, lists }
}
