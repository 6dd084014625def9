/** Runs the slow steps of a `FailoverUnit` side by side, and paces their repetition. */
import type { Millis } from 'registry/model'
import { messageOf } from 'rollcall-core/model/errors'
import { backlogInterval } from '../model/round-schedule.ts'
import type { FailoverContext } from './failover-context.ts'

interface Pace {
  /** The least time between the beginnings of two attempts. */
  interval: Millis
  /** Replaces `interval` after a failure. */
  retryInterval?: Millis
}

/** `purpose` completes "cannot …" in the log. */
const steps = {
  saveRole: { purpose: 'save the role', interval: 0, retryInterval: 1000 },
  readKey: { purpose: 'read the owner', interval: 400 },
  writeKey: { purpose: 'change the owner', interval: 400 },
  checkKernel: { purpose: 'check the kernel', interval: 5000 },
  setFence: { purpose: 'set the fence', interval: 0 },
  inspect: { purpose: 'inspect the container', interval: 1000 },
  retire: { purpose: 'retire', interval: 0, retryInterval: 5000 },
  checkOldData: { purpose: 'check the old data', interval: 5000 },
  // The steps of the owner.
  start: { purpose: 'start', interval: 0, retryInterval: 5000 },
  resume: { purpose: 'resume', interval: 1000, retryInterval: 5000 },
  checkHealth: { purpose: 'run a health check', interval: 0, retryInterval: 1000 },
  listHosts: { purpose: 'list the hosts', interval: 5000 },
  backUp: { purpose: 'back up', interval: 0, retryInterval: 60_000 },
  sendRound: { purpose: 'send a round', interval: 0 },
  measureBacklog: { purpose: 'measure the progress of a round', interval: backlogInterval },
  describeHandover: { purpose: 'describe the data', interval: 0 },
  removeMirror: { purpose: 'remove the mirror', interval: 5000 },
  // The steps of the standby.
  prepare: { purpose: 'prepare', interval: 0, retryInterval: 5000 },
  dismiss: { purpose: 'dismiss', interval: 0, retryInterval: 5000 },
  checkForHandover: { purpose: 'pass the checks for a handover', interval: 0 },
} satisfies Record<string, Pace & { purpose: string }>

export type Step = keyof typeof steps

export class BackgroundSteps {
  readonly #context: FailoverContext
  readonly #unit: string
  readonly #running = new Map<Step, Promise<void>>()
  readonly #startedAt = new Map<Step, Millis>()
  readonly #failures = new Map<Step, string>()

  constructor(context: FailoverContext, unit: string) {
    this.#context = context
    this.#unit = unit
  }

  /** Starts the step, unless the step is running or has begun too recently. @param pace replaces the usual pace of the step */
  attempt(step: Step, work: () => Promise<unknown>, pace: Pace = steps[step]): void {
    const now = this.#context.clock()
    const interval = this.hasFailed(step) ? (pace.retryInterval ?? pace.interval) : pace.interval
    if (this.isRunning(step) || now - (this.#startedAt.get(step) ?? -Infinity) < interval) return
    this.#startedAt.set(step, now)
    const result = work().then(
      () => this.forgetFailure(step),
      (error) => this.noteFailure(step, error),
    )
    this.#running.set(
      step,
      result.finally(() => this.#running.delete(step)),
    )
  }

  isRunning(step: Step): boolean {
    return this.#running.has(step)
  }

  /** How long the step has been running; 0 if it is not running. */
  durationOf(step: Step): Millis {
    return this.isRunning(step) ? this.#context.clock() - (this.#startedAt.get(step) as Millis) : 0
  }

  /** Whether the last attempt has failed. */
  hasFailed(step: Step): boolean {
    return this.#failures.has(step)
  }

  /** The failure of the last attempt as a reason for the key, or ''. @param effect completes "HOST cannot …" */
  reasonOf(step: Step, effect: string): string {
    const failure = this.#failures.get(step)
    return failure === undefined ? '' : `${this.#context.host} cannot ${effect}: ${failure}`.slice(0, 400)
  }

  /** Logs only the first failure of a series. */
  noteFailure(step: Step, error: unknown): void {
    const message = messageOf(error).replace(/\.$/, '')
    if (!this.hasFailed(step))
      this.#context.log('warn', `${this.#unit}: cannot ${steps[step].purpose}, retrying: ${message}`)
    this.#failures.set(step, message)
  }

  forgetFailure(step: Step): void {
    this.#failures.delete(step)
  }

  /** Resolves when no step is running. @param step the only step to wait for */
  async settled(step?: Step): Promise<void> {
    if (step !== undefined) return this.#running.get(step)
    while (this.#running.size > 0) await Promise.all(this.#running.values())
  }
}
