/**
 * Requests between agents: both the client (`request`) and the server (`register`) of one network channel. That is the channel
 * of the server port, or for keys a gossip channel, which every member has (`encrypted-channel.ts`). The reply comes back on the
 * connection of the request, so an agent that cannot be connected to can still send requests. Ids begin at a random number:
 * a reply meant for the process before a restart must not settle a request of this one.
 */
import { Packr } from 'msgpackr/pack'
import * as errors from '../../errors.ts'
import { addressText } from '../../io/address.ts'
import type { Channel, Io, Network, PeerProof, Reply } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import { codeText } from '../../lib/message-codes.ts'
import type { Address, Millis } from '../../model.ts'
import { Writer } from '../../raft/bytes.ts'
import type { Deadlines } from '../deadlines.ts'

/** The first byte of every frame on the rpc channel. No gossip packet begins with one of them. */
export const frameKind = { raft: 1, request: 2, reply: 3 } as const

/**
 * Implements a method: takes the body of the request, returns that of the reply. Errors are sent back with their class.
 * @param proof what the certificate of the caller proves; undefined: nothing
 */
export type RpcMethod = (body: unknown, proof?: PeerProof | undefined) => unknown

/** The body of a reply, serialized once for many requests. Made by `RpcChannel.pack`. */
export class PackedReply {
  readonly bytes: Uint8Array

  constructor(bytes: Uint8Array) {
    this.bytes = bytes
  }
}

interface PendingRequest {
  to: string
  /** The request was sent to that agent as the leader. */
  toLeader: boolean
  resolve(body: unknown): void
  reject(reason: Error): void
}

/** Errors that arrive with their class. The class names are part of the protocol: never rename them. */
const errorClasses = new Map<string, new (message: string) => Error>(
  [
    errors.BadRequest,
    errors.NotFound,
    errors.TooLarge,
    errors.Refused,
    errors.MajorityUnheard,
    errors.NoLeader,
    errors.LeadershipLost,
    errors.Busy,
    errors.Stopped,
    errors.NoPath,
    errors.DatacenterLost,
    errors.Unreachable,
    errors.PermissionDenied,
    errors.AclNotFound,
  ].map((type) => [type.name, type]),
)

/** Codes for a connection that was not established, so that nothing was sent. */
const notConnectedCodes = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'ERR_SOCKET_CLOSED_BEFORE_CONNECTION',
])

/** Time for replies that are under way when the leader changes. */
const abandonGrace: Millis = 200

type RpcIo = Pick<Io, 'clock' | 'random' | 'log'> & {
  network: Pick<Network, 'frame'> & Partial<Pick<Network, 'onLost'>>
}

export class RpcChannel {
  readonly #io: RpcIo
  readonly #channel: Channel
  readonly #deadlines: Deadlines
  readonly #pending = new Map<number, PendingRequest>()
  readonly #methods = new Map<string, RpcMethod>()
  readonly #packr = new Packr({ useRecords: false })
  readonly #throttle: LogThrottle
  /** Since the start: requests sent, those of them that failed without a reply, and requests received. */
  readonly counts = { sent: 0, unanswered: 0, received: 0 }
  #nextId: number
  #stopped = false

