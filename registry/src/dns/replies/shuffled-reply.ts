/**
 * A cached reply about interchangeable instances that is sent with its records in another order each time. It is encoded once;
 * after that the octets of each record are copied to their new place. It pays with many services: for 5,000 with ten instances
 * each (`node test/bench/requests.ts --only 'any of'`) the server takes 22 µs for an A reply, and 45 with `RotatingReply`, of
 * which fewer fit into the cache. Or many instances: for SRV of a service with 100 our own code takes 1 µs instead of 12. For one
 * service with ten instances there is no difference.
 *
 *   header, question | answer | answer | … | additional records of a target | … of the next target | … | OPT
 *
 * Records can be moved because they hold one compression pointer each, in front, and it is known where that leads:
 * - an answer's points to the name in the question, which stays where it is (offset 12);
 * - an additional record's points to the target in an SRV answer. That has moved with its answer, so this pointer is written anew.
 *   The target itself is never compressed (RFC 2782).
 *
 * `codec.ts` encodes answers about instances so; `of` checks it, and refuses others, such as those with aliases.
 */
import { headerLength, type Message, types } from '../../formats/dns/message.ts'
import { offsetsEnd } from '../../formats/dns/message-writer.ts'
import type { Random } from '../../io/random.ts'
import type { CachedReply } from './reply-cache.ts'
import type { ReplyLimits } from './truncation.ts'

const questionPointer = 0xc000 | headerLength
/** The offset of the target in an SRV record whose owner is a pointer. */
const targetOffset = 18

/**
 * The table has a row of three numbers for each answer, and after these one for each group of additional records with the same owner.
 * Offsets are those in the original packet.
 */
const rowLength = 3
const offsetColumn = 0
const lengthColumn = 1
/** In an answer's row: where the row of its target's group begins in the table; 0: it has none. */
const groupColumn = 2
/** In a group's row: the offset of the target in the reply being built; 0: none of its answers is in that reply. */
const targetColumn = 2

/** Octets of the packet with all answers. An SRV answer's target has to be where pointers can lead, in any order. */
export function shuffledSizeMax({ answers }: Pick<Message, 'answers'>): number {
  return answers[0]?.data.type === 'SRV' ? offsetsEnd : 0xffff
}

export class ShuffledReply implements CachedReply {
  readonly size: number
  readonly #random: Random
  /**
   * The original packet, and after it the table, two octets for each number. One piece of memory and no objects: with thousands of
   * replies in turn most of the time goes into fetching memory.
   */
  readonly #bytes: Buffer
  /** The number of answers in the packet. */
  readonly #answers: number
  /** The most answers in a reply. */
  readonly #answersMax: number
  /** The size limit of a reply, in octets. */
  readonly #sizeMax: number
  /** TC is set even if there was room for `#answersMax`. */
  readonly #flagLimit: boolean
  /** Length of header and question. */
  readonly #headLength: number
  /** Offset of OPT, or the end of a packet without it. */
  readonly #optOffset: number
  /** End of the packet and beginning of the table. */
  readonly #packetEnd: number
  #served = 0

  /**
   * Undefined: the records of this packet cannot be moved.
   * @param packet all answers, compressed, and the additional records that are to be sent when there is room; of at most
   *   `shuffledSizeMax` octets
   */
  static of(packet: Uint8Array, limits: ReplyLimits, random: Random): ShuffledReply | undefined {
    const bytes = Buffer.from(packet)
    let at = headerLength
    while (bytes[at] !== 0) at += 1 + (bytes[at] as number)
    const headLength = at + 5
    at = headLength
    const answers = bytes.readUInt16BE(6)
    const table = Array<number>(answers * rowLength).fill(0)
    /** Rows of groups, by the name of the target and by the pointer to it. */
    const groupsByName = new Map<string, number>()
    const groupsByPointer = new Map<number, number>()
    for (let answer = 0; answer < answers; answer++) {
      const type = bytes.readUInt16BE(at + 2)
      if (bytes.readUInt16BE(at) !== questionPointer || !isMovable(type, types.SRV)) return undefined
      const length = recordLength(bytes, at)
      let group = 0
      if (type === types.SRV) {
        const target = bytes.toString('latin1', at + targetOffset, at + length)
        group = groupsByName.get(target) ?? table.push(0, 0, 0) - rowLength
        groupsByName.set(target, group)
        groupsByPointer.set(0xc000 | (at + targetOffset), group)
      }
      table[answer * rowLength + offsetColumn] = at
      table[answer * rowLength + lengthColumn] = length
      table[answer * rowLength + groupColumn] = group
      at += length
    }
    // OPT is last, and the only record of the root.
    for (let left = bytes.readUInt16BE(10); left > 0 && bytes[at] !== 0; left--) {
      const group = groupsByPointer.get(bytes.readUInt16BE(at))
      if (group === undefined || !isMovable(bytes.readUInt16BE(at + 2), types.TXT)) return undefined
      const length = recordLength(bytes, at)
      if (table[group] === 0) table[group] = at
      // The records of a group have to be adjacent.
      else if ((table[group] as number) + (table[group + lengthColumn] as number) !== at) return undefined
      table[group + lengthColumn]! += length
      at += length
    }
    // Where a single answer with its additional records is too large, other records have to go first (`truncation.ts`).
    const fixedLength = headLength + bytes.length - at
    for (let row = 0; row < answers * rowLength; row += rowLength) {
      const length = table[row + lengthColumn] as number
      const group = table[row + groupColumn] as number
      const additional = group === 0 ? 0 : (table[group + lengthColumn] as number)
      if (fixedLength + length + additional > limits.size) return undefined
    }
    return new ShuffledReply(bytes, table, limits, random, answers, headLength, at)
  }

