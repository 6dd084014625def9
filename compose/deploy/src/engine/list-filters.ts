/** Applies the filters of a list request to an entry that comes from a record instead of an engine. Pure. */

import { parseFilters } from 'rollcall-core/engine/filters'
import type { Labels } from 'rollcall-core/model/docker-shapes'

interface Entry {
  id: string
  names: readonly string[]
  labels: Labels
  /** The values that match further filters, by the name of the filter. */
  facts?: Record<string, string[]>
}

/** An entry never matches a filter that needs facts from its engine, such as `status`. */
export function matchesFilters(query: string, { id, names, labels, facts }: Entry): boolean {
  const hasLabel = (filter: string): boolean =>
    Object.entries(labels).some(([name, value]) => filter === name || filter === `${name}=${value}`)
  return Object.entries(parseFilters(query)).every(([kind, values = []]) => {
    if (values.length === 0) return true
    if (kind === 'label') return values.every(hasLabel)
    if (kind === 'id') return values.some((value) => id.startsWith(value))
    if (kind === 'name') return values.some((value) => names.some((name) => matchesName(name, value)))
    return values.some((value) => facts?.[kind]?.includes(value))
  })
}

/** Docker ignores an invalid pattern. */
function matchesName(name: string, pattern: string): boolean {
  try {
    return [name, name.replace(/^\//, '')].some((each) => new RegExp(pattern).test(each))
  } catch {
    return false
  }
}
