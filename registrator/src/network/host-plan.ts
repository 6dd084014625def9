/** Decides everything that one reconciliation does on this host, from an observation and the state of the previous plan. Pure. */
import { pathReportAsMeta } from 'registry/network-paths'
import { readNetworks } from 'registry/spanning-networks'
import { addressIn, parseSubnet, type Subnet } from '../subnet.ts'
import { type ContainerInput, type ContainerPlan, planContainers } from './containers/container-plan.ts'
import type { Slots } from './containers/listed-projects.ts'
import { forwardedFlowPlan, forwardsInRules } from './firewall/forward-rules.ts'
import { guardedRanges, guardedSubnets } from './firewall/leak-guard.ts'
import { vacatedAddresses } from './firewall/member-rules.ts'
import { detourFlowPlan } from './firewall/outage-rules.ts'
import { masqueradedConnectionPlan, staleConnectionPlan } from './firewall/stale-connections.ts'
import { needsTunnelRules } from './firewall/tunnel-rules.ts'
import { endpointOf, type HostEntry } from './host-entries.ts'
import type { KernelState, Routing, Tunnel } from './kernel-state.ts'
import { type Command, type DesiredNetwork, networkPlan } from './network-plan.ts'
import type { OutageStages } from './outages/outage.ts'
import { type HostSockets, noSockets, type PortPlan, planPorts } from './ports/port-plan.ts'
import { portFlowPlan, portRules } from './ports/port-rules.ts'
import { gatewayOf, subnetOf } from './spanning/spanning-plan.ts'

export interface Observation extends Omit<DesiredNetwork, 'moved' | 'guarded' | 'containers' | 'ports'> {
  /** Whether this host may join networks that span hosts. */
  maySpan?: boolean | undefined
  /** The hosts that are unavailable, or have just returned. */
  stages?: OutageStages | undefined
  kernel: KernelState & { tunnel: Tunnel }
  /** Undefined: the plan removes the rules that follow containers, and keeps their state. */
  containers?: ContainerInput | undefined
  sockets?: HostSockets | undefined
}

interface HostState {
  /** The address of each other host. */
  addresses: ReadonlyMap<string, string>
  guests: readonly string[]
  /** Includes the Meta to announce and the names to serve. */
  containers: ContainerPlan | undefined
  ports?: PortPlan | undefined
}

export interface HostPlan {
  commands: Command[]
  guarded: Subnet[]
  slotsToSave?: Slots | undefined
  state: HostState
}

/** An IPv6 address, whose colons take three characters each in the report of paths. */
const longestAddress = 'f'.repeat(53)

export const initialState: HostState = { addresses: new Map(), guests: [], containers: undefined }

export function plan({ own, kernel, containers: input, ...observed }: Observation, previous: HostState): HostPlan {
  const { others, guests, dns } = observed
  const addresses = new Map(others.map(({ host, address }) => [host, address]))
  const moved = new Set([...previous.addresses].flatMap(([host, old]) => (addresses.get(host) === old ? [] : host)))
  const before = previous.containers
  const everUsed = new Set([...vacatedAddresses(kernel.rules.filter), ...(before?.cacheKey.docker.occupied ?? [])])
  const vacated = [...everUsed].filter((address) => !input?.docker.occupied.includes(address)).sort()
  const spanningMtu = observed.maySpan ? observed.mtu : undefined
  const forwards = forwardsInRules(before ? natRulesOf(before) : kernel.rules.nat)
  const reservedPairs = reservedMetaPairs({ own, others, devices: observed.devices })
  const surroundings = {
    own,
    others,
    routes: kernel.routes,
    hasDns: dns !== undefined,
    vacated,
    forwards,
    spanningMtu,
    reservedPairs,
    stages: observed.stages ?? new Map(),
  }
  const containers = input && planContainers(input, surroundings, before)
  const guarded = rangesToGuard(kernel, [own, ...others], [...(containers?.blocks.values() ?? [])])
  const ports =
    containers?.spanning &&
    planPorts({
      ...surroundings,
      localOwners: input?.docker.portOwners ?? [],
      bridges: containers.spanning.networks.map(({ bridge }) => bridge),
      sockets: observed.sockets ?? noSockets,
    })
  const desired = { ...observed, own, moved, guarded, containers }
  const commands = networkPlan({ ...desired, ports: ports && portRules(ports, own.subnet, kernel.routes) }, kernel)
  const state = { addresses, guests, containers: containers ?? before, ports }
  if (input === undefined || containers === undefined) return { commands, guarded, state }
  // The kernel knows the translations of an earlier process, and the previous plan those that a firewall reload has removed.
  const deletions = staleConnectionPlan([...kernel.rules.nat, ...natRulesOf(before)], natRulesOf(containers))
  const connected = containers.spanning?.networks.filter(({ slice }) =>
    kernel.routes.some(({ source }) => source === gatewayOf(slice)),
  )
  deletions.push(
    ...masqueradedConnectionPlan(commands, connected?.map(({ subnet }) => subnet) ?? [], addressIn(own.subnet, 1)),
    ...forwardedFlowPlan(
      forwardsInRules(kernel.rules.nat),
      before?.spanning?.networks ?? [],
      containers.spanning?.networks ?? [],
    ),
    ...detourFlowPlan(before?.spanning?.networks ?? [], containers.spanning?.networks ?? []),
    ...(ports ? portFlowPlan(kernel.rules, ports) : []),
  )
  // Right after the rules, because a stale entry delivers to the wrong container.
  commands.splice(commands.findIndex(({ program }) => program === 'iptables-restore') + 1, 0, ...deletions)
  const { slots } = containers.projects
  const isSaved = `${slots}` === `${before?.projects.slots ?? input.savedSlots}`
  return { commands, guarded, state, slotsToSave: isSaved ? undefined : slots }
}

/** The most pairs that `tunnel-since`, `lan` and the report of paths can take. */
function reservedMetaPairs(hosts: Pick<DesiredNetwork, 'own' | 'others' | 'devices'>): number {
  if (!needsTunnelRules(hosts)) return 0
  const [longest = ''] = [longestAddress, ...hosts.others.map(({ host }) => host)].sort(
    (one, other) => other.length - one.length,
  )
  const report = pathReportAsMeta({
    paths: new Map(hosts.others.map(({ host }) => [host, { kind: 'relay', relay: longest, isOnLan: true }])),
    devices: new Map(hosts.devices.map(({ Name }) => [Name, { isConnected: true, handshakeAt: 2 ** 32 }])),
  })
  return 2 + Object.keys(report).length
}

/** @param blocks the address blocks of projects */
export function rangesToGuard(kernel: Routing, hosts: readonly HostEntry[], blocks: readonly Subnet[] = []): Subnet[] {
  const endpoints = hosts.flatMap((host) => (endpointOf(host) && parseSubnet(host.address)) || [])
  const spanning = hosts.flatMap(({ meta }) => readNetworks(meta)?.parts ?? []).flatMap((part) => subnetOf(part) ?? [])
  return [
    ...guardedRanges(kernel, [...hosts.map(({ subnet }) => subnet), ...blocks], endpoints),
    ...guardedSubnets(kernel, spanning, endpoints),
  ]
}

function natRulesOf(containers: ContainerPlan | undefined): string[] {
  const chains = containers?.rules.chains.filter(({ table }) => table === 'nat') ?? []
  return chains.flatMap(({ name, rules }) => rules.map((rule) => `-A ${name} ${rule}`))
}
