/**
 * Answers the DNS queries of a project's containers for their neighbours on other hosts, over UDP and TCP, and passes all others on as they
 * are. It listens in the host's network, where it sees the address of the container that asks.
 */
import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { decode, encode } from 'registry/dns-codec'
import { framed, takeMessage } from 'registry/dns-framing'
import { classes, type Message, opcodes, rcodes, record, type Transport, types } from 'registry/dns-message'
import type { Millis } from 'registry/model'
import { lease } from '../firewall/project-rules.ts'

export interface NameSource {
  /** Empty for a project's name without running containers; undefined if no remote neighbour has the name. */
  addresses(client: string, name: string): Promise<readonly string[] | undefined>
  /** The servers for all other queries; the next is asked when one is away. */
  upstreams(client: string): readonly { address: string; port: number }[]
}

/** TTL of answers in seconds. A container keeps its address, so this only delays the discovery of further instances. */
const ttl = 5
/** Timeout for upstream servers. Docker waits 4 s for a server, and then asks the next. */
const upstreamTimeout: Millis = 5_000
const nextUpstreamAfter: Millis = 2_000
const idleTimeout: Millis = 10_000
const pendingMax = 2_000
const renewEvery: Millis = 500
const leaseFile = `/proc/net/xt_recent/${lease.name}`

export class NameListener {
  readonly #source: NameSource
  #sockets: { udp: UdpSocket; tcp: Server } | undefined
  #pending = 0
  #renewal: NodeJS.Timeout | undefined
  #leaseError: string | undefined

  constructor(source: NameSource) {
    this.#source = source
  }

  /** Why the kernel redirects no queries to this listener. */
  get warnings(): string[] {
    return this.#leaseError
      ? [`containers in multi-host projects cannot resolve names on other hosts: ${this.#leaseError}`]
      : []
  }

  /**
   * Does nothing while it listens.
   * @param previous the ports of the last run, to which conntrack leads some queries for half a minute more. Without these, or where they
   * are taken, the system chooses
   */
  async listen(address: string, previous?: Record<Transport, number>): Promise<Record<Transport, number>> {
    if (this.#sockets === undefined) {
      const udp = createSocket('udp4').on('message', async (packet, { address: client, port }) => {
        const reply = await this.#reply(packet, client, 'udp')
        if (reply !== undefined && port !== 0) udp.send(reply, port, client, () => {})
      })
      const tcp = createServer({ allowHalfOpen: true }, (socket) => this.#serve(socket))
      tcp.maxConnections = pendingMax
      this.#sockets = { udp, tcp }
      try {
        await once(udp.bind(previous?.udp ?? 0, address), 'listening')
        await once(tcp.listen(previous?.tcp ?? 0, address), 'listening')
      } catch (error) {
        this.close()
        if (previous !== undefined) return this.listen(address)
        throw error
      }
      for (const each of [udp, tcp]) each.on('error', () => {})
    }
    return { udp: this.#sockets.udp.address().port, tcp: (this.#sockets.tcp.address() as AddressInfo).port }
  }

  /** To be called when the rules lead here. From then on the listener renews the lease by itself. */
  holdLease(): void {
    this.#setLease('+')
    this.#renewal ??= setInterval(() => this.#setLease('+'), renewEvery)
  }

  close(): void {
    if (this.#renewal !== undefined) this.#setLease('-')
    clearInterval(this.#renewal)
    this.#sockets?.udp.close()
    this.#sockets?.tcp.close()
    this.#sockets = this.#renewal = undefined
  }

  #setLease(verb: '+' | '-'): void {
    try {
      writeFileSync(leaseFile, `${verb}0.0.0.0\n`)
      this.#leaseError = undefined
    } catch (error) {
      this.#leaseError = (error as Error).message
    }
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
      const addresses = isPlain
        ? await this.#source.addresses(client, question.name.join('.').toLowerCase())
        : undefined
      if (addresses !== undefined) return answer(query, addresses, transport)
      const upstreams = this.#source.upstreams(client)
      for (const upstream of upstreams) {
        const isLast = upstream === upstreams.at(-1)
        const reply = await exchange(packet, upstream, transport, isLast ? upstreamTimeout : nextUpstreamAfter)
        // Silence of the last server is passed on as silence.
        if (reply !== 'away' && (reply !== undefined || isLast)) return reply
      }
      return encode(replyTo(query, rcodes.SERVFAIL))
    } catch {
      // The question cannot be encoded again.
      return undefined
    } finally {
      this.#pending--
    }
  }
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

function answer(query: Message, addresses: readonly string[], transport: Transport): Uint8Array {
  const empty = { ...replyTo(query, addresses.length === 0 ? rcodes.NXDOMAIN : rcodes.NOERROR), authoritative: true }
  const { name, type } = query.questions[0] as Message['questions'][0]
  const first = Math.floor(Math.random() * addresses.length)
  const rotated = type === types.A ? [...addresses.slice(first), ...addresses.slice(0, first)] : []
  const whole = encode({ ...empty, answers: rotated.map((address) => record(name, ttl, { type: 'A', address })) })
  const fits = transport === 'tcp' || whole.length <= Math.max(512, Math.min(query.edns?.size ?? 0, 1232))
  return fits ? whole : encode({ ...empty, truncated: true })
}

/** Undefined if there is no reply in time. */
function exchange(
  packet: Buffer,
  { address, port }: { address: string; port: number },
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
