/** Decides when a new snapshot of our own state is worth its cost, and writes it, one at a time and in small pieces. */

import type { Io } from '../io/io.ts'
import type { Summary } from '../lib/counters.ts'
import type { Millis } from '../model.ts'
import type { Raft } from '../raft/raft.ts'
import { type Applier, entryOverhead } from './applier.ts'
import { isNoSpace } from './disk-errors.ts'
import type { ReplicaOptions } from './replica-options.ts'
import type { SnapshotFile, SnapshotStore } from './snapshot-store.ts'
import type { StateMachine } from './state-machine.ts'
import type { Wal } from './wal.ts'

interface SnapshotterOptions {
  io: Pick<Io, 'clock' | 'log'>
  machine: StateMachine
  raft: Raft
  wal: Wal
  snapshots: SnapshotStore
  applier: Applier
  options: Required<ReplicaOptions>
  /** The duration of each snapshot. */
  measured: Summary
  /** The files that are being sent to followers: they must stay. */
  inUse: () => readonly string[]
  /** The replica has ended: change nothing after the running write. */
  ended: () => boolean
  failed: (error: unknown) => void
}

/** A snapshot is worthwhile once the entries since the last one have this share of its size. */
const snapshotShare = 0.25

/** After this many times `snapshotEntries`, the interval does not matter: all those entries are in memory. */
const manySnapshotEntries = 8

/** The pause after a snapshot that found the disk full: retrying at once would keep the disk busy. */
const retryAfter: Millis = 60_000

export class Snapshotter {
  readonly #options: SnapshotterOptions
  #underWay: Promise<void> | undefined
  /** No snapshot starts before this time, because the disk was full. */
  #notBefore: Millis = Number.NEGATIVE_INFINITY
  /** The start of the last snapshot. */
  #begunAt: Millis = Number.NEGATIVE_INFINITY
  /** Snapshots that followers found damaged. A new one is needed before these can be quarantined. */
  readonly #suspects = new Set<SnapshotFile>()

  constructor(parts: SnapshotterOptions) {
    this.#options = parts
  }

  /** A follower found this snapshot damaged, so our copy may be, too: a new one is due. */
  suspect(snapshot: SnapshotFile): void {
    this.#suspects.add(snapshot)
  }

  snapshotIfDue(): void {
    const { io, raft, snapshots, applier, options, failed } = this.#options
    const base = snapshots.newest?.mark.index ?? 0
    // A large state is not written again for a few entries: replaying them at a start costs less than that.
    const worthwhile = applier.bytes >= (snapshots.newest?.size ?? 0) * snapshotShare
    const count = applier.index - base
    const { snapshotEntries, snapshotInterval } = options
    const rested = io.clock.now() - this.#begunAt >= snapshotInterval || count >= manySnapshotEntries * snapshotEntries
    const due =
      this.#suspects.size > 0 ||
      (count >= snapshotEntries && worthwhile && rested) ||
      applier.bytes >= options.snapshotBytes
    const older = applier.index < base || (applier.index === base && this.#suspects.size === 0)
    if (!due || older || this.#underWay !== undefined || io.clock.now() < this.#notBefore) return
    // Once all is applied and saved, the committed configuration is the one at the applied index, and the snapshot is
    // not ahead of the term and the log on this disk.
    if (!applier.isIdle || raft.savedIndex < applier.index) return
    this.#begunAt = io.clock.now()
    this.#underWay = this.#snapshot().then(
      () => {
        this.#underWay = undefined
      },
      (error) => {
        this.#underWay = undefined
        if (!isNoSpace(error)) {
          failed(error)
          return
        }
        this.#notBefore = io.clock.now() + retryAfter
        io.log('warn', 'raft', 'not enough disk space for a snapshot; will try again later', { error: error.message })
      },
    )
  }

  /** Resolves when no snapshot is being written. */
  async idle(): Promise<void> {
    await this.#underWay
  }

  async #snapshot(): Promise<void> {
    const { io, machine, raft, wal, snapshots, applier, options, measured, inUse, ended } = this.#options
    const mark = raft.markAt(applier.index)
    const suspects = [...this.#suspects]
    this.#suspects.clear()
    const averageBytes = applier.bytes / Math.max(1, mark.index - (snapshots.newest?.mark.index ?? 0))
    const { bytes } = applier
    applier.bytes = 0
    try {
      await snapshots.write(mark, machine.snapshot(), wal.level)
    } catch (error) {
      applier.bytes += bytes
      for (const suspect of suspects) this.#suspects.add(suspect)
      throw error
    }
    measured.add(io.clock.now() - this.#begunAt)
    if (ended()) return
    io.log('info', 'raft', `Snapshot to ${mark.index} complete`, { term: mark.term })
    const trailing = Math.min(
      options.trailingEntries,
      Math.floor(options.snapshotBytes / Math.max(averageBytes, entryOverhead)),
    )
    raft.compact(mark, trailing)
    for (const suspect of suspects) {
      const damage = await snapshots.recheck(suspect)
      if (damage === undefined) continue
      io.log('error', 'raft', `found damaged data on disk: ${damage.reason}; replaced it with a new snapshot`, {
        kept: damage.kept,
      })
    }
    await snapshots.prune(inUse())
    // The log is kept back to the older snapshot, or from its beginning: if the newer one is damaged, nothing is lost.
    await wal.compact(snapshots.redundantIndex + 1)
  }
}
