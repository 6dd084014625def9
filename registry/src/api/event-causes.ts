/** Causes of events as people read them. The log and the API keep them as they were written. */

/** The API call that `http/endpoints/catalog/write-cause.ts` records when a client gives no reason. */
const call = /^(?:PUT|POST|DELETE) \/v1\/(\w+)\S*(?=$|;| from )/
/** The private network check's output for a host that it reaches; the end may be cut off. */
const reachedHost = /\S+ \([\d./]+\) at \S+ since .*?(?: sent|…$)/g

export function describeCause(cause: string): string {
  return cause
    .replace(call, (_, part) => (part === 'agent' ? 'requested through the API' : 'written into the catalog'))
    .replace(reachedHost, '')
    .trim()
}
