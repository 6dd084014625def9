/**
 * Writes DNS messages (RFC 1035 §4), section after section. Names are compressed where the RFC allows it, except the target of SRV
 * (RFC 2782); later names may point into it. Relies on valid names (`name.ts` makes them).
 */
import { parseIp } from '../../lib/ip.ts'
import {
  type Edns,
  headerLength,
  type Message,
  type Name,
  type Question,
  type RecordData,
  type ResourceRecord,
  types,
} from './message.ts'

/** The first offset that a pointer cannot reach: pointers have 14 bits (RFC 1035 §4.1.4). */
export const offsetsEnd = 0x4000

/** A name in the packet, in a tree: `consul` has `service.consul` below it, under the key `service`. */
interface WrittenName {
  offset: number
  below: Map<string, WrittenName> | undefined
}

export class MessageWriter {
  /** Large enough for most replies, and no larger, as each reply takes all of it. */
  #bytes = Buffer.allocUnsafe(256)
  #length: number
  /** The root, whose offset is not used; undefined: no compression. */
  readonly #names: WrittenName | undefined
  /** False: the place of these octets in the packet is not known yet, so no pointer can lead to them. */
  readonly #hasOffsets: boolean
  #lastOwner: Name | undefined
  /** The pointer that was written for `#lastOwner`; 0: there is none. */
  #ownerPointer = 0

  private constructor(names: WrittenName | undefined, length: number) {
    this.#names = names
    this.#length = length
    this.#hasOffsets = length > 0
  }

  /** @param compress false writes every name in full (`disable_compression`) */
  static message(compress: boolean): MessageWriter {
    return new MessageWriter(compress ? { offset: 0, below: undefined } : undefined, headerLength)
  }

  /** A writer for records that follow those still to be written here; `append` adds them. */
  later(): MessageWriter {
    return new MessageWriter(this.#names, 0)
  }

  append(later: MessageWriter): void {
    const from = this.#reserve(later.#length)
    later.#bytes.copy(this.#bytes, from, 0, later.#length)
  }

  get length(): number {
    return this.#length
  }

  /** Removes what was written last. Nothing but `append` may follow, as names could point to what was removed. */
  cut(length: number): void {
    this.#length = length
  }

  /** The packet. The message's own records do not matter here, only how many were written. */
  finish(message: Message, records: { answers: number; authority: number; additional: number }): Uint8Array {
    const flags =
      (message.response ? 0x8000 : 0) |
      (message.opcode << 11) |
      (message.authoritative ? 0x0400 : 0) |
      (message.truncated ? 0x0200 : 0) |
      (message.recursionDesired ? 0x0100 : 0) |
      (message.recursionAvailable ? 0x0080 : 0) |
      (message.authenticData ? 0x0020 : 0) |
      (message.checkingDisabled ? 0x0010 : 0) |
      (message.rcode & 15)
    this.#bytes.writeUInt16BE(message.id, 0)
    this.#bytes.writeUInt16BE(flags, 2)
    this.#bytes.writeUInt16BE(message.questions.length, 4)
    this.#bytes.writeUInt16BE(records.answers, 6)
    this.#bytes.writeUInt16BE(records.authority, 8)
    this.#bytes.writeUInt16BE(records.additional + (message.edns === undefined ? 0 : 1), 10)
    return this.#bytes.subarray(0, this.#length)
  }

  question(question: Question): void {
    this.#name(question.name)
    this.#uint16(question.type)
    this.#uint16(question.class)
  }

  record(record: ResourceRecord): void {
    const { data } = record
    this.#owner(record.name)
    this.#uint16(data.type === 'other' ? data.code : types[data.type])
    this.#uint16(record.class)
    this.#uint32(record.ttl)
    const lengthAt = this.#length
    this.#uint16(0)
    this.#data(data)
    this.#bytes.writeUInt16BE(this.#length - lengthAt - 2, lengthAt)
  }

  #data(data: RecordData): void {
    switch (data.type) {
      case 'A':
        for (const octet of data.address.split('.')) this.#uint8(Number(octet))
        break
      case 'AAAA': {
        const octets = parseIp(data.address) ?? []
        // An IPv4 address in an AAAA record has only its mapped form.
        if (octets.length === 4) octets.unshift(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255)
        for (const octet of octets) this.#uint8(octet)
        break
      }
      case 'CNAME':
      case 'NS':
      case 'PTR':
        this.#name(data.target)
        break
      case 'SRV':
        this.#uint16(data.priority)
        this.#uint16(data.weight)
        this.#uint16(data.port)
        this.#name(data.target, false)
        break
      case 'TXT':
        for (const text of data.texts) {
          this.#uint8(text.length)
          this.#octets(text)
        }
        break
      case 'SOA':
        this.#name(data.nameServer)
        this.#name(data.mailbox)
        this.#uint32(data.serial)
        this.#uint32(data.refresh)
        this.#uint32(data.retry)
        this.#uint32(data.expire)
        this.#uint32(data.minimum)
        break
      case 'other':
        this.#octets(data.octets)
        break
      default:
        data satisfies never
    }
  }

