/** Declares flags with types. The compiler infers the names and types of the values from a table of flags. */
import type { Flag, ParsedFlags } from './flags.ts'

export interface TypedFlag<Name extends string = string, Value = unknown> extends Flag {
  name: Name
  /** Converts the texts of all occurrences on the command line to the value. */
  read: (texts: readonly string[]) => Value
}

/** The values of a table of flags, by flag name. */
export type FlagValues<Table extends readonly TypedFlag[]> = {
  readonly [Row in Table[number] as Row['name']]: ReturnType<Row['read']>
}

export interface GivenFlags<Values> {
  /** The value of each flag, with defaults applied. */
  flags: Values
  /** Whether the flag is on the command line, even with an empty or default value. */
  isGiven: (name: keyof Values) => boolean
}

/** A flag without an argument, or with `=true` or `=false`. The last occurrence counts. */
export function booleanFlag<Name extends string>(
  name: Name,
  help: string,
  options = { default: false },
): TypedFlag<Name, boolean> {
  const read = (texts: readonly string[]) => (texts.length === 0 ? options.default : texts.at(-1) === 'true')
  return { name, takes: 'nothing', help, read }
}

/** A flag with an argument. The last occurrence counts. Without a default, an absent flag is undefined. */
export function stringFlag<Name extends string, Default extends string | undefined = undefined>(
  name: Name,
  placeholder: string,
  help: string,
  options?: { default: Default },
): TypedFlag<Name, string | NoInfer<Default>> {
  return {
    name,
    takes: 'value',
    value: placeholder,
    help,
    read: (texts) => texts.at(-1) ?? (options?.default as Default),
  }
}

/** A flag that may be repeated. */
export function listFlag<Name extends string>(
  name: Name,
  placeholder: string,
  help: string,
): TypedFlag<Name, string[]> {
  return { name, takes: 'value', value: placeholder, help, read: (texts) => [...texts] }
}

/** Converts the result of `parseFlags`. Ignores flags that are not in the table. */
export function readFlags<Table extends readonly TypedFlag[]>(
  table: Table,
  values: ParsedFlags['values'],
): GivenFlags<FlagValues<Table>> {
  const textsOf = (flag: PropertyKey) => values.filter(({ name }) => name === flag).map(({ value }) => value)
  const flags = Object.fromEntries(table.map(({ name, read }) => [name, read(textsOf(name))])) as FlagValues<Table>
  return { flags, isGiven: (name) => textsOf(name).length > 0 }
}
