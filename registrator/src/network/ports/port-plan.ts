/**
 * Decides where this host sends the connections to each port that follows its service. A connection takes at most one hop: to the
 * same port at the tunnel address of the container's host, which then chooses the container. Pure.
 */
import type { ListeningSocket } from 'registry/socket-table'
import { addressIn, contains, parseSubnet, type Subnet } from '../../subnet.ts'
import type { HostEntry } from '../host-entries.ts'
import type { Route } from '../kernel-state.ts'
import type { OutageStage, OutageStages } from '../outages/outage.ts'
import { type Port, type PortOwner, portText, publishLabel, readPortOwners } from './following-ports.ts'
import type { LocalPortOwner } from './local-owners.ts'

/** What else uses this host's addresses. */
export interface HostSockets {
  /** The IPv4 addresses of all interfaces. */
  addresses: readonly string[]
  /** The sockets at the following ports. */
  listeners: readonly Omit<ListeningSocket, 'inode'>[]
}

export const noSockets: HostSockets = { addresses: [], listeners: [] }

interface PortInput {
  own: HostEntry
  others: readonly HostEntry[]
  localOwners: readonly LocalPortOwner[]
  stages: OutageStages
  routes: readonly Route[]
  /** The bridges of the networks that span hosts, which can have any name. */
  bridges: readonly string[]
  sockets: HostSockets
}

/** A local container, or the tunnel address of another host. */
export interface Destination {
  address: string
  port: number
  isLocal: boolean
  /** Undefined while the container's host is available. */
  stage: OutageStage | undefined
}

export interface FollowingPort extends Port {
  /** Where new connections go. Without a target, they are left to whatever has bound the port. */
  target: Destination | undefined
  /** All destinations with which connections may be open. */
  destinations: Destination[]
  /** The addresses at which another program of this host has the port. */
  takenAddresses: string[]
}

export interface PortPlan {
  ports: FollowingPort[]
  /** This host's addresses in these ranges are left alone: loopback and Docker's bridges, where containers ask for names. */
  internalRanges: Subnet[]
  /** The other addresses of this host. */
  addresses: string[]
  /** Sentences for the health check of this host. */
  warnings: string[]
}

type Candidate = Destination & Pick<PortOwner, 'name' | 'generation' | 'state'> & { publishedPort: Port }

const loopback = parseSubnet('127.0.0.0/8') as Subnet
const wildcards = ['0.0.0.0', '::']

export function planPorts(input: PortInput): PortPlan {
  const { own, routes, bridges, sockets } = input
  const bridgeRoutes = routes.filter(
    ({ device }) => /^(docker0|br-[\da-f]{12})$/.test(device) || bridges.includes(device),
  )
  const internalRanges = [loopback, ...bridgeRoutes.map(({ subnet }) => subnet)]
  const isInternal = (address: string): boolean => internalRanges.some((range) => contains(range, address))
  const warnings: string[] = []
  const ports: FollowingPort[] = []
  for (const [text, all] of Map.groupBy(runningCandidates(input), ({ publishedPort }) => portText(publishedPort))) {
    const { name, publishedPort } = all[0] as Candidate
    const taken = sockets.listeners.flatMap((listener) => (portText(listener) === text ? listener.host : []))
    const takenAddresses = taken.filter(
      (address) => address !== '0.0.0.0' && parseSubnet(address) && !isInternal(address),
    )
    // While a local container runs, Docker holds the port for that container.
    const isTaken = taken.some((address) => wildcards.includes(address)) && !all.some(({ isLocal }) => isLocal)
    if (isTaken || takenAddresses.length > 0)
      warnings.push(
        `port ${text} of this host does not lead to ${name}, because another program listens ${isTaken ? 'on that port' : `at ${takenAddresses.join(' and ')}`}. Stop that program, or choose another port in ${publishLabel}`,
      )
    const candidates = all.filter((candidate) => !isReplaced(candidate, all))
    const target = isTaken ? undefined : targetOf(candidates, own)
    ports.push({ ...publishedPort, target, destinations: candidates, takenAddresses })
  }
  return { ports, internalRanges, addresses: sockets.addresses.filter((each) => !isInternal(each)), warnings }
}

function runningCandidates({ others, localOwners, stages }: PortInput): Candidate[] {
  const local = localOwners.flatMap(({ ports, address, ...owner }) =>
    ports.map(({ target, ...publishedPort }) => ({
      ...owner,
      publishedPort,
      address,
      port: target,
      isLocal: true,
      stage: undefined,
    })),
  )
  const remote = others.flatMap(({ host, subnet, meta }) =>
    readPortOwners(meta).flatMap(({ ports, ...owner }) =>
      ports.map((publishedPort) => ({
        ...owner,
        publishedPort,
        address: addressIn(subnet, 1),
        port: publishedPort.port,
        isLocal: false,
        stage: stages.get(host),
      })),
    ),
  )
  return [...local, ...remote].filter(({ state }) => state !== 'stopped')
}

/** After a takeover, the former container may still run and count as ready behind its fence. In a rolling update, the names differ. */
const isReplaced = ({ name, generation }: Candidate, all: readonly Candidate[]): boolean =>
  all.some((other) => other.name === name && other.generation > generation)

/** Prefers a local container, which sees the client's address. A host that is only suspected may still serve. */
function targetOf(candidates: readonly Candidate[], own: HostEntry): Destination | undefined {
  const ready = candidates.filter(({ state }) => state === 'ready')
  const preferences: ((candidate: Candidate) => boolean)[] = [
    ({ isLocal }) => isLocal,
    ({ stage }) => stage === undefined || stage === 'recovering',
    ({ stage }) => stage === 'suspected' || stage === 'returned',
  ]
  const best = preferences.map((isPreferred) => ready.filter(isPreferred)).find(({ length }) => length > 0) ?? ready
  // Spreads the hosts over the replicas.
  return best[(own.subnet.first / 256) % best.length]
}
