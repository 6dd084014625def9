/** Responses to a path that is not clean: a redirect to the clean one, as in Consul, or a refusal. */

import { parseQuery } from './query-switches.ts'
import { encodedPath, parsePath, splitTarget } from './request-target.ts'
import { empty, type HttpResponse, text } from './response.ts'

/** Undefined for a clean path. @param target path and query, as they were sent */
export function uncleanPathResponse(method: string, target: string): HttpResponse | undefined {
  const { path, query } = splitTarget(target)
  const parsed = parsePath(path)
  if (parsed.kind === 'refused') return text(400, parsed.reason)
  if (parsed.kind === 'path') return undefined
  return refusedDelete(parsed, method, query) ?? redirect(parsed.path, method, query)
}

/**
 * Consul redirects this, too; a client that follows with the same method then deletes all keys with another prefix.
 * `app//`, a path whose variable was empty, would be all of `app/`.
 */
function refusedDelete({ path, from }: { path: string; from: string }, method: string, query: string) {
  const keys = '/v1/kv/'
  if (method !== 'DELETE' || !`${path}/`.startsWith(keys) || !parseQuery(query).has('recurse')) return undefined
  // Extra slashes only before the path do not change the key.
  if (from.replace(/^\/+/, '/') === path) return undefined
  const [named, other] = [from, path].map((each) => JSON.stringify(each.slice(keys.length)))
  return text(
    400,
    `nothing was deleted, because the key ${named} would be normalized to ${other} in a URL path; specify the exact key to delete`,
  )
}

export function redirect(path: string, method: string, query: string): HttpResponse {
  const location = encodedPath(path) + (query === '' ? '' : `?${query}`)
  if (method !== 'GET' && method !== 'HEAD') return empty(301, { Location: location })
  const link = location.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)
  return {
    status: 301,
    headers: { 'Content-Type': 'text/html; charset=utf-8', Location: location },
    body: `<a href="${link}">Moved Permanently</a>.\n\n`,
  }
}
