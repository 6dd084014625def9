/**
 * Compares the state of this host's kernel with the cluster's entries of hosts, and returns the commands that bring them
 * in line. Pure; remembers nothing of earlier commands. Touches only the tunnel, routes for the network's addresses, and chains of its own.
 */

import type { DeviceShape } from 'registry/network-peers'
import { sliceBits } from 'registry/spanning-networks'
import { addressIn, contains, parseSubnet, type Subnet, subnetText } from '../subnet.ts'
import { isInPools, rangesOf } from './address-ranges.ts'
import type { ContainerPlan } from './containers/container-plan.ts'
import { removedDevicePlan } from './firewall/device-rules.ts'
import { diversionPlan, hairpinPlan } from './firewall/forward-rules.ts'
import { fragmentationPlan, fragmentationRemoval, type Ingress } from './firewall/fragmentation.ts'
import { guardRouteLines } from './firewall/leak-guard.ts'
import { desiredChains } from './firewall/main-chains.ts'
import { rulePlan } from './firewall/rule-plan.ts'
import { endpointOf, type HostEntry } from './host-entries.ts'
import { type KernelState, type Tunnel, tunnel } from './kernel-state.ts'
import { mayBeRelayed, relayedMtu } from './paths/relay.ts'
import { staleRelayPlan } from './paths/relay-rules.ts'
import { trialTableRemoval } from './paths/trial-filter.ts'
import { handshakeLifetime } from './peer-reachability.ts'
import type { PortRules } from './ports/port-rules.ts'
import { proxyArpPlan } from './spanning/proxy-arp.ts'
import { gatewayOf, unusedAddresses } from './spanning/spanning-plan.ts'

export interface Command {
  program: 'ip' | 'wg' | 'iptables-restore' | 'nft' | 'conntrack' | 'perl'
  args: string[]
  /** Standard input, one instruction a line: on a busy host, starting a process takes longer than its work. */
  input?: string[]
  /** Replaces the program and its arguments in messages. */
  summary?: string
  /** The consequence if the command fails, which the network then tolerates. */
  fault?: string
}

export interface DesiredNetwork {
  own: HostEntry
  port: number
  mtu: number
  privateKeyFile: string
  publicKey: string
  /** Where containers of the network ask for names: `address:port`. Undefined: at the host's own resolver. */
  dns: string | undefined
  /** Containers of this host that may reach those of the network, though they are in another one: the agent checks them. */
  guests: readonly string[]
  /** Docker does not translate the addresses of packets that leave the network for the outside. */
  needsMasquerade: boolean
  others: readonly HostEntry[]
  /** The devices of this host. */
  devices: readonly DeviceShape[]
  /** The names of Docker's bridges. Only `tunnel-rules.ts` needs them. */
  dockerBridges: readonly string[]
  /** Hosts that are known to be down. */
  downHosts: ReadonlySet<string>
  /** The ranges that must not be reached except through the tunnel. */
  guarded: readonly Subnet[]
  /** Undefined: no rule follows the containers. */
  containers?:
    | (Pick<ContainerPlan, 'rules' | 'blocks' | 'ingresses'> &
        Partial<Pick<ContainerPlan, 'spanning' | 'outages' | 'hostPorts'>>)
    | undefined
  /** The rules for the ports that follow their service. */
  ports?: PortRules | undefined
  /** Hosts that gave another address since the last plan. */
  moved: ReadonlySet<string>
  /** The current time in seconds since 1970. */
  now: number
}

type RouteMtus = ReadonlyMap<string, number>

/** WireGuard's keep-alive interval: packets from a host behind NAT keep the way back open. */
export const keepaliveSeconds = 25

/** @param state with a tunnel: making one is not a matter of commands alone */
export function networkPlan(desired: DesiredNetwork, state: KernelState & { tunnel: Tunnel }): Command[] {
  const networks = desired.containers?.spanning?.networks ?? []
  const mtus = routeMtus(desired)
  const slices = sliceLines(desired, mtus, state)
  return [
    ...guardPlan(desired.guarded, state),
    // A container that has just started may still have a route into the tunnel.
    ...ipCommands(slices.stale),
    // The reply to a translated packet must not bypass the host.
    ...diversionPlan(networks, state),
    // A connection that finds its route before its NAT rule stays untranslated.
    ...rulePlan(desiredChains(desired, state), state.rules),
    ...staleRelayPlan(desired.own, desired.others, state.rules.nat),
    ...fragmentationPlan(Math.min(desired.mtu, ...mtus.values()), ingressesOf(desired, state), state.nftChains),
    ...peerCommands(desired, state.tunnel),
    ...removedDevicePlan(desired, state.tunnel),
    ...ipCommands([...tunnelLines(desired, state.tunnel), ...routeLines(desired, mtus, state), ...slices.missing]),
    ...proxyArpPlan(
      networks.map(({ bridge }) => bridge),
      state.proxyArp,
    ),
    ...hairpinPlan(networks, state),
  ]
}

