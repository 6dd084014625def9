/**
 * Encrypts a gossip channel: seals what this agent sends, opens what it receives, and drops what it must not accept, with the
 * reason in the log of both agents. The gossip pool uses it like any other network.
 *
 *     sealed:   0xE1 | nonce (12) | ciphertext | tag (16); authenticated with it: that byte, the channel, datagram or frame
 *     notice:   0xE0 | reason (1) | CRC-32 and length (4 + 4) of a refused frame; not sealed
 *
 * The notice answers a frame that the receiver cannot open, on the same connection. So an agent that joins with a wrong key, or
 * with none, gets an error at once and not a timeout. A notice reveals nothing that a sealed packet does not; a forged one can
 * only make a frame count as lost. Datagrams and notices are never answered.
 *
 * Requests about keys (`rpc-channel.ts`) use the same channel and are always encrypted, since they contain keys.
 */
import { crc32 } from 'node:zlib'
import { Refused } from '../../errors.ts'
import { addressText } from '../../io/address.ts'
import type { ApparentSource, Channel, Io, Network, Reply, SourcePort } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import type { Address, Millis } from '../../model.ts'
import { frameKind } from '../rpc/rpc-channel.ts'
import type { Keyring } from './keyring.ts'

/** To encrypt a running pool: first the key on all agents, then `verifyOutgoing`, then `verifyIncoming`. */
export interface EncryptionRules {
  /** Drop unencrypted packets. */
  verifyIncoming: boolean
  /** Encrypt outgoing packets. */
  verifyOutgoing: boolean
}

type FrameReceiver = (bytes: Uint8Array, reply: Reply, from?: ApparentSource) => void
type DatagramReceiver = (bytes: Uint8Array, from?: ApparentSource) => void

const sealedByte = 0xe1
const noticeByte = 0xe0
const noticeLength = 10

/**
 * Reasons for refusing a frame; a notice carries the position in this list. `ours` is logged for a frame that this agent refuses,
 * `theirs` for one that the other agent refused. Consul's message comes first, then what to do.
 */
const refusals = [
  {
    ours:
      'Remote state is encrypted and encryption is not configured; if this agent belongs to that ' +
      "cluster, start it with -encrypt and the cluster's gossip encryption key",
    theirs:
      'Encryption is configured but remote state is not encrypted: the remote agent has no gossip encryption ' +
      "key; start it with -encrypt and this agent's key, or start this agent without a key",
  },
  {
    ours: 'Encryption is configured but remote state is not encrypted: received an unencrypted packet, and encrypt_verify_incoming is on',
    theirs:
      "Remote state is encrypted and encryption is not configured; start this agent with -encrypt and the cluster's gossip encryption key",
  },
  {
    ours: 'No installed keys could decrypt the message; the sender belongs to another cluster or uses a different key',
    theirs:
      'No installed keys could decrypt the message; the remote agent uses different keys, so compare the output of ' +
      `"keyring -list" on that agent with this agent's -encrypt value and its keyring file, if it has one`,
  },
] as const
const [notConfigured, notEncrypted, unknownKey] = [0, 1, 2] as const
type Refusal = 0 | 1 | 2

/** How long, and how many, sent frames are remembered for a notice that refuses them. */
const refusalTimeout: Millis = 15_000
const sentFramesMax = 1_024

/** How long an encrypted packet counts as recent. A pool pings each of its failed members about once a second. */
const encryptedPoolMemory: Millis = 60_000

interface SentFrame {
  to: string
  until: Millis
  fail: (reason: Error) => void
}

export class EncryptedChannel implements Network {
  readonly #io: Io
  readonly #channel: 'lan' | 'wan'
  #rules: EncryptionRules
  readonly #contexts: Record<'datagram' | 'frame', Uint8Array>
  readonly #sent = new Map<string, SentFrame>()
  readonly #throttle: LogThrottle
  #onFrame: FrameReceiver = () => {}
  #onDatagram: DatagramReceiver = () => {}
  #onRequest: (bytes: Uint8Array, reply: Reply) => void = () => {}
  #keyring: Keyring | undefined
  /** How many datagrams and frames were dropped. */
  dropped = 0
  /** When something encrypted last came in although this agent has no key. */
  #unreadableAt: Millis = Number.NEGATIVE_INFINITY

