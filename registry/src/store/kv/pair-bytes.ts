/**
 * The binary format of a key and its value, in memory (`pairs.ts`) and in snapshots. Rows follow one another:
 *
 *    length of the rest · length of the key · key (UTF-8) · createIndex · modifyIndex - createIndex · lockIndex
 *    · kind 1 · flags (decimal digits) · value, up to the row's end
 *
 * Numbers without a fixed width are base-128 varints, lowest digit first; the high bit means that more follow. The low five
 * bits of `kind` are the number of digits of flags (0 digits for flags 0). The same pair always has the same bytes.
 * Bit 6 of `kind` is reserved for `migrations/base64-values.ts`.
 */
import { Corrupt } from '../../errors.ts'
import type { Index, KvPair } from '../../model.ts'
import { migratedPairValue } from '../migrations/base64-values.ts'

const digitsMask = 0x1f
/** The longest varint of a 53-bit number. */
const numberBytesMax = 8
/** The longest row without its key and value. */
const aroundMax = 5 * numberBytesMax + 1 + digitsMask

/** Encodes a key or a row into a buffer of its own: `bytes` from `start` to `end`, valid until the next call. */
export class PairWriter {
  bytes = Buffer.allocUnsafe(256)
  start = 0
  end = 0

  key(text: string): this {
    this.#expectRoom(text.length * 3)
    this.start = 0
    this.end = writeText(this.bytes, 0, text)
    return this
  }

  /** Encodes a whole row. */
  row({ key, value, flags, lockIndex, createIndex, modifyIndex }: KvPair): this {
    this.#expectRoom(aroundMax + key.length * 3 + value.length)
    const { bytes } = this
    // Starts with the key, after room for the two lengths, which are known only at the end.
    const room = 2 * numberBytesMax
    const keyEnd = writeText(bytes, room, key)
    let at = writeNumber(bytes, keyEnd, createIndex)
    at = writeNumber(bytes, at, modifyIndex - createIndex)
    at = writeNumber(bytes, at, lockIndex)
    const digits = flags === '0' ? '' : flags
    bytes[at++] = digits.length
    at = writeText(bytes, at, digits)
    bytes.set(value, at)
    const end = at + value.length
    const keyLength = keyEnd - room
    const keyLengthAt = room - numberBytes(keyLength)
    const length = end - keyLengthAt
    this.start = keyLengthAt - numberBytes(length)
    this.end = end
    writeNumber(bytes, this.start, length)
    writeNumber(bytes, keyLengthAt, keyLength)
    return this
  }

  get length(): number {
    return this.end - this.start
  }

  /** A copy of the encoded bytes, to keep. */
  copy(): Buffer {
    return Buffer.from(this.bytes.subarray(this.start, this.end))
  }

  #expectRoom(length: number): void {
    // A single large value must not keep its memory allocated.
    const enough = this.bytes.length >= length && (this.bytes.length <= keptMax || length > keptMax)
    if (!enough) this.bytes = Buffer.allocUnsafe(Math.max(256, length))
  }
}

const keptMax = 64 * 1024

/** @returns the position after the text */
function writeText(bytes: Buffer, at: number, text: string): number {
  // Most texts are short and ASCII; a native call would cost more than copying the bytes.
  for (let offset = 0; offset < text.length; offset++) {
    const unit = text.charCodeAt(offset)
    if (unit > 0x7f || offset > 64) return at + bytes.write(text, at, 'utf8')
    bytes[at + offset] = unit
  }
  return at + text.length
}

function numberBytes(value: number): number {
  let count = 1
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) count++
  return count
}

/** @returns the position after the number */
function writeNumber(bytes: Buffer, at: number, value: number): number {
  let rest = value
  while (rest >= 0x80) {
    bytes[at++] = (rest % 0x80) | 0x80
    rest = Math.floor(rest / 0x80)
  }
  bytes[at] = rest
  return at + 1
}

