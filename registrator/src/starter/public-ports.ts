/** Finds the ports of this host that listen on a public address. The agent decides whether they deserve a warning. */
import { isPublicAddress, isWildcard } from 'registry/ip'
import type { Condition } from 'registry/notice-debouncer'
import { publicApiKind, publicDatabaseKind } from 'registry/notices'
import { isPublicPort, type ListedContainer, listedDatabasePorts } from 'registry/public-databases'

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
export function publicDatabases(containers: readonly ListedContainer[], hostAddresses: readonly string[]): Condition[] {
  return containers.flatMap((listed) => {
    const container = listed.Names[0]?.slice(1) ?? ''
    return listedDatabasePorts(listed)
      .filter((port) => isPublicPort(port, hostAddresses))
      .map(({ hostPort, containerPort, usesHostNetwork }) => ({
        kind: publicDatabaseKind,
        subject: `${container}:${hostPort}`,
        facts: { container, hostPort, containerPort: `${containerPort}`, network: usesHostNetwork ? 'host' : 'bridge' },
        gracePeriod: 0,
      }))
  })
}
