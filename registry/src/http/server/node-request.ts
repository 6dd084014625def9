/** Requests and responses of Node's HTTP server as those of the dispatcher. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream'
import type { HttpClient, HttpRequest, RequestHeaders } from '../request.ts'
import { clientClosedRequest, type HttpResponse } from '../response.ts'

export type NodeListener = (incoming: IncomingMessage, outgoing: ServerResponse) => unknown

export function nodeRequest(incoming: IncomingMessage, outgoing: ServerResponse): HttpRequest {
  const { method = '', url = '', headers } = incoming
  const client = new NodeClient(incoming, outgoing)
  return { method, target: originForm(url), headers: headers as RequestHeaders, body: incoming, client }
}

/** Clients that take the agent for a proxy send a whole URL (RFC 9112 §3.2.2). */
function originForm(target: string): string {
  const url = target.startsWith('/') ? null : URL.parse(target)
  return url !== null && /^https?:$/.test(url.protocol) ? url.pathname + url.search : target
}

class NodeClient implements HttpClient {
  readonly #incoming: IncomingMessage
  readonly #outgoing: ServerResponse
  #disconnected: AbortController | undefined

  constructor(incoming: IncomingMessage, outgoing: ServerResponse) {
    this.#incoming = incoming
    this.#outgoing = outgoing
  }

  get address(): string | undefined {
    return this.#incoming.socket.remoteAddress
  }

  get closed(): boolean {
    return this.#outgoing.destroyed
  }

  get signal(): AbortSignal {
    if (this.#disconnected === undefined) {
      const disconnected = new AbortController()
      this.#disconnected = disconnected
      // Aborts with null: the default reason is an error with its own stack.
      this.onDisconnect(() => disconnected.abort(null))
    }
    return this.#disconnected.signal
  }

  onDisconnect(act: () => void): void {
    const outgoing = this.#outgoing
    const { socket, method } = this.#incoming
    const isRead = method === 'GET'
    outgoing.once('close', act)
    if (isRead) {
      socket.once('end', act)
      outgoing.once('close', () => socket.off('end', act))
    }
    if (outgoing.destroyed || (isRead && socket.readableEnded)) act()
  }
}

export function writeResponse(outgoing: ServerResponse, { status, headers, body, stream }: HttpResponse): void {
  if (status === clientClosedRequest) {
    outgoing.destroy()
    return
  }
  const fields = Object.entries(headers).flat()
  if (stream !== undefined) {
    outgoing.writeHead(status, fields)
    // The first chunk may be long in coming.
    outgoing.flushHeaders()
    // A failure midway closes the connection, which tells the client.
    pipeline(stream, outgoing, () => {})
    return
  }
  const length = typeof body === 'string' ? Buffer.byteLength(body) : body.length
  outgoing.writeHead(status, ['Content-Length', String(length), ...fields])
  outgoing.end(body)
}
