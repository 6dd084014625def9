/**
 * Handles bytes that Node's parser rejects: a spelling that only lenient servers read is parsed again, all else is
 * refused with 400, 408 or 431, after the responses that are still due.
 */
import { type IncomingMessage, type Server, type ServerResponse, STATUS_CODES } from 'node:http'
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Millis } from '../../model.ts'
import { type ParseError, recoverableHead, reparsedSocket } from './lenient-request.ts'

/** The last request of a connection. */
export interface LatestRequest {
  incoming: IncomingMessage
  outgoing: ServerResponse
  /** The response that was still due when this request came. */
  previous: ServerResponse | undefined
}

interface ParseErrorOptions {
  latest: Pick<WeakMap<Duplex, LatestRequest>, 'get'>
  /** Gives a connection to the server's parser. */
  parse(socket: Socket): void
  /** How long an archive may pause while it is sent. */
  pauseMax: Millis
  /** Whether the request uploads an archive, which may take any time as long as more of it arrives. */
  bringsArchive(incoming: IncomingMessage): boolean
}

const requestTimeout = 'ERR_HTTP_REQUEST_TIMEOUT'

export function handleParseErrors(server: Server, options: ParseErrorOptions): void {
  const { latest, parse, pauseMax, bringsArchive } = options
  const refused = new WeakSet<Duplex>()
  server.on('clientError', (error: ParseError, socket) => {
    if (!socket.writable || error.code === 'ECONNRESET') {
      socket.destroy()
      return
    }
    // The parser may report more errors for the bytes that follow.
    if (refused.has(socket)) return
    const { incoming } = latest.get(socket) ?? {}
    if (error.code === requestTimeout && incoming?.complete === false && bringsArchive(incoming)) {
      // Reported once for each request.
      incoming.setTimeout(pauseMax, () => incoming.complete || refuse(error, socket))
      incoming.once('end', () => incoming.setTimeout(0))
      return
    }
    refused.add(socket)
    const due = responseDue(latest.get(socket))
    const head = recoverableHead(error)
    if (head !== undefined && socket instanceof Socket && due === undefined)
      parse(reparsedSocket(socket, head) as Socket)
    // A client would take the refusal for the response that is due, and believe that nothing was written.
    else if (due !== undefined) due.once('close', () => refuse(error, socket))
    else refuse(error, socket)
  })
}

/** The last response that is due for a request that came whole; only the latest request may be incomplete. */
function responseDue(latest: LatestRequest | undefined): ServerResponse | undefined {
  const last = latest?.incoming.complete === false ? latest.previous : latest?.outgoing
  return last === undefined || last.writableEnded || last.destroyed ? undefined : last
}

function refuse({ code }: NodeJS.ErrnoException, socket: Duplex): void {
  if (!socket.writable) return
  const status = code === 'HPE_HEADER_OVERFLOW' ? 431 : code === requestTimeout ? 408 : 400
  const message = `${status} ${STATUS_CODES[status]}`
  socket.end(
    `HTTP/1.1 ${message}\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: ${message.length}\r\nConnection: close\r\n\r\n${message}`,
  )
}