/** Makes these ranges, and no others of ours, unreachable except through the tunnel. */
export function guardPlan(ranges: readonly Subnet[], { unreachable }: Pick<KernelState, 'unreachable'>): Command[] {
  return ipCommands(guardRouteLines(ranges, unreachable))
}

/** Removes everything that `networkPlan` makes, except the routes of `guardPlan`. */
export function removalPlan(state: KernelState): Command[] {
  return [
    ...ipCommands(state.tunnel === undefined ? [] : [`link delete dev ${tunnel}`]),
    ...rulePlan([], state.rules),
    ...diversionPlan([], state),
    fragmentationRemoval,
    ...trialTableRemoval(state.nftChains),
  ]
}

const ipCommands = (lines: string[]): Command[] =>
  lines.length === 0 ? [] : [{ program: 'ip', args: ['-batch', '-'], input: lines }]

function peerCommands(desired: DesiredNetwork, actual: Tunnel): Command[] {
  const settings: string[] = []
  if (actual.publicKey !== desired.publicKey) settings.push('private-key', desired.privateKeyFile)
  if (actual.port !== desired.port) settings.push('listen-port', String(desired.port))
  const wanted = new Map(desired.others.map((entry) => [entry.publicKey, entry]))
  const devices = new Map(desired.devices.map(({ PublicKey, Address }) => [PublicKey, `${Address}/32`]))
  for (const { publicKey } of actual.peers)
    if (!wanted.has(publicKey) && !devices.has(publicKey)) settings.push('peer', publicKey, 'remove')
  for (const [publicKey, range] of devices)
    if (!actual.peers.some((each) => each.publicKey === publicKey && `${each.subnets}` === range))
      settings.push('peer', publicKey, 'allowed-ips', range)
  for (const [publicKey, entry] of wanted) {
    const existing = actual.peers.find((each) => each.publicKey === publicKey)
    const range = entry.isUnregistered
      ? `${addressIn(entry.subnet, 1)}/32`
      : rangesOf(entry, desired.containers).sort().join()
    const endpoint = endpointOf(entry)
    const args: string[] = []
    // The kernel answers a host where it was heard last, which is not the address that a host behind translation knows of itself.
    const isConnected =
      existing !== undefined && desired.now - existing.handshakeAt < handshakeLifetime && !desired.moved.has(entry.host)
    // If either host is inside the tunnel, `paths/` chooses every later endpoint.
    const needsEndpoint =
      (desired.own.tunnel ?? entry.tunnel) ? existing === undefined : existing?.endpoint !== endpoint && !isConnected
    if (endpoint !== undefined && needsEndpoint) args.push('endpoint', endpoint)
    if (existing?.keepalive !== true) args.push('persistent-keepalive', String(keepaliveSeconds))
    if (existing?.subnets.toSorted().join() !== range) args.push('allowed-ips', range)
    if (args.length > 0) settings.push('peer', publicKey, ...args)
  }
  return settings.length === 0 ? [] : [{ program: 'wg', args: ['set', tunnel, ...settings] }]
}

/** Lines for `ip -batch`, like those of `routeLines`. */
function tunnelLines(desired: DesiredNetwork, actual: Tunnel): string[] {
  const own = addressIn(desired.own.subnet, 1)
  const others = actual.addresses.filter((address) => !address.includes(':') && address !== own)
  const lines = others.map((address) => `address delete ${address}/32 dev ${tunnel}`)
  if (!actual.addresses.includes(own)) lines.push(`address add ${own}/32 dev ${tunnel}`)
  if (actual.mtu !== desired.mtu) lines.push(`link set dev ${tunnel} mtu ${desired.mtu}`)
  if (!actual.isUp) lines.push(`link set dev ${tunnel} up`)
  return lines
}

/** The ranges of the hosts that may be relayed, with the MTU of their routes. */
function routeMtus({ own, others, containers, mtu }: DesiredNetwork): RouteMtus {
  const ranges = others.filter((each) => mayBeRelayed(own, each)).flatMap((each) => rangesOf(each, containers))
  return new Map(ranges.map((range) => [range, relayedMtu(mtu)]))
}

