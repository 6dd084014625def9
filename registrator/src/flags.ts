/** Adapts the registry's parser of Go's flag syntax: adds `-h`, and removes the quotes that a list in a Compose file leaves in a value. */
import { parseFlags, unknownFlag } from 'registry/flags'
import { typedText } from 'registry/typed-values'

export interface Flag {
  name: string
  /** Name of the value in the help; undefined: a switch. */
  value?: string
}

/** The first argument that is no flag ends the flags, unless they may be `interspersed` with other arguments. */
export function readFlags(
  table: readonly Flag[],
  args: readonly string[],
  { interspersed = false } = {},
): { values: Map<string, string>; rest: string[]; errors: string[] } {
  const flags = [...table, { name: 'h' }].map(
    ({ name, value }: Flag) => ({ name, takes: value === undefined ? 'nothing' : 'value', help: '' }) as const,
  )
  const { values, args: rest, errors } = parseFlags(args, flags, () => !interspersed)
  const late = rest.slice(1).filter((arg) => arg.startsWith('-'))
  for (const option of late)
    errors.push(
      interspersed
        ? unknownFlag(option.replace(/^-+|=.*/g, ''), flags)
        : `option ${option} must come before "${rest[0]}"`,
    )
  return {
    values: new Map(values.map(({ name, value }) => [name === 'h' ? 'help' : name, typedText(value)])),
    rest: rest.filter((arg) => !late.includes(arg)),
    errors,
  }
}
