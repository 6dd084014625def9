/**
 * Applies committed entries to the state machine, in order, and now and then replaces the whole state by a snapshot of
 * the leader. Restoring a snapshot takes time, and so do many entries at once, as after a start. They are applied in
 * time slices, so that heartbeats and requests are handled in between. Entries that are committed meanwhile wait for
 * their turn.
 */

import { assert, Corrupt } from '../errors.ts'
import type { Io } from '../io/io.ts'
import { TimeSlice } from '../io/time-slice.ts'
import type { Summary } from '../lib/counters.ts'
import type { Index, Millis, Term } from '../model.ts'
import type { Entry, SnapshotMark } from '../raft/message.ts'
import type { SnapshotStore } from './snapshot-store.ts'
import type { StateMachine } from './state-machine.ts'

/** The length of a time slice, and the number of entries between two looks at the clock. */
const sliceLength: Millis = 5
const batchEntries = 32

/** The approximate memory of an entry besides its data. */
export const entryOverhead = 32

/** `at`: the number of entries already applied. */
type Work = { type: 'entries'; entries: readonly Entry[]; at: number } | { type: 'restore'; mark: SnapshotMark }

interface ApplierCallbacks {
  /** The decoded command of an entry, if the proposer has passed it along. */
  decodedCommand(entry: Entry): unknown
  /** An entry was applied; `result` is the return value of the state machine. */
  applied(entry: Entry, result: unknown): void
  /** Everything after `from` and up to `index` is applied. */
  reached(from: Index, index: Index): void
  restored(mark: SnapshotMark): void
  /** Another slice of waiting entries is applied; work that depends on them can go on. */
  resumed(): void
  /** The state machine threw an error, or the snapshot cannot be read. */
  failed(error: unknown): void
}

export class Applier {
  /** The last entry applied. */
  index: Index
  term: Term
  /** The size of the entries applied since the last snapshot. Reset by a snapshot. */
  bytes = 0

  readonly #io: Pick<Io, 'clock' | 'turn'>
  readonly #machine: StateMachine
  readonly #snapshots: SnapshotStore
  /** The time to apply each batch of entries. */
  readonly #measured: Summary
  readonly #callbacks: ApplierCallbacks
  #work: Work[] = []
  /** A snapshot is being restored, or the event loop has its turn between two slices. */
  #busy = false
  #restoring = false
  #stopped = false

  /** @param start the snapshot that the state machine has restored already */
  constructor(
    io: Pick<Io, 'clock' | 'turn'>,
    {
      machine,
      snapshots,
      start,
      measured,
    }: { machine: StateMachine; snapshots: SnapshotStore; start: SnapshotMark | undefined; measured: Summary },
    callbacks: ApplierCallbacks,
  ) {
    this.#io = io
    this.#machine = machine
    this.#snapshots = snapshots
    this.#measured = measured
    this.#callbacks = callbacks
    this.index = start?.index ?? 0
    this.term = start?.term ?? 0
  }

  /** A snapshot is being restored, or will be: the machine's state does not belong to the log's commit index. */
  get isRestorePending(): boolean {
    return this.#restoring || this.#work.some(({ type }) => type === 'restore')
  }

  /** Everything committed is applied. */
  get isIdle(): boolean {
    return !this.#busy && this.#work.length === 0
  }

  /** Applies the entries at once if there are few, or after those that are waiting. @throws the machine's error */
  apply(entries: readonly Entry[]): void {
    if (entries.length > 0) this.#work.push({ type: 'entries', entries, at: 0 })
    this.#run()
  }

  /** Replaces the state by this snapshot, which must be on disk. */
  restore(mark: SnapshotMark): void {
    this.#work.push({ type: 'restore', mark })
    this.#run()
  }

  /** Applies nothing more. */
  stop(): void {
    this.#stopped = true
  }

  #run(slice = new TimeSlice(this.#io, sliceLength)): void {
    while (!this.#busy && !this.#stopped) {
      const [work] = this.#work
      if (work === undefined) return
      if (work.type === 'restore') {
        this.#work.shift()
        this.#restore(work.mark).catch((error) => this.#callbacks.failed(error))
        return
      }
      const begun = this.#io.clock.now()
      const entries = work.entries.slice(work.at, work.at + batchEntries)
      work.at += entries.length
      if (work.at === work.entries.length) this.#work.shift()
      this.#apply(entries)
      this.#measured.add(this.#io.clock.now() - begun)
      if (this.#work.length > 0 && slice.isOver) this.#yield(slice).catch((error) => this.#callbacks.failed(error))
    }
  }

  async #yield(slice: TimeSlice): Promise<void> {
    this.#busy = true
    await slice.yield()
    this.#busy = false
    if (this.#stopped) return
    this.#run(slice)
    this.#callbacks.resumed()
  }

  #apply(entries: readonly Entry[]): void {
    const before = this.index
    for (const entry of entries) {
      const { index, term, kind, data } = entry
      assert(index === this.index + 1, `apply out of order: ${index} after ${this.index}`)
      const result =
        kind === 'command' ? this.#machine.apply(index, data, this.#callbacks.decodedCommand(entry)) : undefined
      this.index = index
      this.term = term
      this.bytes += data.length + entryOverhead
      this.#callbacks.applied(entry, result)
    }
    this.#callbacks.reached(before, this.index)
  }

  async #restore(mark: SnapshotMark): Promise<void> {
    this.#busy = true
    this.#restoring = true
    const snapshot = this.#snapshots.find(mark)
    if (snapshot === undefined)
      throw new Corrupt(`the snapshot at ${mark.index} was deleted before it could be restored`)
    if (!(await this.#snapshots.restore(snapshot, this.#machine, () => this.#stopped))) return
    const before = this.index
    this.index = mark.index
    this.term = mark.term
    this.bytes = 0
    this.#busy = false
    this.#restoring = false
    this.#callbacks.restored(mark)
    this.#callbacks.reached(before, mark.index)
    this.#run()
  }
}
