/**
 * Switch parameters, such as `?recurse`. Consul does not look at their value, so `?recurse=false` deletes a whole tree there.
 * Here such a parameter is removed when the query is parsed: permissions, endpoints and other datacenters see one query.
 */
import { typedTruth } from '../formats/typed-values.ts'

const switches = 'cached consistent global keys logjson pretty prune raw recurse stale wan'.split(' ')

/** @param text without `?` */
export function parseQuery(text: string): URLSearchParams {
  const query = new URLSearchParams(text)
  if (query.size === 0) return query
  for (const name of switches) {
    const value = query.get(name)
    if (value && typedTruth(value).value === false) query.delete(name)
  }
  return query
}