  private constructor(
    packet: Buffer,
    table: readonly number[],
    limits: ReplyLimits,
    random: Random,
    answers: number,
    headLength: number,
    optOffset: number,
  ) {
    this.#random = random
    this.#answers = answers
    this.#answersMax = Math.min(answers, limits.answers)
    this.#sizeMax = Math.min(packet.length, limits.size)
    this.#flagLimit = limits.flagLimit && limits.answers < answers
    this.#headLength = headLength
    this.#optOffset = optOffset
    this.#packetEnd = packet.length
    this.#bytes = Buffer.from(new ArrayBuffer(packet.length + 2 * table.length))
    this.#bytes.set(packet)
    for (let index = 0; index < table.length; index++) this.#setNumber(index, table[index] as number)
    this.size = this.#bytes.length
  }

  /** A reply with as many answers as fit. Each comes first as often as the others. */
  packet(): Uint8Array {
    const [bytes, answers] = [this.#bytes, this.#answers]
    const first = this.#served++ % answers
    if (first === 0) this.#shuffle()
    const reply = Buffer.allocUnsafe(this.#sizeMax)
    const optLength = this.#packetEnd - this.#optOffset
    let at = copy(bytes, 0, this.#headLength, reply, 0)
    /** Octets of what follows the answers. */
    let reserved = optLength
    let count = 0
    for (; count < this.#answersMax; count++) {
      const row = ((first + count) % answers) * rowLength
      const length = this.#number(row + lengthColumn)
      const group = this.#number(row + groupColumn)
      const isNewGroup = group > 0 && this.#number(group + targetColumn) === 0
      const groupLength = isNewGroup ? this.#number(group + lengthColumn) : 0
      if (at + length + reserved + groupLength > reply.length) break
      if (isNewGroup) this.#setNumber(group + targetColumn, at + targetOffset)
      reserved += groupLength
      at = copy(bytes, this.#number(row + offsetColumn), length, reply, at)
    }
    let additional = optLength > 0 ? 1 : 0
    for (let index = 0; index < count; index++) {
      const group = this.#number(((first + index) % answers) * rowLength + groupColumn)
      const target = group === 0 ? 0 : this.#number(group + targetColumn)
      if (target === 0) continue
      this.#setNumber(group + targetColumn, 0)
      const end = copy(bytes, this.#number(group + offsetColumn), this.#number(group + lengthColumn), reply, at)
      for (; at < end; at += recordLength(reply, at)) {
        reply.writeUInt16BE(0xc000 | target, at)
        additional++
      }
    }
    at = copy(bytes, this.#optOffset, optLength, reply, at)
    if (count < this.#answersMax || this.#flagLimit) reply[2]! |= 0x02
    reply.writeUInt16BE(count, 6)
    reply.writeUInt16BE(additional, 10)
    return reply.subarray(0, at)
  }

  /** Reads a number of the table. */
  #number(index: number): number {
    const at = this.#packetEnd + 2 * index
    return (this.#bytes[at]! << 8) | this.#bytes[at + 1]!
  }

  #setNumber(index: number, number: number): void {
    const at = this.#packetEnd + 2 * index
    this.#bytes[at] = number >> 8
    this.#bytes[at + 1] = number
  }

  /** Fisher and Yates, on the rows of answers. */
  #shuffle(): void {
    for (let last = this.#answers - 1; last > 0; last--) {
      const [one, other] = [last * rowLength, this.#random.between(0, last) * rowLength]
      for (let column = 0; column < rowLength; column++) {
        const number = this.#number(one + column)
        this.#setNumber(one + column, this.#number(other + column))
        this.#setNumber(other + column, number)
      }
    }
  }
}

/** Whether the data of such a record is free of compression pointers. `other`: a type that is allowed besides addresses. */
function isMovable(type: number, other: number): boolean {
  return type === types.A || type === types.AAAA || type === other
}

/** The length of a record whose owner is a pointer. */
function recordLength(packet: Buffer, at: number): number {
  return 12 + packet.readUInt16BE(at + 10)
}

/** Returns the end of the copy. Octet by octet: for so few octets that is faster than a call of the runtime. */
function copy(from: Buffer, begin: number, length: number, to: Buffer, at: number): number {
  for (let octet = 0; octet < length; octet++) to[at + octet] = from[begin + octet]!
  return at + length
}
