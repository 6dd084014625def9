/**
 * The listener under the HTTP API: sockets, limits, and an orderly end. A new connection begins in the fast lane, which reads
 * plain GETs and PUTs itself; at the first other request Node's parser takes it over.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, Server as NetServer, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Log } from '../../io/io.ts'
import type { TlsCredentials } from '../../io/node-tls-credentials.ts'
import type { Millis } from '../../model.ts'
import { transactionLimit } from '../body.ts'
import type { Dispatcher } from '../dispatcher.ts'
import type { Mount } from '../mount.ts'
import { mountResponse } from '../mount.ts'
import { type HttpResponse, text } from '../response.ts'
import type { ConnectionLimit } from './connection-limit.ts'
import { FastLane } from './fast-lane.ts'
import { httpsAcceptor } from './https-acceptor.ts'
import { lingerBeforeClosing } from './lingering-close.ts'
import { type NodeListener, nodeRequest, writeResponse } from './node-request.ts'
import { handleParseErrors, type LatestRequest } from './parse-errors.ts'
import { StalledResponses } from './stalled-responses.ts'
import { type ClientCheck, Strangers } from './strangers.ts'

export interface HttpListener {
  host: string
  /** The port that was bound, also when 0 was asked for. */
  port: number
  /**
   * Accepts no more connections. Requests that arrive on open ones in the next moment are answered, each as the last of
   * its connection; then idle connections close, and a little later the rest. Resolves when every socket is closed.
   */
  close(): Promise<void>
}

export interface ServeOptions {
  /** An IPv4 or IPv6 address (without brackets), a host name, or the absolute path of a Unix socket. */
  host: string
  /** The port; without effect for a Unix socket. */
  port: number
  /** The option that chose the port, for the error when it is taken. */
  flag?: string
  log?: Log
  /** The limit of connections per client; absent: no limit. */
  connections?: ConnectionLimit
  /** Absent: every source is served. Without effect for a Unix socket. */
  clients?: ClientCheck | undefined
  /** Size limit of the request line and headers. Must be above 4096, which the fast lane reads without this check. */
  headBytesMax?: number | undefined
  /** Timeouts for clients that send slowly. */
  timeouts?: Timeouts
  web?: Mount | undefined
  /** The current TLS credentials; with this option, clients must speak TLS. */
  tls?: () => TlsCredentials | undefined
}

interface Timeouts {
  /** Timeout from the connection, or from the first byte of the next request, to the end of the headers. */
  headers: Millis
  /** Timeout for the whole request, with its body. Waiting for a response is not limited here. */
  request: Millis
  /** The interval at which the timeouts are checked. */
  every: Millis
}

const timeoutsDefault: Timeouts = { headers: 20_000, request: 60_000, every: 10_000 }
/** Default size limit of the request line and headers, as in Go's server. */
const headBytesDefault = 1024 * 1024
/** Grace period for idle connections on closing: a client may have sent a request already. */
const idleGrace: Millis = 100
/** Turns of the event loop in which a closing listener still accepts connections, if any wait. */
const lastTurns = 100
/** Grace period for responses that are under way when the listener closes. */
const responseGrace: Millis = 1_000
/** Idle timeout of connections. Clients keep pools: closing early would race with their next request. */
const keepAliveMillis = 120_000

