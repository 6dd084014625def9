/**
 * How a server behaves while its disk is full. It goes on with everything that needs no disk space: it answers reads,
 * follows the log in memory, and votes with the space that the log has reserved. It saves again as soon as there is
 * room; to the other servers it looks like one with a slow disk. Only a leader takes no writes, because it could not
 * save them. It asks the other voters to lead, one after the other, if they can commit without this server. When none
 * is left to ask, writes are refused with the reason (decision 22).
 */
import { NotLeader, Refused } from '../errors.ts'
import type { Log } from '../io/io.ts'
import type { Millis } from '../model.ts'
import type { ServerId } from '../raft/message.ts'
import { majority, voters } from '../raft/quorum.ts'
import type { Raft } from '../raft/raft.ts'
import type { Wal } from './wal.ts'

interface FullDiskOptions {
  wal: Pick<Wal, 'full'>
  raft: Raft
  log: Log
  /** The address of this server. */
  address: string
  /** How long a voter has to take over before the next is asked. */
  transferWithin: Millis
  /** Whether a server answered recently. */
  hasRecentContact(id: ServerId): boolean
}

/** The interval between checks for free space. */
const lookInterval: Millis = 1000
/** The delay before the voters are asked again, if this server still leads: one may have free space by then. */
const askAgainAfter: Millis = 120_000

export class FullDisk {
  readonly #options: FullDiskOptions
  #isFull = false
  #lookAt: Millis = Number.NEGATIVE_INFINITY
  #waiting: (() => void)[] = []
  /** The voters that were asked to lead since the disk became full. */
  readonly #asked = new Set<ServerId>()
  #askFrom: Millis = Number.NEGATIVE_INFINITY
  #refuses = false

  constructor(options: FullDiskOptions) {
    this.#options = options
  }

  /** The error for a write to this leader now; undefined: writes are accepted. `NotLeader`: another server is about to lead. */
  refusal(): Error | undefined {
    const { wal, address } = this.#options
    if (!wal.full) return undefined
    if (!this.#refuses) return new NotLeader()
    return new Refused(
      `the disk of the leader (${address}) is full; free some space for its data directory. Reads ` +
        'and DNS still work, and writes resume automatically once there is space',
    )
  }

  /** Resolves when a failed write should be retried. */
  waitForRetry(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  /** Returns whether to check for free space now. */
  tick(now: Millis): boolean {
    this.#logChange()
    this.#transferLeadership(now)
    if (now < this.#lookAt) return false
    this.#lookAt = now + lookInterval
    this.release()
    return this.#isFull
  }

  /** Lets all waiting writes be retried. */
  release(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const resolve of waiting) resolve()
  }

  #logChange(): void {
    const { wal, log } = this.#options
    if (wal.full === this.#isFull) return
    this.#isFull = wal.full
    if (wal.full) {
      const message =
        'the disk that holds the data directory is full; free some space. Reads and DNS still work, and writes are retried'
      log('error', 'raft', `${message} every second`)
      return
    }
    log('info', 'raft', 'the disk that holds the data directory has free space again')
    this.#asked.clear()
    this.#askFrom = Number.NEGATIVE_INFINITY
    this.#refuses = false
  }

  /**
   * The next voter to ask: in the order of the configuration, after this server, one that answers and was not asked
   * yet. Undefined when the other responsive voters are no majority: they would need this disk for each entry, and
   * perhaps for the election itself.
   */
  #nextSuccessor(): ServerId | undefined {
    const { raft, hasRecentContact } = this.#options
    const all = voters(raft.configuration)
    const own = all.indexOf(raft.id)
    const others = [...all.slice(own + 1), ...all.slice(0, Math.max(0, own))].filter(hasRecentContact)
    return others.length < majority(all.length) ? undefined : others.find((id) => !this.#asked.has(id))
  }

  #transferLeadership(now: Millis): void {
    const { raft, transferWithin } = this.#options
    if (!this.#isFull || raft.role !== 'leader' || now < this.#askFrom) return
    if (this.#refuses) this.#asked.clear()
    const to = this.#nextSuccessor()
    this.#refuses = to === undefined
    if (to === undefined) {
      this.#askFrom = now + askAgainAfter
      return
    }
    this.#asked.add(to)
    this.#askFrom = now + transferWithin
    raft.transferLeadership(to, now)
  }
}
