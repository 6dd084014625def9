/**
 * Encodes and decodes DNS messages (RFC 1035 §4). Every read is checked, and compression pointers have to lead backwards and are
 * limited in number, so decoding ends soon whatever the bytes are. It returns undefined instead of throwing; encoding relies on
 * valid names (`message-writer.ts`).
 */
import { formatIp } from '../../lib/ip.ts'
import {
  classes,
  type Edns,
  type EdnsOption,
  headerLength,
  type Message,
  type Name,
  type Question,
  type RecordData,
  type ResourceRecord,
  types,
} from './message.ts'
import { MessageWriter } from './message-writer.ts'

/** The longest name in octets, with its length octets and the root's (RFC 1035 §2.3.4). */
const nameLengthMax = 255
/** The most pointers in a name: a useful one stands for at least one label, and no name has more labels. */
const pointersMax = 126

/** Thrown inside this file only. */
class Malformed extends Error {}

/**
 * The whole packet, or undefined when it is not a DNS message. Octets after the last record are ignored, as most
 * servers do; a second OPT, or one that is not of the root, is malformed (RFC 6891 §6.1.1).
 */
export function decode(packet: Uint8Array): Message | undefined {
  try {
    return new Reader(packet).message()
  } catch (error) {
    if (error instanceof Malformed) return undefined
    throw error
  }
}

/** The questions alone, and the offset of their end; undefined when the packet has fewer than its header says. */
export function decodeQuestions(packet: Uint8Array): { questions: Question[]; end: number } | undefined {
  try {
    const reader = new Reader(packet)
    const questions = reader.questions()
    return { questions, end: reader.at }
  } catch (error) {
    if (error instanceof Malformed) return undefined
    throw error
  }
}

class Reader {
  readonly #packet: Buffer
  at = headerLength
  #edns: Edns | undefined
  #extendedRcode = 0

  constructor(packet: Uint8Array) {
    if (packet.length < headerLength) throw new Malformed('no header')
    this.#packet = Buffer.from(packet.buffer, packet.byteOffset, packet.length)
  }

