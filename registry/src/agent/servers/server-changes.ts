/**
 * Decides the next change of the Raft configuration from the gossip members: removes servers that left or are dead, adds new
 * ones as learners, promotes them when autopilot finds them stable, and replaces servers that moved or came back with an empty
 * disk. One change at a time. A change after which no majority would answer (`replica/majority.ts`) waits; another may go first.
 *
 * A read replica is a learner that is never promoted, and that stays while it is failed. A voter that becomes a read replica is
 * demoted, but only by a leader that is not a read replica: the last voter therefore always keeps its vote.
 *
 * A witness may be small and far away. It leads only until another voter has caught up, so that writes need not pass through it.
 */
import { Refused } from '../../errors.ts'
import { addressText } from '../../io/address.ts'
import {
  type AutopilotConfiguration,
  type Index,
  isLive,
  isReadReplica,
  isWitness,
  type Member,
  type NodeId,
  type NodeName,
} from '../../model.ts'
import type { Configuration, Server, ServerChange, ServerId } from '../../raft/message.ts'
import { unheardMajority } from '../../replica/majority.ts'
import type { StoreView } from '../../store/view.ts'
import { knownFormat } from '../format-versions/agent-formats.ts'
import { withoutStaleNames } from '../members/stale-names.ts'
import { deadServers } from './autopilot.ts'
import { serverOf } from './bootstrap.ts'

export interface ServerStatus {
  applied: Index
  /** The server's cluster; '' while it belongs to none. */
  cluster: string
  /** The server has just heard from a leader of its cluster. */
  hasLeader?: boolean
  /** The server is alone in its cluster and would abandon it for ours (`cluster-merge.ts`). */
  mergeable?: boolean
}

export interface ServerSituation {
  datacenter: string
  self: NodeId
  members: readonly Member[]
  view: StoreView
  configuration: Configuration
  /** Servers that leave; gossip may still report them as alive. */
  leaving: ReadonlySet<NodeId>
  /** Replies of servers that do not vote yet or have moved (`server-status.ts`). */
  statuses: ReadonlyMap<NodeId, ServerStatus>
  autopilot: AutopilotConfiguration
  /** Whether the server answered this leader recently. */
  heard: (id: ServerId) => boolean
  /** Whether the server has been healthy for long enough to vote. */
  stable: (id: ServerId) => boolean
  /** Whether the server is healthy now, which includes that it has nearly the whole log. */
  caughtUp: (id: ServerId) => boolean
  /** The former leader, if it has handed over. That server may be about to stop. */
  predecessor: ServerId | undefined
  /** Whether no member, or only a failed one, has had this id for a while. */
  dead: (id: ServerId) => boolean
}

export type ServerDuty = { log: string } & (
  | { change: ServerChange }
  | { forceLeave: NodeName }
  | { transferTo: ServerId }
)

/** The first change that may be made now, and warnings about those that have to wait. */
export function serverDuty(situation: ServerSituation): { duty: ServerDuty | undefined; waiting: string[] } {
  const { configuration, heard } = situation
  const waiting: string[] = []
  for (const duty of pendingChanges({ ...situation, members: withoutStaleNames(situation.members) })) {
    if (!('change' in duty)) return { duty, waiting }
    const unheard = missingVoters(configuration, duty.change, heard)
    if (unheard === undefined) return { duty, waiting }
    const { voting, silent } = unheard
    const names = silent.map((id) => configuration.servers.find((server) => server.id === id)?.address ?? id).join(', ')
    waiting.push(
      `postponed: ${duty.log}: ${silent.length} of the ${voting.length} voters in the new configuration would be unreachable: ${names}`,
    )
  }
  return { duty: undefined, waiting }
}

/** The voters that would be missing after a change. An impossible change passes here and is refused when it is made. */
function missingVoters(configuration: Configuration, change: ServerChange, heard: (id: ServerId) => boolean) {
  try {
    return unheardMajority(configuration, change, heard)
  } catch (error) {
    if (error instanceof Refused) return undefined
    throw error
  }
}

