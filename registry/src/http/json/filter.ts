/** `?filter=`: a boolean expression over the rows of an answer in Consul's spelling. */
import type { FilterSchema, RowFilter } from '../../formats/filter-comparison.ts'
import { parseFilter } from '../../formats/filter-expression.ts'

const prepared = new WeakMap<URLSearchParams, { shape: FilterSchema; filter: RowFilter | undefined }>()

/**
 * Validates the filter, and keeps the result for the next `filterOf`, because large regular expressions are slow to compile.
 * Do not call this before a wait: a compiled filter can take megabytes.
 * @throws as `filterOf`
 */
export function prepareFilter(query: URLSearchParams, shape: FilterSchema): void {
  if (query.has('filter')) prepared.set(query, { shape, filter: filterOf(query, shape) })
}

/**
 * Undefined when the request has no filter.
 * @throws Refused with Consul's text: it answers 500 to an invalid expression
 */
export function filterOf(query: URLSearchParams, shape: FilterSchema): RowFilter | undefined {
  const expression = query.get('filter')
  if (!expression) return undefined
  const known = prepared.get(query)
  prepared.delete(query)
  return known?.shape === shape ? known.filter : parseFilter(expression, shape)
}
