/**
 * Interprets the causes of events. Their wording is part of the stored data and of the API, so it never changes (`store/state-changes.ts`
 * and the registrator write it). Other code calls these functions instead of matching the text.
 */

interface WithCause {
  cause: string
}

/** Whether a container exited with an error. Containers that were told to stop exit with 0, 130 or 143. */
export const isCrash = ({ cause }: WithCause): boolean => /exited with code (?!(?:0|130|143)\b)\d/.test(cause)

/** Whether an instance moved to this service from a service of another name. */
export const isRename = ({ cause }: WithCause): boolean => /(?:^|; )it was /.test(cause)

/** Whether instances were deregistered because their host left. */
export const removedInstances = ({ cause }: WithCause): boolean => cause.endsWith('deregistered with it')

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
