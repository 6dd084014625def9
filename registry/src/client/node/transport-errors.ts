/**
 * Says why an agent could not be reached, in the words of Consul's command line, which users and scripts know. The
 * remedy follows after a semicolon.
 */
import { certificateFacts } from '../../certificates/certificate-facts.ts'
import { tlsFailure, untrustedCodes } from '../../io/node-tls-errors.ts'
import { canonicalIp } from '../../lib/ip.ts'

/** The new error has no `cause`: the client would report that instead. */
export function asGoMessage(error: Error, url: URL, socketPath: string | undefined): Error {
  // A name with several addresses gives an error for each.
  const first = error instanceof AggregateError ? (error.errors[0] as Error) : error
  const text =
    connectionFailure(first, url, socketPath) ??
    (url.protocol === 'https:' ? secureConnectionFailure(first) : undefined)
  return text === undefined ? error : new Error(text)
}

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connect: connection refused',
  EHOSTUNREACH: 'connect: no route to host',
  ENETUNREACH: 'connect: network is unreachable',
  ENOENT: 'connect: no such file or directory',
  EACCES: 'connect: permission denied',
  ETIMEDOUT: 'i/o timeout',
}

function connectionFailure(error: Error, { hostname, host, port }: URL, socketPath?: string): string | undefined {
  const { code = '', address, port: tried } = error as NodeJS.ErrnoException & { address?: string; port?: number }
  const at = socketPath ?? (address === undefined ? host : `${address}:${tried ?? port}`)
  if (reasons[code] !== undefined) return `dial ${socketPath === undefined ? 'tcp' : 'unix'} ${at}: ${reasons[code]}`
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return `dial tcp: lookup ${hostname}: no such host`
  return undefined
}

const clientCertificate =
  'if the agent verifies clients, provide a certificate signed by its CA with -client-cert and -client-key, or CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY'

function secureConnectionFailure(error: Error): string | undefined {
  const { code = '' } = error as NodeJS.ErrnoException
  const [, alert] = /:(?:ssl\/tls|sslv3|tlsv1\d?) alert ([^:]+):/.exec(error.message) ?? []
  if (alert !== undefined) {
    const remedy = /certificate|handshake|unknown ca|access denied/.test(alert) ? `; ${clientCertificate}` : ''
    return `remote error: tls: ${alert}${remedy}`
  }
  if (code === 'EPROTO') {
    return 'http: server gave HTTP response to HTTPS client; that port does not use TLS, so use an http:// address'
  }
  // An agent that refuses the certificate may close the connection without a word.
  if (code === 'ECONNRESET' || code === 'EPIPE') return `EOF: the agent closed the connection; ${clientCertificate}`
  const message = tlsFailure(error)
  if (untrustedCodes.has(code)) return `${message}; specify the CA to trust with -ca-file or CONSUL_CACERT`
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return `${message}; ${nameRemedies(error as WrongName)}`
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    const now = new Date().toISOString().replace(/\.\d+/, '')
    const remedy = code === 'CERT_HAS_EXPIRED' ? "renew the agent's certificate" : 'check the clock on this host'
    return `${message}: current time ${now}; ${remedy}`
  }
  return message
}

/** Node's error for a certificate that does not have the name of the address. */
interface WrongName extends Error {
  host: string
  cert: { raw: Uint8Array }
}

/** The name that was asked for may be the right one or not. */
function nameRemedies({ host, cert }: WrongName): string {
  const [name] = certificateFacts(cert.raw).dnsNames
  const other = name === undefined ? '' : `use -tls-server-name=${name} to accept that name, or `
  const option = canonicalIp(host) === undefined ? 'additional-dnsname' : 'additional-ipaddress'
  return `${other}run "registry tls cert create -${option}=${host}" to create a certificate for this address`
}
