/**
 * Accepts TLS on connections that a plain listener has taken. The first byte says whether a client speaks TLS, so one port can
 * serve both, and a client that does not gets an answer it understands. The credentials are asked for at each connection: after
 * a reload new connections use new ones, and the others go on.
 */
import type { Socket } from 'node:net'
import { createServer, type SecureContext, type Server, type TLSSocket } from 'node:tls'
import type { Millis } from '../model.ts'
import { addressText } from './address.ts'
import type { TlsCredentials } from './node-tls-credentials.ts'
import type { TlsSettings } from './tls-settings.ts'

interface TlsAcceptorOptions<Settings extends TlsSettings> {
  /** Undefined, or without a certificate: TLS is not spoken here at present. */
  credentials(): TlsCredentials<Settings> | undefined
  /** Request a certificate even from clients that need none. */
  requestCertificate: boolean
  /** With `verifyIncoming`, a client that sends no certificate gets TLS's alert, and `onFailed` is called in place of `onSecure`. */
  alertWithoutCertificate?: boolean
  /** Protocols offered with ALPN. */
  protocols?: string[]
  /** After the handshake. `socket.authorized`: the client has a certificate of our authorities. */
  onSecure(socket: TLSSocket, credentials: TlsCredentials<Settings>): void
  /** The client speaks something else; these are its first bytes. */
  onPlain(socket: Socket, first: Buffer): void
  /** Logs a failure; the connection is closed. @param from the client's address */
  onFailed(from: string, reason: Error): void
}

const refusalGrace: Millis = 1_000

/** The content type of a handshake record (RFC 8446 §5.1). */
const handshakeByte = 0x16

export class TlsAcceptor<Settings extends TlsSettings = TlsSettings> {
  readonly #options: TlsAcceptorOptions<Settings>
  /** Connections that are silent or in their handshake, by client address: after the handshake the socket is another object. */
  readonly #pending = new Map<string, Socket>()
  /** The TLS server for the current credentials. It never listens. */
  #server: { server: Server; credentials: TlsCredentials<Settings> } | undefined

  constructor(options: TlsAcceptorOptions<Settings>) {
    this.#options = options
  }

  accept(socket: Socket): void {
    const { credentials, onPlain, onFailed } = this.#options
    const timeout = credentials()?.settings.handshakeTimeout ?? 0
    const client = clientOf(socket)
    this.#pending.set(client, socket)
    socket.once('close', () => {
      // Closing silently is the usual answer of a client that rejects our certificate. One that sent nothing was a probe.
      if (this.#pending.delete(client) && socket.bytesRead > 0) {
        onFailed(client, new Error("the client closed the connection; it may not trust this agent's certificate"))
      }
    })
    socket.on('error', ignore)
    const giveUp = () => {
      this.#pending.delete(client)
      onFailed(client, new Error(`nothing was received within ${timeout} ms`))
      socket.destroy()
    }
    socket.setTimeout(timeout, giveUp)
    socket.once('data', (first: Buffer) => {
      socket.setTimeout(0)
      socket.off('timeout', giveUp)
      if (first[0] !== handshakeByte) {
        this.#pending.delete(client)
        socket.off('error', ignore)
        onPlain(socket, first)
        return
      }
      const present = credentials()
      if (present?.hasCertificate !== true) {
        this.#pending.delete(client)
        onFailed(client, new Error('tls: no certificates configured'))
        // The alert `unrecognized_name`, as Go's servers without a certificate send it.
        refuseConnection(socket, Buffer.from([0x15, 3, 1, 0, 2, 2, 112]))
        return
      }
      // The handshake reads the first bytes again.
      socket.pause()
      socket.unshift(first)
      this.#serverFor(present).emit('connection', socket)
    })
  }

  /** Closes connections that have not finished their handshake. */
  closePending(): void {
    const sockets = [...this.#pending.values()]
    this.#pending.clear()
    for (const socket of sockets) socket.destroy()
  }

  #serverFor(credentials: TlsCredentials<Settings>): Server {
    if (this.#server?.credentials === credentials) return this.#server.server
    const { requestCertificate, alertWithoutCertificate = false, protocols = [], onSecure, onFailed } = this.#options
    const { verifyIncoming, handshakeTimeout } = credentials.settings
    const rejectUnauthorized = verifyIncoming && alertWithoutCertificate
    const server = createServer({
      ...credentials.options,
      requestCert: verifyIncoming || requestCertificate,
      rejectUnauthorized,
      handshakeTimeout,
      ...(protocols.length > 0 ? { ALPNProtocols: protocols } : {}),
    })
    trustIssuingAuthorities(server)
    if (rejectUnauthorized) passOnBadCertificates(server)
    server.on('secureConnection', (socket) => {
      this.#pending.delete(clientOf(socket))
      onSecure(socket, credentials)
    })
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      // Closed by the client, which `accept` reports.
      if (error.code === 'ECONNRESET') return
      const client = clientOf(socket)
      this.#pending.delete(client)
      onFailed(client, error)
      socket.destroy()
    })
    this.#server = { server, credentials }
    return server
  }
}

/**
 * As `secureContextOf` does. A server of Node ignores `allowPartialTrustChain`, and takes a ready context only for clients that send a
 * name (SNI), so the flag is set on the context that it has made.
 */
function trustIssuingAuthorities(server: Server): void {
  const { _sharedCreds: made } = server as Server & { _sharedCreds?: SecureContext }
  made?.context.setAllowPartialTrustChain?.()
}

/**
 * With `rejectUnauthorized`, Node sends the alert for a missing certificate, but closes the connection silently for a bad one. This
 * leaves bad ones to `onSecure`, which refuses with a reason. `keylog` is the one event that has the socket during its handshake.
 */
function passOnBadCertificates(server: Server): void {
  server.on('keylog', (_, socket) => Object.assign(socket, { _rejectUnauthorized: false }))
}

/**
 * Says why a connection is refused, and closes it. Input is read for a moment longer: closing with bytes unread resets the
 * connection, and the client would not see the reason.
 */
export function refuseConnection(socket: Socket, reason: string | Uint8Array): void {
  socket.on('error', ignore)
  socket.setTimeout(refusalGrace, () => socket.destroy())
  socket.end(reason)
  socket.resume()
}

export function clientOf({ remoteAddress: host, remotePort: port }: Socket): string {
  return host === undefined || port === undefined ? '' : addressText({ host, port })
}

function ignore(): void {}
