/**
 * Interns short strings. The same names, hosts and tags come in nearly every packet. Finding the string by its bytes is
 * cheaper than decoding it again, and one copy is kept instead of thousands. The number of slots is fixed and a new
 * string replaces the one in its slot, so peers cannot make the pool grow.
 */
const lengthMax = 64

export class StringPool {
  readonly #slots: (string | undefined)[]
  readonly #mask: number

  /** @param slotCount a power of two */
  constructor(slotCount = 2_048) {
    this.#slots = new Array<string | undefined>(slotCount).fill(undefined)
    this.#mask = slotCount - 1
  }

  /** The string with these bytes; undefined when they are long or not ASCII, and the caller has to decode them. */
  intern(bytes: Uint8Array, begin: number, end: number): string | undefined {
    if (end - begin > lengthMax) return undefined
    // FNV-1a
    let hash = 0x811c9dc5
    for (let at = begin; at < end; at++) {
      const byte = bytes[at] as number
      if (byte >= 128) return undefined
      hash = Math.imul(hash ^ byte, 0x01000193)
    }
    const slot = (hash ^ (hash >>> 15)) & this.#mask
    const held = this.#slots[slot]
    if (held !== undefined && same(held, bytes, begin, end)) return held
    const text = String.fromCharCode(...bytes.subarray(begin, end))
    this.#slots[slot] = text
    return text
  }
}

function same(text: string, bytes: Uint8Array, begin: number, end: number): boolean {
  if (text.length !== end - begin) return false
  for (let offset = 0; offset < text.length; offset++) {
    if (text.charCodeAt(offset) !== bytes[begin + offset]) return false
  }
  return true
}