  constructor(io: RpcIo, deadlines: Deadlines, channel: Channel = 'rpc') {
    this.#io = io
    this.#channel = channel
    this.#deadlines = deadlines
    this.#throttle = new LogThrottle(io.log)
    this.#nextId = io.random.word()
    io.network.onLost?.(channel, (to, reason) => this.#connectionLost(addressText(to), reason))
  }

  register(name: string, method: RpcMethod): void {
    this.#methods.set(name, method)
  }

  /** Serializes the body of a reply, for methods that return the same one many times. */
  pack(body: unknown): PackedReply {
    return new PackedReply(this.#packr.pack([null, body]))
  }

  /**
   * Sends a request and resolves to the body of the reply.
   * @param abandoned rejects with its reason; the other agent goes on with the request
   * @throws Unreachable when the request was certainly not received; Unanswered when there was no reply within `timeout`; or
   * the error of the other agent
   */
  request(to: Address, method: string, body: unknown, timeout: Millis, abandoned?: AbortSignal): Promise<unknown> {
    return this.#request(to, false, method, body, timeout, abandoned)
  }

  /** A request that only the leader can answer: `abandonLeader` ends it early when the leader changes. */
  requestLeader(to: Address, method: string, body: unknown, timeout: Millis): Promise<unknown> {
    return this.#request(to, true, method, body, timeout, undefined)
  }

  #request(
    to: Address,
    toLeader: boolean,
    method: string,
    body: unknown,
    timeout: Millis,
    abandoned: AbortSignal | undefined,
  ): Promise<unknown> {
    if (this.#stopped) return Promise.reject(new errors.Stopped())
    if (abandoned?.aborted === true) return Promise.reject(abandoned.reason)
    this.counts.sent++
    const id = this.#nextId
    this.#nextId = (this.#nextId + 1) >>> 0
    return new Promise((resolve, reject) => {
      const where = addressText(to)
      const cancelTimeout = this.#deadlines.at(this.#io.clock.now() + timeout, () =>
        fail(new errors.Unanswered(`no answer from ${where} within ${timeout} ms to "${method}"`)),
      )
      const settle = (act: () => void) => {
        if (!this.#pending.delete(id)) return
        cancelTimeout()
        abandoned?.removeEventListener('abort', abandon)
        act()
      }
      const fail = (reason: Error) =>
        settle(() => {
          if (reason instanceof errors.Unanswered || reason instanceof errors.Unreachable) this.counts.unanswered++
          reject(reason)
        })
      const abandon = () => settle(() => reject(abandoned?.reason))
      abandoned?.addEventListener('abort', abandon)
      this.#pending.set(id, {
        to: where,
        toLeader,
        resolve: (answer) => settle(() => resolve(answer)),
        reject: fail,
      })
      this.#io.network.frame(this.#channel, to, this.#pack(frameKind.request, id, [method, body]), (reason) => {
        const { code } = reason as NodeJS.ErrnoException
        const message = `${where}: ${reason.message}`
        const failure =
          code !== undefined && notConnectedCodes.has(code)
            ? new errors.Unreachable(message)
            : new errors.Unanswered(message)
        fail(failure)
      })
    })
  }

  /**
   * The agent at `to` is not the leader any more, or is gone: fails the requests that it received as the leader. Not at once: a
   * leader that steps down still replies for what it has committed, and a refused connection proves that nothing was received.
   * Other requests, for example about other datacenters, go on.
   */
  abandonLeader(to: Address, reason: string): void {
    const where = addressText(to)
    const abandoned = [...this.#pending.values()].filter((request) => request.toLeader && request.to === where)
    if (abandoned.length === 0) return
    this.#deadlines.at(this.#io.clock.now() + abandonGrace, () => {
      for (const request of abandoned) request.reject(new errors.Unanswered(reason))
    })
  }

  /** No reply will arrive on a connection that has ended. */
  #connectionLost(where: string, reason: Error): void {
    for (const request of [...this.#pending.values()]) {
      if (request.to === where) request.reject(new errors.Unanswered(`${where}: ${reason.message}`))
    }
  }

  /** Takes a frame of kind request or reply. Malformed frames are logged and dropped. */
  receive(bytes: Uint8Array, reply: Reply, proof?: PeerProof | undefined): void {
    let id: number
    let body: unknown
    try {
      if (bytes.length < 5) throw new Error(`expected at least 5 bytes, received ${bytes.length}`)
      id = new DataView(bytes.buffer, bytes.byteOffset).getUint32(1)
      body = this.#packr.unpack(bytes.subarray(5))
      if (!Array.isArray(body)) throw new Error('expected a list')
    } catch (error) {
      this.#logDropped('dropped a malformed request', { error: (error as Error).message })
      return
    }
    if (bytes[0] === frameKind.reply) this.#settle(id, body)
    else if (bytes[0] === frameKind.request) void this.#serve(id, body, reply, proof)
    else this.#logDropped('dropped a frame of an unknown kind; the sender may run a newer version', { kind: bytes[0] })
  }

  #logDropped(message: string, fields: Record<string, unknown>): void {
    this.#throttle.warn(message, this.#io.clock.now(), 'rpc', message, fields)
  }

  /** Logs throttled warnings when they are due. */
  tick(now: Millis): void {
    this.#throttle.tick(now)
  }

  stop(): void {
    this.#stopped = true
    for (const request of [...this.#pending.values()]) request.reject(new errors.Stopped())
  }

  #settle(id: number, body: unknown[]): void {
    const request = this.#pending.get(id)
    if (request === undefined) return
    const [failure, value] = body
    if (!Array.isArray(failure)) {
      request.resolve(value)
      return
    }
    // `String` may throw for such a value, and an error thrown here would end the agent.
    const [name = '', message = ''] = failure.map((each) => (typeof each === 'string' ? each : ''))
    const Type = errorClasses.get(name)
    if (name === 'NotLeader') request.reject(new errors.NotLeader())
    else request.reject(Type === undefined ? new Error(`${request.to}: ${message}`) : new Type(message))
  }

  async #serve(id: number, body: unknown[], reply: Reply, proof: PeerProof | undefined): Promise<void> {
    this.counts.received++
    const [method, argument] = body
    let result: unknown[] | PackedReply
    try {
      if (proof?.hasEnded === true && method !== 'successor') {
        throw new errors.Refused("this agent's certificate has expired")
      }
      const serve = this.#methods.get(String(method))
      if (serve === undefined)
        throw new errors.BadRequest(
          `unknown request "${String(method)}"; the agent may run another version ${codeText('unknown-request')}`,
        )
      const value = await serve(argument, proof)
      result = value instanceof PackedReply ? value : [null, value]
    } catch (error) {
      const { name, message } = error as Error
      result = [[name, message]]
    }
    try {
      reply(this.#pack(frameKind.reply, id, result))
    } catch (error) {
      // Too long for a frame: the caller still needs a reply.
      reply(this.#pack(frameKind.reply, id, [['Error', (error as Error).message]]))
    }
  }

  #pack(kind: number, id: number, body: unknown): Uint8Array {
    const packed = body instanceof PackedReply ? body.bytes : this.#packr.pack(body)
    const writer = new Writer(5 + packed.length)
    writer.byte(kind)
    writer.word(id)
    writer.raw(packed)
    return writer.done()
  }
}
