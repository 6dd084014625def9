/** Counts the replies of the later stages and how long they took (`DnsMetrics`), and names that are missing. Queries for recursors are not counted. */
import type { Transport } from '../../formats/dns/message.ts'
import type { Clock } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import type { DnsMetrics } from '../dns-metrics.ts'
import type { MissingNames } from '../explain/missing-names.ts'
import type { Stage, StageReply } from '../responder.ts'

/**
 * One in this many immediate replies is timed, and its duration counts for those after it: reading the clock twice costs a fifth of
 * what a cached answer does.
 */
const timedOf = 8

export interface Counters {
  metrics: DnsMetrics
  missingNames?: MissingNames
}

export class CountingStage implements Stage {
  readonly #next: Stage
  readonly #metrics: DnsMetrics
  readonly #missingNames: MissingNames | undefined
  readonly #clock: Clock
  #queries = 0
  /** The duration of the last immediate reply that was timed. */
  #duration: Millis = 0

  constructor(next: Stage, { metrics, missingNames }: Counters, clock: Clock) {
    this.#next = next
    this.#metrics = metrics
    this.#missingNames = missingNames
    this.#clock = clock
  }

  respond(packet: Uint8Array, transport: Transport, client: string): StageReply | Promise<StageReply> {
    const isTimed = this.#queries++ % timedOf === 0
    const begun = isTimed ? this.#clock.now() : 0
    const reply = this.#next.respond(packet, transport, client)
    if (reply instanceof Promise) return this.#countLate(reply, client, isTimed ? begun : this.#clock.now())
    if (reply instanceof Uint8Array) {
      if (isTimed) this.#duration = this.#clock.now() - begun
      this.#metrics.recordReply(reply, this.#duration)
      this.#missingNames?.record(reply, client)
    }
    return reply
  }

  async #countLate(reply: Promise<StageReply>, client: string, begun: Millis): Promise<StageReply> {
    const late = await reply
    if (late instanceof Uint8Array) {
      this.#metrics.recordReply(late, this.#clock.now() - begun)
      this.#missingNames?.record(late, client)
    }
    return late
  }
}
