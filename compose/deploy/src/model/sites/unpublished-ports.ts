/** The keys of an override file that leave ports to Traefik, and keep a service's other published ports. Pure. */
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { isFollowing } from 'rollcall-core/model/placement/following-ports'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { exposedPortsOf } from './http-ports.ts'

type PortEntry = NonNullable<ComposeService['ports']>[number]

export type NetworkFacts = Pick<PlacementInput, 'project' | 'hosts' | 'networks'>

export const isTraefikPort = ({ published, protocol = 'tcp' }: PortEntry): boolean =>
  protocol === 'tcp' && (published === '80' || published === '443')

/** The published ports that Traefik does not replace. @param sitePort the container's port that Traefik will serve */
export function remainingPortsOf({ ports = [], labels }: ComposeService, sitePort: number | undefined): PortEntry[] {
  const leadsToSite = ({ target, published, protocol = 'tcp' }: PortEntry): boolean =>
    target === sitePort && protocol === 'tcp' && !isFollowing(labels, { port: Number(published), protocol })
  const replaced = ports.filter((port) => isTraefikPort(port) || leadsToSite(port))
  const isHttp3 = ({ target, published }: PortEntry): boolean =>
    target === 443 && replaced.some((port) => port.target === target && port.published === published)
  return ports.filter((port) => !replaced.includes(port) && !isHttp3(port))
}

/** One line of YAML for each key. @param sitePort undefined for a service that only gives up ports 80 and 443 */
export function portKeysOf(facts: NetworkFacts, name: string, sitePort: number | undefined): string[] {
  const service = facts.project.services[name] as ComposeService
  const remaining = remainingPortsOf(service, sitePort)
  const entries = shortSyntaxOf(remaining)
  // Docker chooses the port of the host.
  if (sitePort !== undefined && needsPublishedPort(facts, name)) entries.push(`${sitePort}`)
  const keys: string[] = []
  if (entries.length > remaining.length || remaining.length < (service.ports ?? []).length)
    keys.push(entries.length === 0 ? 'ports: !reset []' : `ports: !override ${listText(entries)}`)
  // The registrator ignores a port that only a label names, if the image exposes other ports.
  if (sitePort !== undefined && !exposedPortsOf(service).includes(sitePort))
    keys.push(`expose: ${listText([`${sitePort}`])}`)
  return keys
}

export const listText = (entries: readonly string[]): string =>
  `[${entries.map((entry) => JSON.stringify(entry)).join(', ')}]`

/** Whether Traefik has no route to the service's containers through the private network. */
export function needsPublishedPort(facts: NetworkFacts, name: string): boolean {
  if (facts.project.services[name]?.network_mode === 'host') return false
  if (facts.hosts.some(({ isReachable, hasPrivateNetwork }) => isReachable && !hasPrivateNetwork)) return true
  return !networksOf(facts).some(
    (network) =>
      network.services.includes(name) &&
      (network.name === 'rollcall' || (network.existing?.spansHosts ?? network.localKey === undefined)),
  )
}

/** Compose has split each range into single ports, which this function joins again. */
export function shortSyntaxOf(ports: readonly PortEntry[]): string[] {
  const ranges: { first: PortEntry; last: PortEntry }[] = []
  for (const port of ports) {
    const range = ranges.at(-1)
    if (range && isSuccessor(port, range.last)) range.last = port
    else ranges.push({ first: port, last: port })
  }
  return ranges.map(({ first, last }) => {
    const { host_ip: address = '', protocol = 'tcp' } = first
    const span = (key: 'published' | 'target'): string =>
      first === last ? `${first[key] ?? ''}` : `${first[key]}-${last[key]}`
    const parts = [address.includes(':') ? `[${address}]` : address, span('published'), span('target')]
    return `${parts.join(':').replace(/^:+/, '')}${protocol === 'tcp' ? '' : `/${protocol}`}`
  })
}

const isSuccessor = (port: PortEntry, previous: PortEntry): boolean =>
  port.target === previous.target + 1 &&
  Number(port.published) === Number(previous.published) + 1 &&
  port.protocol === previous.protocol &&
  port.host_ip === previous.host_ip
