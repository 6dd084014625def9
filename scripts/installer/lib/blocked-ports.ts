/** Finds the cluster's ports that are blocked between hosts. Each host listens on its free ports, and then connects to the other hosts. */
import { familyOf } from './addresses.ts'
import type { Values } from './env-file.ts'
import { shielded } from './interruption.ts'
import { inParallel } from './waiting.ts'

/** A port is written as in Docker, such as `8300/tcp`. */
export interface PortTarget {
  address: string
  port: string
}

export interface ListeningPorts {
  address: string
  /** Ports that Docker publishes. */
  published: string[]
  /** Ports in the host's network. */
  host: string[]
}

/** One host's part in the test. */
export interface PortProbe {
  listen(ports: ListeningPorts): Promise<void>
  stopListening(): Promise<void>
  /** @returns the targets that do not answer */
  closedPorts(targets: readonly PortTarget[]): Promise<PortTarget[]>
}

export interface TestedHost {
  name: string
  probe: PortProbe
  settings: Values
  isAgentRunning: boolean
  hasTunnel: boolean
  address: string
  getsNetwork: boolean
  /** New hosts present their join tokens to this host. */
  admits: boolean
}

export interface BlockedLink {
  from: TestedHost
  to: TestedHost
  ports: string[]
}

export async function findBlockedLinks(hosts: readonly TestedHost[]): Promise<BlockedLink[]> {
  const listeners = hosts.filter(hasFreePorts)
  try {
    await inParallel(listeners, (host) => host.probe.listen(listeningPortsOf(host)))
    return (await inParallel(hosts, (from) => blockedLinksFrom(from, hosts))).flat()
  } finally {
    await shielded(() => inParallel(listeners, ({ probe }) => probe.stopListening()))
  }
}

export const hasFreePorts = (host: TestedHost): boolean => freePortsOf(host).length > 0

/** The first lines of an error message. */
export function describeBlockedLinks(links: readonly BlockedLink[]): string {
  const lines = links.map(
    ({ from, to, ports }) => `from ${from.name} (${from.address}) to ${to.name} (${to.address}): ${ports.join(', ')}`,
  )
  return ['nothing was started, because these ports are blocked between the hosts:', ...lines].join('\n  ')
}

/** Rollcall's programs do not answer the test's UDP packets, so only their TCP ports can be tested while they run. */
const agentPortsOf = ({ admits }: TestedHost): string[] => ['8300/tcp', '8301/tcp', ...(admits ? ['8501/tcp'] : [])]

function listeningPortsOf(host: TestedHost): ListeningPorts {
  const { address, settings, isAgentRunning, hasTunnel, getsNetwork } = host
  const agentPorts = isAgentRunning ? [] : [...agentPortsOf(host), '8301/udp']
  const tunnelPorts = getsNetwork && !hasTunnel ? [`${settings.NETWORK_PORT || 51820}/udp`] : []
  return familyOf(address) === 6
    ? { address, published: [], host: [...tunnelPorts, ...agentPorts] }
    : { address, published: agentPorts, host: tunnelPorts }
}

function freePortsOf(host: TestedHost): string[] {
  const ports = listeningPortsOf(host)
  return [...ports.published, ...ports.host]
}

async function blockedLinksFrom(from: TestedHost, hosts: readonly TestedHost[]): Promise<BlockedLink[]> {
  const others = hosts.filter((other) => other !== from)
  const portsAt = (to: TestedHost): string[] => [
    ...freePortsOf(to),
    ...(to.isAgentRunning && !from.isAgentRunning ? agentPortsOf(to) : []),
  ]
  const targets = others.flatMap((to) => portsAt(to).map((port) => ({ address: to.address, port })))
  if (targets.length === 0) return []
  const closed = await from.probe.closedPorts(targets)
  return others.flatMap((to) => {
    const ports = closed.flatMap(({ address, port }) => (address === to.address ? port : []))
    return ports.length > 0 ? { from, to, ports } : []
  })
}
