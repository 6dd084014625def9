/**
 * The timeout of one suspicion (Lifeguard's LHA-Suspicion, arXiv:1707.00788 §IV-B). It begins long, and shrinks towards
 * the minimum as other members independently confirm the suspicion. So a single slow accuser leaves the suspect much
 * time to refute, while a real failure, which many members notice, is confirmed quickly.
 */
import type { Millis } from '../model.ts'

/**
 * Before the timeout ends, every member that still has the suspicion pings the suspect. Refutations spread at random:
 * with a datagram loss of 20 %, one member in ten thousand misses a given one, and would declare a member failed that
 * all others know to be alive. The ping tells the suspect that it is suspected, and the answer brings the refutation
 * along. This is Lifeguard's buddy system at the moment when it matters most. It costs one ping per member and failure.
 */
interface FinalPings {
  /** The pings begin this long before the deadline. */
  before: Millis
  /** The interval between the pings. */
  every: Millis
  /** The minimum duration of the pings. */
  atLeast: Millis
}

export class Suspicion {
  readonly #began: Millis
  readonly #min: Millis
  readonly #max: Millis
  readonly #wanted: number
  readonly #accusers: string[]
  #confirmations = 0
  /** The suspect has failed at this time, unless it refutes. Confirmations move it nearer. */
  deadline: Millis
  readonly #ask: FinalPings
  #firstAsked: Millis | undefined
  #nextAsk: Millis = 0

  /**
   * @param options.wanted the number of confirmations that shorten the timeout to `min`; 0: it is `min` from the start
   * @param options.from the first accuser, which cannot confirm its own suspicion
   */
  constructor(options: { from: string; wanted: number; min: Millis; max: Millis; ask: FinalPings }, now: Millis) {
    this.#began = now
    this.#min = options.min
    this.#max = options.max
    this.#wanted = options.wanted
    this.#ask = options.ask
    this.#accusers = [options.from]
    this.deadline = this.#currentDeadline()
  }

  /** The member that suspected first, as far as we know. */
  get accuser(): string {
    return this.#accusers[0] as string
  }

  /** Counts another accuser. Returns true when the confirmation should be passed on. */
  confirm(from: string): boolean {
    if (this.#confirmations >= this.#wanted || this.#accusers.includes(from)) return false
    this.#accusers.push(from)
    this.#confirmations++
    this.deadline = this.#currentDeadline()
    return true
  }

  /** 'ask': ping the suspect; 'over': it has failed. Undefined before `nextDueAt`. */
  due(now: Millis): 'ask' | 'over' | undefined {
    if (now < this.nextDueAt) return undefined
    if (now >= this.#over) return 'over'
    this.#firstAsked ??= now
    this.#nextAsk = now + this.#ask.every
    return 'ask'
  }

  get nextDueAt(): Millis {
    return this.#firstAsked === undefined ? this.deadline - this.#ask.before : Math.min(this.#nextAsk, this.#over)
  }

  /** Even if a late confirmation moved the deadline into the past, the suspect is pinged and has time to answer. */
  get #over(): Millis {
    return this.#firstAsked === undefined
      ? Number.POSITIVE_INFINITY
      : Math.max(this.deadline, this.#firstAsked + this.#ask.atLeast)
  }

  #currentDeadline(): Millis {
    if (this.#wanted < 1) return this.#began + this.#min
    const share = Math.log(this.#confirmations + 1) / Math.log(this.#wanted + 1)
    return this.#began + Math.max(this.#min, Math.floor(this.#max - share * (this.#max - this.#min)))
  }
}
