/** Removes from an output what differs between runs or may be reworded. Keys, types, enumerated values and counts stay. */
import { isObject, someText } from './differences.ts'

/** Fields for people, even where the value is one word; versions; hashes. */
const textKey =
  /^(Headline|Summary|Title|Detail|Text|Output|Label|Health|Reason|Cause|Command|Found|Advice|Error|Revision|.*Hash|@message)$/
const measuredKey = /Index$|^(ID|LastTerm|Term|LastContact|LTime|Size|Sum|TotalSize|Ahead|Milliseconds|RTT)$/

export function stable(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((each) => stable(each, key))
  if (isObject(value)) return mapValues(value, stable)
  if (typeof value === 'number') return measuredKey.test(key) ? '<number>' : value
  if (typeof value !== 'string' || value === '') return value
  if (/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:?\d\d)$/.test(value)) return '<time>'
  const isVersion = /^v?\d+\.\d+\.\d+(?![.\d])/.test(value)
  return textKey.test(key) || isVersion || /\s/.test(value) ? someText : value
}

/** Keys and types only, for an output that describes the machine or depends on timing. A list is described by its first element. */
export function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice(0, 1).map(shapeOf)
  if (isObject(value)) return mapValues(value, shapeOf)
  return value === null ? null : `<${typeof value}>`
}

function mapValues(value: Record<string, unknown>, map: (each: unknown, key: string) => unknown): unknown {
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, map(each, key)]))
}
