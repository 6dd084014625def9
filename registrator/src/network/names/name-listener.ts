/**
 * Answers the DNS queries of containers for containers on other hosts, over UDP and TCP, and passes all others on as they are.
 * It listens in the host's network, where it sees the address of the container that asks.
 */
import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { decode, encode } from 'registry/dns-codec'
import { framed, takeMessage } from 'registry/dns-framing'
import { classes, type Message, opcodes, rcodes, record, type Transport, types } from 'registry/dns-message'
import type { Millis } from 'registry/model'
import { endpointLine, type NetworkEndpoint } from 'registry/spanning-networks'
import type { Log } from '../../log.ts'
import { lookupPrefix, syncPrefix } from './listener-protocol.ts'

export type Endpoint = { address: string; port: number }

/** No addresses: the name does not exist. `target` is a reverse name. */
type Answer = { addresses: readonly string[] } | { target: string }

export interface Resolution {
  /** The servers to ask. If a server is unreachable, the listener asks the next server. */
  upstreams: readonly Endpoint[]
  /** Used unless one of the servers knows the name. */
  answer?: Answer
}

export interface NameSource {
  /** @param name in lower case; '' for a query that is not an ordinary question */
  resolve(client: string, name: string): Promise<Resolution>
  isInSync(digest: string): boolean
  /** For the host that has the tunnel address `peer`. */
  localEndpoints(peer: string, networks: readonly string[], name: string): Promise<NetworkEndpoint[]>
}

/** TTL of answers in seconds. A container keeps its address, so this only delays the discovery of further instances. */
const ttl = 5
/** Timeout for upstream servers. Docker waits 4 s for a server, and then asks the next. */
const upstreamTimeout: Millis = 5_000
const nextUpstreamAfter: Millis = 2_000
/** Timeout for upstream servers if the listener has a fallback answer. */
const fallbackAfter: Millis = 1_000
const idleTimeout: Millis = 10_000
const pendingMax = 2_000
/** Time for queries that the kernel has already redirected to arrive, and the limit of the wait for their answers. */
const drainTimes = { step: 50, max: 3_500 }

export class NameListener {
  readonly #source: NameSource
  readonly #options: Endpoint & { log: Log }
  #sockets: { udp: UdpSocket; tcp: Server } | undefined
  #bound: Endpoint | undefined
  #pending = 0

  constructor(source: NameSource, options: Endpoint & { log: Log }) {
    this.#source = source
    this.#options = options
  }

  get bound(): Endpoint | undefined {
    return this.#bound
  }

  /** Does nothing while it listens. If its port is taken, the system chooses. */
  async listen(port = this.#options.port): Promise<Endpoint> {
    if (this.#bound !== undefined) return this.#bound
    const { address, log } = this.#options
    const udp = createSocket('udp4').on('message', async (packet, from) => {
      const reply = await (this.#peerReply(packet, from.address) ?? this.#reply(packet, from.address, 'udp'))
      if (reply !== undefined && from.port !== 0 && this.#sockets?.udp === udp)
        udp.send(reply, from.port, from.address, () => {})
    })
    const tcp = createServer({ allowHalfOpen: true }, (socket) => this.#serve(socket))
    tcp.maxConnections = pendingMax
    this.#sockets = { udp, tcp }
    try {
      await once(udp.bind(port, address), 'listening')
      await once(tcp.listen(udp.address().port, address), 'listening')
    } catch (error) {
      this.close()
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
      if (port !== 0)
        log(
          'warn',
          `another process is using ${address}:${port}, so the DNS listener uses a random port; to choose a port, set NETWORK_LISTENER_PORT in compose/.env`,
        )
      return this.listen(0)
    }
    for (const each of [udp, tcp]) each.on('error', () => {})
    this.#bound = { address, port: udp.address().port }
    return this.#bound
  }

  /** Resolves when no query is left to answer. */
  async drain(): Promise<void> {
    for (let waited = 0; waited === 0 || (this.#pending > 0 && waited < drainTimes.max); waited += drainTimes.step)
      await pause(drainTimes.step)
  }

  close(): void {
    this.#sockets?.udp.close()
    this.#sockets?.tcp.close()
    this.#sockets = this.#bound = undefined
  }

  #peerReply(packet: Buffer, peer: string): string | Promise<string> | undefined {
    const text = packet.toString('latin1')
    if (text.startsWith(syncPrefix)) return this.#source.isInSync(text.slice(syncPrefix.length)) ? 'yes' : 'no'
    if (!text.startsWith(lookupPrefix)) return undefined
    const [networks = '', name = ''] = text.slice(lookupPrefix.length).split(' ')
    return this.#source
      .localEndpoints(peer, networks.split(','), name)
      .then((found) => `${found.map(endpointLine).join(';')};`)
  }

  #serve(socket: Socket): void {
    let received: Buffer = Buffer.alloc(0)
    let answered: Promise<unknown> = Promise.resolve()
    socket.setTimeout(idleTimeout, () => socket.destroy()).on('error', () => socket.destroy())
    socket.on('end', () => answered.then(() => socket.end()))
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes])
      for (let packet = takeMessage(received); packet !== undefined; packet = takeMessage(received)) {
        received = received.subarray(2 + packet.length)
        const sent = this.#reply(packet, socket.remoteAddress ?? '', 'tcp').then((reply) => {
          // `writableNeedDrain` means a client that does not read.
          if (reply === undefined || socket.writableNeedDrain) socket.destroy()
          else socket.write(framed(reply))
        })
        answered = Promise.all([answered, sent])
      }
    })
  }

  async #reply(packet: Buffer, client: string, transport: Transport): Promise<Uint8Array | undefined> {
    const query = decode(packet)
    if (query === undefined || query.response || this.#pending >= pendingMax) return undefined
    this.#pending++
    try {
      const [question] = query.questions
      const isPlain = query.opcode === opcodes.QUERY && query.questions.length === 1 && question?.class === classes.IN
      const name = isPlain ? question.name.join('.').toLowerCase() : ''
      const { upstreams, answer } = await this.#source.resolve(client, name)
      const reply = await forward(packet, upstreams, transport, answer === undefined ? upstreamTimeout : fallbackAfter)
      if (answer !== undefined && !hasRecords(reply)) return encodeAnswer(query, answer, transport)
      // Silence of the last server is passed on as silence.
      return reply === 'away' ? encode(replyTo(query, rcodes.SERVFAIL)) : reply
    } catch {
      // The question cannot be encoded again.
      return undefined
    } finally {
      this.#pending--
    }
  }
}

