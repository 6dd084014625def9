/** Values in templates, with Go's rules for printing and truth. */

/** A Go struct is an object, a Go map is a Map; undefined is a missing key of a map. */
export type Value =
  undefined | null | boolean | number | string | readonly Value[] | ReadonlyMap<string, Value> | Struct
interface Struct {
  readonly [field: string]: Value
}

export type TemplateFunction = (...args: Value[]) => Value

export class BadTemplate extends Error {
  override name = 'BadTemplate'
}

/** False for false, 0, nil and empty values. */
export function isTruthy(value: Value): boolean {
  if (Array.isArray(value)) return value.length > 0
  return value instanceof Map ? value.size > 0 : Boolean(value)
}

/** Formats like Go's `%v`. */
export function valueText(value: Value): string {
  if (value === undefined) return '<no value>'
  if (value === null) return '<nil>'
  if (typeof value !== 'object') return String(value)
  if (Array.isArray(value)) return `[${value.map(valueText).join(' ')}]`
  if (value instanceof Map) {
    const entries = [...value].sort(([one], [other]) => (one < other ? -1 : 1))
    return `map[${entries.map(([key, item]) => `${key}:${valueText(item)}`).join(' ')}]`
  }
  return `{${Object.values(value).map(valueText).join(' ')}}`
}