/** @throws Error that names the address, the port and the option when it cannot listen */
export async function serve(dispatcher: Dispatcher, options: ServeOptions): Promise<HttpListener> {
  const { log, connections, timeouts = timeoutsDefault } = options
  const latest = new WeakMap<Duplex, LatestRequest>()
  let isClosing = false
  const respond = responder(dispatcher, options.web, () => isClosing)
  const server = createServer(
    {
      maxHeaderSize: options.headBytesMax ?? headBytesDefault,
      // `responder` refuses requests without a Host header, with a message and a length.
      requireHostHeader: false,
      headersTimeout: timeouts.headers,
      requestTimeout: timeouts.request,
      connectionsCheckingInterval: timeouts.every,
      keepAliveTimeout: keepAliveMillis,
    },
    (incoming, outgoing) => {
      // Pipelined requests are handled one after the other: a read sees the write before it (RFC 9112 §9.3.2).
      const { socket } = incoming
      const last = latest.get(socket)?.outgoing
      const previous = last === undefined || last.writableEnded ? undefined : last
      latest.set(socket, { incoming, outgoing, previous })
      if (previous === undefined) respond(incoming, outgoing)
      else previous.once('close', () => void (outgoing.destroyed || socket.destroyed || respond(incoming, outgoing)))
    },
  )
  // A half-closed connection may still want its response: `nc -N`, and some proxies. Node closes it at once without this
  // option, which its types do not know.
  Object.assign(server, { httpAllowHalfOpen: true })
  const parse = nodeParser(server, latest)
  const stalled = new StalledResponses(timeouts.request, timeouts.every)
  const fastLane = new FastLane({
    dispatch: (request) => dispatcher.dispatchHot(request),
    parse: (socket) => {
      stalled.watch(socket)
      parse(socket)
    },
    timeouts: { ...timeouts, keepAlive: keepAliveMillis, write: timeouts.request },
  })
  const clients = options.host.startsWith('/') ? undefined : options.clients
  const strangers = clients && new Strangers(dispatcher, clients)
  const take = (socket: Socket, isRelayed = false) => {
    if (strangers?.take(socket, isRelayed) !== true) fastLane.take(socket)
  }
  const secure = options.tls && httpsAcceptor(options.tls, take, log)
  server.on('connection', (socket) => {
    if (connections !== undefined && !isAdmitted(connections, socket)) return
    if (secure === undefined) take(socket)
    else secure.accept(socket)
  })
  const bringsArchive = ({ method = '', url = '' }: IncomingMessage) =>
    dispatcher.routeOf(url)?.verbs.get(method)?.hasArchive === true
  handleParseErrors(server, { latest, parse, pauseMax: timeouts.request, bringsArchive })
  handleExpectations(server, transactionLimit(dispatcher.context.settings).bytes, bringsArchive)
  await listen(server, options)
  // After errors such as running out of file descriptors, open connections are still served.
  server.on('error', (error) => log?.('error', 'http', `accept failed: ${error.message}`))
  const bound = server.address() as AddressInfo | string
  return {
    ...(typeof bound === 'string' ? { host: bound, port: 0 } : { host: bound.address, port: bound.port }),
    close: () =>
      closeServer(server, fastLane, () => {
        isClosing = true
        stalled.close()
        strangers?.close()
        secure?.closePending()
      }),
  }
}

/** Dispatches a request from Node's parser, and writes the response. @param isClosing it is the connection's last */
function responder(
  dispatcher: Dispatcher,
  web: Mount | undefined,
  isClosing: () => boolean,
): (incoming: IncomingMessage, outgoing: ServerResponse) => void {
  const respond = (outgoing: ServerResponse, response: HttpResponse) => {
    if (isClosing()) outgoing.shouldKeepAlive = false
    writeResponse(outgoing, response)
  }
  const { log } = dispatcher.context.services
  let page: Promise<NodeListener> | undefined
  const respondWithPage = (mount: Mount, incoming: IncomingMessage, outgoing: ServerResponse) => {
    // The page reads the host as it was sent. Hono would make a URL of it, and refuse ports that Consul takes.
    incoming.headers.host = 'localhost'
    // Hono's modules, and the web's Request and Response that they need, take megabytes.
    page ??= import('./page-listener.ts').then(({ pageListener }) => pageListener(mount, log, isClosing))
    page.then(
      (listen) => listen(incoming, outgoing),
      // Another release may have been installed in the place of this one, which still runs.
      ({ message }: Error) => {
        page = undefined
        log('error', 'http', `could not load part of the agent's code; restart the agent: ${message}`)
        writeResponse(outgoing, lastText(500, "Could not load part of the agent's code. Restart the agent."))
      },
    )
  }
  return (incoming, outgoing) => {
    const { host } = incoming.headers
    if (incoming.httpVersion === '1.1' && host === undefined)
      return writeResponse(outgoing, lastText(400, '400 Bad Request: missing required Host header'))
    const request = nodeRequest(incoming, outgoing)
    if (!request.target.startsWith('/') || !isHost(host ?? ''))
      return respond(outgoing, lastText(400, '400 Bad Request'))
    const ofPage = web && mountResponse(web, request)
    const response =
      ofPage === undefined || dispatcher.routeOf(request.target) !== undefined ? dispatcher.dispatch(request) : ofPage
    if (response === 'mounted') respondWithPage(web as Mount, incoming, outgoing)
    else if (response instanceof Promise) void response.then((settled) => respond(outgoing, settled))
    else respond(outgoing, response)
  }
}

const lastText = (status: number, message: string) => text(status, message, { Connection: 'close' })

