/**
 * Names in request paths. Agents decode a path and then clean it, and URL parsers clean it before that: `a//b` becomes
 * `a/b`, and `app/..` an empty path. Escaping does not prevent it, so such names must not be sent in a path.
 */

/** @returns the first name in an escaped path that cleaning would change; undefined when there is none */
export function unsafeNameIn(path: string): string | undefined {
  const names = path.split('/').slice(1).map(decodeURIComponent)
  return names.find((name, at) => isUnsafeInPath(name, at === names.length - 1))
}

/**
 * Whether cleaning a path would change this name. @param last the name ends the path: then it may be empty or end with
 * a slash
 */
export function isUnsafeInPath(name: string, last = true): boolean {
  const parts = name.split('/')
  return parts.some((part, at) => {
    if (part === '') return !last || at < parts.length - 1
    return part === '.' || part === '..'
  })
}

/** Whether a path can carry the name: cleaning does not change it, and it has no character that agents refuse there. */
export function fitsInPath(name: string): boolean {
  return !isUnsafeInPath(name) && unprintableIn(name) === undefined
}

/** The first character that agents refuse in a path: `U+00A0`. */
export function unprintableIn(name: string): string | undefined {
  // V8 takes milliseconds to compile the Unicode classes.
  if (/^[ -~]*$/.test(name)) return undefined
  const code = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.exec(name)?.[0].codePointAt(0)
  return code === undefined ? undefined : `U+${code.toString(16).toUpperCase().padStart(4, '0')}`
}

/** The path of a local service or check. An id that the path cannot carry goes into the query, which Consul does not support. */
export function agentPath(prefix: string, id: string): { path: string; query: { id?: string } } {
  const isOtherEndpoint = prefix === '/v1/agent/service/' && /^(register$|(deregister|maintenance)\/)/.test(id)
  return fitsInPath(id) && !isOtherEndpoint
    ? { path: prefix + encodeURIComponent(id), query: {} }
    : { path: prefix, query: { id } }
}
