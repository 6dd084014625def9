/**
 * One client's TCP connection (RFC 7766): messages, each after two octets of length. Replies are sent as they are ready, so a query
 * that waits for a recursor delays no other. Handles the stream's bytes; socket and timer belong to `server.ts`.
 */

/** The part of a socket that a connection uses. */
export interface Stream {
  readonly destroyed: boolean
  /** The client has not yet taken all that was written. */
  readonly writableNeedDrain: boolean
  write(bytes: Uint8Array): void
  pause(): void
  resume(): void
  /** Half-closes the connection after what was written. */
  end(): void
  destroy(): void
}

/** Calls `done` once with the reply; undefined: there is none. */
type Respond = (packet: Uint8Array, done: (reply: Uint8Array | undefined) => void) => void

/** The most queries in progress per connection; further ones wait in its socket. */
const pendingMax = 100

export class Connection {
  readonly #stream: Stream
  readonly #respond: Respond
  readonly #onMessage: () => void
  #received: Buffer = Buffer.alloc(0)
  #pending = 0
  #ended = false
  #busy = false

  /** @param onMessage called for each complete message received or sent, as a sign of life */
  constructor(stream: Stream, respond: Respond, onMessage: () => void) {
    this.#stream = stream
    this.#respond = respond
    this.#onMessage = onMessage
  }

  /** The client sent bytes. */
  data(bytes: Buffer): void {
    this.#received = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes])
    this.continue()
  }

  /** The client has half-closed the connection. It still gets its replies. */
  ended(): void {
    this.#ended = true
    this.continue()
  }

  /** Answers the messages received, up to the limits of `#isReady`; also to be called when the stream has drained. */
  continue(): void {
    // A query may be answered synchronously, within this loop, which then continues by itself.
    if (this.#busy) return
    this.#busy = true
    while (this.#isReady()) {
      const packet = takeMessage(this.#received)
      if (packet === undefined) break
      this.#received = this.#received.subarray(2 + packet.length)
      this.#onMessage()
      this.#pending++
      this.#respond(packet, (reply) => this.#done(reply))
    }
    this.#busy = false
    if (this.#stream.destroyed) return
    if (this.#isReady()) this.#stream.resume()
    else this.#stream.pause()
    if (this.#ended && this.#pending === 0 && takeMessage(this.#received) === undefined) this.#stream.end()
  }

  /** False: reading pauses, as the client does not read its replies or has too many queries in progress. */
  #isReady(): boolean {
    return this.#pending < pendingMax && !this.#stream.writableNeedDrain && !this.#stream.destroyed
  }

  #done(reply: Uint8Array | undefined): void {
    this.#pending--
    // A packet without a reply is dropped over UDP; in a stream it means that the framing is lost.
    if (reply === undefined) this.#stream.destroy()
    if (reply === undefined || this.#stream.destroyed) return
    this.#stream.write(framed(reply))
    this.#onMessage()
    this.continue()
  }
}

/** The first message of a stream; undefined while it is incomplete. */
export function takeMessage(received: Buffer): Buffer | undefined {
  if (received.length < 2) return undefined
  const length = received.readUInt16BE(0)
  return received.length < 2 + length ? undefined : received.subarray(2, 2 + length)
}

/** The message after its length. */
export function framed(packet: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(2 + packet.length)
  bytes.writeUInt16BE(packet.length, 0)
  bytes.set(packet, 2)
  return bytes
}
