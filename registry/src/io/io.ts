/**
 * Interfaces to everything outside of the program: clock, randomness, disk, network, checks, log. `io/node.ts` implements them
 * with Node, and the simulator's `world.ts` with simulated ones.
 */
import type { CheckKind } from '../api/check-types.ts'
import type { Address, Millis } from '../model.ts'
import type { Random } from './random.ts'

export interface Io {
  clock: Clock
  random: Random
  disk: Disk
  network: Network
  cipher: Cipher
  probe: Probe
  /** Access to issuers of JSON web tokens; absent: logins are not possible. */
  issuers?: Issuers
  log: Log
  /** Resolves after the event loop has handled what arrived meanwhile. Long work waits for it between its steps. */
  turn(): Promise<void>
  /** Logs the reason and ends the process: after a failed fsync or a broken invariant the node must not continue. */
  halt(reason: Error): void
}

export interface Clock {
  /** The monotonic time, used for every decision. */
  now(): Millis
  /** Milliseconds since 1970, for logs and timestamps only; never compared. */
  wall(): number
}

/**
 * The file operations that a segmented log needs, few enough to simulate every way they fail. Paths are relative to the data
 * directory. A missing file reads as undefined. Errors are the system's (`code` EIO, ENOSPC …).
 */
export interface Disk {
  list(folder: string): Promise<string[]>
  read(file: string, from?: number, length?: number): Promise<Uint8Array | undefined>
  /** Writes to the page cache; creates a missing file and its folders. */
  write(file: string, at: number, chunks: Uint8Array[]): Promise<void>
  /** Makes the file's data durable (fdatasync). */
  sync(file: string): Promise<void>
  syncFolder(folder: string): Promise<void>
  truncate(file: string, length: number): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** A missing file is not an error. */
  remove(file: string): Promise<void>
  /** Locks the data directory. Rejects with an error that names the process holding it. */
  lock(): Promise<void>
}

/** rpc 8300 (tcp), lan 8301 (tcp and udp), wan 8302 (tcp and udp). */
export type Channel = 'rpc' | 'lan' | 'wan'

/** Replies on the connection of the received frame, which also reaches agents behind published ports or without a listener. */
export type Reply = (bytes: Uint8Array) => void

/**
 * The apparent source of bytes, for logs and error messages only: members can be behind published ports, so it does not
 * identify them. For connections made by this agent it is the address that it connected to.
 */
export type ApparentSource = string | undefined

/**
 * The identity that a peer's certificate, signed by our authority, proves. It holds for the connection on which bytes
 * arrived, for as long as that lasts. Receivers get `undefined` where nothing is proved: without TLS, or without a
 * certificate.
 */
export interface PeerProof {
  /** `server`: the certificate names `server.<datacenter>.<domain>`. `client`: any other. */
  role: 'server' | 'client'
  /** The datacenter, if the peer is a server. */
  datacenter?: string
  /** The client's host, if a cluster that protects itself issued the certificate. */
  node?: string
  /** The host's certificate has expired. It may only ask for a new one; everything else that it sends is ignored. */
  hasEnded?: true
}

/** @param proof given on the rpc channel only */
export type FrameReceiver = (
  bytes: Uint8Array,
  reply: Reply,
  from?: ApparentSource,
  proof?: PeerProof | undefined,
) => void

/**
 * `closed`: an agent had answered on the connection. `refused`: nothing listens at the address, or the connection ended before
 * any answer, as with Docker's proxy for a stopped container. A firewall can cause both while the agent runs.
 */
export type DisconnectReceiver = (to: Address, kind: 'closed' | 'refused') => void

/** The port that a datagram leaves from: the one that its channel listens at, or another one, at which nothing is received. */
export type SourcePort = 'own' | 'spare'

/**
 * Transfers bytes in one direction. Request ids, retries and timeouts are built on top, where the simulator can test them.
 * Frames have at most `frameLengthMax` bytes (`io/frames.ts`).
 */