/** Reads rows of a buffer without copying them. It trusts the bytes; see `isPlausible`. */
export class PairReader {
  /** Lower indexes are reported as this one. */
  readonly #stampMin: Index
  #bytes: Buffer = Buffer.alloc(0)
  #at = 0
  #keyAt = 0
  #keyEnd = 0
  #end = 0

  constructor(stampMin: Index = 0) {
    this.#stampMin = stampMin
  }

  /** Reads the lengths of the row at `at`; the other methods then refer to this row. */
  open(bytes: Buffer, at: number): this {
    this.#bytes = bytes
    this.#at = at
    const length = this.#number()
    this.#end = this.#at + length
    const keyLength = this.#number()
    this.#keyAt = this.#at
    this.#keyEnd = this.#at + keyLength
    return this
  }

  /** Where the row ends. */
  get end(): number {
    return this.#end
  }
  /** False for a damaged row whose lengths lead outside of the buffer. Check it before reading anything else. */
  get isPlausible(): boolean {
    return this.#keyEnd + 4 <= this.#end && this.#end <= this.#bytes.length
  }

  /** Compares the keys: negative when this row's key sorts first, 0 when they are equal. */
  compare(other: Uint8Array, from: number, to: number): number {
    const bytes = this.#bytes
    const keyAt = this.#keyAt
    const length = this.#keyEnd - keyAt
    const common = Math.min(length, to - from)
    for (let offset = 0; offset < common; offset++) {
      const difference = (bytes[keyAt + offset] as number) - (other[from + offset] as number)
      if (difference !== 0) return difference
    }
    return length - (to - from)
  }

  startsWith(prefix: Uint8Array): boolean {
    if (this.#keyEnd - this.#keyAt < prefix.length) return false
    for (let offset = 0; offset < prefix.length; offset++) {
      if (this.#bytes[this.#keyAt + offset] !== prefix[offset]) return false
    }
    return true
  }

  /** The position of the key in the buffer. */
  get keyAt(): number {
    return this.#keyAt
  }
  get keyEnd(): number {
    return this.#keyEnd
  }

  get key(): string {
    return readText(this.#bytes, this.#keyAt, this.#keyEnd)
  }

  get modifyIndex(): number {
    this.#at = this.#keyEnd
    const createIndex = this.#number()
    return Math.max(this.#stampMin, createIndex + this.#number())
  }

  /**
   * The value is a part of the buffer, not a copy.
   * @param key saves decoding it where the caller knows it
   */
  pair(key = this.key): KvPair {
    this.#at = this.#keyEnd
    const created = this.#number()
    const modifyIndex = Math.max(this.#stampMin, created + this.#number())
    const createIndex = Math.max(this.#stampMin, created)
    const lockIndex = this.#number()
    const kind = this.#bytes[this.#at] as number
    const flagsAt = this.#at + 1
    const valueAt = flagsAt + (kind & digitsMask)
    const flags = valueAt === flagsAt ? '0' : readText(this.#bytes, flagsAt, valueAt)
    const stored = this.#bytes.subarray(valueAt, this.#end)
    const value = migratedPairValue(kind, stored)
    return { key, value, flags, lockIndex, createIndex, modifyIndex }
  }

  #number(): number {
    const bytes = this.#bytes
    let byte = bytes[this.#at++] as number
    if (byte < 0x80) return byte
    let value = 0
    let unit = 1
    for (; byte >= 0x80; byte = bytes[this.#at++] as number) {
      value += (byte & 0x7f) * unit
      unit *= 0x80
    }
    return value + byte * unit
  }
}

function readText(bytes: Buffer, from: number, to: number): string {
  return bytes.toString('utf8', from, to)
}

/**
 * Validates rows from outside, and calls `onRow` for each with the row open.
 * @throws Corrupt when the bytes are not rows
 */
export function eachRow(bytes: Buffer, onRow: (row: PairReader, at: number) => void): void {
  const row = new PairReader()
  for (let at = 0; at < bytes.length; at = row.end) {
    if (!row.open(bytes, at).isPlausible || row.end <= at) throw new Corrupt(`no key/value row at byte ${at}`)
    onRow(row, at)
  }
}
