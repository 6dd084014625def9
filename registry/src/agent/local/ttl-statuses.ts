/**
 * The last reported status of each TTL check, saved over a restart of the agent: clients do not notice the restart, and a
 * service must not be critical until its next report. As in Consul, a status is valid for the check's TTL from its report.
 * If a crash damages the file, the next reports replace it.
 *
 * This is the only decision that uses the wall clock, because no other clock knows how long the agent was down. If the clock
 * was put forward, a check starts with its initial status; if it was put back by less than the TTL, a status is valid for
 * longer. A report that is further in the future does not count: a machine without a battery-backed clock starts with a
 * wrong time.
 */
import type { Io } from '../../io/io.ts'
import type { CheckId, CheckStatus, Millis } from '../../model.ts'
import { WriteBehindFile } from '../storage/write-behind-file.ts'

interface StoredStatus {
  status: CheckStatus
  output: string
  /** The time of the report, by the wall clock. */
  at: number
}

const file = 'checks/said'
const checkStatuses: ReadonlySet<unknown> = new Set(['passing', 'warning', 'critical'] satisfies CheckStatus[])
export const isCheckStatus = (status: unknown): status is CheckStatus => checkStatuses.has(status)

export class TtlStatuses {
  readonly #io: Pick<Io, 'clock' | 'disk' | 'log'>
  readonly #statuses: Map<CheckId, StoredStatus>
  readonly #file: WriteBehindFile

  private constructor(io: Pick<Io, 'clock' | 'disk' | 'log'>, stored: Map<CheckId, StoredStatus>) {
    this.#io = io
    this.#statuses = stored
    this.#file = new WriteBehindFile(io, file, 'the statuses of TTL checks', () =>
      [...this.#statuses].map(([id, each]) => ({ id, ...each })),
    )
  }

  /** Skips entries that cannot be read. */
  static async open(io: Pick<Io, 'clock' | 'disk' | 'log'>): Promise<TtlStatuses> {
    return new TtlStatuses(
      io,
      parse(await WriteBehindFile.load(io, file, 'TTL checks will start with their initial status')),
    )
  }

  /** The status of the check if it was reported less than `ttl` ago. */
  get(id: CheckId, ttl: Millis): { status: CheckStatus; output: string } | undefined {
    const stored = this.#statuses.get(id)
    return stored !== undefined && Math.abs(this.#io.clock.wall() - stored.at) < ttl ? stored : undefined
  }

  record(id: CheckId, status: CheckStatus, output: string): void {
    this.#statuses.set(id, { status, output, at: this.#io.clock.wall() })
    this.#file.markChanged()
  }

  /** The check was removed. */
  forget(id: CheckId): void {
    if (this.#statuses.delete(id)) this.#file.markChanged()
  }

  tick(now: Millis): void {
    this.#file.tick(now)
  }

  /** Resolves when the operating system has all statuses. */
  flush(): Promise<void> {
    return this.#file.flush()
  }
}

function parse(loaded: unknown): Map<CheckId, StoredStatus> {
  const stored = new Map<CheckId, StoredStatus>()
  for (const each of Array.isArray(loaded) ? loaded : []) {
    const { id, status, output, at } = (each ?? {}) as Partial<StoredStatus & { id: CheckId }>
    if (typeof id !== 'string' || typeof output !== 'string' || typeof at !== 'number') continue
    if (isCheckStatus(status)) stored.set(id, { status, output, at })
  }
  return stored
}