  constructor(io: Io, channel: 'lan' | 'wan', keyring: Keyring | undefined, rules: EncryptionRules) {
    this.#io = io
    this.#channel = channel
    this.#keyring = keyring
    this.#rules = rules
    this.#throttle = new LogThrottle(io.log)
    const context = (kind: string) => new TextEncoder().encode(`${String.fromCharCode(sealedByte)} ${channel} ${kind}`)
    this.#contexts = { datagram: context('datagram'), frame: context('frame') }
    io.network.onDatagram(channel, (bytes, from) => this.#receiveDatagram(bytes, from))
    io.network.onFrame(channel, (bytes, reply, from) => this.#receiveFrame(bytes, reply, from))
  }

  /** Members of an encrypted pool go on talking to this agent, which has no key. */
  get isAddressedByEncryptedPool(): boolean {
    return this.#io.clock.now() - this.#unreadableAt < encryptedPoolMemory
  }

  /** The keyring; undefined when encryption is not configured. */
  get keyring(): Keyring | undefined {
    return this.#keyring
  }

  /** Whether everything that is not encrypted with one of the keys is dropped. */
  get requiresKey(): boolean {
    return this.#keyring !== undefined && this.#rules.verifyIncoming
  }

  /** Sets the keyring and the rules, with immediate effect. */
  protect(keyring: Keyring | undefined, rules: EncryptionRules): void {
    this.#keyring = keyring
    this.#rules = rules
  }

  datagram(_channel: Channel, to: Address, bytes: Uint8Array, from?: SourcePort): void {
    this.#io.network.datagram(this.#channel, to, this.#encrypt('datagram', bytes, this.#rules.verifyOutgoing), from)
  }

  /** When the other agent refuses the frame, `onFailed` gets a Refused with the reason. */
  frame(_channel: Channel, to: Address, bytes: Uint8Array, onFailed?: (reason: Error) => void): void {
    this.#send(to, this.#encrypt('frame', bytes, this.#rules.verifyOutgoing), onFailed)
  }

  onDatagram(_channel: Channel, receive: DatagramReceiver): void {
    this.#onDatagram = receive
  }

  onFrame(_channel: Channel, receive: FrameReceiver): void {
    this.#onFrame = receive
  }

  onLost(_channel: Channel, lost: (to: Address, reason: Error) => void): void {
    this.#io.network.onLost(this.#channel, lost)
  }

  /** Logs throttled warnings when they are due. */
  tick(): void {
    this.#throttle.tick(this.#io.clock.now())
  }

  /** The network for `RpcChannel`. With a keyring its frames are always encrypted, and others are dropped. */
  readonly requests: Pick<Network, 'frame' | 'onLost'> & {
    onFrame(receive: (bytes: Uint8Array, reply: Reply) => void): void
  } = {
    frame: (_channel, to, bytes, onFailed) => this.#send(to, this.#encrypt('frame', bytes, true), onFailed),
    onFrame: (receive) => {
      this.#onRequest = receive
    },
    onLost: (channel, lost) => this.onLost(channel, lost),
  }

  #receiveDatagram(bytes: Uint8Array, from: ApparentSource): void {
    const opened = this.#decrypt('datagram', bytes)
    if (typeof opened === 'number') this.#drop(refusals[opened].ours, from)
    else if (isRequest(opened.plain)) this.#drop('requests are not accepted over UDP', from)
    else this.#onDatagram(opened.plain, from)
  }

  #receiveFrame(bytes: Uint8Array, reply: Reply, from: ApparentSource): void {
    if (bytes[0] === noticeByte) {
      this.#receiveNotice(bytes, from)
      return
    }
    const opened = this.#decrypt('frame', bytes)
    if (typeof opened === 'number') {
      this.#drop(refusals[opened].ours, from)
      reply(notice(opened, bytes))
      this.#failFramesTo(refusals[opened].ours, from)
      return
    }
    const { plain, sealed } = opened
    const request = isRequest(plain)
    const seal = request || sealed || this.#rules.verifyOutgoing
    const answer: Reply = (answered) => reply(this.#encrypt('frame', answered, seal))
    if (request) this.#onRequest(plain, answer)
    else this.#onFrame(plain, answer, from)
  }

  #decrypt(kind: 'datagram' | 'frame', bytes: Uint8Array): { plain: Uint8Array; sealed: boolean } | Refusal {
    const { keyring } = this
    if (bytes[0] !== sealedByte) {
      // Even a harmless request must be encrypted, because its reply contains keys.
      const mustBeSealed = keyring !== undefined && (this.#rules.verifyIncoming || isRequest(bytes))
      return mustBeSealed ? notEncrypted : { plain: bytes, sealed: false }
    }
    const now = this.#io.clock.now()
    if (keyring === undefined) {
      this.#unreadableAt = now
      return notConfigured
    }
    const plain = keyring.open(this.#io.cipher, bytes.subarray(1), this.#contexts[kind], now)
    return plain === undefined ? unknownKey : { plain, sealed: true }
  }

  #encrypt(kind: 'datagram' | 'frame', plain: Uint8Array, seal: boolean): Uint8Array {
    if (this.keyring === undefined || !seal) return plain
    const sealed = this.keyring.seal(this.#io.cipher, plain, this.#contexts[kind])
    const bytes = new Uint8Array(1 + sealed.length)
    bytes[0] = sealedByte
    bytes.set(sealed, 1)
    return bytes
  }

  #send(to: Address, bytes: Uint8Array, onFailed: ((reason: Error) => void) | undefined): void {
    if (onFailed === undefined) {
      this.#io.network.frame(this.#channel, to, bytes)
      return
    }
    const id = frameId(crc32(bytes), bytes.length)
    const now = this.#io.clock.now()
    for (const [old, { until }] of this.#sent) {
      if (until > now && this.#sent.size < sentFramesMax) break
      this.#sent.delete(old)
    }
    let failed = false
    const fail = (reason: Error) => {
      // A refusal followed by a broken connection is one failure.
      if (failed) return
      failed = true
      this.#sent.delete(id)
      onFailed(reason)
    }
    this.#sent.set(id, { to: addressText(to), until: now + refusalTimeout, fail })
    this.#io.network.frame(this.#channel, to, bytes, fail)
  }

  /** The other agent has refused a frame. */
  #receiveNotice(bytes: Uint8Array, from: ApparentSource): void {
    if (bytes.length < noticeLength) return
    const view = new DataView(bytes.buffer, bytes.byteOffset)
    const sent = this.#sent.get(frameId(view.getUint32(2), view.getUint32(6)))
    if (sent === undefined || this.#io.clock.now() >= sent.until) return
    const reason = this.#refusalReason(bytes[1] as number)
    this.#warn(`refused ${bytes[1]}`, `the remote agent rejected a message: ${reason}`, from)
    sent.fail(new Refused(reason))
  }

  /**
   * After an undecipherable answer on a connection of ours: the other agent has our primary key but encrypts with another one. No
   * answer to the frames sent there can be read, so they fail now instead of timing out.
   */
  #failFramesTo(reason: string, from: ApparentSource): void {
    const now = this.#io.clock.now()
    for (const { to, until, fail } of [...this.#sent.values()]) {
      if (to === from && now < until) fail(new Refused(`cannot read the response: ${reason}`))
    }
  }

  #refusalReason(refusal: number): string {
    if (refusal === notEncrypted && this.keyring !== undefined) {
      return 'the remote agent accepts only encrypted messages, but encrypt_verify_outgoing is off on this agent'
    }
    const known: readonly { theirs: string }[] = refusals
    return (
      known[refusal]?.theirs ??
      'the remote agent rejected the message for an unknown reason; it may run a newer version'
    )
  }

  #drop(reason: string, from: ApparentSource): void {
    this.dropped++
    this.#warn(reason, `dropped an incoming message: ${reason}`, from)
  }

  /** Throttled to one warning per minute, reason and host. */
  #warn(kind: string, text: string, from: ApparentSource): void {
    const host = from?.replace(/:\d+$/, '') ?? ''
    const fields = from === undefined ? undefined : { from }
    this.#throttle.warn(`${kind} ${host}`, this.#io.clock.now(), 'serf', `${this.#channel}: ${text}`, fields)
  }
}

function isRequest(bytes: Uint8Array): boolean {
  return bytes[0] === frameKind.request || bytes[0] === frameKind.reply
}

function frameId(checksum: number, length: number): string {
  return `${checksum} ${length}`
}

function notice(refusal: Refusal, refused: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(noticeLength)
  bytes[0] = noticeByte
  bytes[1] = refusal
  const view = new DataView(bytes.buffer)
  view.setUint32(2, crc32(refused))
  view.setUint32(6, refused.length)
  return bytes
}