function* pendingChanges(situation: ServerSituation): Generator<ServerDuty> {
  yield* removalsOfLeft(situation)
  yield* ownAddressChange(situation)
  yield* removalsOfDead(situation)
  yield* promotions(situation)
  yield* additions(situation)
  yield* demotions(situation)
  yield* witnessHandover(situation)
}

/** Servers that left or ask to be removed, also when gossip has forgotten them. */
function* removalsOfLeft({
  configuration,
  leaving,
  members,
  datacenter,
  self,
}: ServerSituation): Generator<ServerDuty> {
  for (const { id, address } of configuration.servers) {
    if (leaving.has(id) && id !== self) {
      yield { log: `removing server ${address}: it left`, change: { type: 'remove', id } }
    }
  }
  for (const member of members) {
    const server = serverOf(member, datacenter)
    if (server === undefined || server.id === self || member.status !== 'left') continue
    if (configuration.servers.some(({ id }) => id === server.id)) {
      yield { log: `removing server ${server.name}: it left`, change: { type: 'remove', id: server.id } }
    }
  }
}

/** The address of this server itself has changed. */
function* ownAddressChange({ configuration, members, datacenter, self }: ServerSituation): Generator<ServerDuty> {
  const member = members.find(({ tags }) => tags.id === self)
  const server = member && serverOf(member, datacenter)
  const listed = configuration.servers.find(({ id }) => id === self)
  if (server === undefined || listed === undefined) return
  const address = addressText(server.rpcAddress)
  if (listed.address === address || configuration.servers.some((other) => other.address === address)) return
  yield { log: `this server has moved to ${address}`, change: { type: 'add', id: self, address, voter: listed.voter } }
}

/** Dead servers: a failed member is forced to leave the pool, which removes it; an id without a member is removed directly. */
function* removalsOfDead(situation: ServerSituation): Generator<ServerDuty> {
  const { configuration, autopilot, self, dead, stable, members } = situation
  const replicas = readReplicaIds(members)
  const isDead = (id: ServerId) => id !== self && !replicas.has(id) && dead(id)
  const isReady = (id: ServerId) => !replicas.has(id) && stable(id)
  for (const { id, address } of deadServers(configuration, autopilot, isDead, isReady)) {
    const member = members.find(({ tags, status }) => tags.id === id && status === 'failed')
    if (member === undefined) {
      yield { log: `removing server ${address} (${id}): no member has this ID`, change: { type: 'remove', id } }
    } else yield { log: `Attempting removal of failed server node ${member.name}`, forceLeave: member.name }
  }
}

function* promotions({ configuration, members, datacenter, leaving, stable }: ServerSituation): Generator<ServerDuty> {
  for (const member of members) {
    const server = serverOf(member, datacenter)
    if (server === undefined || server.readReplica || !isLive(member) || leaving.has(server.id)) continue
    const listed = configuration.servers.find(({ id }) => id === server.id)
    if (listed === undefined || listed.voter || listed.address !== addressText(server.rpcAddress) || !stable(server.id))
      continue
    yield {
      log: `server ${server.name} has caught up, promoting it to voter`,
      change: { type: 'promote', id: server.id },
    }
  }
}

/** Voters that run as read replicas. If the leader is such a voter, it transfers leadership and its successor demotes it. */
function* demotions({ configuration, members, self, leaving, heard, stable }: ServerSituation): Generator<ServerDuty> {
  const replicas = readReplicaIds(members)
  const voters = configuration.servers.filter(({ voter }) => voter)
  if (replicas.has(self)) {
    const successor = voters.find(({ id }) => !replicas.has(id) && !leaving.has(id) && heard(id) && stable(id))
    if (successor === undefined) return
    yield {
      log: `this server is a read replica, transferring leadership to ${successor.address}`,
      transferTo: successor.id,
    }
    return
  }
  for (const { id, address } of voters.filter(({ id }) => replicas.has(id))) {
    yield {
      log: `demoting server ${address}: it is a read replica`,
      change: { type: 'add', id, address, voter: false },
    }
  }
}

