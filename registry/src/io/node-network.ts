/**
 * The real network: frames over TCP and datagrams over UDP. There is one outgoing connection per channel and address, made for
 * the first frame and kept while it is in use; after a failure the next frame makes a new one. Peers that vanish without
 * closing (a cut cable, a stopped machine) are detected by a ping: after frames were sent, the peer must answer an empty frame
 * within `silenceMax`. TCP alone would retransmit for minutes, and delay new frames after the network has healed.
 */
import type { X509Certificate } from 'node:crypto'
import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { type AddressInfo, connect, createServer, isIPv4, isIPv6, type Server, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { BadRequest, Refused } from '../errors.ts'
import { isPublicAddress } from '../lib/ip.ts'
import type { Address, Millis } from '../model.ts'
import { addressText } from './address.ts'
import { FrameDecoder, frameHeader } from './frames.ts'
import type {
  ApparentSource,
  Channel,
  DisconnectReceiver,
  FrameReceiver,
  Log,
  Network,
  PeerProof,
  Reply,
  SourcePort,
} from './io.ts'
import { LogThrottle } from './log-throttle.ts'
import { endedProofOf, hasLostTrust, type PeerTls, proofOf, secureConnection } from './node-peer-tls.ts'
import { refuseConnection, TlsAcceptor } from './node-tls-acceptor.ts'
import type { TlsCredentials } from './node-tls-credentials.ts'
import { tlsFailure } from './node-tls-errors.ts'
import type { RpcTlsSettings } from './tls-settings.ts'

export type ListenAddresses = Partial<Record<Channel, Address | undefined>>

/** Decides by the source address who may use the cluster ports. */
export interface PeerCheck {
  admits(channel: Channel, address: string): boolean
  /** Records a refusal, and returns the reason for the peer, if there is one to give. */
  refuse(address: string): string | undefined
}

export interface NetworkLimits {
  connectTimeout: Millis
  /** Outgoing connections without traffic for this long are closed. */
  idleMax: Millis
  silenceMax: Millis
  /** Incoming connections on which nothing was received for this long in the middle of a frame, or before the first one, are closed. */
  frameTimeout: Millis
  /** The limit of bytes waiting on one connection. */
  queueBytesMax: number
  connectionsMax: number
}

const limitsDefault: NetworkLimits = {
  connectTimeout: 2000,
  idleMax: 120_000,
  silenceMax: 3000,
  frameTimeout: 30_000,
  queueBytesMax: 32 * 1024 * 1024,
  connectionsMax: 8192,
}

const channels = ['rpc', 'lan', 'wan'] as const
const portFlags: Record<Channel, string> = { rpc: '-server-port', lan: '-serf-lan-port', wan: '-serf-wan-port' }
const flushWait = 500
const watchInterval = 500
/** How long a retired connection stays open after its last use: a blocking query for another datacenter waits ten minutes at most. */
const retiredMax: Millis = 11 * 60_000
/** How long a TLS refusal is remembered. Agents retry a server within seconds, for as long as they need it. */
const tlsRefusalLifetime: Millis = 30_000
const earlyFramesMax = 256
const nothing = new Uint8Array(0)

type DatagramReceiver = (bytes: Uint8Array, from?: ApparentSource) => void
type LostReceiver = (to: Address, reason: Error) => void

interface Outgoing {
  /** The TLS socket, or `raw` without TLS. */
  socket: Socket
  raw: Socket
  /** Undefined while no ping waits for its answer. */
  pingSentAt: number | undefined
  /** When a frame last passed in either direction. */
  usedAt: number
  /** Frames were sent since the last ping. */
  unanswered: boolean
  /** The credentials with which this connection was opened. */
  credentials: TlsCredentials | undefined
  /** The connection is up; with TLS, the handshake is over and the server's certificate is verified. */
  connected: boolean
  /** Called when the other side turns out not to be an agent; undefined once it has sent a valid frame. */
  onNotAnAgent: ((reason: Error) => void)[] | undefined
}

interface TlsRefusal {
  reason: string
  /** The credentials of the connection that was refused last. */
  credentials: TlsCredentials | undefined
  since: Millis
  at: Millis
}

interface EarlyFrame {
  frame: Uint8Array
  reply: Reply
  from: ApparentSource
  proof: PeerProof | undefined
}

/** The code of the error for `onFailed` on a gossip channel when the other side never answered as an agent does. */
const notAnAgentCode = 'ENOAGENT'

/** The codes of errors with which the other side ends or refuses a connection. */
const endedByPeerCodes = new Set<string | undefined>(['ECONNREFUSED', 'ECONNRESET', 'EPIPE'])

/** The limit of callbacks per connection; beyond it they are not called, and callers have a timeout anyway. */
const notAnAgentCallbacksMax = 64

export class NodeNetwork implements Network {
  /** The bound ports; they differ from the requested ones where port 0 was requested. */
  readonly ports: Partial<Record<Channel, number>> = {}

  readonly #log: Log
  readonly #logThrottle: LogThrottle
  readonly #halt: (reason: Error) => void
  readonly #limits: NetworkLimits
  readonly #servers: Server[] = []
  readonly #datagrams = new Map<Channel, UdpSocket>()
  /** The sockets of the spare ports, each opened for its first datagram. */
  readonly #spareSockets = new Map<Channel, UdpSocket>()
  /** Channels with an IPv6 datagram socket. */
  readonly #ipv6Channels = new Set<Channel>()
  readonly #incoming = new Set<Socket>()
  readonly #outgoing = new Map<string, Outgoing>()
  /** Connections opened before the credentials changed. Nothing is sent on them, but replies may still come. */
  readonly #retired = new Set<Outgoing>()
  readonly #frameReceivers = new Map<Channel, FrameReceiver>()
  /** Frames received before a receiver was set: a node listens before it has read its log. */
  readonly #earlyFrames = new Map<Channel, EarlyFrame[]>()
  readonly #datagramReceivers = new Map<Channel, DatagramReceiver>()
  readonly #lostReceivers = new Map<Channel, LostReceiver>()
  readonly #disconnectReceivers = new Map<Channel, DisconnectReceiver>()
  /** The current TLS refusals, by server address. */
  readonly #tlsRefusals = new Map<string, TlsRefusal>()
  /** The newest credentials that a server has accepted or refused. */
  #triedCredentials: TlsCredentials | undefined
  /** The credentials by which the open connections were last checked. */
  #checkedCredentials: TlsCredentials | undefined
  /** The certificate of the other side of each TLS connection. */
  readonly #peerCertificates = new WeakMap<Socket, X509Certificate | undefined>()
  readonly #watchdog: NodeJS.Timeout
  readonly #tls: PeerTls | undefined
  readonly #acceptor: TlsAcceptor<RpcTlsSettings> | undefined
  #peers: PeerCheck | undefined
  #listenAddresses: ListenAddresses = {}
  #closed = false

  private constructor(log: Log, halt: (reason: Error) => void, limits: NetworkLimits, tls: PeerTls | undefined) {
    this.#log = log
    this.#tls = tls
    this.#acceptor = tls && this.#tlsAcceptor(tls)
    this.#logThrottle = new LogThrottle(log)
    this.#halt = halt
    this.#limits = limits
    // Check after reading pending input: otherwise all peers would seem silent after a suspension of this process.
    const look = () =>
      setImmediate(() => {
        if (!this.#closed) this.#checkConnections(performance.now())
      })
    this.#watchdog = setInterval(look, Math.min(watchInterval, limits.silenceMax / 2))
    this.#watchdog.unref()
  }

  /** @throws BadRequest naming channel, address and option when it cannot listen on an address */
  static async open(
    listen: ListenAddresses,
    log: Log,
    halt: (reason: Error) => void,
    limits: Partial<NetworkLimits> = {},
    tls?: PeerTls,
    peers?: PeerCheck,
  ): Promise<NodeNetwork> {
    const network = new NodeNetwork(log, halt, { ...limitsDefault, ...limits }, tls)
    network.#peers = peers
    network.#listenAddresses = listen
    try {
      for (const channel of channels) {
        const address = listen[channel]
        if (address !== undefined) await network.#listen(channel, address)
      }
    } catch (error) {
      await network.close()
      throw error
    }
    return network
  }

  datagram(channel: Channel, to: Address, bytes: Uint8Array, from: SourcePort = 'own'): void {
    const own = this.#datagrams.get(channel)
    if (own === undefined || this.#closed) return
    const socket = from === 'own' ? own : this.#spareSocket(channel, own)
    // An IPv6 socket reaches IPv4 addresses only in their mapped form.
    const host = this.#ipv6Channels.has(channel) && isIPv4(to.host) ? `::ffff:${to.host}` : to.host
    socket.send(bytes, to.port, host, (error) => {
      if (error) this.#log('trace', 'network', 'datagram not sent', { to: addressText(to), error: error.message })
    })
  }

  frame(channel: Channel, to: Address, bytes: Uint8Array, onFailed?: (reason: Error) => void): void {
    const header = frameHeader(bytes)
    if (this.#closed) {
      this.#fail(onFailed, new Error('the network is closed'))
      return
    }
    const key = `${channel} ${addressText(to)}`
    const known = this.#outgoing.get(key)
    // A failed or idle connection stays in the map until its socket has closed.
    const usable = known !== undefined && !known.socket.destroyed && !known.socket.writableEnded
    const outdated = usable && known.credentials !== this.#credentials(channel)
    if (outdated) this.#retired.add(known)
    const connection = usable && !outdated ? known : this.#connect(channel, to, key)
    const { socket } = connection
    if (socket.writableLength + bytes.length > this.#limits.queueBytesMax) {
      this.#fail(onFailed, new Error(`the send queue for ${addressText(to)} is full`))
      return
    }
    connection.usedAt = performance.now()
    connection.unanswered = true
    writeFrame(socket, header, bytes, (error) => {
      if (error) this.#fail(onFailed, failureOf(connection, socket.errored ?? error))
      else if (
        onFailed !== undefined &&
        channel !== 'rpc' &&
        (connection.onNotAnAgent?.length ?? 0) < notAnAgentCallbacksMax
      ) {
        // Not on the RPC channel: once a request was sent, it must not be reported as not delivered. Gossip only needs to know
        // whether the other side is an agent.
        connection.onNotAnAgent?.push(onFailed)
      }
    })
  }

  onDatagram(channel: Channel, receive: DatagramReceiver): void {
    this.#datagramReceivers.set(channel, receive)
  }

  onFrame(channel: Channel, receive: FrameReceiver): void {
    this.#frameReceivers.set(channel, receive)
    const early = this.#earlyFrames.get(channel) ?? []
    this.#earlyFrames.delete(channel)
    // Deferred, so that the receiver is never called within its own call of `onFrame`.
    for (const { frame, reply, from, proof } of early) {
      queueMicrotask(() => this.#receive(channel, frame, reply, from, proof))
    }
  }

  onLost(channel: Channel, lost: LostReceiver): void {
    this.#lostReceivers.set(channel, lost)
  }

  onDisconnect(channel: Channel, disconnected: DisconnectReceiver): void {
    this.#disconnectReceivers.set(channel, disconnected)
  }

  tlsRefusals(): { address: string; reason: string; duration: Millis }[] {
    // Servers are retried one by one: after a reload, the reasons of the others would tell of a mistake that was corrected.
    return [...this.#tlsRefusals]
      .filter(([, { credentials }]) => credentials === this.#triedCredentials)
      .map(([address, { reason, since, at }]) => ({ address, reason, duration: at - since }))
  }

  /** Stops listening, gives written data up to half a second to be sent, and closes all sockets. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    clearInterval(this.#watchdog)
    const servers = this.#servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve())))
    this.#acceptor?.closePending()
    const sockets = [...this.#incoming, ...[...this.#outgoing.values(), ...this.#retired].map(({ socket }) => socket)]
    await Promise.all(sockets.map(closeWhenFlushed))
    // Datagrams of this turn are sent at its end.
    await new Promise((resolve) => setImmediate(resolve))
    for (const socket of [...this.#datagrams.values(), ...this.#spareSockets.values()])
      await new Promise<void>((resolve) => socket.close(() => resolve()))
    await Promise.all(servers)
  }

  async #listen(channel: Channel, address: Address): Promise<void> {
    // With port 0 the kernel chooses the TCP port, and UDP must get the same one.
    for (let attempt = 1; ; attempt++) {
      const server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: 15_000 }, (socket) =>
        this.#onConnection(channel, socket),
      )
      server.maxConnections = this.#limits.connectionsMax
      const port = await listenTcp(server, channel, address)
      try {
        if (channel !== 'rpc') this.#datagrams.set(channel, await this.#listenUdp(channel, { ...address, port }))
        server.on('error', (error) => this.#log('error', 'network', 'accept failed', { channel, error: error.message }))
        this.#servers.push(server)
        this.ports[channel] = port
        return
      } catch (error) {
        await new Promise((resolve) => server.close(resolve))
        if (address.port !== 0 || attempt === 10) throw error
      }
    }
  }

  #onConnection(channel: Channel, socket: Socket): void {
    const address = socket.remoteAddress
    // A connection that its peer has reset has no address, but may still have frames to read.
    if (this.#peers !== undefined && (address === undefined || !this.#peers.admits(channel, address)))
      refuseSource(socket, address && this.#peers.refuse(address))
    else if (channel === 'rpc' && this.#acceptor !== undefined) this.#acceptor.accept(socket)
    else this.#accept(channel, socket)
  }

  #listenUdp(channel: Channel, address: Address): Promise<UdpSocket> {
    if (isIPv6(address.host)) this.#ipv6Channels.add(channel)
    const socket = createSocket({ type: isIPv6(address.host) ? 'udp6' : 'udp4', recvBufferSize: 1024 * 1024 })
    socket.on('message', (bytes, { address: host, port }) => {
      if (this.#peers?.admits(channel, host) === false) this.#peers.refuse(host)
      else this.#deliver(() => this.#datagramReceivers.get(channel)?.(bytes, addressText({ host, port })))
    })
    return new Promise((resolve, reject) => {
      socket.once('error', (error) => {
        socket.close()
        reject(listenError(channel, 'udp', address, error))
      })
      socket.bind(address.port, address.host, () => {
        socket.removeAllListeners('error')
        socket.on('error', (error) =>
          this.#log('warn', 'network', 'UDP socket error', { channel, error: error.message }),
        )
        resolve(socket)
      })
    })
  }

  /** The spare socket binds the address of `own`, so that routes and firewalls see the same sender. */
  #spareSocket(channel: Channel, own: UdpSocket): UdpSocket {
    const open = this.#spareSockets.get(channel)
    if (open !== undefined) return open
    const socket = createSocket(this.#ipv6Channels.has(channel) ? 'udp6' : 'udp4')
    // The next datagram tries again.
    socket.on('error', (error) => {
      this.#log('trace', 'network', 'spare UDP socket error', { channel, error: error.message })
      if (this.#spareSockets.delete(channel)) socket.close()
    })
    this.#spareSockets.set(channel, socket)
    return socket.bind(0, own.address().address)
  }

  /** The acceptor of the server port: takes TLS and plain connections, as the current settings allow. */
  #tlsAcceptor(tls: PeerTls): TlsAcceptor<RpcTlsSettings> {
    const warn = (from: string, message: string) => {
      const key = `${message} ${from.replace(/:\d+$/, '')}`
      this.#logThrottle.warn(key, performance.now(), 'rpc', message, { from })
    }
    return new TlsAcceptor({
      credentials: tls.credentials,
      // Peers that have a certificate prove their role with it.
      requestCertificate: true,
      onSecure: (socket, credentials) => {
        if (!this.#keepsTrust(socket, credentials)) return
        const isRefused = credentials.settings.verifyIncoming && !socket.authorized
        const proof = isRefused ? endedProofOf(socket, tls) : proofOf(socket, tls)
        if (isRefused && proof === undefined) {
          const reason = refusedCertificate(socket)
          warn(remoteText(socket) ?? '', `rejected a TLS connection because verify_incoming is set: ${reason}`)
          refuseConnection(socket, `${refusalPrefix}${reason}`)
        } else this.#accept('rpc', socket, undefined, proof)
      },
      onPlain: (socket, first) => {
        if (tls.credentials()?.settings.verifyIncoming === true) {
          warn(remoteText(socket) ?? '', 'Non-TLS connection attempted with VerifyIncoming set')
          refuseConnection(socket, plainRefusal)
        } else this.#accept('rpc', socket, first)
      },
      onFailed: (from, error) => warn(from, `TLS handshake failed: ${tlsFailure(error) ?? error.message}`),
    })
  }

  /** @param first the bytes already read from the connection */
  #accept(channel: Channel, socket: Socket, first?: Buffer, proof?: PeerProof): void {
    this.#incoming.add(socket)
    const reply: Reply = (bytes) => {
      if (socket.destroyed || !socket.writable) return
      // A peer that does not read its replies must not use up our memory.
      if (socket.writableLength + bytes.length > this.#limits.queueBytesMax) socket.destroy()
      else writeFrame(socket, frameHeader(bytes), bytes)
    }
    const from = remoteText(socket)
    const decoder = this.#read(channel, socket, (frame) => {
      // Accepted before `verify_incoming` was set. Replies that are due still leave on such a connection.
      if (proof === undefined && this.#credentials(channel)?.settings.verifyIncoming === true) {
        const refusal = socket instanceof TLSSocket ? `${refusalPrefix}${noCertificate}` : plainRefusal
        if (!socket.writableEnded) refuseConnection(socket, refusal)
        return
      }
      if (frame.length > 0) this.#receive(channel, frame, reply, from, proof)
      // Any data already waiting answers the ping as well, and a peer that sends pings without reading must not use up our
      // memory.
      else if (socket.writableLength === 0) writeFrame(socket, frameHeader(nothing), nothing)
    })
    socket.on('close', () => this.#incoming.delete(socket))
    limitSilence(socket, decoder, this.#limits.frameTimeout)
    if (first !== undefined) socket.emit('data', first)
  }

  #credentials(channel: Channel): TlsCredentials<RpcTlsSettings> | undefined {
    return channel === 'rpc' ? this.#tls?.credentials() : undefined
  }

  #connect(channel: Channel, to: Address, key: string): Outgoing {
    const raw = connect({
      host: to.host,
      port: to.port,
      ...localAddressFor(this.#listenAddresses[channel] ?? this.#listenAddresses.lan, to),
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: 15_000,
    })
    const tls = channel === 'rpc' && this.#tls !== undefined ? secureConnection(raw, to, this.#tls) : undefined
    const socket = tls ?? raw
    const connection: Outgoing = {
      socket,
      raw,
      credentials: this.#credentials(channel),
      connected: false,
      pingSentAt: undefined,
      usedAt: performance.now(),
      unanswered: false,
      onNotAnAgent: [],
    }
    this.#outgoing.set(key, connection)
    const timer = setTimeout(
      () =>
        socket.destroy(
          notConnectedError(
            `i/o timeout: cannot connect to ${addressText(to)} within ${this.#limits.connectTimeout} ms`,
          ),
        ),
      this.#limits.connectTimeout,
    )
    let proof: PeerProof | undefined
    socket.on(tls === undefined ? 'connect' : 'secureConnect', () => {
      clearTimeout(timer)
      if (tls !== undefined && !this.#keepsTrust(tls, connection.credentials)) return
      connection.connected = true
      proof = tls && this.#tls && proofOf(tls, this.#tls)
    })
    if (tls !== undefined) socket.once('error', (error) => this.#warnOfTls(to, error))
    const reply: Reply = (bytes) => this.frame(channel, to, bytes)
    this.#read(channel, socket, (frame) => {
      if (channel === 'rpc' && connection.onNotAnAgent !== undefined) this.#noteAcceptance(addressText(to), connection)
      connection.pingSentAt = undefined
      connection.usedAt = performance.now()
      connection.onNotAnAgent = undefined
      if (frame.length > 0) this.#receive(channel, frame, reply, addressText(to), proof)
    })
    socket.on('close', () => {
      clearTimeout(timer)
      const reason = socket.errored as (NodeJS.ErrnoException & { refusal?: string }) | null
      if (channel === 'rpc' && reason !== null) this.#noteTlsRefusal(addressText(to), connection, reason)
      const kind = connection.onNotAnAgent === undefined ? 'closed' : 'refused'
      const message = reason?.code === notAnAgentCode ? reason.message : 'the connection was closed without a response'
      for (const failed of connection.onNotAnAgent ?? [])
        this.#fail(failed, reason?.refusal === undefined ? notAnAgentError(message) : new Refused(message))
      connection.onNotAnAgent = undefined
      this.#retired.delete(connection)
      // Otherwise a newer connection has replaced this one, and replies can still arrive there.
      if (this.#outgoing.get(key) !== connection) return
      this.#outgoing.delete(key)
      if (connection.connected) {
        const lost = reason === null ? new Error('the connection was closed') : failureOf(connection, reason)
        this.#deliver(() => this.#lostReceivers.get(channel)?.(to, lost))
      }
      if (reason === null ? socket.readableEnded : endedByPeerCodes.has(reason.code)) {
        this.#deliver(() => this.#disconnectReceivers.get(channel)?.(to, kind))
      }
    })
    return connection
  }

  #read(channel: Channel, socket: Socket, receive: (frame: Uint8Array) => void): FrameDecoder {
    const joiner = new FrameDecoder()
    socket.on('data', (bytes: Buffer) => {
      let frames: Uint8Array[]
      try {
        frames = joiner.push(bytes)
      } catch (error) {
        this.#closeDamaged(channel, socket, bytes, error as Error)
        return
      }
      for (const frame of frames) receive(frame)
    })
    socket.on('error', (error) => {
      this.#log('debug', 'network', 'connection failed', { channel, error: error.message })
    })
    return joiner
  }

  #noteAcceptance(address: string, { credentials }: Outgoing): void {
    if (credentials !== this.#credentials('rpc')) return
    this.#triedCredentials = credentials
    this.#tlsRefusals.delete(address)
  }

  #noteTlsRefusal(address: string, { credentials }: Outgoing, error: Error & { refusal?: string }): void {
    // A connection from before a reload may end after a newer one, and says nothing about the present credentials.
    if (credentials !== this.#credentials('rpc')) return
    // Other errors of TLS come from a slow or broken connection.
    const reason = error.refusal ?? /^(?:x509: |remote error: ).*/.exec(tlsFailure(error) ?? '')?.[0]
    const at = performance.now()
    const since = this.#tlsRefusals.get(address)?.since ?? at
    if (reason === undefined) this.#tlsRefusals.delete(address)
    else {
      this.#triedCredentials = credentials
      this.#tlsRefusals.set(address, { reason, credentials, at, since })
    }
  }

  #warnOfTls(to: Address, error: Error): void {
    const message = tlsFailure(error)
    if (message === undefined) return
    const fields = { to: addressText(to) }
    this.#logThrottle.warn(
      `tls ${fields.to} ${message}`,
      performance.now(),
      'rpc',
      `TLS connection failed: ${message}`,
      fields,
    )
  }

  /** Closes a connection on which something other than a frame arrived. */
  #closeDamaged(channel: Channel, socket: Socket, bytes: Uint8Array, error: Error): void {
    const { remoteAddress, remotePort } = socket
    const refusal = refusalReason(channel, bytes)
    const message =
      refusal === undefined
        ? `closed the connection with ${remoteAddress}: the peer is not an agent, or the data is corrupt`
        : `${remoteAddress} rejected this agent: ${refusal}`
    const fields = { channel, port: remotePort, ...(refusal === undefined ? { error: error.message } : {}) }
    this.#logThrottle.warn(`${channel} ${remoteAddress}`, performance.now(), 'network', message, fields)
    socket.destroy(Object.assign(notAnAgentError(refusal ?? describeAnswer(bytes)), { refusal }))
  }

  /** Closes a new connection if its handshake began before the peer's authority lost its trust. */
  #keepsTrust(socket: TLSSocket, credentials: TlsCredentials | undefined): boolean {
    this.#closeDistrusted()
    const certificate = socket.getPeerX509Certificate()
    this.#peerCertificates.set(socket, certificate)
    if (hasLostTrust(certificate, credentials, this.#credentials('rpc'))) socket.destroy()
    return !socket.destroyed
  }

  /** A connection would otherwise outlast the trust in the authority that has authenticated its peer. */
  #closeDistrusted(): void {
    const before = this.#checkedCredentials
    const now = this.#credentials('rpc')
    if (before === now) return
    this.#checkedCredentials = now
    const outgoing = [...this.#outgoing.values(), ...this.#retired].map(({ socket }) => socket)
    for (const socket of [...this.#incoming, ...outgoing]) {
      if (hasLostTrust(this.#peerCertificates.get(socket), before, now)) socket.destroy()
    }
  }

  #checkConnections(now: Millis): void {
    this.#closeDistrusted()
    this.#logThrottle.tick(now)
    for (const [address, { at }] of this.#tlsRefusals)
      if (now - at > tlsRefusalLifetime) this.#tlsRefusals.delete(address)
    for (const { usedAt, socket } of this.#retired) if (now - usedAt > retiredMax) socket.end()
    for (const connection of this.#outgoing.values()) {
      const { socket } = connection
      if (socket.connecting) continue
      if (connection.pingSentAt !== undefined && now - connection.pingSentAt > this.#limits.silenceMax) {
        // A normal close would let the kernel retransmit, and deliver a request long after its sender was told that the outcome
        // is unknown. A reset discards unsent data.
        for (const failed of connection.onNotAnAgent ?? []) {
          this.#fail(failed, notAnAgentError(`no response within ${this.#limits.silenceMax / 1000} s`))
        }
        connection.onNotAnAgent = undefined
        connection.raw.resetAndDestroy()
        this.#log('debug', 'network', 'connection timed out', {
          reason: `no response for ${this.#limits.silenceMax} ms`,
        })
      } else if (connection.pingSentAt === undefined && connection.unanswered) {
        connection.unanswered = false
        connection.pingSentAt = now
        writeFrame(socket, frameHeader(nothing), nothing)
      } else if (now - connection.usedAt > this.#limits.idleMax) {
        socket.end()
      }
    }
  }

  #receive(
    channel: Channel,
    frame: Uint8Array,
    reply: Reply,
    from: ApparentSource,
    proof: PeerProof | undefined,
  ): void {
    const receiver = this.#frameReceivers.get(channel)
    if (receiver !== undefined) {
      this.#deliver(() => receiver(frame, reply, from, proof))
      return
    }
    const early = this.#earlyFrames.get(channel) ?? []
    this.#earlyFrames.set(channel, early)
    if (early.length < earlyFramesMax) early.push({ frame, reply, from, proof })
  }

  /** An exception in a receiver is a broken invariant: the node halts. */
  #deliver(receive: () => void): void {
    if (this.#closed) return
    try {
      receive()
    } catch (error) {
      this.#halt(error instanceof Error ? error : new Error(String(error)))
    }
  }

  #fail(onFailed: ((reason: Error) => void) | undefined, reason: Error): void {
    // Deferred, so that the callback is never called within the sender's own call.
    if (onFailed !== undefined) queueMicrotask(() => this.#callOrHalt(() => onFailed(reason)))
  }

  #callOrHalt(call: () => void): void {
    try {
      call()
    } catch (error) {
      this.#halt(error instanceof Error ? error : new Error(String(error)))
    }
  }
}

/**
 * Closes a connection that is silent before its first frame, as agents connect when they have something to send, or in the middle of
 * one. Between frames an agent may be silent for as long as it likes.
 */
function limitSilence(socket: Socket, decoder: FrameDecoder, silenceMax: Millis): void {
  let isLimited = true
  socket.setTimeout(silenceMax, () => socket.destroy())
  socket.on('data', () => {
    const isWithinFrame = decoder.pending > 0
    if (isWithinFrame === isLimited || socket.writableEnded) return
    isLimited = isWithinFrame
    socket.setTimeout(isLimited ? silenceMax : 0)
  })
}

/** Unlike `refuseConnection` alone, ends the connection also if the peer keeps sending. */
function refuseSource(socket: Socket, reason: string | undefined): void {
  refuseConnection(socket, reason ? `${refusalPrefix}${reason}` : '')
  setTimeout(() => socket.destroy(), flushWait).unref()
}

/** A peer that checks sources knows only the public address at which this agent listens. The kernel may prefer another address. */
function localAddressFor(own: Address | undefined, to: Address): { localAddress?: string } {
  if (own === undefined || !isPublicAddress(own.host) || !isPublicAddress(to.host)) return {}
  return isIPv6(own.host) === isIPv6(to.host) ? { localAddress: own.host } : {}
}

function remoteText({ remoteAddress: host, remotePort: port }: Socket): ApparentSource {
  return host === undefined || port === undefined ? undefined : addressText({ host, port })
}

/** The error of a connection; those of TLS in words. */
function failureOf({ connected, raw, socket }: Outgoing, error: Error): Error {
  const message = socket === raw ? undefined : tlsFailure(error)
  if (message === undefined) return error
  return connected ? new Error(message, { cause: error }) : notConnectedError(message)
}

function notAnAgentError(message: string): Error {
  return Object.assign(new Error(message), { code: notAnAgentCode })
}

/** Precedes the reason when an agent closes a connection because of its source or its certificate. As a frame length it would be too long. */
const refusalPrefix = 'REFUSED: '
/** The TLS alert `certificate_required`, which tells a plain client that TLS is required here. */
const plainRefusal = Buffer.from([0x15, 3, 3, 0, 2, 2, 116])

const noCertificate = "tls: client didn't provide a certificate"

/** Why the certificate of a client was not accepted. */
function refusedCertificate(socket: TLSSocket): string {
  const { authorizationError: error } = socket
  if (socket.getPeerX509Certificate() === undefined) return noCertificate
  const reason = tlsFailure({ code: String(error), message: String(error) }) ?? String(error)
  return `tls: failed to verify client certificate: ${reason}`
}

/** Why a server has closed the connection, if it says. */
function refusalReason(channel: Channel, bytes: Uint8Array): string | undefined {
  const text = Buffer.from(bytes.subarray(0, 300)).toString('latin1')
  if (text.startsWith(refusalPrefix)) return text.slice(refusalPrefix.length).replace(/[^ -~]/g, '.')
  const isAlert = channel === 'rpc' && bytes[0] === 0x15 && bytes[1] === 3
  return isAlert
    ? 'the server accepts only TLS (verify_incoming); set verify_outgoing and ca_file on this agent'
    : undefined
}

/** Describes the first bytes of a peer that is not an agent. */
function describeAnswer(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, 24)).toString('latin1')
  if (text.startsWith('HTTP/')) return 'an HTTP server responded'
  if (text.startsWith('SSH-')) return 'an SSH server responded'
  // A TLS record: alert or handshake, version 3.x.
  if ((bytes[0] === 0x15 || bytes[0] === 0x16) && bytes[1] === 3) return 'a TLS server responded'
  return `the response started with ${JSON.stringify(text.replace(/[^ -~]/g, '.'))}`
}

/** The code that Node uses for a socket closed before it was connected: nothing was sent. */
function notConnectedError(message: string): Error {
  return Object.assign(new Error(message), { code: 'ERR_SOCKET_CLOSED_BEFORE_CONNECTION' })
}

/** Up to this size, copying a body behind its header costs less than a second write to the stream. */
const copiedBodyMax = 1024

/** Sends header and body, and everything else written to this socket in the same turn, in one system call. */
function writeFrame(socket: Socket, header: Uint8Array, body: Uint8Array, done?: (error?: Error | null) => void): void {
  if (socket.writableCorked === 0) {
    socket.cork()
    setImmediate(() => socket.uncork())
  }
  if (body.length <= copiedBodyMax) {
    socket.write(Buffer.concat([header, body]), done)
    return
  }
  socket.write(header)
  socket.write(body, done)
}

/**
 * Waits until all data is sent and the other side has closed as well: destroying a socket with unread input sends a reset,
 * which can overtake data that the peer has not read yet.
 */
function closeWhenFlushed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    if (socket.destroyed || socket.connecting) {
      socket.destroy()
      resolve()
      return
    }
    const timer = setTimeout(() => socket.destroy(), flushWait)
    socket.once('close', () => {
      clearTimeout(timer)
      resolve()
    })
    socket.end()
  })
}

function listenTcp(server: Server, channel: Channel, address: Address): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(listenError(channel, 'tcp', address, error)))
    server.listen({ host: address.host, port: address.port, backlog: 1024 }, () => {
      server.removeAllListeners('error')
      resolve((server.address() as AddressInfo).port)
    })
  })
}

function listenError(channel: Channel, protocol: string, address: Address, error: NodeJS.ErrnoException): BadRequest {
  const what = `cannot listen on ${addressText(address)} (${protocol}) for ${channel}`
  const options = { cause: error }
  switch (error.code) {
    case 'EADDRINUSE':
      return new BadRequest(
        `${what}: the port is already in use; stop the process that uses it, or choose a different port with ${portFlags[channel]}`,
        options,
      )
    case 'EADDRNOTAVAIL':
      return new BadRequest(`${what}: this host does not have that address; choose a local address with -bind`, options)
    case 'EACCES':
      return new BadRequest(`${what}: permission denied; choose a port above 1023 with ${portFlags[channel]}`, options)
    default:
      return new BadRequest(`${what}: ${error.message}`, options)
  }
}
