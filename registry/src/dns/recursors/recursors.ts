/**
 * Forwards queries to recursors: chooses the server, fails over to the next, and validates replies. The sockets belong to
 * `recursor-client.ts`, behind `Exchange`.
 *
 * Identical queries in flight are coalesced: all of them wait for one reply. That spares the recursors a thundering herd, and in
 * a loop (a recursor that forwards to us) it sends one packet per recursor and ends with SERVFAIL at the timeout, instead of
 * multiplying. A query that comes back with our own id is refused at once: in a container, /etc/resolv.conf may name this agent.
 */
import { clientSubnetCode, decode, decodeQuestions, encode } from '../../formats/dns/codec.ts'
import {
  classes,
  type Message,
  type Name,
  type Question,
  queryMessage,
  type RecursorQuery,
  type ResourceRecord,
  rcodes,
  type Transport,
} from '../../formats/dns/message.ts'
import type { Clock, Log } from '../../io/io.ts'
import type { Random } from '../../io/random.ts'
import type { Address, Millis } from '../../model.ts'
import { isAddressOrAlias } from '../answer.ts'
import { foldCase, sameName, textOf } from '../name.ts'

export interface Recursor extends Address {
  /** The path of a socket that passes queries on to this server. */
  relay?: string
}

/**
 * Sends one packet from a fresh port and resolves with the first reply that `isReply` accepts; others are ignored.
 * Rejects after `timeout`, or when the server cannot be reached.
 */
export type Exchange = (request: {
  transport: Transport
  server: Recursor
  packet: Uint8Array
  timeout: Millis
  isReply: (packet: Uint8Array) => boolean
}) => Promise<Uint8Array>

interface RecursorsOptions {
  /** Called for each query. A server has to be the same object each time. */
  servers: () => readonly Recursor[]
  /** Shuffles the servers for each query; undefined: they are asked in their order. */
  random?: Random | undefined
  /** The timeout for each server. */
  timeout: Millis
  exchange: Exchange
  /** An unpredictable id from 0 to 65535: only the id and the port authenticate a reply. */
  nextId: () => number
  /** Called after each query that was sent, with whether any server answered. */
  onOutcome?: (question: Question, isAnswered: boolean) => void
  clock: Clock
  log: Log
}

/** The most queries in flight (a socket each); `waitingMax` limits their callers. Beyond either: SERVFAIL at once. */
export const pendingMax = 1000
export const waitingMax = 10_000

/** A server that failed is asked after the others for this long. */
export const deprioritizedFor: Millis = 10_000

/** The part of `Recursors` that answers need. */
export type RecursorLookup = Pick<Recursors, 'forward' | 'resolve'>

export class Recursors {
  readonly #options: RecursorsOptions
  readonly #pending = new Map<string, Promise<Uint8Array | undefined>>()
  #waiting = 0
  readonly #failedAt = new WeakMap<Recursor, Millis>()
  /** The queries on their way, by id. */
  readonly #sent = new Map<number, { question: Question; server: Recursor }>()

  constructor(options: RecursorsOptions) {
    this.#options = options
  }