  /** Writes OPT, which has the upper bits of the rcode. */
  edns(edns: Edns, rcode: number): void {
    this.#uint8(0)
    this.#uint16(types.OPT)
    this.#uint16(edns.size)
    this.#uint32((((rcode >> 4) << 24) | (edns.version << 16) | (edns.dnssec ? 0x8000 : 0)) >>> 0)
    this.#uint16(edns.options.reduce((length, option) => length + 4 + option.octets.length, 0))
    for (const option of edns.options) {
      this.#uint16(option.code)
      this.#uint16(option.octets.length)
      this.#octets(option.octets)
    }
  }

  /** Most records have the owner of the one before. */
  #owner(name: Name): void {
    if (name !== this.#lastOwner) {
      this.#lastOwner = name
      const from = this.#length
      this.#name(name)
      this.#ownerPointer = this.#length - from === 2 ? (this.#bytes[from]! << 8) | this.#bytes[from + 1]! : 0
    } else if (this.#ownerPointer === 0) this.#name(name)
    else this.#uint16(this.#ownerPointer)
  }

  #name(name: Name, compressible = true): void {
    // Case counts: a resolver that varies the case of its question must find the same in the reply.
    let known = this.#names
    let unknown = name.length
    while (known !== undefined && unknown > 0) {
      const longer: WrittenName | undefined = known.below?.get(name[unknown - 1] as string)
      if (longer === undefined) break
      known = longer
      unknown--
    }
    const begin = this.#length
    const isCompressed = compressible && unknown < name.length
    const inFull = isCompressed ? unknown : name.length
    for (let at = 0; at < inFull; at++) {
      const label = name[at] as string
      this.#uint8(label.length)
      this.#octets(label)
    }
    if (isCompressed) this.#uint16(0xc000 | (known as WrittenName).offset)
    else this.#uint8(0)
    if (known !== undefined && this.#hasOffsets && this.#length <= offsetsEnd) this.#keep(name, unknown, known, begin)
  }

  /** Notes where the first labels of a name are, for later names. @param parent the name after these labels */
  #keep(name: Name, labels: number, parent: WrittenName, begin: number): void {
    let offset = begin
    for (let at = 0; at < labels; at++) offset += 1 + (name[at] as string).length
    let above = parent
    for (let at = labels - 1; at >= 0; at--) {
      const label = name[at] as string
      offset -= 1 + label.length
      const written = { offset, below: undefined }
      above.below ??= new Map()
      above.below.set(label, written)
      above = written
    }
  }

  #reserve(length: number): number {
    const from = this.#length
    this.#length += length
    if (this.#length > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, this.#length))
      this.#bytes.copy(larger, 0, 0, from)
      this.#bytes = larger
    }
    return from
  }

  #octets(octets: string): void {
    const from = this.#reserve(octets.length)
    for (let at = 0; at < octets.length; at++) this.#bytes[from + at] = octets.charCodeAt(at)
  }

  #uint8(value: number): void {
    const from = this.#reserve(1)
    this.#bytes[from] = value
  }

  #uint16(value: number): void {
    const from = this.#reserve(2)
    this.#bytes[from] = value >>> 8
    this.#bytes[from + 1] = value
  }

  #uint32(value: number): void {
    this.#uint16(value >>> 16)
    this.#uint16(value & 0xffff)
  }
}
