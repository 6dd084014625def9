/** Applies the filters of a list request to an entry that comes from a record instead of an engine. Pure. */
import type { Labels } from '../engines/docker-shapes.ts'
import { parseFilters } from '../engines/filters.ts'

interface Entry {
  id: string
  names: readonly string[]
  labels: Labels
}

/** An entry never matches a filter that needs facts from its engine, such as `status`. */
export function matchesFilters(query: string, { id, names, labels }: Entry): boolean {
  const hasLabel = (filter: string): boolean =>
    Object.entries(labels).some(([name, value]) => filter === name || filter === `${name}=${value}`)
  return Object.entries(parseFilters(query)).every(([kind, values = []]) => {
    if (kind === 'label') return values.every(hasLabel)
    if (kind === 'id') return values.some((value) => id.startsWith(value))
    return kind === 'name' && values.some((value) => names.some((name) => name.includes(value.replace(/^\^|\$$/g, ''))))
  })
}