  /**
   * A recursor's reply, unchanged and with our id; undefined when no recursor gave a usable one. As in Consul, NOERROR
   * and NXDOMAIN are answers, and after any other rcode the next server is asked.
   * @param id the id of the client's query
   */
  async forward(forwarded: RecursorQuery, transport: Transport, id?: number): Promise<Uint8Array | undefined> {
    const own = id === undefined ? undefined : this.#sent.get(id)
    if (own !== undefined && isSameQuestion(own.question, forwarded.question)) {
      const { clock, servers, log } = this.#options
      // With other servers, a loop is common and costs only a moment every few seconds.
      const level = servers().length > 1 || this.#isDeprioritized(own.server, clock.now()) ? 'debug' : 'warn'
      log(level, 'dns', 'recursor forwards queries back to this agent', { recursor: own.server.host })
      this.#failedAt.set(own.server, clock.now())
      return undefined
    }
    if (this.#waiting >= waitingMax) return undefined
    this.#waiting++
    try {
      return await this.#coalesce(withoutHopOptions(forwarded), transport)
    } finally {
      this.#waiting--
    }
  }

  #coalesce(forwarded: RecursorQuery, transport: Transport): Promise<Uint8Array | undefined> {
    const { question, ...rest } = forwarded
    // The key has labels, not a dotted text: there `example\.com` and `example.com` are the same, and would share an answer.
    const name = question.name.map(foldCase)
    const key = JSON.stringify([transport, name, question.type, question.class, rest])
    const pending = this.#pending.get(key)
    if (pending !== undefined) return pending
    if (this.#pending.size >= pendingMax) return Promise.resolve(undefined)
    // Starts after it is in `#pending`.
    const asking = Promise.resolve()
      .then(() => this.#ask(forwarded, transport))
      .finally(() => this.#pending.delete(key))
    this.#pending.set(key, asking)
    return asking
  }

  /** The CNAME, A and AAAA records of a name and of the names that these lead to; [] when no recursor has any. */
  async resolve(name: Name, type: number): Promise<ResourceRecord[]> {
    const question = { name, type, class: classes.IN }
    const forwarded = { question, recursionDesired: true, checkingDisabled: false, edns: undefined }
    let reply = await this.#forwardDecoded(forwarded, 'udp')
    if (reply?.truncated) reply = (await this.#forwardDecoded(forwarded, 'tcp')) ?? reply
    const names: Name[] = [name]
    const found: ResourceRecord[] = []
    for (const record of reply?.answers ?? []) {
      // Only the chain of aliases from that name: other records in a reply are not to be trusted (RFC 2181 §5.4.1).
      if (!isAddressOrAlias(record.data) || !names.some((known) => sameName(known, record.name))) continue
      found.push(record)
      if (record.data.type === 'CNAME') names.push(record.data.target)
    }
    return found
  }

  async #forwardDecoded(forwarded: RecursorQuery, transport: Transport): Promise<Message | undefined> {
    const packet = await this.forward(forwarded, transport)
    return packet === undefined ? undefined : decode(packet)
  }

  async #ask(forwarded: RecursorQuery, transport: Transport): Promise<Uint8Array | undefined> {
    const { timeout, exchange, nextId, onOutcome, clock, log } = this.#options
    const name = textOf(forwarded.question.name)
    for (const server of this.#inOrder(clock.now())) {
      const id = nextId()
      const packet = encode(queryMessage(forwarded, id))
      const isReply = (reply: Uint8Array) => isReplyTo(reply, id, forwarded.question)
      const recursor = `${server.host}:${server.port}`
      this.#sent.set(id, { question: forwarded.question, server })
      try {
        const reply = await exchange({ transport, server, packet, timeout, isReply })
        const rcode = (reply[3] as number) & 15
        if (rcode === rcodes.NOERROR || rcode === rcodes.NXDOMAIN) {
          this.#failedAt.delete(server)
          onOutcome?.(forwarded.question, true)
          return reply
        }
        log('debug', 'dns', 'recursor did not respond', { name, recursor, rcode })
      } catch (error) {
        // A warning for the first failure only, and not for each query while it lasts.
        const level = this.#isDeprioritized(server, clock.now()) ? 'debug' : 'warn'
        this.#failedAt.set(server, clock.now())
        log(level, 'dns', 'recursor failed', { name, recursor, error: (error as Error).message })
      } finally {
        this.#sent.delete(id)
      }
    }
    log('debug', 'dns', 'all recursors failed', { name })
    onOutcome?.(forwarded.question, false)
    return undefined
  }

  /** The configured order, with servers that failed recently at the end, so that queries do not wait for their timeout first. */
  #inOrder(now: Millis): Recursor[] {
    const { random } = this.#options
    const listed = this.#options.servers()
    const servers = random === undefined ? listed : random.shuffle(listed)
    const isLast = (server: Recursor) => this.#isDeprioritized(server, now)
    return [...servers.filter((server) => !isLast(server)), ...servers.filter(isLast)]
  }

  #isDeprioritized(server: Recursor, now: Millis): boolean {
    return now - (this.#failedAt.get(server) ?? Number.NEGATIVE_INFINITY) < deprioritizedFor
  }
}

/** The query without hop-by-hop EDNS options (RFC 6891 §6.2.6): a client subnet is forwarded, cookies are not. */
function withoutHopOptions(forwarded: RecursorQuery): RecursorQuery {
  const { edns } = forwarded
  if (edns === undefined) return forwarded
  const { size, dnssec } = edns
  return { ...forwarded, edns: { size, dnssec, options: edns.options.filter(({ code }) => code === clientSubnetCode) } }
}

/** Whether the packet is a response to this question, with this id. */
function isReplyTo(packet: Uint8Array, id: number, question: Question): boolean {
  const questions = decodeQuestions(packet)?.questions
  const [asked] = questions ?? []
  if (asked === undefined || questions?.length !== 1) return false
  const bytes = Buffer.from(packet.buffer, packet.byteOffset, packet.length)
  return bytes.readUInt16BE(0) === id && (bytes.readUInt8(2) & 0x80) !== 0 && isSameQuestion(asked, question)
}

const isSameQuestion = (one: Question, other: Question): boolean =>
  one.type === other.type && one.class === other.class && sameName(one.name, other.name)
