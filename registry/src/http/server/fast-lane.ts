/**
 * The fast lane for plain GETs and PUTs. Clients that read or write small things again and again keep a connection for
 * it; Node's parser and its two streams for each request cost as much as a write does, and several times what a read
 * does. So each connection begins here: a request that can be read in one way only (`plain-request.ts`) and that is for
 * a hot endpoint is answered here. At the first other request the connection, with those bytes, is Node's for good.
 *
 * The rules for Node's connections must hold here: one request at a time, timeouts, backpressure, half-closed
 * connections, and response headers in the same form.
 */
import { STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import { pipeline } from 'node:stream/promises'
import type { Millis } from '../../model.ts'
import type { Dispatched } from '../dispatcher.ts'
import type { HttpClient, HttpRequest } from '../request.ts'
import { clientClosedRequest, type HttpResponse } from '../response.ts'
import { PlainRequestParser } from './plain-request.ts'

interface FastLaneOptions {
  /** Undefined if the request is not for the fast lane. */
  dispatch(request: HttpRequest): Dispatched | undefined
  /** Gives a connection to Node's parser. */
  parse(socket: Socket): void
  timeouts: {
    /** Timeout for the first request of a connection. */
    headers: Millis
    /** Timeout for each later request. */
    keepAlive: Millis
    /** The interval at which `headers` and `keepAlive` are checked. */
    every: Millis
    /** Timeout for a client that reads nothing more of a response. */
    write: Millis
  }
}

/** Limit of bytes buffered during a response. Reading goes on meanwhile, so that a disconnect is noticed. */
const pendingBytesMax = 64 * 1024

export class FastLane {
  readonly options: FastLaneOptions
  readonly requests = new PlainRequestParser()
  readonly serializer: ResponseSerializer
  readonly #connections = new Set<Connection>()
  readonly #idleCheck: NodeJS.Timeout
  #closing = false

  constructor(options: FastLaneOptions) {
    this.options = options
    const { keepAlive, every } = options.timeouts
    this.serializer = new ResponseSerializer(keepAlive)
    this.#idleCheck = setInterval(() => {
      for (const connection of this.#connections) connection.addIdleTime(every)
    }, every).unref()
  }

  get closing(): boolean {
    return this.#closing
  }

  take(socket: Socket): void {
    this.#connections.add(new Connection(socket, this))
  }

  release(connection: Connection): void {
    this.#connections.delete(connection)
  }

  /** From now on each connection ends after its next response. */
  close(): void {
    this.#closing = true
    clearInterval(this.#idleCheck)
    this.serializer.close()
  }

  /** Ends connections without a request. */
  closeIdle(): void {
    for (const connection of this.#connections) connection.close()
  }

  /** Ends all connections at once. */
  closeAll(): void {
    for (const connection of this.#connections) connection.destroy()
  }
}

class Connection implements HttpClient {
  readonly #socket: Socket
  readonly #lane: FastLane
  /** A response is being made or sent. */
  #busy = false
  /** The request is a write: it is carried out and answered although the client has closed its side. */
  #isWrite = false
  /** Bytes that arrived during a response. */
  #pending: Buffer[] = []
  #pendingBytes = 0
  #halfClosed = false
  #disconnected: AbortController | undefined
  #onDisconnect: (() => void) | undefined
  #idle: Millis = 0
  #idleMax: Millis

  constructor(socket: Socket, lane: FastLane) {
    this.#socket = socket
    this.#lane = lane
    this.#idleMax = lane.options.timeouts.headers
    socket.on('data', this.#onData)
    socket.on('drain', this.#onDrain)
    socket.on('end', this.#onEnd)
    socket.on('close', this.#onClose)
    socket.on('timeout', this.#onTimeout)
    socket.on('error', ignore)
  }

  get address(): string | undefined {
    return this.#socket.remoteAddress
  }

  get closed(): boolean {
    return this.#socket.destroyed
  }

  get signal(): AbortSignal {
    this.#disconnected ??= new AbortController()
    // Aborts with null: the default reason is an error with its own stack.
    if (this.#isGone()) this.#disconnected.abort(null)
    return this.#disconnected.signal
  }

  onDisconnect(act: () => void): void {
    this.#onDisconnect = act
    if (this.#isGone()) act()
  }

  /** Whether the client counts as gone for the current request. */
  #isGone(): boolean {
    return this.#socket.destroyed || (this.#halfClosed && !this.#isWrite)
  }

  addIdleTime(time: Millis): void {
    // A long response may take a slow client as long as it takes.
    if (this.#busy || this.#socket.writableLength > 0) return
    // The first interval may have begun just before the connection did.
    if (this.#idle > this.#idleMax) this.#socket.destroy()
    this.#idle += time
  }

  close(): void {
    if (!this.#busy) this.#socket.end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  readonly #onData = (bytes: Buffer): void => {
    // The next response waits until the client has taken this one.
    if (!this.#busy && !this.#socket.writableNeedDrain) {
      this.#read(bytes)
      return
    }
    this.#pending.push(bytes)
    this.#pendingBytes += bytes.length
    if (this.#pendingBytes > pendingBytesMax) this.#socket.pause()
  }

  readonly #onDrain = (): void => {
    this.#socket.setTimeout(0)
    this.#next()
  }

  /** Does not fire while the client takes something: Node looks at how much is still to be sent. */
  readonly #onTimeout = (): void => {
    this.#socket.destroy()
  }

  readonly #onEnd = (): void => {
    this.#halfClosed = true
    if (!this.#isWrite) {
      this.#disconnected?.abort(null)
      this.#onDisconnect?.()
    }
    if (!this.#busy && this.#pending.length === 0) this.#socket.end()
  }

  readonly #onClose = (): void => {
    this.#lane.release(this)
    this.#disconnected?.abort(null)
    this.#onDisconnect?.()
  }

  #next(): void {
    if (this.#busy || this.#socket.writableNeedDrain || this.#socket.destroyed) return
    if (this.#pending.length > 0) {
      const bytes = this.#pending.length === 1 ? this.#pending[0]! : Buffer.concat(this.#pending)
      this.#pending = []
      this.#pendingBytes = 0
      if (this.#socket.isPaused()) this.#socket.resume()
      this.#read(bytes)
    } else if (this.#halfClosed || this.#lane.closing) this.#socket.end()
  }

  #read(bytes: Buffer): void {
    const { requests, options } = this.#lane
    const plain = requests.parse(bytes)
    this.#isWrite = plain?.method === 'PUT'
    const response =
      plain &&
      options.dispatch({
        method: plain.method,
        target: plain.target,
        headers: plain.headers,
        body: plain.body,
        client: this,
      })
    if (response === undefined) {
      this.#leave(bytes)
      return
    }
    this.#idle = 0
    this.#idleMax = options.timeouts.keepAlive
    if (response instanceof Promise) {
      this.#busy = true
      void response.then((settled) => this.#respond(settled))
    } else if (response.stream === undefined) {
      this.#write(response)
      if (this.#halfClosed || this.#lane.closing) this.#next()
    } else {
      this.#busy = true
      void this.#respond(response)
    }
  }

  async #respond(response: HttpResponse): Promise<void> {
    if (response.stream !== undefined) await this.#send(response, response.stream)
    this.#busy = false
    this.#onDisconnect = undefined
    if (response.stream === undefined) this.#write(response)
    if (this.#pending.length > 0 || this.#halfClosed || this.#lane.closing) this.#next()
  }

  #write(response: HttpResponse): void {
    const socket = this.#socket
    if (response.status === clientClosedRequest) socket.destroy()
    else if (!socket.destroyed && !socket.write(this.#lane.serializer.serialize(response))) {
      socket.setTimeout(this.#lane.options.timeouts.write)
    }
  }

  /** Sends a stream, no faster than the client reads it. */
  async #send(response: HttpResponse, stream: ReadableStream<Uint8Array>): Promise<void> {
    const socket = this.#socket
    const { serializer, options } = this.#lane
    const chunks = async function* () {
      yield serializer.head(response, 'Transfer-Encoding: chunked')
      for await (const chunk of stream) {
        socket.setTimeout(options.timeouts.write)
        // An empty chunk would end the body (RFC 9112 §7.1).
        if (chunk.length > 0) yield Buffer.concat([Buffer.from(`${chunk.length.toString(16)}\r\n`), chunk, lineEnd])
      }
      yield '0\r\n\r\n'
    }
    try {
      await pipeline(chunks, socket, { end: false })
      if (!socket.writableNeedDrain) socket.setTimeout(0)
    } catch {
      // The client is gone, or has to learn that the rest is missing.
      socket.destroy()
    }
  }

  /** From here on this is Node's connection. */
  #leave(bytes: Buffer): void {
    const socket = this.#socket
    this.#lane.release(this)
    socket.off('data', this.#onData)
    socket.off('drain', this.#onDrain)
    socket.off('end', this.#onEnd)
    socket.off('close', this.#onClose)
    socket.off('timeout', this.#onTimeout)
    this.#lane.options.parse(socket)
    socket.emit('data', bytes)
    socket.off('error', ignore)
    if (this.#halfClosed) socket.emit('end')
  }
}

/** Responses as bytes, with the same headers as Node's own. Those of reusable responses are made once a second. */
class ResponseSerializer {
  #keepAlive: string
  #second = 0
  #commonFields = ''
  #reusable = new WeakMap<HttpResponse, Buffer>()

  constructor(keepAlive: Millis) {
    this.#keepAlive = `Connection: keep-alive\r\nKeep-Alive: timeout=${keepAlive / 1000}\r\n\r\n`
  }

  /** From now on each response is the last of its connection. */
  close(): void {
    this.#keepAlive = 'Connection: close\r\n\r\n'
    this.#second = 0
  }

  serialize(response: HttpResponse): string | Buffer {
    this.#updateDate()
    if (response.reusable !== true) return this.#bytes(response)
    let bytes = this.#reusable.get(response)
    if (bytes === undefined) {
      bytes = Buffer.from(this.#bytes(response))
      this.#reusable.set(response, bytes)
    }
    return bytes
  }

  /** @param framing the field that says where the body ends */
  head({ status, headers }: HttpResponse, framing: string): string {
    this.#updateDate()
    let head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${framing}\r\n`
    for (const name in headers) head += `${name}: ${headers[name]}\r\n`
    return head + this.#commonFields
  }

  #updateDate(): void {
    const now = Date.now()
    const second = now - (now % 1000)
    if (second === this.#second) return
    this.#second = second
    this.#commonFields = `Date: ${new Date(second).toUTCString()}\r\n${this.#keepAlive}`
    this.#reusable = new WeakMap()
  }

  #bytes(response: HttpResponse): string | Buffer {
    const { body } = response
    const isText = typeof body === 'string'
    const head = this.head(response, `Content-Length: ${isText ? Buffer.byteLength(body) : body.length}`)
    return isText ? head + body : Buffer.concat([Buffer.from(head, 'latin1'), body])
  }
}

const lineEnd = Buffer.from('\r\n')

function ignore(): void {}
