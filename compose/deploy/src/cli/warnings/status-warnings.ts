/**
 * The warnings of `status`. An agent sees neither a provider's NAT nor the ports that other hosts forward, so the plugin also looks for
 * public databases itself. The projects' reports lack the addresses of ports, so the plugin asks the hosts that may have such a database.
 */
import { json } from 'node:stream/consumers'
import type { Client } from 'registry/client'
import {
  databasePortsOf,
  isPublicPort,
  listedDatabasePorts,
  publicDatabaseIdPrefix,
  publicDatabaseTitle,
} from 'registry/public-databases'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import type { Cluster } from '../../engine/cluster.ts'
import { HostAddresses } from './host-addresses.ts'
import { adviceText, withReach } from './public-databases.ts'

type Warning = Awaited<ReturnType<Client['operator']['status']>>['Problems'][number]
type Project = Awaited<ReturnType<Client['operator']['projects']>>['value'][number]
type ReportedContainer = Project['Services'][number]['Containers'][number]

/** `status` must stay quick while a host is failing. */
const listTimeout = 5000

/** Never fails. With `project`, returns only the warnings about that project's containers. */
export async function statusWarnings(
  cluster: Pick<Cluster, 'hosts' | 'registry'>,
  agentWarnings: readonly Warning[],
  { projects, project }: { projects: readonly Project[]; project: Project | undefined },
): Promise<Warning[]> {
  const containers = (project ? [project] : projects).flatMap(({ Services }) =>
    Services.flatMap((each) => each.Containers),
  )
  const hosts = cluster.hosts.all.filter(({ name }) =>
    containers.some((each) => each.Host === name && mayBePublic(each)),
  )
  const own = hosts.length === 0 ? [] : await databaseWarnings(cluster, hosts)
  const all = [...agentWarnings.filter(({ ID }) => !own.some((each) => each.ID === ID)), ...own]
  if (project === undefined) return all
  return all.filter(({ ID }) => containers.some(({ Host, Name }) => ID.startsWith(publicDatabaseIdPrefix(Host, Name))))
}

function mayBePublic({ State, Image, Ports }: ReportedContainer): boolean {
  const publishedPorts = Ports.flatMap((text) => {
    const [, hostPort = '', containerPort, protocol = ''] = /^(.*)->(\d+)\/(\w+)$/.exec(text) ?? []
    return containerPort ? { address: '', hostPort, containerPort: Number(containerPort), protocol } : []
  })
  const ports = databasePortsOf({ image: Image, command: '', usesHostNetwork: false, publishedPorts })
  return State === 'running' && ports.length > 0
}

async function databaseWarnings(
  cluster: Pick<Cluster, 'hosts' | 'registry'>,
  hosts: readonly Host[],
): Promise<Warning[]> {
  const reading = HostAddresses.read(cluster)
  const lists = hosts.map(async (host) => {
    const [containers, addresses] = await Promise.all([runningContainers(host).catch(() => []), reading])
    return containers.flatMap((container) => warningsOf(host.name, container, addresses))
  })
  // Docker lists a port once for IPv4, and once for IPv6.
  return [...new Map((await Promise.all(lists)).flat().map((warning) => [warning.ID, warning])).values()]
}

async function runningContainers({ engine }: Host): Promise<ContainerSummary[]> {
  const request = { method: 'GET', path: '/containers/json', signal: AbortSignal.timeout(listTimeout) }
  return (await json(await engine.stream(request))) as ContainerSummary[]
}

function warningsOf(host: string, container: ContainerSummary, addresses: HostAddresses): Warning[] {
  const name = container.Names[0]?.slice(1) ?? ''
  return listedDatabasePorts(container)
    .map((port) => withReach(port, container.Labels))
    .filter((port) => isPublicPort(port, addresses.ofPort(host, port)))
    .map((port) => ({
      ID: publicDatabaseIdPrefix(host, name) + port.hostPort,
      Topic: 'access',
      Status: 'warning',
      Node: host,
      Service: '',
      Since: '',
      Title: publicDatabaseTitle(name, host, port),
      Detail: adviceText(port),
      Next: { Label: 'View host', Page: `hosts/${encodeURIComponent(host)}`, Command: 'docker ps', Node: host },
    }))
}