export interface Network {
  /** Sends a datagram, which can be lost, duplicated or reordered. At most 1,400 bytes by convention. */
  datagram(channel: Channel, to: Address, bytes: Uint8Array, from?: SourcePort): void
  /**
   * Frames arrive in order while the connection lasts; a new connection is made when there is none. `onFailed` is called at
   * most once: when the frame certainly or possibly did not arrive, because connecting failed or the connection was lost before
   * the frame was sent. On gossip channels it is also called when the other side never answers as an agent does.
   */
  frame(channel: Channel, to: Address, bytes: Uint8Array, onFailed?: (reason: Error) => void): void
  /** One receiver per channel; a second call replaces the first. Also receives the replies to frames sent from here. */
  onDatagram(channel: Channel, receive: (bytes: Uint8Array, from?: ApparentSource) => void): void
  onFrame(channel: Channel, receive: FrameReceiver): void
  /**
   * Calls `lost` when a connection made to that address has closed: replies to earlier frames will not arrive. A peer can also
   * vanish without closing it, so callers need a timeout. One receiver per channel.
   */
  onLost(channel: Channel, lost: (to: Address, reason: Error) => void): void
  /**
   * Calls `disconnected` when the other side has ended or refused a connection made to that address, but not after a timeout.
   * An empty frame tests the address again: an agent acknowledges the frame without delivering it. One receiver per channel.
   */
  onDisconnect?(channel: Channel, disconnected: DisconnectReceiver): void
  /** The servers with which connections keep failing because one side refuses the TLS of the other, and for how long. */
  tlsRefusals?(): { address: string; reason: string; duration: Millis }[]
}

/**
 * AES-GCM (NIST SP 800-38D) with keys of 16, 24 or 32 bytes. Each message gets a random 96-bit nonce, so agents that share a
 * key need no coordination. After n messages under one key, sent by all agents together, the probability that a nonce was used
 * twice is about n² / 2^97 (one in 15 million after 10^11).
 */
export interface Cipher {
  /**
   * Returns nonce, ciphertext and tag, 28 bytes more than `plain`. `open` needs the same `context`, which is authenticated but
   * not included. The bytes of a key must not change once it has been used.
   */
  seal(key: Uint8Array, plain: Uint8Array, context: Uint8Array): Uint8Array
  /** Undefined when the bytes were not sealed with this key and context, or are damaged. Never throws. */
  open(key: Uint8Array, sealed: Uint8Array, context: Uint8Array): Uint8Array | undefined
  /** The SHA-256 of the text, in hex. */
  sha256(text: string): string
  /** Random bytes for secrets: unpredictable, unlike those of `Random`. */
  randomBytes(length: number): Uint8Array
}

/** A public key as a JSON web key (RFC 7517). */
export type PublicJwk = Readonly<Record<string, unknown>>

/** The systems that issue JSON web tokens, and their keys. */
export interface Issuers {
  /**
   * The body of a GET, within limits of time and size. Does not follow redirects.
   * @param authorities in PEM, for HTTPS; '': those of this machine
   * @throws Error with the URL and the reason
   */
  document(url: string, authorities: string): Promise<string>
  hasCertificates(pem: string): boolean
  /** The public key in a PEM key or certificate; undefined for anything else. */
  publicKey(pem: string): PublicJwk | undefined
  /** Verifies the signature. Never rejects because of the token or the key. */
  isSigned(jwt: string, key: PublicJwk, algorithms: string[]): Promise<boolean>
}

/** Streaming gzip (RFC 1952) and SHA-256. */
export interface Compression {
  gzipped(pieces: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>
  /** Throws zlib's error, with its `code`, for damaged or incomplete data. */
  gunzipped(pieces: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>
  sha256(): { update(bytes: Uint8Array): void; hex(): string }
  /** As `Io.turn`. */
  turn(): Promise<void>
}

/** One run of a check that has an interval: its fields, with the timeout and the limit of the output settled. */
export type ProbeRequest = RequestOf<CheckKind> & {
  /**
   * For TCP. Docker's proxy accepts a connection before it tries the container, and closes it if nothing listens there. So with this, the
   * connection has to bring data, or stay open for this time. A refusal is critical, and a failure that says nothing about the
   * program, such as a timeout, is a warning.
   */
  staysOpenFor?: Millis
}

type RequestOf<How> = How extends { type: infer Kind; interval: Millis }
  ? { kind: Kind } & Omit<How, 'type' | 'interval'> & Required<Pick<How, keyof How & 'outputMax'>>
  : never

export interface ProbeOutcome {
  status: 'passing' | 'warning' | 'critical'
  output: string
}

/** Runs a check once. Never rejects: a failure is a critical outcome with the reason as its output. */
export type Probe = (request: ProbeRequest) => Promise<ProbeOutcome>

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error'

/** `log('info', 'raft', 'entering follower state', { leader: '' })`. Areas: raft, serf, consul, agent, dns, http. */
export type Log = (level: LogLevel, area: string, message: string, fields?: Record<string, unknown>) => void
