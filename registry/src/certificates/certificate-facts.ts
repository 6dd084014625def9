/** Reads certificates in PEM format, with Node's own parser: cheap enough for the start of an agent. */

import { X509Certificate } from 'node:crypto'
import { BadRequest } from '../errors.ts'
import { certificatesIn } from './pem.ts'

export interface CertificateFacts {
  /** The common name; '' if the certificate has none. */
  subject: string
  /** The common name of the authority. */
  issuer: string
  /** Names and addresses that a server with this certificate may have. */
  dnsNames: string[]
  addresses: string[]
  uris: string[]
  /** The serial number in upper-case hex. */
  serialNumber: string
  /** The start of the validity, in milliseconds since 1970. */
  notBefore: number
  notAfter: number
  isAuthority: boolean
  /** SHA-256 of the certificate: 64 hexadecimal digits. */
  fingerprint: string
}

/** @param source PEM text, or the bytes of a certificate. @throws BadRequest if there is none, or the first one is damaged */
export function certificateFacts(source: string | Uint8Array): CertificateFacts {
  const certificate = parseCertificate(source)
  const names = alternativeNames(certificate.subjectAltName ?? '')
  const ofKind = (kind: string) => names.filter((name) => name.kind === kind).map(({ value }) => value)
  return {
    subject: commonName(certificate.subject),
    issuer: commonName(certificate.issuer),
    dnsNames: ofKind('DNS'),
    addresses: ofKind('IP Address'),
    uris: ofKind('URI'),
    serialNumber: certificate.serialNumber,
    notBefore: certificate.validFromDate.getTime(),
    notAfter: certificate.validToDate.getTime(),
    isAuthority: certificate.ca,
    fingerprint: certificate.fingerprint256.replaceAll(':', '').toLowerCase(),
  }
}

/** The first certificate of the text. */
export function parseCertificate(source: string | Uint8Array): X509Certificate {
  const [block] = typeof source === 'string' ? certificatesIn(source) : [source]
  if (block === undefined) throw new BadRequest('expected a certificate in PEM format (-----BEGIN CERTIFICATE-----)')
  try {
    return new X509Certificate(block)
  } catch (error) {
    throw new BadRequest(`the certificate is damaged: ${(error as Error).message}`, { cause: error })
  }
}

/** Node writes one attribute a line: `CN=server.dc1.consul`. */
const commonName = (subject: string | undefined) => /^CN=(.*)$/m.exec(subject ?? '')?.[1] ?? ''

/** Parses `DNS:a.example, IP Address:10.0.0.1`. Node writes a value as a JSON text if it has a comma or a quotation mark. */
function alternativeNames(text: string): { kind: string; value: string }[] {
  return [...text.matchAll(/([^:,]+):("(?:[^"\\]|\\.)*"|[^,]*)(?:, |$)/g)].map(([, kind = '', value = '']) => ({
    kind,
    value: value.startsWith('"') ? (JSON.parse(value) as string) : value,
  }))
}
