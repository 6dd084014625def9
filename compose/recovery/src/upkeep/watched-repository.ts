/**
 * What this host knows about one of its repositories: the snapshots, the size and the growth. The sizes come from the disk, because a
 * sender may lie, and a failed upload leaves data without a snapshot.
 */
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { Snapshot } from 'rollcall-core/model/backups/snapshots'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import { localRepository, snapshotsIn } from '../host/repositories.ts'
import type { TaskHistory, TaskState } from '../tasks/task-history.ts'
import { directorySize, entriesOf } from './directory-size.ts'
import { hasLiveLock } from './restic-locks.ts'

/** The growth fades with this time constant, so it approximates the growth of a day. */
const growthMemory: Millis = 86_400_000
/** An import sets the times of its files after it has created them. */
const arrivalsInterval: Millis = 60_000
const measurementInterval: Millis = 3_600_000

export class WatchedRepository {
  readonly set: DataSet
  /** Of the repository's verification, in the `TaskHistory`. */
  readonly key: string
  readonly #context: RecoveryContext
  readonly #history: TaskHistory
  readonly #queues = new SerialQueues()
  #ids: string[] = []
  #listed: { ids: string[]; snapshots: Snapshot[] } | undefined
  #measured: { size: number; at: Millis } | undefined
  #arrivalsReadAt: Millis = -Infinity
  #growth: number
  /** Of the last three uploads. */
  #uploadSizes: number[]
  #unfinishedBytes = 0
  #isPruning = false
  /** When this process first saw each of restic's locks, by the monotonic clock. */
  #locksSeenAt = new Map<string, Millis>()

  constructor(context: RecoveryContext, history: TaskHistory, set: DataSet, key: string) {
    this.set = set
    this.key = key
    this.#context = context
    this.#history = history
    this.#growth = this.state.growth ?? 0
    this.#uploadSizes = this.state.uploadSizes ?? []
  }

  get state(): TaskState {
    return this.#history.stateOf(this.key)
  }

  get size(): number {
    return this.#measured?.size ?? 0
  }

  /** The bytes that uploads have added in about the last day. Does not fade while the uploads are refused. */
  get growth(): number {
    return this.#growth
  }

  /** The median, so one large upload does not count. */
  get uploadSize(): number {
    return this.#uploadSizes.toSorted((one, other) => one - other)[(this.#uploadSizes.length - 1) >> 1] ?? 0
  }

  /** Added since the last snapshot or prune, by an upload that is under way or has failed. */
  get unfinishedBytes(): number {
    return this.#unfinishedBytes
  }

  get isEmpty(): boolean {
    return this.#ids.length === 0
  }

  /** Also saves the growth, which is not worth a write of its own. */
  note(change: Partial<TaskState>): void {
    this.#history.note(this.key, { growth: Math.round(this.#growth), uploadSizes: this.#uploadSizes, ...change })
  }

  /** Reads only one directory, unless something has changed. @param mustMeasure if the disk has changed */
  look(mustMeasure = false): Promise<void> {
    return this.#queues.run('look', async () => {
      const now = this.#context.clock()
      const ids = entriesOf(`${this.#directory}/snapshots`).filter((name) => /^[0-9a-f]+$/.test(name))
      const hasChanged = ids.join() !== this.#ids.join()
      if (hasChanged || mustMeasure || now - (this.#measured?.at ?? -Infinity) >= measurementInterval) {
        const known = new Set(this.#ids)
        await this.#measure(ids.filter((id) => !known.has(id)).length)
      }
      if (hasChanged) this.#ids = ids
      if (hasChanged || now - this.#arrivalsReadAt >= arrivalsInterval) this.#readArrivals()
    })
  }

  /** Runs restic only if the repository has other snapshots than before. */
  async snapshots(): Promise<Snapshot[]> {
    await this.look()
    const ids = this.#ids
    if (this.#listed?.ids !== ids) {
      const repository = localRepository(this.#context, this.set)
      this.#listed = { ids, snapshots: ids.length > 0 ? await snapshotsIn(this.#context, repository) : [] }
    }
    return this.#listed.snapshots.map((each) => ({ ...each, arrivedAt: this.#arrivalOf(each.id) ?? each.arrivedAt }))
  }

  /** Removes a lock that has not been renewed for too long. */
  hasUpload(): boolean {
    const now = this.#context.clock()
    const before = this.#locksSeenAt
    this.#locksSeenAt = new Map()
    return hasLiveLock(localRepository(this.#context, this.set), (name) => {
      const seenAt = before.get(name) ?? now
      this.#locksSeenAt.set(name, seenAt)
      return now - seenAt
    })
  }

  /** Repacking is no growth. A sender can ignore restic's lock, so the measurements continue meanwhile. */
  async whilePruning(prune: () => Promise<void>): Promise<void> {
    await this.look(true)
    const { size, growth } = this
    this.#isPruning = true
    try {
      await prune()
      await this.look(true)
    } finally {
      this.#isPruning = false
    }
    if (this.size <= size) this.#growth = growth
    this.#unfinishedBytes = 0
    this.note({ prunedSize: this.size })
  }

  get #directory(): string {
    return `${this.#context.files.repositories}/${repositoryNameOf(this.set)}`
  }

  async #measure(newSnapshots: number): Promise<void> {
    const before = this.#measured
    this.#measured = { size: await directorySize(this.#directory), at: this.#context.clock() }
    if (before === undefined) return
    const added = Math.max(0, this.#measured.size - before.size)
    const elapsed = this.state.refusal ? 0 : Math.max(0, this.#measured.at - before.at)
    this.#growth = this.#growth * Math.exp(-elapsed / growthMemory) + added
    if (!this.#isPruning) this.#unfinishedBytes += added
    if (newSnapshots === 0) return
    this.#uploadSizes = [...this.#uploadSizes, Math.round(this.#unfinishedBytes / newSnapshots)].slice(-3)
    this.#unfinishedBytes = 0
  }

  #readArrivals(): void {
    this.#arrivalsReadAt = this.#context.clock()
    const earliest = this.#ids.reduce((least, id) => Math.min(least, this.#arrivalOf(id) ?? Infinity), Infinity)
    const oldestAt = earliest === Infinity ? undefined : earliest
    if (oldestAt === this.state.oldestAt) return
    // The first backup and an imported history say nothing about the growth.
    if (earliest < (this.state.oldestAt ?? Infinity)) {
      this.#growth = 0
      this.#uploadSizes = []
    }
    this.note({ oldestAt })
  }

  #arrivalOf(id: string): Millis | undefined {
    const file = fs.statSync(`${this.#directory}/snapshots/${id}`, { throwIfNoEntry: false })
    return file && Math.floor(file.mtimeMs)
  }
}
