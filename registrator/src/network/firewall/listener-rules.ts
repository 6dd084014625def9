/**
 * The iptables rules that redirect the DNS queries of containers to the listener. Pure.
 *
 * A program may send a query before Docker reports its container or its network, so the main rules match all of Docker's bridges.
 */
import { addressIn, pool, type Subnet, subnetText } from '../../subnet.ts'
import type { NetworkAttachment } from '../containers/local-containers.ts'
import { bridge, tunnel } from '../kernel-state.ts'
import { defaultListenerPort } from '../names/listener-protocol.ts'
import { gatewayOf, type SpanningPlan } from '../spanning/spanning-plan.ts'
import { type ContainerRules, jump, subchain, whileLeased } from './chain.ts'

export interface ListenerTarget {
  address: string
  port: number
  /** False if a firewall may block the listener. Then only the containers of projects use it, as they have no alternative. */
  servesAll: boolean
}

interface ListenerClients {
  /** The name servers that containers ask. The first is the agent. */
  servers: readonly string[]
  /** Whether the agent is responding to DNS queries. */
  hasDns: boolean
  subnet: Subnet
  /** The bridges of the projects' own networks. */
  bridges: readonly string[]
  /** The attachments of projects' containers and of the members of `rollcall`. */
  clients: readonly NetworkAttachment[]
  projects: readonly { attachments: readonly NetworkAttachment[] }[]
  spanning?: Pick<SpanningPlan, 'networks' | 'containers'> | undefined
}

const protocols = ['udp', 'tcp'] as const

export function listenerRules(
  target: ListenerTarget,
  { servers, hasDns, subnet, bridges, clients, projects, spanning }: ListenerClients,
): Partial<ContainerRules> {
  const listener = subchain(
    'nat',
    'LISTENER',
    protocols.map((each) => `-p ${each} -j DNAT --to-destination ${target.address}:${target.port}`),
  )
  // Rules for known containers also cover bridges with custom names, and queries to the host's name servers.
  const known = (target.servesAll ? clients : projects.flatMap(({ attachments }) => attachments))
    .filter((each) => !bridges.includes(each.bridge))
    .map((each) => `-s ${each.address}/32 -i ${each.bridge}`)
  const { networks = [], containers = [] } = spanning ?? {}
  const from = new Set([...[...bridges, ...networks.map((each) => each.bridge)].map((each) => `-i ${each}`), ...known])
  // Deployed containers ask their gateway, the only address of the host that an internal network reaches.
  const toGateway = ({ slice, bridge }: (typeof networks)[number]) => `-d ${gatewayOf(slice)}/32 -i ${bridge}`
  const askers = subchain(
    'nat',
    'ASKERS',
    [...from].map((each) => `${each} ${jump(listener)}`),
  )
  const everyBridge = [
    ...['br-+', 'docker0'].map((each) => `-d ${target.address}/32 -i ${each}`),
    ...(hasDns ? [`-i ${bridge}`] : []),
  ]
  const redirects = [
    ...networks.map((each) => ({ condition: toGateway(each), to: listener })),
    ...(target.servesAll ? everyBridge : []).map((condition) => ({ condition, to: listener })),
    ...servers.map((server) => ({ condition: `-d ${server}/32`, to: askers })),
  ]
  // scripts/installer/host/dns-standby.ts knows this name.
  const queries = subchain(
    'nat',
    'NAMES',
    redirects.flatMap(({ condition, to }) =>
      protocols.map((each) => `${condition} -p ${each} -m ${each} --dport 53 ${whileLeased} ${jump(to)}`),
    ),
  )
  const fromOtherHosts = `-s ${subnetText(pool)} -d ${addressIn(subnet, 1)}/32 -i ${tunnel} -p udp -m udp --dport ${defaultListenerPort}`
  const destination = [jump(queries), `${fromOtherHosts} ${jump(listener)}`]
  if (networks.length === 0) return { chains: [listener, askers, queries], destination }
  // While this process is down, redirect queries to the agent. Docker's fallback to its next name server is unreliable, because the kernel
  // rate-limits the ICMP errors that trigger the fallback.
  const agent = subchain('nat', 'AGENT', [
    ...containers
      .flatMap((each) => (each.resolver === 'host' ? [] : each.addresses))
      .map((each) => `-s ${each}/32 -j RETURN`),
    ...networks
      .filter(({ isInternal }) => hasDns && !isInternal)
      .map((each) => `${toGateway(each)} -j DNAT --to-destination ${target.address}`),
  ])
  return {
    chains: [listener, askers, queries, agent],
    destination: [...destination, `-p udp -m udp --dport 53 ${jump(agent)}`],
  }
}
