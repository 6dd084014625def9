/**
 * Answers the clients whose source the agent does not admit. They get a parser of their own, so that none of their bytes reach the fast
 * lane, the router or the web UI. Only the exchange of a join token over TLS passes. Each connection has one request.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { Millis } from '../../model.ts'
import type { Dispatcher } from '../dispatcher.ts'
import { text } from '../response.ts'
import { nodeRequest, writeResponse } from './node-request.ts'

export interface ClientCheck {
  admits(address: string): boolean
  /** Records a refusal, and returns the reason for the client. */
  refuse(address: string): string
}

const joinRequests = ['POST /v1/rollcall/security/join', 'POST /v1/rollcall/security/join-tunnel']
/** How long a connection may last. A joining host waits half as long for its answer. */
const lifetime: Millis = 60_000

export class Strangers {
  readonly #dispatcher: Dispatcher
  readonly #check: ClientCheck
  /** Only parses, and never listens. */
  readonly #server: Server
  readonly #sockets = new Set<Socket>()

  constructor(dispatcher: Dispatcher, check: ClientCheck) {
    this.#dispatcher = dispatcher
    this.#check = check
    this.#server = createServer((incoming, outgoing) => void this.#respond(incoming, outgoing))
  }

  /**
   * @param isRelayed the source is a relay, and the client may be anybody
   * @returns false if the client is admitted, and the connection is left to the caller
   */
  take(socket: Socket, isRelayed: boolean): boolean {
    // A connection that its client has reset has no address, but may still have a request to read.
    const address = socket.remoteAddress
    if (!isRelayed && address !== undefined && this.#check.admits(address)) return false
    const timer = setTimeout(() => socket.destroy(), lifetime)
    this.#sockets.add(socket)
    socket.once('close', () => {
      clearTimeout(timer)
      this.#sockets.delete(socket)
    })
    this.#server.emit('connection', socket)
    return true
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  async #respond(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const { method, url, socket } = incoming
    outgoing.shouldKeepAlive = false
    if (socket instanceof TLSSocket && joinRequests.includes(`${method} ${url}`))
      return writeResponse(outgoing, await this.#dispatcher.dispatch(nodeRequest(incoming, outgoing)))
    const address = socket.remoteAddress
    const isRelayed = address === undefined || this.#check.admits(address)
    const reason = isRelayed ? 'this port only admits hosts with a join token' : this.#check.refuse(address)
    writeResponse(outgoing, text(403, `Forbidden: ${reason}\n`))
  }
}
