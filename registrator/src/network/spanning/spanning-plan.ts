/** Joins this host's parts of networks with the parts that other hosts announce. Pure. */

import { type Replica, readReplicas } from 'registry/replicas'
import {
  type AddressClaim,
  claimKey,
  type HostNetworks,
  type NetworkEndpoint,
  type NetworkPart,
  readEndpoints,
  readNetworks,
  routeKey,
  subnetBits,
} from 'registry/spanning-networks'
import { addressIn, contains, type Subnet, subnetText, widened } from '../../subnet.ts'
import { isInPools } from '../address-ranges.ts'
import { isShared } from '../firewall/leak-guard.ts'
import type { HostEntry } from '../host-entries.ts'
import { bridge, type Route, tunnel } from '../kernel-state.ts'
import { type Detour, detoursOf } from '../outages/detours.ts'
import type { OutageStage, OutageStages } from '../outages/outage.ts'
import { claimsIn, type Forward, forwardsOf } from './forwards.ts'
import { type LocalPart, parseSlice, type SpanningContainer, type SpanningFacts } from './local-parts.ts'

/** Another host's part of a network. */
export interface RemotePart {
  host: string
  /** The host's address in the tunnel. */
  hostAddress: string
  slice: Subnet
  endpoints: NetworkEndpoint[]
  claims: AddressClaim[]
  replicas: Replica[]
  /** Undefined while the host is available. */
  stage: OutageStage | undefined
}

export interface SpanningNetwork extends Omit<LocalPart, 'slice'> {
  subnet: Subnet
  slice: Subnet
  remotes: RemotePart[]
  /** The last known parts of the hosts that have failed, and were then abandoned or removed. Clients may still use their addresses. */
  removed: RemotePart[]
  /** The local addresses that containers have given up. */
  vacated: string[]
  /** The addresses of the running containers of all hosts. */
  running: string[]
  /** The claims of all hosts. */
  claims: AddressClaim[]
  forwards: Forward[]
  detours: Detour[]
}

export interface SpanningPlan {
  networks: SpanningNetwork[]
  containers: readonly SpanningContainer[]
  /** Slices of the networks that this host is not in. Only a host that runs Rollcall's Traefik has routes to them. */
  proxySlices: Pick<RemotePart, 'host' | 'slice'>[]
  announced: Omit<HostNetworks, 'mtu' | 'nameservers'>
}

/** A host with many routes announces only the first. */
const rangesMax = 32

export const gatewayOf = (slice: Subnet): string => addressIn(slice, 1)

export function subnetOf({ slice }: NetworkPart): Subnet | undefined {
  const parsed = parseSlice(slice)
  return parsed && widened(parsed, subnetBits)
}

/** Docker brings a bridge up last, so the kernel has its route only after Docker has added its firewall rules. */
export const isBridgeReady = (part: LocalPart, routes: readonly Route[]): boolean =>
  routes.some(
    ({ device, subnet }) => device === part.bridge && subnet.bits === subnetBits && contains(subnet, part.slice),
  )

/** The forwarded addresses that no running container has. */
export const unusedAddresses = ({ forwards, running }: SpanningNetwork): string[] =>
  forwards.map(({ address }) => address).filter((address) => !running.includes(address))

