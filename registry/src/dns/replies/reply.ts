/** Encodes an answer within its limits of octets and records. `truncation.ts` leaves out the excess. */
import { type Message, type ResourceRecord, types } from '../../formats/dns/message.ts'
import type { Random } from '../../io/random.ts'
import type { Resolution } from '../answer.ts'
import type { DnsSettings } from '../dns-options.ts'
import { emptyReply, type Query } from '../query.ts'
import { type CachedReply, FixedReply, RotatingReply } from './reply-cache.ts'
import { encodeShuffled, encodeToFit, type ReplyLimits } from './truncation.ts'

/** The largest UDP message without EDNS (RFC 1035 §4.2.1). */
const udpSize = 512
/** The largest UDP reply, whatever size the client announces: HAProxy's largest. Limits reflection attacks. */
const udpSizeMax = 8192
const tcpSizeMax = 65535

export function encodeReply(query: Query, resolution: Resolution, settings: DnsSettings): Uint8Array {
  return encodeToFit(messageOf(query, resolution), limitsOf(query, resolution, settings))
}

/** The reply in the form in which the cache stores it. @param reply the encoded reply to this query */
export function cachedReply(
  query: Query,
  resolution: Resolution,
  settings: DnsSettings,
  random: Random,
  reply: Uint8Array,
): CachedReply {
  const { interchangeable, answers } = resolution
  if (!interchangeable || answers.length < 2) return new FixedReply(reply)
  return (
    encodeShuffled(messageOf(query, resolution), limitsOf(query, resolution, settings), random) ??
    new RotatingReply(answers, random, reply.length, (rotated) =>
      encodeReply(query, { ...resolution, answers: rotated }, settings),
    )
  )
}

function messageOf(query: Query, { rcode, authoritative, answers, authority, additional }: Resolution): Message {
  return { ...emptyReply(query, rcode), authoritative, answers, authority, additional }
}

/** The size limit of the reply, in octets. */
export function replySizeMax({ message: { edns }, transport }: Pick<Query, 'message' | 'transport'>): number {
  if (transport === 'tcp') return tcpSizeMax
  return Math.min(Math.max(edns?.size ?? 0, udpSize), udpSizeMax)
}

function limitsOf(query: Query, { interchangeable, answers }: Resolution, settings: DnsSettings): ReplyLimits {
  const { udpAnswerLimit, aRecordLimit, enableTruncate, disableCompression } = settings
  const size = replySizeMax(query)
  const isSmall = query.transport === 'udp' && size === udpSize
  const ofSmall = limitOf(isSmall ? udpAnswerLimit : 0)
  const ofAny = limitOf(query.question.type === types.SRV ? 0 : aRecordLimit)
  const most = interchangeable ? Math.min(ofSmall, ofAny) : Number.POSITIVE_INFINITY
  // An instance at another name: its aliases do not count, as they are worth nothing without the addresses behind them.
  const isAlias = ({ data }: ResourceRecord) => data.type === 'CNAME'
  const aliases = most === Number.POSITIVE_INFINITY ? 0 : answers.filter(isAlias).length
  return {
    size,
    answers: aliases + most,
    // TCP has no more to offer than the limit of any answer.
    flagLimit: enableTruncate && ofSmall < ofAny,
    compress: !disableCompression,
  }
}

/** An option's 0 stands for no limit. */
function limitOf(option: number): number {
  return option > 0 ? option : Number.POSITIVE_INFINITY
}
