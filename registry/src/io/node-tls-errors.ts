/** Failures of TLS in the words of Go's libraries, which Consul's users search for. */
import { certificateFacts } from '../certificates/certificate-facts.ts'
import { canonicalIp } from '../lib/ip.ts'

/** Error codes for a certificate that no trusted authority has signed. */
export const untrustedCodes: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])

/** A TLS error in Go's words; undefined for any other error. */
export function tlsFailure(error: unknown): string | undefined {
  const {
    code = '',
    reason,
    host,
    cert,
  } = error as NodeJS.ErrnoException & {
    /** OpenSSL's reason. The whole message has a number that differs each time. */
    reason?: string
    host?: string
    cert?: { raw: Uint8Array }
  }
  if (untrustedCodes.has(code)) return 'x509: certificate signed by unknown authority'
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    return 'x509: certificate has expired or is not yet valid'
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID' && cert !== undefined) {
    return `x509: certificate ${validFor(host ?? '', cert.raw)} ${host}`
  }
  if (code === 'INVALID_PURPOSE') {
    return 'x509: certificate specifies an incompatible key usage; a client needs clientAuth, a server needs serverAuth, and an agent needs both'
  }
  if (code === 'ERR_TLS_HANDSHAKE_TIMEOUT') return 'tls: handshake timed out'
  if (!code.startsWith('ERR_SSL_')) return certificateCodes.test(code) ? `x509: ${(error as Error).message}` : undefined
  if (reason === 'wrong version number' || reason === 'http request') {
    return 'tls: first record does not look like a TLS handshake'
  }
  // Such as `tlsv1 unrecognized name`, `sslv3 alert bad certificate`.
  const isAlert = (error as Error).message.includes('SSL alert number')
  return isAlert ? `remote error: tls: ${reason?.replace(/^\w+ (?:alert )?/, '')}` : `tls: ${reason ?? code}`
}

/** Other reasons for which OpenSSL refuses a certificate. */
const certificateCodes = /^(?:INVALID_|CERT_|HOSTNAME_MISMATCH|PATH_LENGTH_EXCEEDED|UNABLE_TO_)/

/** Addresses are looked for among the addresses alone, and names among the names. */
function validFor(host: string, certificate: Uint8Array): string {
  const { dnsNames, addresses } = certificateFacts(certificate)
  const names = canonicalIp(host) === undefined ? dnsNames : addresses
  return names.length === 0
    ? 'is not valid for any names, but wanted to match'
    : `is valid for ${names.join(', ')}, not`
}
