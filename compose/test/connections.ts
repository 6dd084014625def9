/** Connects the plugin's `Engine` to a server of this process. Calls cost a fraction of HTTP on loopback, and their order is reproducible. */
import { once } from 'node:events'
import type { IncomingMessage, Server } from 'node:http'
import net from 'node:net'
import { duplexPair, PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Engine } from 'rollcall-core/engine/engine'

export type EngineRequest = Parameters<Engine['open']>[0]

export async function dial(port: number): Promise<net.Socket> {
  const socket = net.connect({ host: '127.0.0.1', port, allowHalfOpen: true })
  await once(socket, 'connect')
  return socket
}

const listenings = new WeakMap<Server, Promise<unknown>>()

/** The first call opens a port on loopback. */
export async function portOf(server: Server): Promise<number> {
  if (!listenings.has(server)) listenings.set(server, once(server.listen(0, '127.0.0.1'), 'listening'))
  await listenings.get(server)
  return (server.address() as net.AddressInfo).port
}

/** A raw connection without a socket. */
export function connectInMemory(server: Server): Awaited<ReturnType<Engine['connect']>> {
  const [near, far] = duplexPair()
  near.on('close', () => far.destroy())
  far.on('close', () => near.destroy())
  server.emit('connection', far)
  return near
}

/** Sends a request to the server's listeners, with those parts of Node's request and response that the proxy uses. */
export async function requestInMemory(
  server: Server,
  { method, path, headers, body }: EngineRequest,
): Promise<IncomingMessage> {
  const json = body instanceof Readable ? await text(body) : (JSON.stringify(body) ?? '')
  const request = Object.assign(streamOf(json), {
    method,
    url: path,
    headers: { ...headers, 'content-length': json.length },
  })
  return new Promise((resolve) => {
    const response: PassThrough = Object.assign(new PassThrough(), {
      flushHeaders() {},
      setHeader() {
        Object.assign(response, { statusCode: 200, headers: {}, headersSent: true })
        resolve(response as never)
        return response
      },
      writeHead(statusCode: number, headers: object) {
        resolve(Object.assign(response, { statusCode, headers, headersSent: true }) as never)
        return response
      },
    })
    server.emit('request', request, response)
  })
}

export const streamOf = (text: string): Readable => new TextStream(text)

/** Iterates without the machinery of streams, which would be most of a request's cost. */
class TextStream extends Readable {
  readonly #text: string

  constructor(text: string) {
    super()
    this.#text = text
  }

  override _read(): void {
    this.push(this.#text)
    this.push(null)
  }

  override async *[Symbol.asyncIterator](): AsyncGenerator<string, undefined> {
    yield this.#text
  }
}
