/** Our own leave: the members that were notified over a connection, and whether enough of them have acknowledged it. */
import type { Address, Member, Millis } from '../model.ts'
import { sameAddress } from './members.ts'

export class Departure {
  readonly #allUntil: Millis
  readonly #anyUntil: Millis
  readonly #awaited = new Map<number, Member>()
  #witnesses = 0
  #acknowledged = 0

  /**
   * @param soon the deadline for the acks of all witnesses
   * @param until the deadline for the first ack
   */
  constructor(soon: Millis, until: Millis) {
    this.#allUntil = soon
    this.#anyUntil = until
  }

  addWitness(sequence: number, witness: Member): void {
    this.#witnesses++
    this.#awaited.set(sequence, witness)
  }

  /** Returns false for an ack that does not belong to this leave. */
  onAck(sequence: number): boolean {
    if (!this.#awaited.delete(sequence)) return false
    this.#acknowledged++
    return true
  }

  onUnreachable(address: Address): void {
    for (const [sequence, witness] of this.#awaited) {
      if (sameAddress(witness.address, address)) this.#awaited.delete(sequence)
    }
  }

  /** One acknowledgement is enough, because that member spreads the news. While the others may answer soon we wait for them. */
  isOver(now: Millis): boolean {
    if (this.#witnesses === 0 || now >= this.#anyUntil) return true
    return this.#acknowledged > 0 && (this.#awaited.size === 0 || now >= this.#allUntil)
  }
}
