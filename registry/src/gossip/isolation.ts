/**
 * Tells whether this member reaches any other one. A member cannot tell the failure of all others from a fault of its own network,
 * unless it goes on hearing them. The protocol does not use this; `registry status` does.
 */
import { addressText } from '../io/address.ts'
import { type Address, isLive, type Member, type Millis } from '../model.ts'

export interface Isolation {
  /** Addresses to which no connection was made since the last answer of any member, each with the latest reason. */
  tried: { address: string; reason: string }[]
  /** Messages of other members arrive, but none of this member's is answered. */
  isHeard: boolean
}

/** The most names, and addresses, that are kept. When this many members fail their probes without a nack, the others would fail, too. */
const rememberedMax = 8
/** The failed probes needed for `isHeard`. One is normal when a member fails, and one when it comes back. */
const probesMin = 3
const livenessTimeout: Millis = 30_000

/** The reasons without their addresses, each once: `connection refused`. */
export function triedReasons({ tried }: Isolation): string[] {
  return [...new Set(tried.map(({ reason }) => /connect: (.+)/.exec(reason)?.[1] ?? 'no response'))]
}

export class IsolationDetector {
  readonly #unanswered = new Set<string>()
  readonly #tried = new Map<string, string>()
  /** Failed probes since the last answer, each after another ping of some member had arrived. */
  #recentProbes = 0
  #pingedAt: Millis = Number.NEGATIVE_INFINITY
  #probeFailedAt: Millis = 0

  /** Records an ack or nack, even a late one: a message of this member has arrived. */
  onAnswer(): void {
    if (this.#unanswered.size > 0) this.#unanswered.clear()
    if (this.#tried.size > 0) this.#tried.clear()
    this.#recentProbes = 0
  }

  onPing(now: Millis): void {
    this.#pingedAt = now
  }

  onProbeFailed(name: string, now: Millis): void {
    if (this.#unanswered.size < rememberedMax) this.#unanswered.add(name)
    if (this.#pingedAt > this.#probeFailedAt) this.#recentProbes++
    this.#probeFailedAt = now
  }

  onUnreachable(to: Address, reason: string): void {
    const address = addressText(to)
    if (this.#tried.size < rememberedMax || this.#tried.has(address)) this.#tried.set(address, reason)
  }

  /** Details of the isolation; undefined while some member may answer. */
  isolation(others: readonly Member[], now: Millis): Isolation | undefined {
    const mayAnswer = (member: Member) => isLive(member) && !this.#unanswered.has(member.name)
    if (this.#unanswered.size < rememberedMax && others.some(mayAnswer)) return undefined
    return {
      tried: [...this.#tried.keys()].sort().map((address) => ({ address, reason: this.#tried.get(address) ?? '' })),
      isHeard: this.#recentProbes >= probesMin && now - this.#pingedAt < livenessTimeout,
    }
  }
}