function* witnessHandover(situation: ServerSituation): Generator<ServerDuty> {
  const { configuration, members, self, leaving, predecessor, heard, stable, caughtUp } = situation
  if (!members.some(({ tags }) => tags.id === self && isWitness(tags))) return
  const mayLead = (id: ServerId): boolean =>
    members.some(({ tags }) => tags.id === id && !isWitness(tags) && !isReadReplica(tags))
  const candidates = configuration.servers.filter(
    ({ id, voter }) => voter && mayLead(id) && !leaving.has(id) && heard(id) && caughtUp(id),
  )
  const successor = candidates.find(({ id }) => id !== predecessor) ?? candidates.find(({ id }) => stable(id))
  if (successor === undefined) return
  yield { log: `this server is a witness, transferring leadership to ${successor.address}`, transferTo: successor.id }
}

const readReplicaIds = (members: readonly Member[]): Set<ServerId | undefined> =>
  new Set(members.filter(({ tags }) => isReadReplica(tags)).map(({ tags }) => tags.id))

/** New servers, and those that came back at another address or with another id. */
function* additions(situation: ServerSituation): Generator<ServerDuty> {
  const { members, datacenter, configuration, view, leaving, statuses, self } = situation
  for (const member of members) {
    const server = serverOf(member, datacenter)
    if (server === undefined || server.id === self || !isLive(member) || leaving.has(server.id)) continue
    const listed = configuration.servers.find(({ id }) => id === server.id)
    const address = addressText(server.rpcAddress)
    if (listed?.address === address) continue
    // Another process with this id is alive at the configured address: a copied data directory, not a server that moved.
    if (listed !== undefined && isAliveAt(members, datacenter, listed)) continue
    // The server joined while the level of the cluster rose, and could not read the log.
    if (knownFormat(member.tags) < view.level) continue
    // Gossip may be outdated: add or move only a server that answers at this address with this id.
    const status = statuses.get(server.id)
    if (status === undefined) continue
    // The log of another cluster is a different history.
    if (listed === undefined && !['', configuration.cluster].includes(status.cluster)) continue
    // A server that lost its disk has a new id. It replaces the former one, so that no server votes twice.
    const former = configuration.servers.find(
      ({ id, address: theirs }) =>
        id !== server.id && (theirs === address || view.nodeById(id)?.name.toLowerCase() === member.name.toLowerCase()),
    )
    // A live server elsewhere whose name differs only in case.
    if (former !== undefined && former.address !== address && isAliveAt(members, datacenter, former)) continue
    if (former !== undefined && former.id !== self) {
      yield {
        log: `removing server ${former.address} (${former.id}): ${server.name} replaces it`,
        change: { type: 'remove', id: former.id },
      }
    } else {
      yield {
        log: `adding server ${server.name} (Addr: ${address})`,
        change: { type: 'add', id: server.id, address, voter: listed?.voter ?? false },
      }
    }
  }
}

/** Warnings about servers of another cluster in this gossip pool. They are not added. */
export function foreignServers({ members, datacenter, configuration, statuses }: ServerSituation): string[] {
  return members.flatMap((member) => {
    const server = serverOf(member, datacenter)
    const { cluster = '', mergeable } = statuses.get(server?.id ?? '') ?? {}
    if (server === undefined || mergeable === true || ['', configuration.cluster].includes(cluster)) return []
    return [
      `server ${server.name} (Addr: ${addressText(server.rpcAddress)}) belongs to cluster ${cluster}, not to this ` +
        `cluster (${configuration.cluster}), so its writes are not replicated here. Either it was started with ` +
        '-bootstrap, or one of the two clusters was recovered. To add the server, empty its data directory and start ' +
        'it without -bootstrap (to save its keys first, see docs/guides/backup-and-recovery.md)',
    ]
  })
}

function isAliveAt(members: readonly Member[], datacenter: string, { id, address }: Server): boolean {
  return members.some((member) => {
    const server = serverOf(member, datacenter)
    return server?.id === id && isLive(member) && addressText(server.rpcAddress) === address
  })
}
