import { messageOf, PluginError } from '../model/errors.ts'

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

/** Replaces the filters of a query, and keeps its other parameters. */
export function withFilters(query: string, filters: Partial<Record<string, string[]>>): string {
  const parameters = new URLSearchParams(query)
  parameters.set('filters', JSON.stringify(filters))
  return `?${parameters}`
}

/** Whether Docker takes the value of a query parameter for true. */
export const isEnabled = (value: string): boolean => !/^(|0|no|false|none)$/i.test(value.trim())

/** A query parameter for a list request. */
export const filterQuery = (filters: Partial<Record<string, string[]>>): string =>
  `filters=${encodeURIComponent(JSON.stringify(filters))}`