/** A top-level domain such as `app` exists, but has no address. */
function hasRecords(reply: Buffer | 'away' | undefined): boolean {
  const message = reply instanceof Buffer ? decode(reply) : undefined
  return message !== undefined && (message.truncated || message.answers.length > 0)
}

function replyTo(query: Message, rcode: number): Message {
  const edns = query.edns && { size: 1232, version: 0, dnssec: false, options: [] }
  const flags = { response: true, truncated: false, recursionAvailable: true, authenticData: false }
  return {
    ...query,
    ...flags,
    rcode,
    questions: query.questions.slice(0, 1),
    answers: [],
    authority: [],
    additional: [],
    edns,
  }
}

function encodeAnswer(query: Message, answer: Answer, transport: Transport): Uint8Array {
  const { name, type } = query.questions[0] as Message['questions'][0]
  const { addresses = [], target }: { addresses?: readonly string[]; target?: string } = answer
  const exists = addresses.length > 0 || target !== undefined
  const empty = { ...replyTo(query, exists ? rcodes.NOERROR : rcodes.NXDOMAIN), authoritative: true }
  const first = Math.floor(Math.random() * addresses.length)
  const rotated = type === types.A ? [...addresses.slice(first), ...addresses.slice(0, first)] : []
  const answers = rotated.map((address) => record(name, ttl, { type: 'A', address }))
  if (type === types.PTR && target !== undefined)
    answers.push(record(name, ttl, { type: 'PTR', target: target.split('.') }))
  const whole = encode({ ...empty, answers })
  const fits = transport === 'tcp' || whole.length <= Math.max(512, Math.min(query.edns?.size ?? 0, 1232))
  return fits ? whole : encode({ ...empty, truncated: true })
}

/** Asks the servers in turn. @param timeout for the last server */
async function forward(
  packet: Buffer,
  upstreams: readonly Endpoint[],
  transport: Transport,
  timeout: Millis,
): Promise<Buffer | 'away' | undefined> {
  for (const upstream of upstreams) {
    const isLast = upstream === upstreams.at(-1)
    const reply = await exchange(packet, upstream, transport, isLast ? timeout : Math.min(timeout, nextUpstreamAfter))
    if (reply !== 'away' && (reply !== undefined || isLast)) return reply
  }
  return 'away'
}

/** Undefined if there is no reply in time. */
function exchange(
  packet: Buffer,
  { address, port }: Endpoint,
  transport: Transport,
  timeout: Millis,
): Promise<Buffer | 'away' | undefined> {
  return new Promise((resolve) => {
    const closing = new AbortController()
    const timer = setTimeout(end, timeout, undefined)
    function end(outcome: Buffer | 'away' | undefined): void {
      clearTimeout(timer)
      closing.abort()
      resolve(outcome)
    }
    const { signal } = closing
    if (transport === 'udp') {
      const socket = createSocket({ type: 'udp4', signal })
        .on('message', end)
        .on('error', () => end('away'))
      socket.on('connect', () => socket.send(packet)).connect(port, address)
      return
    }
    let received: Buffer = Buffer.alloc(0)
    const socket = connect({ port, host: address, signal })
      .on('error', () => {})
      .on('close', () => end('away'))
    socket.write(framed(packet))
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes])
      const reply = takeMessage(received)
      if (reply !== undefined) end(reply)
    })
  })
}
