/**
 * Full state exchanges (memberlist's push/pull) that wait for an answer, and the encoding of a state in several
 * messages. Each part is merged as it arrives. Merging is idempotent, so the parts are never reassembled.
 */
import type { Address, Millis } from '../model.ts'
import { type MemberEntry, sameAddress } from './members.ts'
import { encodeMessage, packet, type StateRecord } from './message.ts'
import type { UserEventState } from './user-event-codec.ts'

/**
 * Why the exchange was started. `attempt` identifies the caller of a join. `claim`: the pool that we joined at `via`
 * has our name at another address; the process there is asked whether it is alive and keeps the name.
 */
export type ExchangePurpose =
  | { type: 'join'; attempt: number }
  | { type: 'claim'; attempt: number; via: Address }
  | { type: 'sync' }
  | { type: 'reconnect' }

export interface Exchange {
  purpose: ExchangePurpose
  address: Address
  until: Millis
  /** The address of another live process with our name, from the parts of the answer so far. */
  rival?: Address
}

export class PendingExchanges {
  readonly #pending = new Map<number, Exchange>()

  get size(): number {
    return this.#pending.size
  }

  add(sequence: number, exchange: Exchange): void {
    this.#pending.set(sequence, exchange)
  }

  get(sequence: number): Exchange | undefined {
    return this.#pending.get(sequence)
  }

  /** The answer contains a live member with our name. */
  setRival(sequence: number, address: Address): void {
    const exchange = this.#pending.get(sequence)
    if (exchange !== undefined) exchange.rival = address
  }

  /** The answer is complete, or a refusal. */
  remove(sequence: number): Exchange | undefined {
    const exchange = this.#pending.get(sequence)
    this.#pending.delete(sequence)
    return exchange
  }

  /** The connection to `address` failed: removes and returns the exchanges that will not be answered. */
  removeAllTo(address: Address): Exchange[] {
    return this.#removeWhere((exchange) => sameAddress(exchange.address, address))
  }

  expire(now: Millis): Exchange[] {
    return this.#removeWhere((exchange) => now >= exchange.until)
  }

  #removeWhere(gone: (exchange: Exchange) => boolean): Exchange[] {
    const removed: Exchange[] = []
    if (this.#pending.size === 0) return removed
    for (const [sequence, exchange] of this.#pending) {
      if (!gone(exchange)) continue
      this.#pending.delete(sequence)
      removed.push(exchange)
    }
    return removed
  }
}

/** Records per frame. At little more than 1,100 bytes each, a part stays far below the largest frame (8 MiB). */
const recordsPerPart = 2_000

/**
 * The frames with a whole member table.
 * @param own our entry, which goes first: the other side decides by it whether to talk to us
 * @param accuser returns the member that first suspected a member, '' for none
 */
export function stateFrames(
  own: MemberEntry,
  entries: Iterable<MemberEntry>,
  accuser: (name: string) => string,
  userEvents: UserEventState,
  options: { sequence: number; reply: boolean },
  now: Millis,
): Uint8Array[] {
  const records: StateRecord[] = []
  const record = ({ member, standing, since }: MemberEntry): StateRecord => ({
    standing,
    name: member.name,
    incarnation: member.incarnation,
    address: member.address,
    tags: member.tags,
    from: accuser(member.name),
    age: Math.max(0, now - since),
  })
  records.push(record(own))
  for (const entry of entries) if (entry.member.name !== own.member.name) records.push(record(entry))
  const frames: Uint8Array[] = []
  for (let first = 0; first < records.length; first += recordsPerPart) {
    const part = records.slice(first, first + recordsPerPart)
    const more = first + recordsPerPart < records.length
    const state = { type: 'state', ...options, more, from: own.member.name, records: part } as const
    frames.push(packet([encodeMessage(first === 0 ? { ...state, userEvents } : state)]))
  }
  return frames
}
