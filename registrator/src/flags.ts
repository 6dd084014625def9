/** The flag syntax of all commands, as in Go's `flag` package: `-x v`, `-x=v`, the same with `--x`, and switches (`-x`, `-x=false`). */
import { typedText, typedTruth } from 'registry/typed-values'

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
  const values = new Map<string, string>()
  const errors: string[] = []
  const rest: string[] = []
  let at = 0
  for (; at < args.length; at++) {
    const arg = args[at] as string
    const [, name, attached] = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(arg) ?? []
    if (name === undefined && (!interspersed || arg === '--')) break
    const flag = table.find((candidate) => candidate.name === (name === 'h' ? 'help' : name))
    if (name === undefined) rest.push(arg)
    else if (flag === undefined) errors.push(`unknown option ${arg.split('=')[0]}`)
    else if (flag.value === undefined) {
      const { value, mistake: error } = typedTruth(attached ?? 'true')
      if (error !== undefined) errors.push(`-${name} ${error}`)
      values.set(flag.name, String(value))
    } else if (attached !== undefined) values.set(name, typedText(attached))
    else if (at + 1 < args.length) values.set(name, typedText(args[++at] as string))
    else errors.push(`-${name} requires a value: ${flag.value}`)
  }
  rest.push(...args.slice(args[at] === '--' ? at + 1 : at))
  const late = rest.slice(1).filter((arg) => arg.startsWith('-'))
  for (const option of late) errors.push(`option ${option} must come before "${rest[0]}"`)
  return { values, rest: rest.filter((arg) => !late.includes(arg)), errors }
}