export function planSpanning(
  { parts: all, containers, projects }: SpanningFacts,
  others: readonly HostEntry[],
  routes: readonly Route[],
  previous: SpanningPlan | undefined,
  formerForwards: readonly Forward[],
  stages: OutageStages,
  hasProxy: boolean,
): SpanningPlan {
  const parts = all.filter((part) => isBridgeReady(part, routes))
  const peers = others.map(({ host, subnet, meta }) => {
    const { parts = [], claims = [] } = readNetworks(meta) ?? {}
    const [endpoints, replicas] = [readEndpoints(meta), readReplicas(meta)]
    return { host, hostAddress: addressIn(subnet, 1), parts, claims, endpoints, replicas, stage: stages.get(host) }
  })
  const ownClaims = containers.flatMap(({ claims }) => claims)
  const used = new Set(containers.flatMap(({ addresses }) => addresses))
  const formerlyUsed = new Set([
    ...(previous?.containers.flatMap(({ addresses }) => addresses) ?? []),
    ...(previous?.networks.flatMap(({ vacated }) => vacated) ?? []),
  ])
  const networks = parts.map((part): SpanningNetwork => {
    const slice = parseSlice(part.slice) as Subnet
    const subnet = widened(slice, subnetBits)
    const taken = new Set([slice.first])
    const remotes = peers.flatMap(({ parts, endpoints, claims, ...peer }) => {
      const slice = parseSlice(parts.find(({ id }) => id === part.id)?.slice)
      if (slice === undefined || taken.has(slice.first) || !contains(subnet, subnetText(slice))) return []
      taken.add(slice.first)
      return {
        ...peer,
        slice,
        endpoints: endpointsIn(part.id, slice, endpoints),
        claims: claimsIn(part.id, slice, claims),
      }
    })
    const vacated = [...formerlyUsed].filter((address) => !used.has(address) && contains(slice, address)).sort()
    const running = [...containers, ...remotes]
      .flatMap(({ endpoints }) => endpoints)
      .flatMap(({ network, address }) => (network === part.id && address) || [])
    const claims = [...claimsIn(part.id, slice, ownClaims), ...remotes.flatMap((each) => each.claims)]
    const assigned = containers.flatMap((each) => each.assigned)
    const forwards = forwardsOf({ slice, claims, running, assigned, former: formerForwards })
    const removed = removedParts(
      previous?.networks.find(({ id }) => id === part.id),
      others,
    ).filter((each) => !taken.has(each.slice.first))
    const local = {
      endpoints: endpointsIn(
        part.id,
        slice,
        containers.flatMap(({ endpoints }) => endpoints),
      ),
      replicas: containers.flatMap(({ replica }) => replica ?? []),
    }
    const gone = removed.map((each) => ({ ...each, stage: 'removed' as const }))
    // The claims of a removed host no longer count, but the addresses that its containers had inherited need detours.
    const orphaned = forwardsOf({
      slice,
      claims: removed.flatMap((each) => each.claims),
      running,
      assigned,
      former: [],
    }).filter(
      ({ address }) =>
        ![...running, ...assigned].includes(address) && !forwards.some((each) => each.address === address),
    )
    forwards.push(...orphaned)
    const detours = detoursOf(local, [...remotes, ...gone], forwards)
    return { ...part, subnet, slice, remotes, removed, vacated, running, claims, forwards, detours }
  })
  const routed = networks.flatMap(({ id, remotes }) =>
    remotes.map(({ slice }) => routeKey({ id, slice: subnetText(slice) })),
  )
  const isForeign = ({ device, subnet }: Route) =>
    ![tunnel, bridge, ...all.map((part) => part.bridge)].includes(device) &&
    !/^(br-[0-9a-f]{12}|docker0)$/.test(device) &&
    subnet.bits < 32
  const ranges = [...new Set(routes.filter(isForeign).map(({ subnet }) => subnetText(subnet)))].slice(0, rangesMax)
  const forwarded = networks.flatMap(({ claims }) => claims.map(claimKey))
  const proxySlices = hasProxy ? unsharedSlices(others, routes) : []
  return {
    networks,
    containers,
    proxySlices,
    announced: { ranges, projects, parts, routed, claims: ownClaims, forwarded },
  }
}

/** Leaves out a slice whose route would hide a host, or a network of this host. WireGuard gives a range to only one peer. */
function unsharedSlices(others: readonly HostEntry[], routes: readonly Route[]): SpanningPlan['proxySlices'] {
  const taken = new Set<number>()
  return others.flatMap(({ host, meta }) =>
    (readNetworks(meta)?.parts ?? []).flatMap((part) => {
      const slice = parseSlice(part.slice)
      if (slice === undefined || taken.has(slice.first) || isInPools(slice) || isShared(slice, { routes })) return []
      taken.add(slice.first)
      return others.some(({ address }) => contains(slice, address)) ? [] : { host, slice }
    }),
  )
}

function removedParts(before: SpanningNetwork | undefined, others: readonly HostEntry[]): RemotePart[] {
  const isMember = (name: string) => others.some(({ host, isUnregistered }) => host === name && !isUnregistered)
  const wasAway = ({ stage }: RemotePart) => stage === 'silent' || stage === 'failed' || stage === 'lost'
  return [
    ...(before?.removed ?? []),
    ...(before?.remotes.filter((each) => wasAway(each) && !isMember(each.host)) ?? []),
  ]
}

/** A host speaks only for the addresses of its own slice. */
export function endpointsIn(id: string, slice: Subnet, endpoints: readonly NetworkEndpoint[]): NetworkEndpoint[] {
  return endpoints.filter(({ network, address }) => network === id && (address === '' || contains(slice, address)))
}
