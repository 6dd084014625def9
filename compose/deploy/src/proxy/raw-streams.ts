/** Passes on the requests that upgrade their connection. */
import type { IncomingMessage } from 'node:http'
import { addAbortSignal, type Duplex, type Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { Millis } from 'registry/model'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, messageOf, PluginError } from 'rollcall-core/model/errors'
import { type ProxyContext, splitPath, statusOf } from './call.ts'
import { watchBuilds } from './image-routes.ts'

/** A client gets this time to close its connection after the end of a command's output. */
const lingerTimeout: Millis = 5000

/** Attach, exec and BuildKit turn the connection into a raw stream. */
export async function hijack(
  context: ProxyContext,
  request: IncomingMessage,
  client: Duplex,
  head: Buffer,
): Promise<void> {
  client.on('error', () => {})
  try {
    const { route } = splitPath(request.url)
    const host = await hijackedHost(context, route)
    // A chunked body may have no end, so such a request cannot be repeated.
    if (/^\/exec\/[^/]+\/start$/.test(route) && request.headers['transfer-encoding'] === undefined)
      return await startExec(context, host, request, client, head)
    const engine = await sendHeaders(host, request, request.url ?? '/')
    if (client.destroyed) return void engine.destroy()
    // The end of the standard input closes only one direction.
    engine.on('error', () => client.destroy()).on('close', () => engine.readableEnded || client.destroy())
    const responses = route === '/grpc' ? engine.pipe(watchBuilds(context, host)) : engine
    responses.pipe(client).on('finish', () => client.destroy())
    client.on('close', () => engine.destroy())
    await copyBody(request, engine)
    engine.write(head)
    client.pipe(engine)
  } catch (error) {
    const body = JSON.stringify({ message: messageOf(error) })
    const headers = `Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}`
    client.end(`HTTP/1.1 ${statusOf(error)} Error\r\n${headers}\r\n\r\n${body}`)
  }
}

async function copyBody(request: IncomingMessage, engine: Duplex): Promise<void> {
  const isChunked = request.headers['transfer-encoding'] !== undefined
  for await (const chunk of request) {
    if (isChunked) engine.write(`${chunk.length.toString(16)}\r\n`)
    engine.write(chunk)
    if (isChunked) engine.write('\r\n')
  }
  if (isChunked) engine.write('0\r\n\r\n')
}

async function hijackedHost({ containers, hosts }: ProxyContext, route: string): Promise<Host> {
  const [, kind, reference = '', action] = route.split('/')
  if (kind === 'containers' && action === 'attach') return (await containers.find(reference)).host
  if (kind === 'exec') return containers.findExec(reference)
  if (kind === 'session' || kind === 'grpc') return hosts.primary()
  throw new PluginError(501, `Rollcall does not support a raw stream for ${route}`)
}

/**
 * Leaves the client's input unread until the command has started.
 * @param head what the client has sent after the headers
 */
async function startExec(
  { execs }: ProxyContext,
  host: Host,
  request: IncomingMessage,
  client: Duplex,
  head: Buffer,
): Promise<void> {
  const hangUp = new AbortController()
  client.on('close', () => hangUp.abort())
  if (client.destroyed) return
  const body = await buffer(request)
  client.unshift(head)
  const { engine, headers, output } = await execs.start(host, request.url ?? '/', hangUp.signal, async (path) => {
    const connection = addAbortSignal(hangUp.signal, await sendHeaders(host, request, path))
    connection.on('error', () => {}).write(body)
    const received = await readHeaders(connection)
    if (received === undefined) throw new HostUnreachable(host.name, 'the connection was closed')
    const mayBeRefusal = /^\S+ 101 /.test(`${received}`)
    return { engine: connection, headers: received, output: connection, mayBeRefusal }
  })
  client.write(headers)
  engine.on('close', () => output !== engine || engine.readableEnded || client.destroy())
  if (output.destroyed && !output.readableEnded) return void client.destroy()
  // A short command ends before the client sends its first input. Closing a connection with unread input would reset the connection.
  output.pipe(client).on('finish', () => {
    client.unpipe(engine).resume()
    engine.destroy()
    setTimeout(() => client.destroy(), lingerTimeout).unref()
  })
  if (output === engine) client.pipe(engine)
}

async function sendHeaders(host: Host, request: IncomingMessage, path: string): Promise<Duplex> {
  const acceptedPath = await host.engine.acceptedPath(path)
  const engine = await host.engine.connect()
  const headers = request.rawHeaders.map((word, at) => word + (at % 2 === 0 ? ': ' : '\r\n')).join('')
  engine.write(`${request.method} ${acceptedPath} HTTP/1.1\r\n${headers}\r\n`, 'latin1')
  return engine
}

/** Leaves the rest of the stream unread. @returns undefined if the stream ends first */
function readHeaders(stream: Readable): Promise<Buffer | undefined> {
  const { promise, resolve } = Promise.withResolvers<Buffer | undefined>()
  let bytes = Buffer.alloc(0)
  const read = (): void => {
    bytes = Buffer.concat([bytes, stream.read() ?? Buffer.alloc(0)])
    const end = bytes.indexOf('\r\n\r\n')
    const length = end < 0 ? undefined : end + 4
    if (length === undefined && stream.readable) return
    stream.off('readable', read).off('end', read).off('close', read)
    if (length !== undefined && length < bytes.length) stream.unshift(bytes.subarray(length))
    resolve(length === undefined ? undefined : bytes.subarray(0, length))
  }
  stream.on('readable', read).on('end', read).on('close', read)
  read()
  return promise
}
