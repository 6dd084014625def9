/**
 * TLS under the HTTP API. After the handshake a connection is like any other, so everything that holds for HTTP holds here. HTTP/2
 * is not offered: clients take HTTP/1.1, and its fast lane answers several times as many requests.
 */
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import type { Log } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import { clientOf, refuseConnection, TlsAcceptor } from '../../io/node-tls-acceptor.ts'
import type { TlsCredentials } from '../../io/node-tls-credentials.ts'
import { tlsFailure, untrustedCodes } from '../../io/node-tls-errors.ts'

/**
 * What compose/image/join-files.mjs sends before the bytes of a client: the line of the PROXY protocol for an unknown source. The line
 * only lowers trust, so anybody may send it.
 */
const relayPreface = 'PROXY UNKNOWN\r\n'

/** @param take gets each connection whose client may speak */
export function httpsAcceptor(
  credentials: () => TlsCredentials | undefined,
  take: (socket: Socket, isRelayed: boolean) => void,
  log: Log = () => {},
): TlsAcceptor {
  const throttle = new LogThrottle(log)
  const warn = (from: string, problem: string) => {
    const message = `rejected a client because verify_incoming_https is set: ${problem}`
    throttle.warn(`${problem} ${from.replace(/:\d+$/, '')}`, performance.now(), 'http', message, { from })
  }
  /** The relayed connections by client address, because the socket is another object after the handshake. */
  const relayed = new Set<string>()
  const acceptRelayed = (socket: Socket, rest: Buffer, acceptor: TlsAcceptor) => {
    const client = clientOf(socket)
    relayed.add(client)
    socket.once('close', () => relayed.delete(client))
    acceptor.accept(socket)
    if (rest.length > 0) socket.emit('data', rest)
  }
  const acceptor: TlsAcceptor = new TlsAcceptor({
    credentials,
    // A browser would ask its user for a certificate.
    requestCertificate: false,
    // As in Consul: programs recognize `tls: certificate required`.
    alertWithoutCertificate: true,
    protocols: ['http/1.1'],
    onSecure: (socket, { settings }) => {
      if (!settings.verifyIncoming || socket.authorized) return take(socket, relayed.has(clientOf(socket)))
      const problem = certificateError(socket)
      warn(clientOf(socket), problem)
      refuseClient(socket, problem)
    },
    onPlain: (socket, first) => {
      if (first.toString('latin1', 0, relayPreface.length) === relayPreface && !relayed.has(clientOf(socket)))
        return acceptRelayed(socket, first.subarray(relayPreface.length), acceptor)
      // The answer of Go's server to plain HTTP.
      const answer = 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n'
      refuseConnection(socket, /^[A-Z]+(?: |$)/.test(first.toString('latin1', 0, 8)) ? answer : '')
    },
    onFailed: (from, error) => {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') return warn(from, 'no client certificate was sent')
      const fields = { from, error: tlsFailure(error) ?? error.message }
      log('debug', 'http', 'TLS handshake failed', fields)
    },
  })
  return acceptor
}

/** Refuses with a message: no alert can be sent after the handshake, and the client would see a broken connection. */
function refuseClient(socket: TLSSocket, problem: string): void {
  const body = `${problem}; this agent requires a valid client certificate (verify_incoming_https)\n`
  const head = ['HTTP/1.1 400 Bad Request', 'Content-Type: text/plain; charset=utf-8', `Content-Length: ${body.length}`]
  refuseConnection(socket, `${head.join('\r\n')}\r\nConnection: close\r\n\r\n${body}`)
}

function certificateError(socket: TLSSocket): string {
  const code = String(socket.authorizationError)
  const reason = untrustedCodes.has(code) ? undefined : tlsFailure({ code, message: code })
  return `the client certificate is not ${reason === undefined ? 'signed by a trusted CA' : `valid (${reason})`}`
}
