/** Decodes and validates a client's packet. Returns the query, or the reply that refuses it. Does not look at the catalog. */
import { decode, encode, replySubnet } from '../formats/dns/codec.ts'
import {
  type Edns,
  type EdnsOption,
  headerLength,
  type Message,
  opcodes,
  type Question,
  rcodes,
  type Transport,
} from '../formats/dns/message.ts'

export interface Query {
  readonly message: Message
  /** The only question of the message. */
  readonly question: Question
  readonly transport: Transport
  /** The client's IP address; '' when it is not known. */
  readonly client: string
  /** The client's subnet (RFC 7871) as it stands in an answer that is the same for every client. */
  readonly subnet: EdnsOption | undefined
  /** OPT of the reply; undefined: the client sent none. */
  readonly edns: Edns | undefined
  /** RA of the reply: whether this server has recursors. */
  readonly recursionAvailable: boolean
}

/** The query, else the reply that refuses it; undefined: the packet gets no reply. */
export function parseQuery(
  packet: Uint8Array,
  transport: Transport,
  client: string,
  recursionAvailable: boolean,
): Query | Uint8Array | undefined {
  // Without a header there is no id to answer to, and an answer to an answer would go on for ever.
  if (packet.length < headerLength || ((packet[2] as number) & 0x80) !== 0) return undefined
  // UPDATE, NOTIFY and the like: back with the header, as there may be nothing else in them that we can read.
  if ((((packet[2] as number) >> 3) & 15) !== opcodes.QUERY) return refusal(packet, rcodes.NOTIMP)
  const message = decode(packet)
  const [question] = message?.questions ?? []
  const subnet = replySubnet(message?.edns)
  if (message === undefined || question === undefined || message.questions.length !== 1 || subnet === 'malformed') {
    return refusal(packet, rcodes.FORMERR)
  }
  // DO goes back as it came (RFC 3225 §3); without it some resolvers take us for older than EDNS.
  const edns = message.edns && { ...message.edns, version: 0, options: subnet ? [subnet] : [] }
  const query = { message, question, transport, client, subnet, edns, recursionAvailable }
  // RFC 6891 §6.1.3; a client that speaks a later version asks again in ours.
  if (message.edns !== undefined && message.edns.version !== 0) return encode(emptyReply(query, rcodes.BADVERS))
  return query
}

/** A reply without records. */
export function emptyReply({ message, edns, recursionAvailable }: Query, rcode: number): Message {
  return {
    id: message.id,
    response: true,
    opcode: opcodes.QUERY,
    authoritative: true,
    truncated: false,
    recursionDesired: message.recursionDesired,
    recursionAvailable,
    authenticData: false,
    checkingDisabled: message.checkingDisabled,
    rcode,
    questions: message.questions,
    answers: [],
    authority: [],
    additional: [],
    edns,
  }
}

/** A reply of the header alone, with the client's RD, AD and CD as it sent them. */
function refusal(packet: Uint8Array, rcode: number): Uint8Array {
  const reply = Buffer.alloc(headerLength)
  reply.set(packet.subarray(0, 4))
  reply.writeUInt8((reply.readUInt8(2) & 0x79) | 0x80, 2)
  reply.writeUInt8((reply.readUInt8(3) & 0x30) | rcode, 3)
  return reply
}
