/**
 * Records in the event log when the cluster had no leader, because no other event can be written in that time.
 *
 * Each server remembers when it last had a leader, and saves that time once a minute and when it stops. A server that becomes the
 * leader long after that time writes the event. After a crash, the recorded outage therefore begins up to a minute early. Without the
 * file, it begins with the last event.
 */
import { outageCause, outageMin, outageStart } from '../../api/event-causes.ts'
import type { Io } from '../../io/io.ts'
import { Reconciler } from '../../lib/reconciler.ts'
import type { Index, Millis } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { StoreView } from '../../store/view.ts'
import type { Freshness } from '../agent-api.ts'
import type { Forward } from '../rpc/forward.ts'
import type { Replication } from '../rpc/replication.ts'
import { saveJson } from '../storage/json-file.ts'
import { WriteBehindFile } from '../storage/write-behind-file.ts'

const file = 'last-leader.json'
const saveInterval: Millis = 60_000
/** The period within which `store/cluster-events.ts` merges three events of one subject. */
const repetitionPeriod: Millis = 10 * 60_000

interface OutageRecorderOptions {
  io: Io
  store: StoreView
  replica: Replica
  replication: Replication
  forward: Forward
  read(freshness: Freshness): Promise<unknown>
  /** The result of `loadLastLeaderTime`. */
  lastLeaderAt: Millis
}

/** A time without a leader; wall clock. */
interface Outage {
  from: Millis
  to: Millis
  /** The end of the Raft log when the outage ended. */
  lastIndex: Index
}

export class OutageRecorder {
  readonly #options: OutageRecorderOptions
  readonly #writer: Reconciler
  readonly #saver: Reconciler
  /** Wall clock; 0 if unknown. */
  #lastLeaderAt: Millis
  #savedTime: Millis
  #unrecorded: Outage | undefined

  constructor(options: OutageRecorderOptions) {
    const { random, log } = options.io
    this.#options = options
    this.#lastLeaderAt = options.lastLeaderAt
    this.#savedTime = options.lastLeaderAt
    const onFailure = (error: unknown) =>
      log('debug', 'consul', `could not record an outage: ${(error as Error).message}`)
    const retries = { backOffMin: 500, backOffMax: saveInterval, random, onFailure }
    this.#writer = new Reconciler({ ...retries, work: () => this.#record(), every: Number.POSITIVE_INFINITY })
    this.#saver = new Reconciler({ ...retries, work: () => this.#save(), every: saveInterval })
  }

  /** Call this at each tick, and as soon as this server is elected. */
  observe(): void {
    const { io, replica, replication } = this.#options
    if (replication.leader === '') return
    const wall = Math.round(io.clock.wall())
    if (!replication.isLeader) {
      this.#unrecorded = undefined
      this.#lastLeaderAt = Math.max(this.#lastLeaderAt, wall - Math.round(replication.lastContact))
      return
    }
    if (wall - this.#lastLeaderAt > outageMin) {
      const { from, lastIndex } = this.#unrecorded ?? { from: this.#lastLeaderAt, lastIndex: replica.status.lastIndex }
      this.#unrecorded = { from, to: wall, lastIndex }
      this.#writer.wake()
    }
    this.#lastLeaderAt = wall
  }

  tick(now: Millis): void {
    this.observe()
    if (this.#options.replication.isLeader) this.#writer.tick(now)
    if (this.#hasUnsavedTime) this.#saver.tick(now)
  }

  async stop(): Promise<void> {
    await Promise.all([this.#writer.stop(), this.#saver.stop()])
    if (this.#hasUnsavedTime) await this.#save().catch(() => {})
  }

  /** The saved time stays until the outage is recorded, so that another crash does not lose the outage. */
  get #hasUnsavedTime(): boolean {
    return this.#unrecorded === undefined && this.#lastLeaderAt !== this.#savedTime
  }

  async #save(): Promise<void> {
    const at = this.#lastLeaderAt
    await saveJson(this.#options.io.disk, file, { at })
    this.#savedTime = at
  }

  async #record(): Promise<void> {
    const { store, forward, read } = this.#options
    const outage = this.#unrecorded
    if (outage === undefined) return
    // After a restart, the store has the latest events only once the leader has committed an entry.
    await read('consistent')
    const start = startOf(outage, store)
    if (start !== undefined) {
      await forward.proposeOwn({ type: 'event.add', kind: 'server-outage', node: '', cause: outageCause(start) })
    }
    if (this.#unrecorded === outage) this.#unrecorded = undefined
  }
}

/** When this server last had a leader before it was started; 0 if unknown. */
export async function loadLastLeaderTime(io: Pick<Io, 'disk' | 'log'>): Promise<Millis> {
  const saved = await WriteBehindFile.load(io, file, 'cannot tell when this server last had a leader')
  const { at } = (saved ?? {}) as { at?: unknown }
  return typeof at === 'number' ? at : 0
}

/** The start that the event has to state; undefined if the cluster is new, or if an event shows that the outage was short. */
function startOf({ from, to, lastIndex }: Outage, store: StoreView): Millis | undefined {
  const events = [...store.clusterEvents().value]
  const last = events.find(({ index }) => index <= lastIndex)
  if (last === undefined) return undefined
  const start = Math.max(from, last.at)
  if (to - start <= outageMin) return undefined
  // A merged event keeps only the last cause, which must therefore cover the earlier outages.
  const recent = events.filter(({ kind, at }) => kind === 'server-outage' && to - at < repetitionPeriod)
  const willMerge = recent.length > 1 || recent.some(({ count }) => count > 1)
  return willMerge ? Math.min(start, ...recent.map(outageStart)) : start
}
