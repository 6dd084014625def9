/**
 * The iptables rules for the ports that follow their service. Pure.
 *
 * WireGuard accepts from a host only that host's addresses, so a client that is sent to another host gets the address .0 of this host's
 * subnet, as Traefik does. A connection from such an address is never sent on. Every connection ends at the container's bridge, where
 * the fence is. No translation needs the lease, so the ports keep answering while this program restarts.
 */
import { addressIn, contains, type Subnet, subnetText } from '../../subnet.ts'
import { type ContainerRules, jump, rejection, subchain, subchainPrefix, whileLeased } from '../firewall/chain.ts'
import { proxyAddresses } from '../firewall/site-rules.ts'
import { type Route, type Table, tunnel } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'
import { hasFailed } from '../outages/outage.ts'
import type { Destination, FollowingPort, PortPlan } from './port-plan.ts'

export type PortRules = Omit<ContainerRules, 'senders'>

const chainNames = { nat: 'PORT-TARGETS', filter: 'PORTS' }
const protocolNumbers = { tcp: 6, udp: 17 }

const toPort = (protocol: string, port: number): string => `-p ${protocol} -m ${protocol} --dport ${port}`

/** @param subnet this host's subnet */
export function portRules({ ports, internalRanges }: PortPlan, subnet: Subnet, routes: readonly Route[]): PortRules {
  if (ports.length === 0) return { chains: [], forward: [], source: [], destination: [] }
  const translation = subchain('nat', chainNames.nat, [
    '-m addrtype ! --dst-type LOCAL -j RETURN',
    ...internalRanges.map((range) => `-d ${subnetText(range)} -j RETURN`),
    ...ports.flatMap(({ protocol, port, takenAddresses }) =>
      takenAddresses.map((address) => `-d ${address}/32 ${toPort(protocol, port)} -j RETURN`),
    ),
    ...ports.flatMap(destinationRule),
  ])
  const filter = subchain('filter', chainNames.filter, ports.flatMap(filterRules))
  return {
    // The host's own programs also reach the ports, for example at a floating address that the host holds.
    chains: [{ ...translation, from: ['OUTPUT'] }, filter],
    forward: [`-m conntrack --ctstate DNAT ${jump(filter)}`],
    source: ports.flatMap((port) => sourceRule(port, subnet, routes)),
    destination: [jump(translation)],
  }
}

function destinationRule({ protocol, port, target }: FollowingPort): string[] {
  if (target === undefined) return []
  // A bridge does not send a frame back to its own port. Docker's binding serves a container that connects to itself.
  const excluded = target.isLocal ? `${target.address}/32` : proxyAddresses
  return [`! -s ${excluded} ${toPort(protocol, port)} -j DNAT --to-destination ${target.address}:${target.port}`]
}

function sourceRule({ protocol, port, target }: FollowingPort, subnet: Subnet, routes: readonly Route[]): string[] {
  if (target === undefined) return []
  const translated = `${toPort(protocol, target.port)} -m conntrack --ctstate DNAT`
  if (!target.isLocal)
    return [`-d ${target.address}/32 -o ${tunnel} ${translated} -j SNAT --to-source ${addressIn(subnet, 0)}`]
  // The container would reply to a neighbour directly over the bridge.
  const networks = routes.filter((route) => route.device !== tunnel && contains(route.subnet, target.address))
  const [network] = networks.map((route) => route.subnet).sort((one, other) => other.bits - one.bits)
  if (network === undefined) return []
  const neighbours = subnetText(network)
  return [
    `-s ${neighbours} -d ${target.address}/32 ${translated} ! --ctorigdst ${neighbours} --ctorigdstport ${port} -j MASQUERADE`,
  ]
}

/** Each rule matches both directions of a connection, and its ICMP errors. */
function filterRules({ protocol, port, destinations }: FollowingPort): string[] {
  return destinations.flatMap(({ address, stage }: Destination) => {
    const connection = `--ctproto ${protocolNumbers[protocol]} --ctreplsrc ${address} --ctorigdstport ${port}`
    const rejected = `${whileLeased} ${jump(rejection)}`
    return [
      ...(stage === 'silent' ? [`-m conntrack --ctstate NEW ${connection} ${rejected}`] : []),
      ...(hasFailed(stage) ? [`-m conntrack ${connection} --ctdir ORIGINAL ${rejected}`] : []),
      `-m conntrack ${connection} -j ACCEPT`,
    ]
  })
}

type SavedRules = Readonly<Record<Table, readonly string[]>>

/**
 * Deletes the conntrack entries that the change of the rules makes wrong: the connections with a destination that is gone, whose next
 * packet is then answered with a reset, and the UDP flows of a port with another target, which a steady sender would keep alive.
 * @param before the rules as `iptables-save` prints them
 */
export function portFlowPlan(before: SavedRules, { ports, addresses }: PortPlan): Command[] {
  const ownRules = (table: keyof typeof chainNames): string[] =>
    before[table].filter((rule) => rule.startsWith(`-A ${subchainPrefix}${chainNames[table]} `))
  const filterOf = (protocol: string, address: string, port: number | string): string =>
    `-p ${protocol} --reply-src ${address} --orig-port-dst ${port}`
  const current = ports.flatMap(({ protocol, port, destinations }) =>
    destinations.map(({ address }) => filterOf(protocol, address, port)),
  )
  const former = ownRules('filter').flatMap((rule) => {
    const [, number, address = '', port = ''] =
      /--ctproto (\d+) --ctreplsrc (\S+) --ctorigdstport (\d+) -j ACCEPT$/.exec(rule) ?? []
    return number === undefined ? [] : filterOf(Number(number) === protocolNumbers.tcp ? 'tcp' : 'udp', address, port)
  })
  const translations = ownRules('nat')
  const isRedirected = (port: FollowingPort): boolean =>
    destinationRule(port).some((rule) => !translations.some((saved) => saved.endsWith(rule)))
  const redirected = ports
    .filter((port) => port.protocol === 'udp' && isRedirected(port))
    .flatMap(({ port }) => addresses.map((address) => `-p udp --orig-dst ${address} --orig-port-dst ${port}`))
  const input = [...former.filter((filter) => !current.includes(filter)), ...redirected].map((filter) => `-D ${filter}`)
  return input.length === 0 ? [] : [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}
