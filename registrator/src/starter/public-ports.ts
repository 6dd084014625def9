/** Finds the ports of this host that listen on a public address. The agent decides whether they deserve a warning. */
import { isPublicAddress, isWildcard } from 'registry/ip'
import type { Condition } from 'registry/notice-debouncer'
import { publicApiKind, publicPortKinds } from 'registry/notices'
import { findPublicPorts, type ReadEngine } from 'registry/running-ports'

/**
 * @param httpBind HTTP_BIND of compose/.env
 * @param addresses of the host's interfaces
 */
export function publicApi(httpBind: string, addresses: readonly string[], network: 'host' | 'bridge'): Condition[] {
  const bind = httpBind.replace(/^\[(.*)\]$/, '$1')
  const bound = isWildcard(bind) ? addresses.filter((each) => bind === '::' || !each.includes(':')) : [bind]
  const subject = bound.find(isPublicAddress)
  return subject === undefined ? [] : [{ kind: publicApiKind, subject, facts: { network }, gracePeriod: 0 }]
}

/** @param hostAddresses the addresses at which the host is known to be reachable */
export async function publicPorts(read: ReadEngine, hostAddresses: readonly string[]): Promise<Condition[]> {
  const found = await findPublicPorts(read, () => hostAddresses.some(isPublicAddress))
  return found.map(
    ({ kind, container, project, hostPort, containerPort, protocol, usesHostNetwork, isOnEveryHost }) => ({
      kind: publicPortKinds[kind],
      subject: `${container}:${hostPort}`,
      facts: {
        container,
        project,
        hostPort,
        containerPort: `${containerPort}`,
        protocol,
        network: usesHostNetwork ? 'host' : 'bridge',
        reach: isOnEveryHost ? 'cluster' : 'host',
      },
      gracePeriod: 0,
    }),
  )
}
