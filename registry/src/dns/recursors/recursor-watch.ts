/**
 * Makes a notice when no recursor answers any more. A query that fails proves nothing, as the servers of its domain may be down. So the watch then
 * asks for the root, and for the name that was answered last, until any query succeeds. It asks nothing while all is well.
 */
import type { Notice } from '../../api/notices.ts'
import { classes, type Question, types } from '../../formats/dns/message.ts'
import type { Millis } from '../../model.ts'

interface RecursorWatchOptions {
  /** The operator named the servers. A host's own count only once they have answered: without internet none does. */
  isConfigured: boolean
  servers(): readonly { host: string }[]
  /** Sends a question. Its outcome has been passed to `note` when this resolves. */
  ask(question: Question): Promise<unknown>
  report(notices: Notice[]): void
  wall(): Millis
}

export const recursorLookInterval: Millis = 15_000
const looksMin = 5
const root: Question = { name: [], type: types.NS, class: classes.IN }

export class RecursorWatch {
  readonly #options: RecursorWatchOptions
  #answered: Question | undefined
  #outage: { since: Millis; looks: number } | undefined

  constructor(options: RecursorWatchOptions) {
    this.#options = options
  }

  /** Records the outcome of a query, after all servers were tried. */
  note(question: Question, isAnswered: boolean): void {
    const { isConfigured, report, wall } = this.#options
    if (isAnswered) {
      if ((this.#outage?.looks ?? 0) >= looksMin) report([])
      this.#answered = question
      this.#outage = undefined
    } else if (isConfigured || this.#answered !== undefined) this.#outage ??= { since: wall(), looks: 0 }
  }

  async look(): Promise<void> {
    const { isConfigured, servers, ask, report } = this.#options
    const outage = this.#outage
    if (outage === undefined) return
    await Promise.all([ask(root), this.#answered && ask(this.#answered)])
    if (outage !== this.#outage || ++outage.looks < looksMin) return
    const facts = {
      servers: [...new Set(servers().map(({ host }) => host))].join(', '),
      origin: isConfigured ? 'configuration' : 'host',
    }
    report([{ kind: 'recursors-silent', subject: '', service: '', reason: '', since: outage.since, facts }])
  }
}
