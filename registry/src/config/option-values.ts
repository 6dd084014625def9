/** The values of options from flags and files before validation, by key, and how they are merged. */
import type { AgentOption } from './option-table.ts'

export type OptionValue = boolean | number | string | string[] | Record<string, string>
export type OptionValues = Map<string, OptionValue>

/** Lists from flags come before those from files, as in Consul. */
export function mergedValue(later: OptionValue, earlier: OptionValue | undefined): OptionValue {
  if (Array.isArray(later) && Array.isArray(earlier)) return [...later, ...earlier]
  if (isMap(later) && isMap(earlier)) return { ...earlier, ...later }
  return later
}
export const isMap = (value: unknown): value is Record<string, string> =>
  value !== null && typeof value === 'object' && !Array.isArray(value)

/** As in Go, a null in a list of strings or in a map of strings is an empty string. */
export function nullsAsEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => item ?? '')
  return isMap(value) ? Object.fromEntries(Object.entries(value).map(([name, item]) => [name, item ?? ''])) : value
}

/** Adds the value of one flag. */
export function setFromFlag(values: OptionValues, option: AgentOption, text: string, errors: string[]): void {
  const before = values.get(option.key)
  switch (option.kind) {
    case 'list':
      values.set(option.key, [...((before as string[] | undefined) ?? []), text])
      return
    case 'map': {
      const colon = text.indexOf(':')
      if (colon < 1) errors.push(`-${option.flag}: expected key:value, received "${text}"`)
      else {
        const pair = { [text.slice(0, colon)]: text.slice(colon + 1) }
        values.set(option.key, { ...((before as Record<string, string> | undefined) ?? {}), ...pair })
      }
      return
    }
    case 'boolean':
      values.set(option.key, text === 'true')
      return
    case 'number':
    case 'port':
      if (/^-?\d+$/.test(text)) values.set(option.key, Number(text))
      else errors.push(`-${option.flag}: expected an integer, received "${text}"`)
      return
    default:
      values.set(option.key, text)
  }
}
