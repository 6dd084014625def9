/**
 * Polls for problems of the host and reports those that last to the agent. Time is the sum of the poll intervals and not a
 * clock, so a process that was suspended reports nothing early.
 */
import type { Millis } from 'registry/model'
import { type Condition, NoticeDebouncer } from 'registry/notice-debouncer'
import type { Notice } from 'registry/notices'

interface ProblemPollerOptions {
  find(): Promise<Condition[]>
  report(notices: Notice[]): Promise<void>
  wall(): Millis
}

const idleInterval: Millis = 15_000
const problemInterval: Millis = 5_000
const gracePeriod: Millis = 20_000

export class ProblemPoller {
  readonly #options: ProblemPollerOptions
  readonly #debouncer = new NoticeDebouncer(gracePeriod)
  #elapsed: Millis = 0
  /** True at first, because the agent may hold notices from a previous run. */
  #agentHasNotices = true

  constructor(options: ProblemPollerOptions) {
    this.#options = options
  }

  /** @returns the delay until the next poll */
  async poll(): Promise<Millis> {
    const { find, report, wall } = this.#options
    const problems = await find()
    const notices = this.#debouncer.update(problems, this.#elapsed, wall())
    this.#agentHasNotices ||= notices.length > 0
    try {
      if (this.#agentHasNotices) await report(notices)
      this.#agentHasNotices = notices.length > 0
    } catch (error) {
      // Consul accepts no notices, and a token may lack the permission. The next poll retries other failures.
      if ([403, 404].includes((error as { status?: number }).status ?? 0)) this.#agentHasNotices = false
    }
    // A condition without a grace period is a setting of the host, which may last for years.
    const delay = problems.some((each) => each.gracePeriod !== 0) ? problemInterval : idleInterval
    this.#elapsed += delay
    return delay
  }
}
