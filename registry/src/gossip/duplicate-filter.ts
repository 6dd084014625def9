/**
 * Drops gossip that arrived a moment ago, byte for byte. Every piece of news reaches each member about a dozen times,
 * which is how gossip survives losses. The later copies change nothing and are dropped before they are decoded. Holds a
 * fixed number of hashes; a new hash replaces the one in its slot.
 *
 * A message may be dropped only if it would change nothing the second time. Applying news only makes the table newer
 * (see `verdict`), so a message that was applied, or was stale, would be stale now. Where that does not hold (news
 * about an unknown member, a name that two members claim), `Membership` clears the filter.
 */
import type { Millis } from '../model.ts'

const slotCount = 1_024
/** How long a hash is kept. Copies arrive within a few gossip intervals; the sender of a later one may need a correction. */
const lifetime: Millis = 1_000

export class DuplicateFilter {
  readonly #hashes = new Uint32Array(slotCount)
  readonly #until = new Float64Array(slotCount)

  /** Returns whether these bytes were seen recently, and remembers them. */
  testAndAdd(bytes: Uint8Array, begin: number, end: number, now: Millis): boolean {
    // FNV-1a
    let hash = 0x811c9dc5
    for (let at = begin; at < end; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193)
    const slot = (hash ^ (hash >>> 15)) & (slotCount - 1)
    if (this.#hashes[slot] === hash >>> 0 && now < (this.#until[slot] as number)) return true
    this.#hashes[slot] = hash
    this.#until[slot] = now + lifetime
    return false
  }

  clear(): void {
    this.#until.fill(0)
  }
}
