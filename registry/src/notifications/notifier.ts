/**
 * Sends each message at least once: it is first written to the replicated state, then sent, then removed. An agent that
 * takes over sends the messages that were not removed, with the same ids.
 *
 * Has no clock and no network: its owner calls it, writes and sends. `problem-history.ts` decides what is news.
 */
import type { Millis } from '../model.ts'
import type { NotificationMessage, NotificationState, ProblemChange, ReportedProblem } from './notification-state.ts'
import { type Moment, ProblemHistory, type Turn } from './problem-history.ts'

interface NotifierOptions {
  /** The name of this agent. */
  node: string
  /** How long a problem has to last before it is reported. */
  pause(): Millis
  newId(): string
}

const firstInTurn: Turn = { delay: 0 }

/** The pauses between attempts to send a message; the longest one is repeated. */
const retryPauses: readonly Millis[] = [5_000, 15_000, 30_000, 60_000, 120_000, 300_000, 600_000]
const changesMax = 40

export class Notifier {
  readonly #options: NotifierOptions
  readonly #history: ProblemHistory
  /** The id of the last message sent, which may not be removed from the state yet. */
  #delivered = ''
  /** The next message that any agent is to send, and since when this agent has known it. */
  #waiting = { id: '', since: 0 }
  #failures = 0
  #retryAt: Millis = Number.NEGATIVE_INFINITY

  constructor(options: NotifierOptions) {
    this.#options = options
    this.#history = new ProblemHistory(options.node)
  }

  /** As `ProblemHistory.observe`. To be called on every agent, also on one that sends nothing now. */
  observe(moment: Moment, problems: readonly ReportedProblem[], isCovered: (id: string) => boolean): void {
    this.#history.observe(moment, problems, isCovered)
  }

  /**
   * The state to be written before anything is sent; undefined: `state` may stay as it is. To be called on every agent, also on one
   * that does not write it.
   */
  next(moment: Moment, state: NotificationState, turn = firstInTurn): NotificationState | undefined {
    const { pause, newId, node } = this.#options
    const messages = state.messages.filter(({ id }) => id !== this.#delivered)
    const news = this.#history.news(moment, state.open, pause(), turn)
    if (news.length === 0) return messages.length === state.messages.length ? undefined : { ...state, messages }
    const open = { ...state.open }
    for (const { id, status, title, detail, since, state: change } of news) {
      if (change === 'over') delete open[id]
      else open[id] = { status, title, detail, since: open[id]?.since ?? since, by: node }
    }
    // The first message may be on its way.
    const last = messages.length > 1 ? messages.pop() : undefined
    messages.push(withChanges(last ?? { id: newId(), at: moment.wall, by: node, news: [] }, news))
    return { open, messages }
  }

  /** The message to send now, once `next` has nothing to write. */
  due(
    { now }: Moment,
    { messages: [message] }: NotificationState,
    { delay }: Turn = firstInTurn,
  ): NotificationMessage | undefined {
    if (message === undefined || message.id === this.#delivered) return undefined
    if (this.#waiting.id !== message.id) this.#waiting = { id: message.id, since: now }
    // This agent's own message has already waited before it was created.
    const isInGracePeriod = message.by !== this.#options.node && now - this.#waiting.since < delay
    return isInGracePeriod || now < this.#retryAt ? undefined : message
  }

  /**
   * @param retryAfter the pause that the receiver asks for
   * @returns how long the next attempt has to wait, after one that failed
   */
  sent({ now }: Moment, { id }: NotificationMessage, isDelivered: boolean, retryAfter: Millis = 0): Millis {
    if (isDelivered) {
      this.#delivered = id
      this.retryNow()
      return 0
    }
    const usual = retryPauses[Math.min(this.#failures, retryPauses.length - 1)] as Millis
    const wait = Math.max(usual, Math.min(retryAfter, Math.max(...retryPauses)))
    this.#failures++
    this.#retryAt = now + wait
    return wait
  }

  /** Ends the pause between attempts: the receiver may have changed. */
  retryNow(): void {
    this.#failures = 0
    this.#retryAt = Number.NEGATIVE_INFINITY
  }
}

/** Adds news to a message that waits. The last news of each problem replaces the earlier ones. */
function withChanges(message: NotificationMessage, news: readonly ProblemChange[]): NotificationMessage {
  const all = new Map(message.news.map((each) => [each.id, each]))
  for (const each of news) {
    const before = all.get(each.id)
    const times = before?.state === 'over' && each.state === 'new' ? before.times + each.times : each.times
    all.set(each.id, { ...each, since: before?.since ?? each.since, times })
  }
  const kept = [...all.values()]
  const more = (message.more ?? 0) + Math.max(0, kept.length - changesMax)
  return { ...message, news: kept.slice(0, changesMax), ...(more > 0 && { more }) }
}
