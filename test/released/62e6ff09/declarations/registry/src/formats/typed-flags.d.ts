import type { Flag, ParsedFlags } from './flags.js'
export interface TypedFlag<Name extends string = string, Value = unknown> extends Flag {
  name: Name
  read: (texts: readonly string[]) => Value
}
export type FlagValues<Table extends readonly TypedFlag[]> = {
  readonly [Row in Table[number] as Row['name']]: ReturnType<Row['read']>
}
export interface GivenFlags<Values> {
  flags: Values
  isGiven: (name: keyof Values) => boolean
}
export declare function booleanFlag<Name extends string>(
  name: Name,
  help: string,
  options?: {
    default: boolean
  },
): TypedFlag<Name, boolean>
export declare function stringFlag<Name extends string, Default extends string | undefined = undefined>(
  name: Name,
  placeholder: string,
  help: string,
  options?: {
    default: Default
  },
): TypedFlag<Name, string | NoInfer<Default>>
export declare function listFlag<Name extends string>(
  name: Name,
  placeholder: string,
  help: string,
): TypedFlag<Name, string[]>
export declare function readFlags<Table extends readonly TypedFlag[]>(
  table: Table,
  values: ParsedFlags['values'],
): GivenFlags<FlagValues<Table>>
