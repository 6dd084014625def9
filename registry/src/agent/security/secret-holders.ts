/**
 * Records which hosts hold the cluster's secrets. Each server records itself, and deletes its record when it leaves. So a server
 * that is gone while it is still recorded did not leave by itself, however it was removed: it is lost, and its disk has the CA's key.
 */
import type { Io } from '../../io/io.ts'
import { isLive, type NodeId, type NodeName } from '../../model.ts'
import type { Configuration } from '../../raft/message.ts'
import { type RecordedHost, type RotationCommand, rotationFormat } from '../../store/secret-rotation.ts'
import type { StoreView } from '../../store/view.ts'
import type { Pools } from '../members/pools.ts'
import { withoutStaleNames } from '../members/stale-names.ts'
import type { Forward } from '../rpc/forward.ts'
import { hostTokenAccessors } from './host-tokens.ts'

/** The servers to which the log is sent. */
export interface RaftServers {
  readonly status: { configuration: Pick<Configuration, 'servers'> }
  readonly hasRemovedFollowers: boolean
}

interface SecretHoldersOptions {
  io: Pick<Io, 'log'>
  self: RecordedHost
  store: Pick<StoreView, 'level' | 'security' | 'acl' | 'nodeById'>
  forward: Pick<Forward, 'proposeOwn'>
  pools: Pick<Pools, 'members'>
  replica: RaftServers | undefined
  /** Has the leader write the command. */
  write(command: RotationCommand): Promise<unknown>
}

export class SecretHolders {
  readonly #options: SecretHoldersOptions
  #isLeaving = false

  constructor(options: SecretHoldersOptions) {
    this.#options = options
  }

  /** A client agent leaves whenever it is stopped, so it counts as a member for as long as it has its tokens. */
  members(): RecordedHost[] {
    return withoutStaleNames(this.#options.pools.members('lan'))
      .filter(({ name, status, tags }) => status !== 'left' || (tags.role === 'node' && this.#hasTokens(name)))
      .map(({ name, tags }) => ({ id: tags.id ?? '', name }))
  }

  /** Records this agent, if it is a server of the cluster. */
  async recordSelf(): Promise<void> {
    const { self, store, write } = this.#options
    if (this.#isLeaving || store.level < rotationFormat || !this.#receivesLog(self.id)) return
    if (this.#recordOf(self.id)?.name !== self.name) await write({ type: 'security.addServer', server: self })
  }

  /** Never fails: without the write, the cluster only advises a rotation. */
  async recordOwnLeave(): Promise<void> {
    const { io, self, write } = this.#options
    this.#isLeaving = true
    if (this.#recordOf(self.id) === undefined) return
    await write({ type: 'security.removeHost', id: self.id, isLost: false }).catch((error: Error) =>
      io.log('warn', 'security', `the cluster will report this server as lost: ${error.message}`),
    )
  }

  /** As the leader: records the hosts that are gone. A rotation then no longer waits for them, or admits them. */
  async recordRemovals(): Promise<void> {
    const { io, store, forward } = this.#options
    const { servers = [], rotation } = store.security.security ?? {}
    const lost = servers.filter(({ id }) => !this.#receivesLog(id) && !this.#isRunning(id))
    for (const { id, name } of lost) {
      await forward.proposeOwn({ type: 'security.removeHost', id, isLost: true })
      io.log('warn', 'security', "a server was removed with the cluster's secrets on its disk; rotate them", { name })
    }
    if (rotation === undefined || rotation.phase === 'idle') return
    const members = this.members()
    const memberIds = new Set(members.map(({ id }) => id))
    // After a restart, gossip may not know a member yet, but the catalog does.
    const absent = rotation.members.filter(
      ({ id }) => !memberIds.has(id) && !this.#receivesLog(id) && store.nodeById(id) === undefined,
    )
    // A host that has joined again under the same name has replaced those tokens.
    const gone = absent.filter(({ name }) => !this.#hasTokens(name) || members.some((member) => member.name === name))
    for (const { id } of gone) await forward.proposeOwn({ type: 'security.removeHost', id, isLost: true })
  }

  #recordOf(id: NodeId): RecordedHost | undefined {
    return this.#options.store.security.security?.servers?.find((server) => server.id === id)
  }

  #hasTokens(name: NodeName): boolean {
    return hostTokenAccessors(name, this.#options.store.acl).length > 0
  }

  #receivesLog(id: NodeId): boolean {
    return this.#options.replica?.status.configuration.servers.some((server) => server.id === id) === true
  }

  #isRunning(id: NodeId): boolean {
    return this.#options.pools.members('lan').some((member) => member.tags.id === id && isLive(member))
  }
}
