/**
 * An agent sees neither a provider's NAT nor the ports that other hosts forward, so `status` also looks for public ports itself. The
 * projects' reports lack the addresses of ports, so the plugin asks the hosts on which a project publishes a port.
 */
import { json } from 'node:stream/consumers'
import type { Client } from 'registry/client'
import { entryService } from 'registry/entry-point'
import { isPublicPort } from 'registry/guarded-ports'
import { publicPortAdvice, publicPortId, publicPortTitle } from 'registry/public-port-text'
import { findPublicPorts, type RunningPort } from 'registry/running-ports'
import type { Cluster } from '../../engine/cluster.ts'
import { HostAddresses } from '../../engine/host-addresses.ts'

type Problem = Awaited<ReturnType<Client['operator']['status']>>['Problems'][number]
type Project = Awaited<ReturnType<Client['operator']['projects']>>['value'][number]

interface Report {
  Headline: string
  Projects: Project[]
  Problems: Problem[]
}

/** `status` must stay quick while a host is failing. */
const searchTimeout = 5000

/** Adds the problems that the agents have not found. Never fails. @param project the only project in the report */
export async function withPortProblems<T extends Report>(
  cluster: Pick<Cluster, 'hosts' | 'registry'>,
  report: T,
  project: Project | undefined,
): Promise<T> {
  const publishers = report.Projects.flatMap(({ Services }) => Services.flatMap(({ Containers }) => Containers)).filter(
    ({ State, Ports }) => State === 'running' && Ports.some((text) => text.includes('->')),
  )
  const hosts = cluster.hosts.all.filter(({ name }) => publishers.some(({ Host }) => Host === name))
  if (hosts.length === 0) return report
  const [addresses, hasTraefik] = await Promise.all([HostAddresses.read(cluster), hasEntryPoint(cluster)])
  const allHosts = cluster.hosts.all.map(({ name }) => name)
  const signal = AbortSignal.timeout(searchTimeout)
  const searches = hosts.map(async ({ name, engine }) => {
    const ports = await findPublicPorts(
      async (path) => json(await engine.stream({ method: 'GET', path, signal })),
      // Any other proxy may need the published port of a site.
      (port) =>
        (port.kind !== 'site' || hasTraefik) &&
        isPublicPort(port, addresses.of(port.isOnEveryHost ? allHosts : [name])),
    ).catch(() => [])
    return ports
      .filter((port) => project === undefined || port.project === project.Name)
      .map((port) => problemOf(name, port))
  })
  const added = (await Promise.all(searches)).flat().filter(({ ID }) => !report.Problems.some((each) => each.ID === ID))
  const Problems = [...report.Problems, ...added]
  // Without problems of its own, the agent has written a headline for a healthy cluster.
  const isOutdated = project === undefined && report.Problems.length === 0
  return { ...report, Problems, Headline: (isOutdated && added[0]?.Title) || report.Headline }
}

async function hasEntryPoint({ registry }: Pick<Cluster, 'registry'>): Promise<boolean> {
  const instances = await registry.health.service(entryService, { stale: true }).catch(() => undefined)
  return (instances?.value.length ?? 0) > 0
}

function problemOf(host: string, port: RunningPort): Problem {
  return {
    ID: publicPortId(host, port.container, port),
    Topic: 'access',
    Status: 'warning',
    Node: host,
    Service: '',
    Since: '',
    Title: publicPortTitle(port.container, host, port),
    Detail: publicPortAdvice(port, (text) => `"${text}"`).join(''),
    Next: { Label: 'View host', Page: `hosts/${encodeURIComponent(host)}`, Command: 'docker ps', Node: host },
  }
}
