/**
 * The iptables rules that redirect the DNS queries of containers to the listener. Pure.
 *
 * A program may send a query before Docker reports its container or its network, so the main rules match all of Docker's bridges.
 */
import { addressIn, pool, type Subnet, subnetText } from '../../subnet.ts'
import type { NetworkAttachment } from '../containers/local-containers.ts'
import { bridge, tunnel } from '../kernel-state.ts'
import { defaultListenerPort } from '../names/listener-protocol.ts'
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
}

const protocols = ['udp', 'tcp'] as const

export function listenerRules(
  target: ListenerTarget,
  { servers, hasDns, subnet, bridges, clients, projects }: ListenerClients,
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
  const from = new Set([...bridges.map((each) => `-i ${each}`), ...known])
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
    ...(target.servesAll ? everyBridge : []).map((condition) => ({ condition, to: listener })),
    ...servers.map((server) => ({ condition: `-d ${server}/32`, to: askers })),
  ]
  // scripts/host/dns-standby.sh knows this name.
  const queries = subchain(
    'nat',
    'NAMES',
    redirects.flatMap(({ condition, to }) =>
      protocols.map((each) => `${condition} -p ${each} -m ${each} --dport 53 ${whileLeased} ${jump(to)}`),
    ),
  )
  const fromOtherHosts = `-s ${subnetText(pool)} -d ${addressIn(subnet, 1)}/32 -i ${tunnel} -p udp -m udp --dport ${defaultListenerPort}`
  return { chains: [listener, askers, queries], destination: [jump(queries), `${fromOtherHosts} ${jump(listener)}`] }
}
