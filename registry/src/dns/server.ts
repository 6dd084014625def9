/**
 * The sockets of DNS: UDP and TCP on each address. Replies come from `responder.ts`.
 *
 * There is one socket per address, never a wildcard socket: Node cannot choose the source address of a datagram, so containers on
 * Docker's networks would get replies from an address that they did not query, and drop them. For `0.0.0.0`, `::` and names of
 * interfaces the addresses are read again every two seconds, as Docker adds and removes networks. It also works beside a stub
 * resolver that has the port on an address of its own (127.0.0.53).
 */
import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { readFile } from 'node:fs/promises'
import { createServer, isIP, isIPv6, type Server, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { Notice } from '../api/notices.ts'
import { Connection } from '../formats/dns/connection.ts'
import type { Transport } from '../formats/dns/message.ts'
import { addressText } from '../io/address.ts'
import type { Io } from '../io/io.ts'
import { isWildcard } from '../lib/ip.ts'
import type { Address, Millis } from '../model.ts'
import { type AnsweringAgent, agentSources } from './agent-sources.ts'
import { type DnsOptions, dnsSettings } from './dns-options.ts'
import { covers, ipv4Addresses, ipv6Addresses } from './interfaces.ts'
import { RateLimiter } from './rate-limiter.ts'
import { RecursorClient } from './recursors/recursor-client.ts'
import { dnsResponder, type Responder } from './responder.ts'
import type { Counters } from './stages/counting-stage.ts'

const rescanEvery: Millis = 2000
/** A TCP connection without a message for this long is closed (RFC 7766 §6.2.3 recommends a few seconds). */
const tcpIdleDefault: Millis = 10_000
const tcpConnectionsMax = 1000
/** When the server closes, how long clients get to read their remaining answers. */
const tcpFlushTimeout: Millis = 200
/** The UDP receive buffer: enough for a burst while the event loop is blocked. The kernel may grant less. */
const receiveBuffer = 4 * 1024 * 1024

export interface DnsServer {
  /** The addresses that it listens on now, each with UDP and TCP; for a wildcard those of all interfaces. */
  addresses(): Address[]
  /** Fails queries that wait for recursors, sends all answers, and closes the sockets and open connections. */
  close(): Promise<void>
}

/**
 * Answers DNS from the agent's store. Port 0 takes a free one, the same for all addresses and both transports.
 * @throws BadRequest for a bad domain or recursor; Error when an address cannot be listened on: the message names
 * address, port and what to do. If single addresses of a wildcard are taken, that is only a warning.
 */
export async function dnsServer(
  api: AnsweringAgent,
  listen: { hosts: readonly string[]; port: number; tcpIdle?: Millis },
  options: DnsOptions,
  io: Pick<Io, 'random' | 'log' | 'clock'>,
  counters?: Counters,
  report?: (notices: Notice[]) => void,
): Promise<DnsServer> {
  const settings = dnsSettings(options)
  const client = new RecursorClient(report)
  const unlimited = dnsResponder({
    ...agentSources(api, settings, client.recursors(settings, io), io),
    counting: counters && { ...counters, clock: io.clock },
  })
  const { queriesPerClient } = settings
  const responder =
    queriesPerClient > 0 ? new RateLimiter(queriesPerClient, io.clock, unlimited, counters?.metrics) : unlimited
  const listeners = new Listeners(listen.hosts, responder, listen.tcpIdle ?? tcpIdleDefault, io.log)
  await listeners.open(listen.port)
  return {
    addresses: () => listeners.addresses(),
    close: async () => {
      client.close()
      // Those queries are answered now, and datagrams leave at the end of a turn.
      for (let turn = 0; turn < 2; turn++) await new Promise((next) => setImmediate(next))
      await listeners.close()
    },
  }
}

/** The addresses that we listen on, kept up to date for wildcards and names of interfaces. */
class Listeners {
  readonly #hosts: readonly string[]
  readonly #responder: Responder
  readonly #tcpIdle: Millis
  readonly #log: Io['log']
  readonly #open = new Map<string, Listener>()
  /** The last warning for each address of a wildcard, so that it is logged once. */
  readonly #warned = new Map<string, string>()
  #port = 0
  #timer: NodeJS.Timeout | undefined
  #rescan: Promise<void> = Promise.resolve()
  #closed = false

  constructor(hosts: readonly string[], responder: Responder, tcpIdle: Millis, log: Io['log']) {
    this.#hosts = [...new Set(hosts)]
    this.#responder = responder
    this.#tcpIdle = tcpIdle
    this.#log = log
  }

  addresses(): Address[] {
    return [...this.#open.keys()].map((host) => ({ host, port: this.#port }))
  }

  async open(port: number): Promise<void> {
    // With port 0, a port that is free on one address may be taken on the next: try again with others.
    for (let attempt = 1; ; attempt++) {
      try {
        this.#port = port
        await this.#openAll()
        break
      } catch (error) {
        await this.#closeAll()
        if (port !== 0 || attempt === 10) throw error
      }
    }
    if (this.#hosts.some(isDynamic)) {
      this.#timer = setInterval(() => {
        this.#rescan = this.#rescan
          .then(() => this.#updateDynamic())
          .catch((error) => this.#log('warn', 'dns', 'could not list the network interfaces', { error: String(error) }))
      }, rescanEvery)
      this.#timer.unref()
    }
  }

  async close(): Promise<void> {
    this.#closed = true
    clearInterval(this.#timer)
    await this.#rescan
    await this.#closeAll()
  }

  async #openAll(): Promise<void> {
    for (const host of this.#hosts.filter((host) => !isDynamic(host))) await this.#add(host)
    const failures = new Map<string, unknown>()
    for (const host of await this.#dynamicAddresses()) {
      await this.#add(host).catch((error) => failures.set(host, error))
    }
    const [failure] = failures.values()
    if (this.#open.size === 0)
      throw failure ?? new Error([...this.#warned.values(), 'no address to listen on for DNS'][0])
    for (const [host, error] of failures) this.#warnOnce(host, error)
  }

  async #add(host: string): Promise<void> {
    if (this.#open.has(host)) return
    const listener = await Listener.open(host, this.#port, this.#responder, this.#tcpIdle, this.#log)
    this.#port = listener.port
    this.#open.set(host, listener)
    this.#warned.delete(host)
    for (const network of ['udp', 'tcp']) {
      this.#log('info', 'agent', 'Started DNS server', { address: addressText({ host, port: this.#port }), network })
    }
  }

  /** Opens sockets for new addresses of a wildcard or interface, and closes those of addresses that are gone. */
  async #updateDynamic(): Promise<void> {
    const present = await this.#dynamicAddresses()
    for (const [host, listener] of this.#open) {
      if (present.has(host) || this.#hosts.includes(host)) continue
      this.#open.delete(host)
      this.#log('info', 'dns', 'stopped listening on an address that no longer exists', { address: host })
      await listener.close()
    }
    for (const host of present) {
      if (this.#closed) return
      await this.#add(host).catch((error) => this.#warnOnce(host, error))
    }
  }

  #warnOnce(host: string, error: unknown): void {
    const reason = error instanceof Error ? error.message : String(error)
    if (this.#warned.get(host) === reason) return
    this.#warned.set(host, reason)
    this.#log('warn', 'dns', reason)
  }

  /** The present addresses of wildcards and names of interfaces; none when all hosts are addresses. */
  async #dynamicAddresses(): Promise<Set<string>> {
    const followed = this.#hosts.filter(isDynamic)
    if (followed.length === 0) return new Set()
    const listed = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
      addresses.map(({ address }) => ({ interface: name, address })),
    )
    // Without these files the addresses that Node lists have to do.
    const [fibTrie = '', routes = '', ifInet6 = ''] = await Promise.all(
      ['fib_trie', 'route', 'if_inet6'].map((file) => readFile(`/proc/net/${file}`, 'utf8').catch(() => '')),
    )
    const own = [...listed, ...ipv4Addresses(fibTrie, routes), ...ipv6Addresses(ifInet6)]
    for (const name of followed) {
      if (isWildcard(name) || own.some((at) => covers(name, at))) {
        this.#warned.delete(name)
        continue
      }
      const known = [...new Set(own.map((at) => at.interface))].filter((each) => each !== '').join(', ')
      this.#warnOnce(
        name,
        new Error(
          `cannot listen for DNS: no interface that matches ${name} has an address; the available interfaces are ${known}`,
        ),
      )
    }
    return new Set(own.filter((at) => followed.some((name) => covers(name, at))).map(({ address }) => address))
  }

  async #closeAll(): Promise<void> {
    const listeners = [...this.#open.values()]
    this.#open.clear()
    await Promise.all(listeners.map((listener) => listener.close()))
  }
}

/** Whether it is a wildcard or the name of an interface, whose addresses may change. */
function isDynamic(host: string): boolean {
  return isIP(host) === 0 || isWildcard(host)
}

/** UDP and TCP on one address. */
class Listener {
  readonly port: number
  readonly #udp: UdpSocket
  readonly #tcp: Server
  readonly #connections = new Set<Socket>()
  #closed = false
  readonly #responder: Responder
  readonly #log: Io['log']

  static async open(
    host: string,
    port: number,
    responder: Responder,
    tcpIdle: Millis,
    log: Io['log'],
  ): Promise<Listener> {
    const tcp = createServer({ allowHalfOpen: true })
    tcp.maxConnections = tcpConnectionsMax
    await listening('tcp', host, port, tcp, () => tcp.listen({ host, port, ipv6Only: true }))
    const bound = tcp.address()
    const actual = bound !== null && typeof bound === 'object' ? bound.port : port
    const family = isIPv6(host) ? 6 : 4
    const udp = createSocket({
      type: `udp${family}`,
      ipv6Only: family === 6,
      // Replies go to addresses only, and Node's own lookup would cost each reply a turn of the event loop.
      lookup: (address, _options, found) => found(null, address, family),
    })
    try {
      await listening('udp', host, actual, udp, () => udp.bind({ address: host, port: actual, exclusive: true }))
    } catch (error) {
      tcp.close()
      throw error
    }
    return new Listener(actual, udp, tcp, responder, tcpIdle, log)
  }

  constructor(port: number, udp: UdpSocket, tcp: Server, responder: Responder, tcpIdle: Millis, log: Io['log']) {
    this.port = port
    this.#udp = udp
    this.#tcp = tcp
    this.#responder = responder
    this.#log = log
    try {
      udp.setRecvBufferSize(receiveBuffer)
    } catch (error) {
      log('debug', 'dns', 'could not resize the receive buffer', { error: String(error) })
    }
    udp.on('message', (packet, from) => this.#datagram(packet, from))
    udp.on('error', (error) => log('warn', 'dns', 'UDP socket failed', { error: error.message }))
    tcp.on('connection', (socket) => this.#connection(socket, tcpIdle))
    tcp.on('error', (error) => log('warn', 'dns', 'TCP socket failed', { error: error.message }))
  }

  #datagram(packet: Uint8Array, from: { address: string; port: number }): void {
    // No client has port 0: the source is forged.
    if (from.port === 0) return
    this.#respond(packet, 'udp', from.address, (reply) => {
      if (reply === undefined || this.#closed) return
      // Without a callback, so errors are ignored: a datagram may be lost on its way as well, and then the client retries.
      this.#udp.send(reply, from.port, from.address)
    })
  }

  #connection(socket: Socket, tcpIdle: Millis): void {
    this.#connections.add(socket)
    // Refreshed by complete messages, not by octets: a client that trickles octets is idle, too.
    const idle = setTimeout(() => socket.destroy(), tcpIdle)
    idle.unref()
    const connection = new Connection(
      socket,
      (packet, done) => this.#respond(packet, 'tcp', socket.remoteAddress ?? '', done),
      () => idle.refresh(),
    )
    socket.setNoDelay(true)
    socket.on('data', (bytes: Buffer) => connection.data(bytes))
    socket.on('drain', () => connection.continue())
    socket.on('end', () => connection.ended())
    socket.on('error', () => socket.destroy())
    socket.on('close', () => {
      clearTimeout(idle)
      this.#connections.delete(socket)
    })
  }

  /** Calls `done` exactly once, at once unless another server is asked. A packet that causes an error is logged and gets no reply. */
  #respond(
    packet: Uint8Array,
    transport: Transport,
    from: string,
    done: (reply: Uint8Array | undefined) => void,
  ): void {
    const failed = (error: unknown) => {
      const bytes = Buffer.from(packet).toString('hex', 0, 512)
      this.#log('error', 'dns', 'could not answer a DNS query', { error: String(error), packet: bytes })
      return undefined
    }
    let reply: ReturnType<Responder['respond']>
    try {
      reply = this.#responder.respond(packet, transport, from)
    } catch (error) {
      reply = failed(error)
    }
    if (reply instanceof Promise) reply.catch(failed).then(done).catch(failed)
    else done(reply)
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const socket of this.#connections) {
      socket.destroySoon()
      // The client may never read.
      setTimeout(() => socket.destroy(), tcpFlushTimeout).unref()
    }
    await Promise.all([
      new Promise<void>((closed) => this.#udp.close(closed)),
      new Promise<void>((closed) => this.#tcp.close(() => closed())),
    ])
  }
}

/** Resolves when the server or socket listens; rejects with an error that says what to do. */
async function listening(
  network: Transport,
  host: string,
  port: number,
  socket: Server | UdpSocket,
  start: () => void,
): Promise<void> {
  try {
    await new Promise<void>((listening, failed) => {
      socket.once('error', failed)
      socket.once('listening', () => {
        socket.removeListener('error', failed)
        listening()
      })
      start()
    })
  } catch (cause) {
    if (network === 'udp') (socket as UdpSocket).close()
    throw new Error(`cannot listen for DNS on ${addressText({ host, port })} (${network}): ${advice(cause, port)}`, {
      cause,
    })
  }
}

function advice(cause: unknown, port: number): string {
  switch ((cause as NodeJS.ErrnoException).code) {
    case 'EADDRINUSE':
      return 'the port is already in use; stop the process that uses it, or choose a different port with -dns-port or a different address with -client'
    case 'EACCES':
      return (
        'ports below 1024 require root privileges; run as root, allow this user to bind the port ' +
        `(sysctl net.ipv4.ip_unprivileged_port_start=${port}, or setcap cap_net_bind_service=+ep on ` +
        'the node binary), or choose a higher port such as 8600 with -dns-port'
      )
    case 'EADDRNOTAVAIL':
      return 'this host does not have that address; choose a local address with -client'
    default:
      return cause instanceof Error ? cause.message : String(cause)
  }
}
