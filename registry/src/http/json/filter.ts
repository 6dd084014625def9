/** `?filter=`: a boolean expression over the rows of an answer in Consul's spelling. */
import type { FilterSchema, RowFilter } from '../../formats/filter-comparison.ts'
import { parseFilter } from '../../formats/filter-expression.ts'

/** A read validates its filter before it blocks, and applies the filter afterwards. Large regular expressions are slow to compile. */
const parsed = new WeakMap<URLSearchParams, { shape: FilterSchema; filter: RowFilter }>()

/**
 * Undefined when the request has no filter.
 * @throws Refused with Consul's text: it answers 500 to an invalid expression
 */
export function filterOf(query: URLSearchParams, shape: FilterSchema): RowFilter | undefined {
  const expression = query.get('filter')
  if (!expression) return undefined
  const known = parsed.get(query)
  if (known?.shape === shape) return known.filter
  const filter = parseFilter(expression, shape)
  parsed.set(query, { shape, filter })
  return filter
}
