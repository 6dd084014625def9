/**
 * `node.json` in the data directory: what an agent has to know when it starts. That is its node id, its cluster, and the last
 * addresses of other members.
 */
import { Corrupt, TooNew } from '../../errors.ts'
import { unfitReason } from '../../gossip/message.ts'
import type { Io } from '../../io/io.ts'
import type { Member, NodeId } from '../../model.ts'
import type { Configuration } from '../../raft/message.ts'
import type { WanAddress } from '../members/wan-joins.ts'
import { loadJson, saveJson } from './json-file.ts'

const file = 'node.json'
const formatVersion = 1
const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/

type Field =
  | 'format'
  | 'id'
  | 'members'
  | 'hosts'
  | 'wan'
  | 'left'
  | 'cluster'
  | 'voters'
  | 'former'
  | 'build'
  | 'abandoned'

export type KnownHost = Pick<Member, 'name' | 'address' | 'tags'>

export interface NodeFile {
  readonly id: NodeId
  /** `host:port` of LAN members, and last of this agent itself. */
  readonly members: string[]
  /** On a server: the other LAN members, also failed ones. An older build drops them. */
  readonly hosts: readonly KnownHost[]
  /** Servers of other datacenters. */
  readonly wan: WanAddress[]
  /** The id was created at this start. */
  readonly isNew: boolean
  /** The id was set by the operator (`-node-id`) and cannot be replaced. */
  readonly isIdGiven: boolean
  /** The id in the file when this agent started; '' without a file. */
  readonly previousId: NodeId | ''
  /** UUID of the cluster whose log this server has, or had before the log was damaged; '' for none. */
  readonly cluster: string
  /** How many voters the cluster had when last seen; 0 when unknown. */
  readonly voters: number
  /** The id that this server gave up because its log was damaged; '' once it has a log again. */
  readonly damagedId: NodeId | ''
  /** This server has abandoned its cluster: the log is to be set aside before it is read. */
  readonly isLogAbandoned: boolean
  /** The version of Rollcall that used this data directory last; undefined while the cluster is at level 1. */
  readonly build: string | undefined
  /** Makes the id durable. To be called after `expectMatchingLog`, and before any other agent learns the id. */
  saveId(): Promise<void>
  /** Resolves when this list, or a newer one, is durable. A disk error is only logged, since agents can be joined again. */
  saveMembers(members: string[], hosts?: readonly KnownHost[]): Promise<void>
  /** As `saveMembers`, for servers of other datacenters. */
  saveWan(wan: WanAddress[]): Promise<void>
  /** Records that this agent has left: the next start does not rejoin the saved members, unless `rejoin_after_leave` is set. */
  saveLeft(): Promise<void>
  /** As `saveMembers`, for the cluster. Clears `damagedId`, since there is a log again. Without a build, it stays as it is. */
  saveCluster(cluster: string, voters: number, build?: string): Promise<void>
  /** Gives this server a new id, because it has lost its log and votes. Durable when this resolves. */
  replaceId(): Promise<void>
  /** From the next start on this server is a new one. Durable when this resolves. */
  abandonLog(): Promise<void>
  /** Gives this server, whose log was set aside, a new id, and forgets its cluster. Durable when this resolves. */
  beginAnew(): Promise<void>
  flush(): Promise<void>
}

/**
 * Creates an id at the first start.
 * @param given the id from the options
 * @param rejoin keep the saved members also after an explicit leave (`rejoin_after_leave`)
 * @throws Corrupt, TooNew
 */
