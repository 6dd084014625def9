/**
 * Sends queries that the later stages cannot answer to the recursors, and their replies back under the client's id. It
 * comes before the counting stage, so that the time of other servers is not measured as ours.
 */
import { decodeQuestions, encode } from '../../formats/dns/codec.ts'
import { headerLength, rcodes, type Transport } from '../../formats/dns/message.ts'
import { emptyReply, type Query } from '../query.ts'
import type { RecursorLookup } from '../recursors/recursors.ts'
import { replySizeMax } from '../replies/reply.ts'
import type { Reply, Responder, Stage } from '../responder.ts'

export class ForwardingStage implements Responder {
  readonly #next: Stage
  readonly #recursors: RecursorLookup | undefined

  /** @param recursors undefined: `next` refuses names outside our domain, and returns no query */
  constructor(next: Stage, recursors: RecursorLookup | undefined) {
    this.#next = next
    this.#recursors = recursors
  }

  respond(packet: Uint8Array, transport: Transport, client = ''): Reply | Promise<Reply> {
    const reply = this.#next.respond(packet, transport, client)
    if (reply === undefined || reply instanceof Uint8Array) return reply
    if (!(reply instanceof Promise)) return this.#forward(reply)
    return reply.then((late) => (late === undefined || late instanceof Uint8Array ? late : this.#forward(late)))
  }

  async #forward(query: Query): Promise<Reply> {
    const { message, question, transport } = query
    const { recursionDesired, checkingDisabled, authenticData } = message
    const size = replySizeMax(query)
    const edns = message.edns && { ...message.edns, size }
    const forwarded = { question, recursionDesired, checkingDisabled, authenticData, edns }
    const reply = await this.#recursors?.forward(forwarded, transport, message.id)
    const read = reply && decodeQuestions(reply)
    if (reply === undefined || read === undefined) {
      return encode({ ...emptyReply(query, rcodes.SERVFAIL), authoritative: false })
    }
    // The reply may be shared with other clients whose question had other capital letters: each gets its own question back.
    const packet = Buffer.concat([
      reply.subarray(0, headerLength),
      encode({ ...message, answers: [], authority: [], additional: [], edns: undefined }, false).subarray(headerLength),
      reply.subarray(read.end),
    ])
    packet.writeUInt16BE(message.id, 0)
    packet.writeUInt8(packet.readUInt8(3) | 0x80, 3)
    if (packet.length <= size) return packet
    // Larger than the size that we sent to the recursor: the client may retry over TCP.
    return encode({ ...emptyReply(query, rcodes.NOERROR), authoritative: false, truncated: true })
  }
}
