export interface Flag {
  name: string
  takes: 'nothing' | 'value'
  value?: string
  oneOf?: readonly string[]
  help: string
}
export interface ParsedFlags {
  values: {
    name: string
    value: string
  }[]
  args: string[]
  errors: string[]
}
export declare function parseFlags(
  args: readonly string[],
  flags: readonly Flag[],
  isText?: (position: number) => boolean,
): ParsedFlags
export declare function unknownFlag(name: string, flags: readonly Flag[]): string
export declare function flagsHelp(flags: readonly Flag[]): string
export declare function wrap(text: string, width: number, indent: string): string
