/**
 * Decodes a stream of MessagePack values, which may be cut anywhere. msgpackr, which encodes ours, cannot read
 * Consul's: its codec predates the distinction of strings and bytes and marks both alike, and bytes decoded as text are
 * lost.
 */
import { Refused } from '../errors.ts'

/** Fields of a record that stay bytes; all others of that type are decoded as text. */
const bytesNames = new Set(['Value', 'CreateTime', 'ExpirationTime', 'CreatedAt', 'UpdatedAt'])
/** Size limit of a record, above any valid one: a log entry could not hold it. */
const recordBytesMax = 8 * 1024 * 1024
const depthMax = 64
/**
 * Limit of values in a record. An incomplete record is decoded again from its start with each piece, in one turn of the
 * event loop.
 */
const valuesMax = 100_000

/** Thrown when the value continues in the next piece. */
const missing = new Error('the value is incomplete')

export class MessagePackDecoder {
  #bytes: Buffer = Buffer.alloc(0)
  #at = 0
  /** Number of values in the current record. */
  #values = 0
  readonly #isBytes: (name: string, depth: number) => boolean

  /** @param isBytes whether a field stays bytes; those of a record itself have depth 0 */
  constructor(isBytes = (name: string, depth: number) => depth === 0 && bytesNames.has(name)) {
    this.#isBytes = isBytes
  }

  add(piece: Uint8Array): void {
    const rest = this.#bytes.subarray(this.#at)
    this.#bytes = rest.length === 0 ? Buffer.from(piece) : Buffer.concat([rest, piece])
    this.#at = 0
  }

  /** The next complete value; undefined when more bytes are needed. @throws Refused for invalid MessagePack */
  next(asBytes = false): unknown {
    const start = this.#at
    if (start === this.#bytes.length) return undefined
    this.#values = 0
    try {
      return this.#value(asBytes, 0)
    } catch (error) {
      if (error !== missing) throw error
      this.#at = start
      if (this.#bytes.length - start > recordBytesMax)
        throw new Refused(`a record is larger than ${recordBytesMax} bytes`)
      return undefined
    }
  }

  /** Bytes that were added and are not decoded yet. */
  get pendingBytes(): number {
    return this.#bytes.length - this.#at
  }

  get isEmpty(): boolean {
    return this.#at === this.#bytes.length
  }

  #value(asBytes: boolean, depth: number): unknown {
    if (++this.#values > valuesMax) throw new Refused(`a record has more than ${valuesMax} values`)
    const type = this.#byte()
    if (type < 0x80) return type
    if (type < 0x90) return this.#map(type & 0x0f, depth)
    if (type < 0xa0) return this.#list(type & 0x0f, depth)
    if (type < 0xc0) return this.#raw(type & 0x1f, asBytes)
    if (type >= 0xe0) return type - 0x100
    switch (type) {
      case 0xc0:
        return null
      case 0xc2:
        return false
      case 0xc3:
        return true
      case 0xc4:
      case 0xd9:
        return this.#raw(this.#byte(), asBytes)
      case 0xc5:
      case 0xda:
        return this.#raw(this.#unsigned(2), asBytes)
      case 0xc6:
      case 0xdb:
        return this.#raw(this.#unsigned(4), asBytes)
      case 0xca:
        return this.#take(4).readFloatBE()
      case 0xcb:
        return this.#take(8).readDoubleBE()
      case 0xcc:
        return this.#byte()
      case 0xcd:
        return this.#unsigned(2)
      case 0xce:
        return this.#unsigned(4)
      case 0xcf:
        return plain(this.#take(8).readBigUInt64BE())
      case 0xd0:
        return this.#take(1).readInt8()
      case 0xd1:
        return this.#take(2).readInt16BE()
      case 0xd2:
        return this.#take(4).readInt32BE()
      case 0xd3:
        return plain(this.#take(8).readBigInt64BE())
      case 0xdc:
        return this.#list(this.#unsigned(2), depth)
      case 0xdd:
        return this.#list(this.#unsigned(4), depth)
      case 0xde:
        return this.#map(this.#unsigned(2), depth)
      case 0xdf:
        return this.#map(this.#unsigned(4), depth)
      default:
        throw new Refused(`expected a MessagePack value, received the byte 0x${type.toString(16)}`)
    }
  }

  #map(size: number, depth: number): Record<string, unknown> {
    const map: Record<string, unknown> = {}
    for (let left = size; left > 0; left--) {
      const name = String(this.#value(false, expectShallow(depth)))
      const value = this.#value(this.#isBytes(name, depth), depth + 1)
      if (name !== '__proto__') map[name] = value
      else Object.defineProperty(map, name, { value, enumerable: true, configurable: true, writable: true })
    }
    return map
  }

  #list(size: number, depth: number): unknown[] {
    const list: unknown[] = []
    for (let left = size; left > 0; left--) list.push(this.#value(false, expectShallow(depth)))
    return list
  }

  #raw(length: number, asBytes: boolean): string | Buffer {
    const bytes = this.#take(length)
    return asBytes ? bytes : bytes.toString('utf8')
  }

  #byte(): number {
    const byte = this.#bytes[this.#at]
    if (byte === undefined) throw missing
    this.#at++
    return byte
  }

  #unsigned(length: number): number {
    return this.#take(length).readUIntBE(0, length)
  }

  #take(length: number): Buffer {
    const from = this.#at
    if (from + length > this.#bytes.length) throw missing
    this.#at = from + length
    return this.#bytes.subarray(from, this.#at)
  }
}

/** A number if that keeps all digits. */
function plain(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

function expectShallow(depth: number): number {
  if (depth >= depthMax) throw new Refused('a record is nested too deeply')
  return depth + 1
}