const mtuOption = (mtu: number | undefined): string => (mtu === undefined ? '' : ` mtu ${mtu}`)

/** Containers on every bridge reach the hosts' tunnel addresses. The agent's gossip is one of those senders. */
function ingressesOf({ own, others, containers, dockerBridges }: DesiredNetwork, { bridges }: KernelState): Ingress[] {
  const known = containers?.ingresses ?? []
  const hasTunnelHosts = [own, ...others].some((host) => host.tunnel !== undefined)
  const further = bridges.filter(
    ({ name }) => dockerBridges.includes(name) && !known.some((each) => each.bridge === name),
  )
  return [...known, ...(hasTunnelHosts ? further.map(({ name }) => ({ bridge: name })) : [])]
}

function routeLines(desired: DesiredNetwork, mtus: RouteMtus, { routes }: KernelState): string[] {
  // The host's own block has a route, too: only a packet with a route gets to the rule that rejects it.
  const blocks = [...(desired.containers?.blocks.values() ?? [])]
  const wanted = new Set([...desired.others.map(({ subnet }) => subnet), ...blocks].map(subnetText))
  for (const { Address } of desired.devices) wanted.add(`${Address}/32`)
  const actual = new Map(
    routes.filter(({ device }) => device === tunnel).map(({ subnet, mtu }) => [subnetText(subnet), mtu]),
  )
  // The kernel takes only one route to the same addresses, and an operator set this one. The health check names it.
  const elsewhere = new Set(routes.filter(({ device }) => device !== tunnel).map(({ subnet }) => subnetText(subnet)))
  const route = (verb: string) => (subnet: string) =>
    `route ${verb} ${subnet} dev ${tunnel}${mtuOption(mtus.get(subnet))}`
  // Outside the tunnel, an MTU on a route is the operator's.
  const hasWrongMtu = (subnet: string) =>
    desired.own.tunnel !== undefined && actual.has(subnet) && actual.get(subnet) !== mtus.get(subnet)
  return [
    ...[...actual.keys()]
      .filter((subnet) => !wanted.has(subnet) && isInPools(parseSubnet(subnet) as Subnet))
      .map(route('delete')),
    ...[...wanted].filter((subnet) => !actual.has(subnet) && !elsewhere.has(subnet)).map(route('add')),
    ...[...wanted].filter(hasWrongMtu).map(route('replace')),
  ]
}

/** With the gateway as their source, the host's ICMP errors are accepted by the other host, and reach a container in several networks. */
function sliceLines(
  { own, containers }: DesiredNetwork,
  mtus: RouteMtus,
  { routes }: KernelState,
): Record<'stale' | 'missing', string[]> {
  const { networks = [], proxySlices = [] } = containers?.spanning ?? {}
  const route = (slice: Subnet, source: string, mtu: number | undefined) => ({
    range: subnetText(slice),
    text: `${subnetText(slice)} dev ${tunnel} src ${source}`,
    mtu,
  })
  const wanted = networks.flatMap((network) => {
    const slices = [...network.remotes, ...network.removed].map((remote) => remote.slice)
    // The bridge answers ARP only for an address whose route leads elsewhere. New connections are translated before they reach this route.
    const unanswered = unusedAddresses(network)
      .filter((address) => !slices.some((each) => contains(each, address)))
      .map((address) => parseSubnet(address) as Subnet)
    return [...slices, ...unanswered].map((range) =>
      route(range, gatewayOf(network.slice), mtus.get(subnetText(range))),
    )
  })
  wanted.push(...proxySlices.map(({ slice }) => route(slice, addressIn(own.subnet, 1), mtus.get(subnetText(slice)))))
  const actual = routes.flatMap(({ subnet, device, source, mtu }) =>
    device === tunnel && [sliceBits, 32].includes(subnet.bits) && source !== undefined
      ? route(subnet, source, mtu)
      : [],
  )
  return {
    // Unlike `delete`, `flush` succeeds if the route has just disappeared with its bridge.
    stale: actual
      .filter(({ range }) => !wanted.some((each) => each.range === range))
      .map(({ text }) => `route flush exact ${text}`),
    missing: wanted
      .filter(({ text, mtu }) => !actual.some((each) => each.text === text && each.mtu === mtu))
      .map(({ text, mtu }) => `route replace ${text}${mtuOption(mtu)}`),
  }
}
