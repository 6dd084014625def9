/**
 * Runs one idempotent job repeatedly: soon after `wake`, at least once per interval, and after a failure with exponential
 * back-off. The job looks at the whole state each time, so a wake carries no data and ten wakes cause one run.
 *
 * Promises: at most one run at a time; wakes during a run cause exactly one more run after it; a failure never ends the
 * reconciler. A wake does not shorten the back-off, or every event would cause a request to a service that is down. A job that
 * can hang needs a timeout of its own. There are no timers: `tick(now)` drives it.
 */
import type { Random } from '../io/random.ts'
import type { Millis } from '../model.ts'

export interface ReconcilerOptions {
  /** The job. If it rejects, it is retried after the back-off. */
  work: () => Promise<void>
  /** Time between the starts of two runs without a wake. Infinity: run only after a wake. */
  every: Millis
  /** Pause after the first failure; doubles with each further one, up to `backOffMax`. */
  backOffMin: Millis
  backOffMax: Millis
  /** Randomizes the upper half of the back-off, so that agents which failed together do not retry together. */
  random: Pick<Random, 'fraction'>
  /** Called after each failed run, with the number of consecutive failures and the back-off. */
  onFailure: (error: unknown, failures: number, backOff: Millis) => void
  /** Called when a run has ended. Calling `tick` from here starts the next run without waiting for the regular tick. */
  onIdle?: () => void
}

export class Reconciler {
  #options: ReconcilerOptions
  #woken = true
  #running: Promise<void> | undefined
  /** End of the back-off. */
  #notBefore: Millis = -Infinity
  #dueAt: Millis = -Infinity
  #failures = 0
  /** A back-off that starts at the next tick, because only a tick has the time. */
  #backOff: Millis | undefined
  /** Like `#backOff`, but it can only shorten the pause. */
  #retryWithin: Millis | undefined
  #stopped = false

  /** The first tick starts the first run. */
  constructor(options: ReconcilerOptions) {
    this.#options = options
  }

  get running(): boolean {
    return this.#running !== undefined
  }

  /** The number of consecutive failures. */
  get failures(): number {
    return this.#failures
  }

  /** A tick before this time starts no run, unless the reconciler is woken. */
  get dueAt(): Millis {
    if (this.#stopped) return Infinity
    if (this.#backOff !== undefined || this.#retryWithin !== undefined) return -Infinity
    return this.#woken ? this.#notBefore : this.#dueAt
  }

  /** Something changed: a run that starts after this call follows. */
  wake(): void {
    this.#woken = true
  }

  /** The cause of the failures is probably gone: shortens the back-off to that of a first failure. */
  retrySoon(): void {
    if (this.#failures === 0) return
    this.#failures = 1
    this.#retryWithin = backOff(1, this.#options)
  }

  /** Starts a run if one is due. `now` never decreases. */
  tick(now: Millis): void {
    if (this.#backOff !== undefined) {
      this.#notBefore = now + this.#backOff
      this.#backOff = undefined
    }
    if (this.#retryWithin !== undefined) {
      this.#notBefore = Math.min(this.#notBefore, now + this.#retryWithin)
      this.#retryWithin = undefined
    }
    if (this.#stopped || this.#running !== undefined || now < this.#notBefore) return
    if (!this.#woken && now < this.#dueAt) return
    this.#woken = false
    this.#dueAt = now + this.#options.every
    this.#running = this.#run().finally(() => {
      this.#running = undefined
      this.#options.onIdle?.()
    })
  }

  /** Starts no more runs. Resolves when the current one has ended. */
  async stop(): Promise<void> {
    this.#stopped = true
    await this.#running
  }

  async #run(): Promise<void> {
    try {
      await this.#options.work()
      this.#failures = 0
    } catch (error) {
      this.#failures++
      this.#woken = true
      this.#backOff = backOff(this.#failures, this.#options)
      this.#options.onFailure(error, this.#failures, this.#backOff)
    }
  }
}

/** Exponential back-off with a random upper half. */
function backOff(failures: number, options: ReconcilerOptions): Millis {
  const doubled = options.backOffMin * 2 ** Math.min(failures - 1, 30)
  const whole = Math.min(doubled, options.backOffMax)
  return whole / 2 + options.random.fraction() * (whole / 2)
}
