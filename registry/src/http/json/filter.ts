/** `?filter=`: a boolean expression over the rows of an answer in Consul's spelling. */
import type { FilterSchema, RowFilter } from '../../formats/filter-comparison.ts'
import { parseFilter } from '../../formats/filter-expression.ts'

/**
 * Undefined when the request has no filter.
 * @throws Refused with Consul's text: it answers 500 to an invalid expression
 */
export function filterOf(query: URLSearchParams, shape: FilterSchema): RowFilter | undefined {
  const expression = query.get('filter')
  if (!expression) return undefined
  return parseFilter(expression, shape)
}
