import { messageOf, PluginError } from '../errors.ts'

/** The filters in the query of a list request. Docker accepts `{"label":["a"]}` and `{"label":{"a":true}}`. */
export function parseFilters(query: string): Partial<Record<string, string[]>> {
  try {
    const filters: Record<string, object> = JSON.parse(new URLSearchParams(query).get('filters') || '{}')
    return Object.fromEntries(
      Object.entries(filters).map(([key, values]) => [key, Array.isArray(values) ? values : Object.keys(values)]),
    )
  } catch (error) {
    throw new PluginError(400, `invalid filter: ${messageOf(error)}`)
  }
}

/** A query parameter for a list request. */
export const filterQuery = (filters: Partial<Record<string, string[]>>): string =>
  `filters=${encodeURIComponent(JSON.stringify(filters))}`