  message(): Message {
    const id = this.#packet.readUInt16BE(0)
    const flags = this.#packet.readUInt16BE(2)
    const questions = this.questions()
    const answers = this.#records(this.#packet.readUInt16BE(6))
    const authority = this.#records(this.#packet.readUInt16BE(8))
    if (this.#hasEdns()) throw new Malformed('OPT outside the additional section')
    const additional = this.#records(this.#packet.readUInt16BE(10))
    return {
      id,
      response: (flags & 0x8000) !== 0,
      opcode: (flags >> 11) & 15,
      authoritative: (flags & 0x0400) !== 0,
      truncated: (flags & 0x0200) !== 0,
      recursionDesired: (flags & 0x0100) !== 0,
      recursionAvailable: (flags & 0x0080) !== 0,
      authenticData: (flags & 0x0020) !== 0,
      checkingDisabled: (flags & 0x0010) !== 0,
      rcode: (flags & 15) | (this.#extendedRcode << 4),
      questions,
      answers,
      authority,
      additional,
      edns: this.#edns,
    }
  }

  /** A method, because the compiler takes the field for unchanged between two reads. */
  #hasEdns(): boolean {
    return this.#edns !== undefined
  }

  questions(): Question[] {
    const questions: Question[] = []
    for (let left = this.#packet.readUInt16BE(4); left > 0; left--) {
      questions.push({ name: this.#name(), type: this.#uint16(), class: this.#uint16() })
    }
    return questions
  }

  #records(count: number): ResourceRecord[] {
    const records: ResourceRecord[] = []
    for (let left = count; left > 0; left--) {
      const name = this.#name()
      const type = this.#uint16()
      const recordClass = this.#uint16()
      const ttl = this.#uint32()
      const end = this.#uint16() + this.at
      if (end > this.#packet.length) throw new Malformed('data past the end')
      if (type === types.OPT) {
        if (this.#edns !== undefined || name.length > 0) throw new Malformed('more than one OPT, or not of the root')
        const options = this.#options(end)
        this.#edns = { size: recordClass, version: (ttl >> 16) & 255, dnssec: (ttl & 0x8000) !== 0, options }
        this.#extendedRcode = ttl >>> 24
      } else {
        records.push({ name, class: recordClass, ttl, data: this.#data(type, end) })
      }
      if (this.at !== end) throw new Malformed('data of another length')
    }
    return records
  }

  #data(type: number, end: number): RecordData {
    switch (type) {
      case types.A:
        if (end - this.at !== 4) throw new Malformed('A of another length')
        return { type: 'A', address: formatIp([...this.#take(4)]) }
      case types.AAAA:
        if (end - this.at !== 16) throw new Malformed('AAAA of another length')
        return { type: 'AAAA', address: formatIp([...this.#take(16)]) }
      case types.CNAME:
        return { type: 'CNAME', target: this.#name() }
      case types.NS:
        return { type: 'NS', target: this.#name() }
      case types.PTR:
        return { type: 'PTR', target: this.#name() }
      case types.SRV:
        return {
          type: 'SRV',
          priority: this.#uint16(),
          weight: this.#uint16(),
          port: this.#uint16(),
          target: this.#name(),
        }
      case types.TXT: {
        const texts: string[] = []
        while (this.at < end) texts.push(this.#octets(this.#uint8()))
        return { type: 'TXT', texts }
      }
      case types.SOA:
        return {
          type: 'SOA',
          nameServer: this.#name(),
          mailbox: this.#name(),
          serial: this.#uint32(),
          refresh: this.#uint32(),
          retry: this.#uint32(),
          expire: this.#uint32(),
          minimum: this.#uint32(),
        }
      default:
        return { type: 'other', code: type, octets: this.#octets(end - this.at) }
    }
  }

  #options(end: number): EdnsOption[] {
    const options: EdnsOption[] = []
    while (this.at < end) {
      const code = this.#uint16()
      options.push({ code, octets: this.#octets(this.#uint16()) })
    }
    return options
  }

  #name(): Name {
    const labels: string[] = []
    let length = 1
    let at = this.at
    // A pointer has to lead to a place before all octets of this name read so far.
    let before = at
    let after: number | undefined
    let pointers = 0
    for (;;) {
      const size = this.#packet[at]
      if (size === undefined) throw new Malformed('name past the end')
      if (size === 0) break
      if (size >= 0xc0) {
        const low = this.#packet[at + 1]
        if (low === undefined) throw new Malformed('pointer past the end')
        const target = ((size & 0x3f) << 8) | low
        if (target >= before) throw new Malformed('pointer that does not lead backwards')
        if (++pointers > pointersMax) throw new Malformed('too many pointers')
        after ??= at + 2
        before = target
        at = target
        continue
      }
      // 0x40 and 0x80 were never given a lasting meaning (RFC 6891 §5).
      if (size > 63 || at + 1 + size > this.#packet.length) throw new Malformed('label past the end')
      length += size + 1
      if (length > nameLengthMax) throw new Malformed('name too long')
      labels.push(this.#packet.toString('latin1', at + 1, at + 1 + size))
      at += 1 + size
    }
    this.at = after ?? at + 1
    return labels
  }

  #take(length: number): Buffer {
    const from = this.at
    if (from + length > this.#packet.length) throw new Malformed('past the end')
    this.at += length
    return this.#packet.subarray(from, this.at)
  }

  #octets(length: number): string {
    return this.#take(length).toString('latin1')
  }

  #uint8(): number {
    return this.#take(1).readUInt8()
  }

  #uint16(): number {
    return this.#take(2).readUInt16BE()
  }

  #uint32(): number {
    return this.#take(4).readUInt32BE()
  }
}

/**
 * The packet, its names compressed.
 * @param compress false writes every name in full (`disable_compression`)
 */
export function encode(message: Message, compress = true): Uint8Array {
  return encodeWithin(Number.POSITIVE_INFINITY, message, compress) as Uint8Array
}

/** As `encode`, but stops early and returns undefined when the packet would be longer than `size` octets. */
export function encodeWithin(size: number, message: Message, compress: boolean): Uint8Array | undefined {
  const writer = MessageWriter.message(compress)
  for (const question of message.questions) writer.question(question)
  for (const section of [message.answers, message.authority, message.additional]) {
    for (const record of section) {
      writer.record(record)
      if (writer.length > size) return undefined
    }
  }
  if (message.edns !== undefined) writer.edns(message.edns, message.rcode)
  if (writer.length > size) return undefined
  const { answers, authority, additional } = message
  const counts = { answers: answers.length, authority: authority.length, additional: additional.length }
  return writer.finish(message, counts)
}

/** EDNS client subnet (RFC 7871 §6). */
export const clientSubnetCode = 8

/**
 * The client subnet of a query as it goes back in an answer that is the same for every client: scope 0. Undefined when the query
 * has none, 'malformed' when its length does not match its family (RFC 7871 §7.1.2: FORMERR).
 */
export function replySubnet(edns: Edns | undefined): EdnsOption | 'malformed' | undefined {
  const option = edns?.options.find(({ code }) => code === clientSubnetCode)
  if (option === undefined) return undefined
  const { octets } = option
  if (octets.length < 4) return 'malformed'
  const family = (octets.charCodeAt(0) << 8) | octets.charCodeAt(1)
  const prefix = octets.charCodeAt(2)
  const bits = family === 1 ? 32 : family === 2 ? 128 : 0
  if (prefix > bits || octets.length !== 4 + Math.ceil(prefix / 8)) return 'malformed'
  return { code: option.code, octets: `${octets.slice(0, 3)}\0${octets.slice(4)}` }
}

export function isInternet(recordClass: number): boolean {
  return recordClass === classes.IN || recordClass === classes.ANY
}
