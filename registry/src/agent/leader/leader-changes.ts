/**
 * Watches changes of the leader. Logs, in Consul's words, when this server gains or loses leadership and when the
 * cluster has a new leader, and calls what depends on it. Relies on being told of every change of the replication.
 */
import type { Io } from '../../io/io.ts'
import type { Member, NodeId } from '../../model.ts'
import { withoutStaleNames } from '../members/stale-names.ts'
import type { Replication } from '../rpc/replication.ts'

interface LeaderChangesOptions {
  io: Pick<Io, 'log'>
  /** The members of the LAN pool. */
  members(): Member[]
  /** This server has become the leader. */
  onElected(): void
  /** Called when the leader changes; '' while none is known. */
  onLeader(leader: NodeId | ''): void
}

export class LeaderChanges {
  readonly #options: LeaderChangesOptions
  #wasLeader = false
  #leader: NodeId | '' = ''

  constructor(options: LeaderChangesOptions) {
    this.#options = options
  }

  update({ isLeader, leader }: Pick<Replication, 'isLeader' | 'leader'>): void {
    const { io, members, onElected, onLeader } = this.#options
    if (isLeader !== this.#wasLeader) {
      this.#wasLeader = isLeader
      io.log('info', 'consul', isLeader ? 'cluster leadership acquired' : 'cluster leadership lost')
      if (isLeader) onElected()
    }
    if (leader === this.#leader) return
    this.#leader = leader
    onLeader(leader)
    if (leader === '') return
    const name = withoutStaleNames(members()).find(({ tags }) => tags.id === leader)?.name ?? leader
    io.log('info', 'consul', `New leader elected: ${name}`)
  }
}
