/**
 * `node.json` in the data directory: the facts that an agent needs at its start: its node id, its cluster, and the last
 * addresses of other members.
 */
import { Corrupt, TooNew } from '../../errors.ts'
import { unfitReason } from '../../gossip/message.ts'
import { addressText } from '../../io/address.ts'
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
  | 'public'
  | 'left'
  | 'cluster'
  | 'voters'
  | 'former'
  | 'build'
  | 'abandoned'
type Loaded = Partial<Record<Field, unknown>>

export type KnownHost = Pick<Member, 'name' | 'address' | 'tags'>

export type NodeFile = Readonly<OpenNodeFile>

/**
 * Creates an id at the first start.
 * @param given the id from the options
 * @param rejoin keep the saved members also after an explicit leave (`rejoin_after_leave`)
 * @throws Corrupt, TooNew
 */
export async function openNodeFile(io: Io, given: NodeId | undefined, rejoin = false): Promise<NodeFile> {
  const loaded = (await loadJson(io.disk, file)) as Loaded | undefined
  if (typeof loaded?.format === 'number' && loaded.format > formatVersion) {
    throw new TooNew(`${file} in the data directory`, loaded.format, formatVersion, textOf(loaded.build))
  }
  if (loaded !== undefined && (typeof loaded?.id !== 'string' || !uuid.test(loaded.id))) {
    throw new Corrupt(
      `${file} in the data directory has no node ID; restore the file, or delete it to start as a new node`,
    )
  }
  return new OpenNodeFile(io, loaded, given, rejoin)
}

class OpenNodeFile {
  id: NodeId
  /** `host:port` of LAN members, and last of this agent itself. */
  members: string[]
  /** On a server: the other LAN members, also failed ones. */
  hosts: readonly KnownHost[]
  /** Servers of other datacenters. */
  wan: WanAddress[]
  /** The public address of each member that was not pruned and has not left for good, however long the member has been away. */
  publicAddresses: Readonly<Record<string, string>>
  /** The id was created at this start. */
  isNew: boolean
  /** The id was set by the operator (`-node-id`) and cannot be replaced. */
  isIdGiven: boolean
  /** The id in the file when this agent started; '' without a file. */
  previousId: NodeId | ''
  /** UUID of the cluster whose log this server has, or had before the log was damaged; '' for none. */
  cluster: string
  /** How many voters the cluster had when last seen; 0 when unknown, and on a server that does not vote. */
  voters: number
  /** The id that this server gave up because its log was damaged; '' once it has a log again. */
  damagedId: NodeId | ''
  /** This server has abandoned its cluster: the log is to be set aside before it is read. */
  isLogAbandoned: boolean
  /** The version of Rollcall that used this data directory last; undefined until this server belongs to a cluster. */
  build: string | undefined
  readonly #io: Io
  readonly #hadLeft: boolean
  #hasLeft = false
  #isRemovalConfirmed = false
  #saving = Promise.resolve()
  #isSaveQueued = false

  constructor(io: Io, loaded: Loaded | undefined, given: NodeId | undefined, rejoin: boolean) {
    this.#io = io
    this.previousId = textOf(loaded?.id) ?? ''
    this.id = given ?? (this.previousId || io.random.uuid())
    this.isNew = loaded === undefined && given === undefined
    this.isIdGiven = given !== undefined
    this.#hadLeft = loaded?.left === true
    // As in Serf, the members are dropped at the next start without `rejoin`, not at the leave.
    const { members, hosts, wan, public: addresses } = (this.#hadLeft && !rejoin ? undefined : loaded) ?? {}
    // Invalid entries are skipped.
    this.members = Array.isArray(members) ? members.filter((each) => typeof each === 'string') : []
    this.hosts = Array.isArray(hosts) ? hosts.filter(isKnownHost) : []
    this.wan = wanAddresses(wan)
    this.publicAddresses = Object.fromEntries(Object.entries(addresses ?? {}).filter(([, each]) => textOf(each)))
    this.cluster = textOf(loaded?.cluster) ?? ''
    this.voters = typeof loaded?.voters === 'number' ? loaded.voters : 0
    this.damagedId = textOf(loaded?.former) ?? ''
    this.isLogAbandoned = loaded?.abandoned === true
    this.build = textOf(loaded?.build)
  }

  /** Makes the id durable. To be called after `expectMatchingLog`, and before any other agent learns the id. */
  async saveId(): Promise<void> {
    if (this.previousId !== this.id || this.#hadLeft) await this.#write()
  }

  /** Resolves when this list, or a newer one, is durable. A disk error is only logged, since agents can be joined again. */
  saveMembers(members: string[], hosts: readonly KnownHost[] = []): Promise<void> {
    return this.#update({ members, hosts })
  }

  /** As `saveMembers`, for servers of other datacenters. */
  saveWan(wan: WanAddress[]): Promise<void> {
    return this.#update({ wan })
  }

  /** As `saveMembers`, for one member's public address. @param address undefined to forget the member */
  savePublicAddress(member: string, address: string | undefined): Promise<void> {
    const { [member]: former, ...others } = this.publicAddresses
    if (address !== undefined) return this.#update({ publicAddresses: { ...this.publicAddresses, [member]: address } })
    if (former === undefined) return this.#saving
    // An agent that is left alone keeps its last list of members, which would still admit the address.
    const formerPrefix = addressText({ host: former, port: 0 }).slice(0, -1)
    return this.#update({
      publicAddresses: others,
      members: this.members.filter((each) => !each.startsWith(formerPrefix)),
      hosts: this.hosts.filter((each) => each.address.host !== former),
    })
  }

