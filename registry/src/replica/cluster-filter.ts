/** Ignores frames from servers of other clusters, and logs what looks like a server in the wrong cluster. */
import type { Log } from '../io/io.ts'
import type { Message, ServerId } from '../raft/message.ts'
import type { Raft } from '../raft/raft.ts'
import type { FrameHeader } from './frames.ts'

interface ClusterFilterOptions {
  log: Log
  raft: Raft
  /** Our own `host:port`. */
  address: string
  addressOf(id: ServerId): string
}

/** How many foreign servers are remembered, so that each is logged only once. */
const foreignMax = 100

export class ClusterFilter {
  readonly #options: ClusterFilterOptions
  /** The foreign servers that were logged. */
  readonly #foreign = new Set<string>()

  constructor(options: ClusterFilterOptions) {
    this.#options = options
  }

  /**
   * Whether a frame comes from another cluster, or from this one as it was before a recovery: the log there has another
   * history, so the frame must be ignored.
   */
  isForeign({ from, address, cluster }: FrameHeader): boolean {
    const { log, raft } = this.#options
    const ours = raft.configuration.cluster
    if (cluster === '' || ours === '' || cluster === ours) return false
    const known = `${from} ${cluster}`
    if (!this.#foreign.has(known)) {
      if (this.#foreign.size >= foreignMax) this.#foreign.clear()
      this.#foreign.add(known)
      const message = `ignoring server ${address} (${from}), because it belongs to a different cluster (${cluster})`
      log('warn', 'raft', message, { cluster: ours })
    }
    return true
  }

  /** Logs a vote from a server that belongs to no cluster: its disk was wiped, or it has never joined. */
  warnOfEmptyVoter({ from, cluster }: FrameHeader, message: Message): void {
    if (message.type !== 'voteReply' || message.pre || cluster !== '') return
    const { log, raft, address, addressOf } = this.#options
    const { role, term } = raft
    if (term !== message.term || (role !== 'candidate' && role !== 'leader')) return
    log('warn', 'raft', `Remote peer ${addressOf(from)} does not have local node ${address} as a peer`)
  }
}
