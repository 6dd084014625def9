/** Why a client changes the catalog, for the log of events (`store/cluster-events.ts`). */
import type { EndpointCall } from '../../endpoint.ts'

/** The client's own reason (`?reason=`), or the call and its origin. Other parameters may hold a token. */
export function writeCause({ query, request }: EndpointCall): string {
  const { method, target, client, forwardedBy } = request
  const address = client.address ?? (forwardedBy === undefined ? '' : `another datacenter via ${forwardedBy}`)
  return query.get('reason') || `${method} ${target.replace(/\?.*$/s, '')}${address === '' ? '' : ` from ${address}`}`
}
