/**
 * Limits the queries of one client over UDP in a second. Above the limit the reply is empty with TC set, so that the client retries
 * over TCP, where addresses cannot be forged. It is no longer than the query: Response Rate Limiting with `slip 1`. Dropping
 * queries would cost honest clients seconds, and save victims of forged addresses little.
 */
import { decodeQuestions } from '../formats/dns/codec.ts'
import type { Transport } from '../formats/dns/message.ts'
import { headerLength } from '../formats/dns/message.ts'
import type { Clock } from '../io/io.ts'
import type { DnsMetrics } from './dns-metrics.ts'
import type { Reply, Responder } from './responder.ts'

/** The most clients counted per second. Beyond it most addresses are forged, and further clients have to use TCP. */
const clientsMax = 100_000

export class RateLimiter implements Responder {
  readonly #max: number
  readonly #clock: Clock
  readonly #next: Responder
  readonly #metrics: DnsMetrics | undefined
  readonly #queries = new Map<string, number>()
  #second = 0

  /** @param max the most queries per client and second */
  constructor(max: number, clock: Clock, next: Responder, metrics?: DnsMetrics) {
    this.#max = max
    this.#clock = clock
    this.#next = next
    this.#metrics = metrics
  }

  respond(packet: Uint8Array, transport: Transport, client = ''): Reply | Promise<Reply> {
    if (transport === 'tcp' || !this.#isOverLimit(client)) return this.#next.respond(packet, transport, client)
    if (this.#metrics !== undefined) this.#metrics.rateLimited++
    return truncatedReply(packet)
  }

  /** Counts a query of this IP address, and returns whether it is above the limit. */
  #isOverLimit(address: string): boolean {
    const second = Math.floor(this.#clock.now() / 1000)
    if (second !== this.#second) {
      this.#second = second
      this.#queries.clear()
    }
    const client = clientOf(address)
    const before = this.#queries.get(client)
    if (before === undefined && this.#queries.size >= clientsMax) return true
    this.#queries.set(client, (before ?? 0) + 1)
    return (before ?? 0) >= this.#max
  }
}

/** The key of a client: for IPv6 its /64 network, since a host has a whole one. */
function clientOf(address: string): string {
  if (!address.includes(':')) return address
  const [head = '', tail] = address.split('::')
  const groups = head.split(':')
  if (tail === undefined) return groups.slice(0, 4).join(':')
  const zeros = Math.max(0, 8 - groups.length - tail.split(':').length)
  return [...groups, ...Array(zeros).fill('0'), ...tail.split(':')].slice(0, 4).join(':')
}

/** The query's question with TC set; undefined: the packet is no query. */
function truncatedReply(packet: Uint8Array): Uint8Array | undefined {
  const read = decodeQuestions(packet)
  if (read === undefined || ((packet[2] as number) & 0x80) !== 0) return undefined
  const reply = Buffer.from(packet.subarray(0, read.end))
  reply.writeUInt8((reply.readUInt8(2) & 0x79) | 0x82, 2)
  reply.writeUInt8(reply.readUInt8(3) & 0x10, 3)
  reply.fill(0, 6, headerLength)
  return reply
}
