/** Warns of the databases and caches that a Compose file publishes on a public address. A project without such ports costs no request. */
import {
  type DatabasePort,
  databasePortsOf,
  isPublicPort,
  type PublicDatabase,
  publicDatabaseAdvice,
  publicDatabaseTitle,
} from 'registry/public-databases'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { isFollowing } from 'rollcall-core/model/placement/following-ports'
import type { Cluster } from '../../engine/cluster.ts'
import type { LocalProject } from '../commands/local-project.ts'
import { HostAddresses } from './host-addresses.ts'

/** Never fails. @param hostsOf the hosts of a service's containers */
export async function publicDatabaseWarnings(
  cluster: Pick<Cluster, 'hosts' | 'registry'>,
  { project, services }: Pick<LocalProject, 'project' | 'services'>,
  hostsOf: (service: string) => string[],
): Promise<string[]> {
  const databases = services.flatMap((name) => {
    const service = project.services[name] ?? {}
    if (hasSchedule(service.labels)) return []
    return declaredPortsOf(service).map((port) => ({ name, port: withReach(port, service.labels) }))
  })
  if (databases.length === 0) return []
  const addresses = await HostAddresses.read(cluster)
  const warnings = databases.flatMap(({ name, port }) => {
    const hosts = union(hostsOf(name)).filter((host) => isPublicPort(port, addresses.ofPort(host, port)))
    if (hosts.length === 0) return []
    return `${publicDatabaseTitle(name, listOf(hosts.sort()), port)}. ${adviceText(port)}`
  })
  return union(warnings)
}

function declaredPortsOf({ image = '', command, network_mode, ports = [] }: ComposeService): DatabasePort[] {
  return databasePortsOf({
    image,
    command: command?.join(' ') ?? '',
    usesHostNetwork: network_mode === 'host',
    publishedPorts: ports.map(({ host_ip = '', published = '', target, protocol = 'tcp' }) => ({
      address: host_ip,
      hostPort: published,
      containerPort: target,
      protocol,
    })),
  })
}

export const withReach = (port: DatabasePort, labels: Labels | undefined): DatabasePort & Required<PublicDatabase> => ({
  ...port,
  isOnEveryHost: isFollowing(labels, { port: Number(port.hostPort), protocol: port.protocol }),
})

export const adviceText = (database: PublicDatabase): string =>
  publicDatabaseAdvice(database, (text) => `"${text}"`).join('')
