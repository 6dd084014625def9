/** Runs the slow steps of a `FailoverUnit` side by side. A step is known by its purpose, which completes "cannot …". */
import type { Millis } from 'registry/model'
import { messageOf } from '../../model/errors.ts'
import type { FailoverContext } from '../context.ts'

export class BackgroundSteps {
  /** The error of each step whose last attempt has failed. */
  readonly failures = new Map<string, string>()
  readonly #context: FailoverContext
  readonly #unit: string
  readonly #running = new Map<string, Promise<void>>()
  readonly #startedAt = new Map<string, Millis>()

  constructor(context: FailoverContext, unit: string) {
    this.#context = context
    this.#unit = unit
  }

  /** Starts the step unless the step is running, or has begun within the interval. */
  attempt(purpose: string, interval: Millis, work: () => Promise<void>): void {
    const now = this.#context.clock()
    if (this.isRunning(purpose) || now - (this.#startedAt.get(purpose) ?? -Infinity) < interval) return
    this.#startedAt.set(purpose, now)
    const result = work().then(
      () => void this.failures.delete(purpose),
      (error) => this.noteFailure(purpose, error),
    )
    this.#running.set(
      purpose,
      result.finally(() => this.#running.delete(purpose)),
    )
  }

  isRunning(purpose: string): boolean {
    return this.#running.has(purpose)
  }

  /** How long the step has been running; 0 if it is not running. */
  durationOf(purpose: string): Millis {
    return this.isRunning(purpose) ? this.#context.clock() - (this.#startedAt.get(purpose) as Millis) : 0
  }

  /** Logs only the first failure of a series. */
  noteFailure(purpose: string, error: unknown): void {
    const message = messageOf(error).replace(/\.$/, '')
    if (!this.failures.has(purpose)) this.#context.log('warn', `${this.#unit}: cannot ${purpose}, retrying: ${message}`)
    this.failures.set(purpose, message)
  }

  /** Resolves when no step is running. @param purpose the only step to wait for */
  async settled(purpose?: string): Promise<void> {
    if (purpose !== undefined) return this.#running.get(purpose)
    while (this.#running.size > 0) await Promise.all(this.#running.values())
  }
}
