/** `?filter=`: a boolean expression over the rows of an answer in Consul's spelling. */
import type { FilterSchema, RowFilter } from '../../formats/filter-comparison.ts'
import { parseFilter } from '../../formats/filter-expression.ts'
import type { EndpointCall } from '../endpoint.ts'

/** Holds only the newest filter: a compiled filter can take megabytes, and thousands of blocking queries can wait. */
function filterCache(): { newest?: { query: URLSearchParams; shape: FilterSchema; filter: RowFilter } } {
  return {}
}

/**
 * Checks the filter before the request waits, and keeps the compiled filter for `filterOf`.
 * @throws as `filterOf`
 */
export function validateFilter(call: EndpointCall, shape: FilterSchema): void {
  const filter = filterOf(call, shape)
  if (filter !== undefined) call.once(filterCache).newest = { query: call.query, shape, filter }
}

/**
 * Undefined when the request has no filter.
 * @throws Refused with Consul's text: it answers 500 to an invalid expression
 */
export function filterOf({ query, once }: EndpointCall, shape: FilterSchema): RowFilter | undefined {
  const expression = query.get('filter')
  if (!expression) return undefined
  const validated = once(filterCache)
  const { newest } = validated
  if (newest?.query !== query || newest.shape !== shape) return parseFilter(expression, shape)
  // A filter counts its steps against a limit, so each list needs its own filter.
  delete validated.newest
  return newest.filter
}