  /** Records that this agent has left: the next start does not rejoin the saved members, unless `rejoin_after_leave` is set. */
  saveLeft(): Promise<void> {
    this.#hasLeft = true
    return this.#save()
  }

  /**
   * Records with the next write that the leader, another server, has removed this server. scripts/leave.sh deletes the data directory
   * only then. The next start drops the record.
   */
  confirmRemoval(): void {
    this.#isRemovalConfirmed = true
  }

  /** As `saveMembers`, for the cluster. Clears `damagedId`, since there is a log again. Without a build, it stays as it is. */
  saveCluster(cluster: string, voters: number, build = this.build): Promise<void> {
    return this.#update({ cluster, voters, build, damagedId: '' })
  }

  /** Gives this server a new id, because it has lost its log and votes. Durable when this resolves. */
  replaceId(): Promise<void> {
    this.damagedId = this.id
    this.id = this.#io.random.uuid()
    return this.#write()
  }

  /** From the next start on this server is a new one. Durable when this resolves. */
  abandonLog(): Promise<void> {
    this.isLogAbandoned = true
    return this.#saving.then(() => this.#write())
  }

  /** Gives this server, whose log was set aside, a new id, and forgets its cluster. Durable when this resolves. */
  beginAnew(): Promise<void> {
    this.isLogAbandoned = false
    this.id = this.#io.random.uuid()
    this.cluster = ''
    this.voters = 0
    this.damagedId = ''
    this.build = undefined
    return this.#write()
  }

  flush(): Promise<void> {
    return this.#saving
  }

  /** Saves if something differs. */
  #update(changes: Partial<NodeFile>): Promise<void> {
    const before = Object.keys(changes).map((name) => this[name as keyof NodeFile])
    if (JSON.stringify(before) === JSON.stringify(Object.values(changes))) return this.#saving
    Object.assign(this, changes)
    return this.#save()
  }

  #save(): Promise<void> {
    if (this.#isSaveQueued) return this.#saving
    this.#isSaveQueued = true
    this.#saving = this.#saving
      .then(async () => {
        this.#isSaveQueued = false
        await this.#write()
      })
      .catch((error: Error) => this.#io.log('warn', 'agent', `could not write ${file}: ${error.message}`))
    return this.#saving
  }

  #write(): Promise<void> {
    return saveJson(this.#io.disk, file, {
      format: formatVersion,
      id: this.id,
      members: this.members,
      hosts: this.hosts.length > 0 ? this.hosts : undefined,
      wan: this.wan,
      public: Object.keys(this.publicAddresses).length > 0 ? this.publicAddresses : undefined,
      left: this.#hasLeft,
      removalConfirmed: this.#isRemovalConfirmed || undefined,
      cluster: this.cluster,
      voters: this.voters,
      former: this.damagedId,
      build: this.build,
      abandoned: this.isLogAbandoned || undefined,
    })
  }
}

const textOf = (value: unknown) => (typeof value === 'string' ? value : undefined)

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
      `the Raft log in the data directory (raft/) belongs to server ${previousId}, but ` +
        `-node-id is ${id}; start the server with the old ID or without -node-id, or empty ` +
        'the whole data directory to rejoin as a new server',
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
      `${file} is missing from the data directory, and -node-id ${id} does not match any ` +
        `server in the Raft log (raft/): ${servers}; pass the old ID, restore ${file}, or ` +
        'empty the whole data directory to rejoin as a new server',
    )
  }
  if (nodeFile.cluster !== '' && nodeFile.damagedId === '' && !hasState) {
    throw new Corrupt(
      'the Raft log (raft/) is missing from the data directory, but this server belongs to cluster ' +
        `${nodeFile.cluster}; restore the log, or empty the whole data directory to rejoin as a new server`,
    )
  }
  if (nodeFile.isNew && hasState) {
    throw new Corrupt(
      `${file} is missing from the data directory, but there is a Raft log (raft/) for ` +
        `the servers ${servers}; restore the file, pass the old ID with -node-id, or empty ` +
        'the whole data directory to rejoin as a new server',
    )
  }
}