/** A name or an address, perhaps with a port. */
function isHost(host: string): boolean {
  return /^[\w.:[\]-]*$/.test(host) || URL.parse(`http://${host}`)?.hostname === host.replace(/:\d+$/, '').toLowerCase()
}

/**
 * The server's listener for new connections, removed from it so that the fast lane comes first. The documentation of
 * the event `connection` allows to emit it for a connection at any time.
 */
function nodeParser(server: Server, latest: WeakMap<Duplex, LatestRequest>): (socket: Socket) => void {
  const [parse] = server.listeners('connection')
  server.removeAllListeners('connection')
  return (socket) => {
    lingerBeforeClosing(socket, () => latest.get(socket)?.incoming)
    parse?.call(server, socket)
  }
}

/** False if the client has too many connections; this one is closed then. */
function isAdmitted(connections: ConnectionLimit, socket: Socket): boolean {
  const address = socket.remoteAddress
  // The socket is closed already.
  if (address === undefined) return true
  if (connections.open(address)) {
    socket.once('close', () => connections.close(address))
    return true
  }
  socket.on('error', () => {})
  socket.resetAndDestroy()
  return false
}

/** `Expect: 100-continue`: a client need not send a body that would be refused. A snapshot has limits of its own. */
function handleExpectations(
  server: Server,
  bodyMax: number,
  bringsArchive: (incoming: IncomingMessage) => boolean,
): void {
  server.on('checkContinue', (incoming: IncomingMessage, outgoing: ServerResponse) => {
    const announced = Number(incoming.headers['content-length'] ?? 0)
    if (announced <= bodyMax || bringsArchive(incoming)) outgoing.writeContinue()
    server.emit('request', incoming, outgoing)
  })
  server.on('checkExpectation', (_incoming: IncomingMessage, outgoing: ServerResponse) => {
    outgoing.writeHead(417, { 'Content-Length': '0', Connection: 'close' }).end()
  })
}

/** @param onClosing called when no more connections are accepted */
async function closeServer(server: Server, fastLane: FastLane, onClosing: () => void): Promise<void> {
  await acceptWaiting(server)
  const since = performance.now()
  const closeSome = () => {
    if (performance.now() - since < responseGrace) {
      server.closeIdleConnections()
      fastLane.closeIdle()
    } else {
      server.closeAllConnections()
      fastLane.closeAll()
    }
  }
  // `setImmediate` lets requests that have already arrived be read first.
  const closing = setInterval(() => setImmediate(closeSome), idleGrace)
  // `close` of the HTTP server would end idle connections at once.
  const closed = new Promise<void>((resolve) => NetServer.prototype.close.call(server, () => resolve()))
  // From now on each response is the last of its connection. Earlier its client would connect again, and be reset.
  onClosing()
  fastLane.close()
  await closed
  clearInterval(closing)
  // Ends the server's other timers.
  server.close()
}

/** Node accepts one connection in each turn of the event loop, and those that still wait when a port closes are reset. */
async function acceptWaiting(server: Server): Promise<void> {
  let accepted = 0
  const count = () => accepted++
  server.on('connection', count)
  for (let turn = 0, before = -1; turn < lastTurns && (turn < 2 || accepted > before); turn++) {
    before = accepted
    await new Promise((next) => setImmediate(next))
  }
  server.off('connection', count)
}

function listen(server: Server, { host, port, flag = '-http-port' }: ServeOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(cannotListen(error, host, port, flag)))
    if (host.startsWith('/')) server.listen(host, resolve)
    else server.listen(port, host, resolve)
  })
}

function cannotListen(error: NodeJS.ErrnoException, host: string, port: number, flag: string): Error {
  if (host.startsWith('/')) {
    return new Error(
      `cannot listen on the socket ${host}: ${error.message}; choose a different path with addresses.http`,
      {
        cause: error,
      },
    )
  }
  const address = `${host.includes(':') ? `[${host}]` : host}:${port}`
  switch (error.code) {
    case 'EADDRINUSE':
      return new Error(
        `cannot listen on ${address}: the port is already in use; stop the process that uses it, or choose a different port with ${flag}`,
        {
          cause: error,
        },
      )
    case 'EACCES':
      return new Error(
        `cannot listen on ${address}: ports below 1024 require root privileges; choose a different port with ${flag}`,
        {
          cause: error,
        },
      )
    case 'EADDRNOTAVAIL':
      return new Error(
        `cannot listen on ${address}: this host does not have that address; choose a local address with -client`,
        {
          cause: error,
        },
      )
    default:
      return new Error(`cannot listen on ${address}: ${error.message}`, { cause: error })
  }
}
