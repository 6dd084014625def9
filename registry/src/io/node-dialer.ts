/**
 * Outgoing connections for checks. Host names are resolved by `NameResolver`, TLS uses `SecureContexts`, and errors are worded
 * like those of Go's libraries.
 */
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { type ConnectionOptions, checkServerIdentity, connect as connectTls, type SecureContext } from 'node:tls'
import { SecureContexts } from './node-certificate-authorities.ts'
import { NameResolver } from './node-name-resolver.ts'
import { untrustedCodes } from './node-tls-errors.ts'

interface DialTlsOptions {
  skipVerify: boolean
  /** The name sent in SNI and required in the certificate; '' for the host's name. */
  serverName?: string | undefined
  /** The site's name if it differs from the host's: it is sent in SNI, and the certificate may be for either. */
  alias?: string | undefined
}

/** TLS settings of checks that present this agent's certificate and trust only its CAs (`enable_agent_tls_for_checks`). */
export interface CheckTls {
  context: SecureContext
  /** The name required in a service's certificate, unless its check sets one. */
  serverName: string
}

export class Dialer {
  readonly resolver: NameResolver
  readonly #trust = new SecureContexts()
  readonly #agentTls: () => CheckTls | undefined

  constructor(names = new NameResolver(), agentTls: () => CheckTls | undefined = () => undefined) {
    this.resolver = names
    this.#agentTls = agentTls
  }

  /** Options for `tls.connect` and `http2.connect`. */
  tls(host: string, { skipVerify, serverName = '', alias = '' }: DialTlsOptions): ConnectionOptions {
    const own = this.#agentTls()
    const name = serverName || own?.serverName
    const allowed = name !== undefined ? [name] : [...(alias === '' ? [] : [alias]), host]
    const named = allowed.find((each) => isIP(each) === 0)
    return {
      secureContext: own?.context ?? this.#trust.context(!skipVerify),
      rejectUnauthorized: !skipVerify,
      // SNI does not allow IP addresses.
      servername: named ?? '',
      checkServerIdentity: (_, certificate) => {
        const problems = allowed.map((each) => checkServerIdentity(each, certificate))
        return problems.includes(undefined) ? undefined : problems[0]
      },
    }
  }

  /**
   * Resolves when the connection is ready, including TLS and the verification of its certificate. @param tls undefined: plain
   * TCP
   */
  connect(host: string, port: number, signal: AbortSignal, tls?: DialTlsOptions): Promise<Socket> {
    const to = { host, port, lookup: this.resolver.lookup }
    const socket = tls === undefined ? connectTcp(to) : connectTls({ ...to, ...this.tls(host, tls) })
    const abandon = () => socket.destroy(signal.reason)
    signal.addEventListener('abort', abandon)
    socket.once('close', () => signal.removeEventListener('abort', abandon))
    return new Promise((resolve, reject) => {
      // This listener remains after connecting; errors are then reported by reading from the socket.
      socket.on('error', reject)
      // With TLS, nothing is sent before the server's certificate is verified.
      socket.once(tls === undefined ? 'connect' : 'secureConnect', () => resolve(socket))
      if (signal.aborted) abandon()
    })
  }
}

/** A connection error, worded as by Go's net package. @param url the target with its scheme */
export function dialError(error: unknown, url: string): string {
  // Connecting to a name with several addresses fails with one error for each; Go shows the first.
  const cause = error instanceof AggregateError ? error.errors[0] : error
  const { code, address, port, message, reason } = cause as NodeJS.ErrnoException & {
    address?: string
    port?: number
    /** OpenSSL's reason. Its full message contains a number that differs each time. */
    reason?: string
  }
  const at = address === undefined ? hostOf(url) : address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`
  if (code !== undefined && untrustedCodes.has(code)) {
    return "x509: certificate signed by unknown authority; the agent trusts this host's CAs and the CAs in SSL_CERT_FILE"
  }
  if (code?.startsWith('ERR_SSL_') && reason !== undefined) {
    return `tls: ${reason === 'wrong version number' ? 'first record does not look like a TLS handshake' : reason}`
  }
  switch (code) {
    case 'ECONNREFUSED':
      return `dial tcp ${at}: connect: connection refused`
    case 'ECONNRESET':
      return `read tcp ${at}: read: connection reset by peer`
    case 'EHOSTUNREACH':
      return `dial tcp ${at}: connect: no route to host`
    case 'ENETUNREACH':
      return `dial tcp ${at}: connect: network is unreachable`
    case 'ETIMEDOUT':
      return `dial tcp ${at}: i/o timeout`
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `dial tcp: ${message}`
    default:
      return reasonOf(cause)
  }
}

function hostOf(url: string): string {
  const parsed = URL.canParse(url) ? new URL(url) : undefined
  if (parsed === undefined) return url
  return parsed.port !== '' ? parsed.host : `${parsed.host}:${parsed.protocol === 'https:' ? 443 : 80}`
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
