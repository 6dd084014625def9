/** The words behind the name of a command: its flags with their values, and its arguments. */
import { connectionFlags } from '../client/node/connection-flags.ts'
import { type ParsedFlags, parseFlags } from '../formats/flags.ts'
import { booleanFlag, stringFlag, type TypedFlag } from '../formats/typed-flags.ts'
import type { Command, Invocation } from './command.ts'

/** All flags of a command, including the connection flags. */
export const flagsOf = ({ flags, offline }: Command): readonly TypedFlag[] => [
  ...flags,
  ...(offline ? [] : connectionFlags),
]

/** As `consul`, options end at the first argument, as in Go: words Consul ignores or refuses must change nothing. */
export function parseArgs(
  command: Command,
  words: readonly string[],
  calledAs: Invocation['calledAs'] = 'registry',
): ParsedFlags {
  // Idle flags count only when typed exactly: they are not suggested for a mistyped flag.
  const idle = [...(command.idleFlags ?? []), ...(command.offline ? [] : enterpriseFlags)].filter(({ name }) =>
    words.some((word) => word.replace(/^--?|=.*$/gs, '') === name),
  )
  const isText = calledAs === 'consul' ? () => true : textPositions(command)
  const parsed = parseFlags(words, [...idle, ...flagsOf(command), ...helpFlags], isText)
  const isIdle = ({ name }: { name: string }) => idle.some((flag) => flag.name === name)
  for (const { name, value } of parsed.values) {
    if (enterpriseFlags.some((flag) => flag.name === name) && value !== '' && value !== 'default') {
      parsed.errors.push(
        `-${name}: expected "default" or an empty value, received "${value}"; ${name}s are a Consul Enterprise feature`,
      )
    }
  }
  return { ...parsed, values: parsed.values.filter((given) => !isIdle(given)) }
}

const enterpriseFlags = [stringFlag('namespace', 'value', ''), stringFlag('partition', 'value', '')]

const helpFlags = [booleanFlag('help', 'Show this help.'), booleanFlag('h', 'Show this help.')]

export const asksForHelp = ({ values }: ParsedFlags): boolean =>
  values.some(({ name }) => helpFlags.some((flag) => flag.name === name))

/** Whether the command runs a program, whose options are not its own. */
export const runsProgram = ({ usage }: Command): boolean => usage.includes('…')

/** The positions at which an argument may be any text: the value of a key, and a program with its options. */
export function textPositions(command: Command): (position: number) => boolean {
  const [, names = ''] = command.usage.split('[options] ')
  const at = names.split(' ').findIndex((name) => /DATA|…/.test(name))
  return (position) => at !== -1 && (runsProgram(command) ? position >= at : position === at)
}
