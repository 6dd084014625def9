/** Finds the ports of this host that listen on a public address. The agent decides whether they deserve a warning. */
import { isPublicAddress } from 'registry/ip'
import type { Condition } from 'registry/notice-debouncer'
import { publicPortKinds } from 'registry/notices'
import { findPublicPorts, type ReadEngine } from 'registry/running-ports'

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
