/** Fits an answer into its packet: which records are left out first, and when TC tells the client that some are missing. */
import { encode, encodeWithin } from '../../formats/dns/codec.ts'
import type { Message, Name, RecordData, ResourceRecord } from '../../formats/dns/message.ts'
import { MessageWriter } from '../../formats/dns/message-writer.ts'
import type { Random } from '../../io/random.ts'
import { ShuffledReply, shuffledSizeMax } from './shuffled-reply.ts'

export interface ReplyLimits {
  /** The size limit of the whole message, in octets. */
  size: number
  /** The most records in the answer section; Infinity for no limit. */
  answers: number
  /** Set TC when the limit of `answers` left some out. */
  flagLimit: boolean
  compress: boolean
}

/**
 * The encoded message. Leaves out, when there is
 * - more than `limits.answers`: the last answers with their additional records, and TXT records about nodes, as in Consul. The
 *   rest is a complete answer, so TC is set only with `flagLimit` (Consul's `enable_truncate`).
 * - more than `limits.size`: first TXT records about nodes, which were not asked for (RFC 2181 §9: no TC for these); then as
 *   many answers as necessary, each with its additional addresses, and TC is set, so that the resolver retries over TCP.
 */
export function encodeToFit(message: Message, limits: ReplyLimits): Uint8Array {
  const { size, compress } = limits
  const isLimited = message.answers.length > limits.answers
  const whole = isLimited ? undefined : encodeWithin(size, message, compress)
  if (whole !== undefined) return whole
  const first = encodeFirstAnswers(message, limits)
  if (first !== undefined) return first
  // Not even one fits with its additional records: one without them, or none.
  const alone = { ...message, answers: message.answers.slice(0, 1), additional: [], truncated: true }
  const none = { ...alone, answers: [] }
  return (
    encodeWithin(size, alone, compress) ??
    encodeWithin(size, none, compress) ??
    encode({ ...none, authority: [] }, compress)
  )
}

/** As `encodeToFit`, but reorders interchangeable answers for each reply. Undefined: each order must be encoded anew. */
export function encodeShuffled(message: Message, limits: ReplyLimits, random: Random): ShuffledReply | undefined {
  const count = message.answers.length
  if (!limits.compress || count < 2) return undefined
  const sizeMax = shuffledSizeMax(message)
  const isLimited = count > limits.answers
  const whole = isLimited ? undefined : encodeWithin(Math.min(limits.size, sizeMax), message, true)
  // A reply with room for texts is larger than can be shuffled.
  if (whole === undefined && !isLimited && limits.size > sizeMax) return undefined
  const packet = whole ?? encodeFirstAnswers(message, { ...limits, size: sizeMax, answers: count })
  return packet && answersIn(packet) === count ? ShuffledReply.of(packet, limits, random) : undefined
}

function answersIn(packet: Uint8Array): number {
  return (packet[6]! << 8) | packet[7]!
}

/**
 * The message with as many of its first answers as the limits allow, and of the additional records only the addresses of their
 * targets. Undefined: there is no room even for the first one. Each record is encoded once: the records after the answers are written at the same
 * time, to a place of their own, so that it is known when the packet is full.
 */
function encodeFirstAnswers(message: Message, limits: ReplyLimits): Uint8Array | undefined {
  const writer = MessageWriter.message(limits.compress)
  for (const question of message.questions) writer.question(question)
  const authority = writer.later()
  for (const record of message.authority) authority.record(record)
  const additional = writer.later()
  const end = writer.later()
  if (message.edns !== undefined) end.edns(message.edns, message.rcode)

  const wanted = Math.min(message.answers.length, limits.answers)
  const room = limits.size - authority.length - end.length
  const addresses = new TargetAddresses(message.additional)
  const counts = { answers: 0, authority: message.authority.length, additional: 0 }
  for (const answer of message.answers.slice(0, wanted)) {
    const [answersEnd, additionalEnd] = [writer.length, additional.length]
    writer.record(answer)
    const records = addresses.take(answer.data)
    for (const record of records) additional.record(record)
    if (writer.length + additional.length > room) {
      writer.cut(answersEnd)
      additional.cut(additionalEnd)
      break
    }
    counts.answers++
    counts.additional += records.length
  }
  if (counts.answers < Math.min(wanted, 1) || writer.length + additional.length > room) return undefined
  for (const part of [authority, additional, end]) writer.append(part)
  const isCut = counts.answers < wanted || (limits.flagLimit && wanted < message.answers.length)
  return writer.finish({ ...message, truncated: message.truncated || isCut }, counts)
}

/** Additional records by the name that they belong to, without texts. */
class TargetAddresses {
  readonly #byName = new Map<string, ResourceRecord[]>()

  constructor(additional: readonly ResourceRecord[]) {
    for (const record of additional) {
      if (record.data.type === 'TXT') continue
      const key = keyOf(record.name)
      const others = this.#byName.get(key)
      if (others === undefined) this.#byName.set(key, [record])
      else others.push(record)
    }
  }

  /** The records of an answer's target, and of the names to which it leads. Each is returned once. */
  take(data: RecordData): ResourceRecord[] {
    if (data.type !== 'SRV' && data.type !== 'NS' && data.type !== 'CNAME') return []
    const key = keyOf(data.target)
    const found = this.#byName.get(key) ?? []
    this.#byName.delete(key)
    return found.flatMap((record) => [record, ...(record.data.type === 'CNAME' ? this.take(record.data) : [])])
  }
}

function keyOf(name: Name): string {
  return name.join('.').toLowerCase()
}