export async function openNodeFile(io: Io, given: NodeId | undefined, rejoin = false): Promise<NodeFile> {
  const loaded = (await loadJson(io.disk, file)) as Partial<Record<Field, unknown>> | undefined
  let build = typeof loaded?.build === 'string' ? loaded.build : undefined
  if (typeof loaded?.format === 'number' && loaded.format > formatVersion) {
    throw new TooNew(`${file} in the data directory`, loaded.format, formatVersion, build)
  }
  if (loaded !== undefined && (typeof loaded?.id !== 'string' || !uuid.test(loaded.id))) {
    throw new Corrupt(`${file} in the data directory holds no node id; restore it, or remove it to be a new node`)
  }
  let id = given ?? (loaded?.id as NodeId | undefined) ?? io.random.uuid()
  // As in Serf, the members are dropped at the next start without `rejoin`, not at the leave.
  const forgotten = loaded?.left === true && !rejoin
  let left = false
  let { members, hosts, wan } = knownAgents(forgotten ? undefined : loaded)
  let cluster = typeof loaded?.cluster === 'string' ? loaded.cluster : ''
  let voters = typeof loaded?.voters === 'number' ? loaded.voters : 0
  let former = typeof loaded?.former === 'string' ? (loaded.former as NodeId | '') : ''
  let isLogAbandoned = loaded?.abandoned === true
  const isNew = loaded === undefined && given === undefined
  const write = () =>
    saveJson(io.disk, file, {
      format: formatVersion,
      id,
      members,
      hosts: hosts.length > 0 ? hosts : undefined,
      wan,
      left,
      cluster,
      voters,
      former,
      build,
      // An older build drops it, and so goes on with the log.
      abandoned: isLogAbandoned || undefined,
    })
  let saving: Promise<void> = Promise.resolve()
  let stale = false
  const save = () => {
    if (stale) return saving
    stale = true
    saving = saving
      .then(async () => {
        stale = false
        await write()
      })
      .catch((error: Error) => io.log('warn', 'agent', `${file} could not be written: ${error.message}`))
    return saving
  }
  return {
    get id() {
      return id
    },
    isNew,
    isIdGiven: given !== undefined,
    previousId: (loaded?.id as NodeId | undefined) ?? '',
    saveId: async () => {
      if (loaded?.id !== id || loaded.left === true) await write()
    },
    get members() {
      return members
    },
    get hosts() {
      return hosts
    },
    get wan() {
      return wan
    },
    get cluster() {
      return cluster
    },
    get voters() {
      return voters
    },
    get damagedId() {
      return former
    },
    get isLogAbandoned() {
      return isLogAbandoned
    },
    get build() {
      return build
    },
    saveMembers(wanted, hostsNow = []) {
      if (JSON.stringify([wanted, hostsNow]) === JSON.stringify([members, hosts])) return saving
      members = wanted
      hosts = hostsNow
      return save()
    },
    saveWan(wanted) {
      if (JSON.stringify(wanted) === JSON.stringify(wan)) return saving
      wan = wanted
      return save()
    },
    saveLeft() {
      left = true
      return save()
    },
    saveCluster(wanted, votersNow, buildNow = build) {
      if (wanted === cluster && votersNow === voters && former === '' && buildNow === build) return saving
      cluster = wanted
      voters = votersNow
      build = buildNow
      former = ''
      return save()
    },
    replaceId() {
      former = id
      id = io.random.uuid()
      return write()
    },
    abandonLog() {
      isLogAbandoned = true
      return saving.then(write)
    },
    beginAnew() {
      isLogAbandoned = false
      id = io.random.uuid()
      cluster = ''
      voters = 0
      former = ''
      build = undefined
      return write()
    },
    flush: () => saving,
  }
}

/** Skips invalid entries. */
function knownAgents(loaded: Partial<Record<Field, unknown>> = {}): Pick<NodeFile, 'members' | 'hosts' | 'wan'> {
  return {
    members: Array.isArray(loaded.members) ? loaded.members.filter((each) => typeof each === 'string') : [],
    hosts: Array.isArray(loaded.hosts) ? loaded.hosts.filter(isKnownHost) : [],
    wan: wanAddresses(loaded.wan),
  }
}

function isKnownHost(loaded: Partial<KnownHost> | null): loaded is KnownHost {
  const { name, address, tags } = loaded ?? {}
  if (typeof name !== 'string' || typeof address?.host !== 'string' || !tags) return false
  return Object.values(tags).every((each) => typeof each === 'string') && unfitReason(name, address, tags) === undefined
}

function wanAddresses(loaded: unknown): WanAddress[] {
  if (!Array.isArray(loaded)) return []
  return loaded.flatMap((each: Partial<WanAddress> | null) => {
    const { datacenter, address } = each ?? {}
    return typeof datacenter === 'string' && typeof address === 'string' ? [{ datacenter, address }] : []
  })
}

/**
 * Checks that the node id and the Raft log belong together. With its id but without its log, a server could vote twice in a term;
 * a log without its id must not be used for votes. In both cases an operator has to decide. @throws Corrupt
 */
export function expectMatchingLog(
  nodeFile: Pick<NodeFile, 'id' | 'previousId' | 'isIdGiven' | 'isNew' | 'cluster' | 'damagedId'>,
  { hasState, configuration }: { hasState: boolean; configuration: Configuration },
): void {
  const servers = configuration.servers.map(({ id, address }) => `${id} at ${address}`).join(', ')
  const { id, previousId, isIdGiven } = nodeFile
  if (isIdGiven && hasState && previousId !== '' && previousId !== id) {
    throw new Corrupt(
      `the log in the data directory (raft/) is that of server ${previousId}, and -node-id gives ${id}: start it without ` +
        '-node-id, or with that id; or empty the whole data directory to come back as a new server',
    )
  }
  if (
    isIdGiven &&
    hasState &&
    previousId === '' &&
    servers !== '' &&
    !configuration.servers.some((each) => each.id === id)
  ) {
    throw new Corrupt(
      `${file} is missing in the data directory, and -node-id gives ${id}, which is none of the servers in its log ` +
        `(raft/), ${servers}: give the former id, restore ${file}, or empty the whole data directory to come back as a ` +
        'new server',
    )
  }
  if (nodeFile.cluster !== '' && nodeFile.damagedId === '' && !hasState) {
    throw new Corrupt(
      `the log in the data directory (raft/) is gone, though this server is part of cluster ${nodeFile.cluster}; ` +
        'restore it, or empty the whole data directory to come back as a new server',
    )
  }
  if (nodeFile.isNew && hasState) {
    throw new Corrupt(
      `${file} is missing in the data directory, though there is a log (raft/) of the servers ${servers}; restore it, ` +
        'give the former id with -node-id, or empty the whole data directory to come back as a new server',
    )
  }
}
