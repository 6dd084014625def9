/**
 * Makes certificate authorities and certificates, like `consul tls`: elliptic curve P-256, signed with SHA-256. Node makes the keys and
 * signatures, `x509-library.ts` the encoding. Keys and serial numbers are random by nature and come from Node's generator; the
 * time is an argument. Touches no file.
 */
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  type webcrypto,
} from 'node:crypto'
import { BadRequest } from '../errors.ts'
import { canonicalIp } from '../lib/ip.ts'
import { parseCertificate } from './certificate-facts.ts'
import { assertPermitted, nameConstraints } from './name-constraints.ts'
import type { Extension, X509Certificate } from './x509-library.ts'

/** An authority's certificate and private key, both in PEM format. */
export interface CertificateAuthority {
  certificate: string
  privateKey: string
}

interface AuthorityRequest {
  /** Default: `Consul Agent CA` and the serial number. */
  commonName?: string
  /** The validity in days from `now`; at least 1. */
  days: number
  /** The current time, in milliseconds since 1970. */
  now: number
  /** The authority may sign only for these domains and names below them. None: for all names. */
  permittedDomains?: readonly string[]
  /** The SPIFFE id of the cluster, as newer Consuls write it. */
  uri?: string
}

export interface CertificateRequest {
  /** The key of the certificate's owner in PEM format. The public part is enough. */
  key: string
  commonName: string
  dnsNames: readonly string[]
  addresses: readonly string[]
  /** The extended key usages; empty: unrestricted, as for Consul's `-cli`. */
  usages: readonly ('server' | 'client')[]
  days: number
  now: number
}

const day = 86_400_000
/** Clocks of hosts differ. A certificate is valid from a little earlier, so that it can be used at once everywhere. */
const clockTolerance = 5 * 60_000

/** A new key in PEM format, as `consul tls` writes it. */
export function newPrivateKey(): string {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }) as string
}

export async function createCertificateAuthority(request: AuthorityRequest): Promise<CertificateAuthority> {
  const { commonName, days, now, permittedDomains = [], uri } = request
  for (const domain of permittedDomains) assertDnsName(domain)
  const x509 = await import('./x509-library.ts')
  const privateKey = newPrivateKey()
  const key = createPrivateKey(privateKey)
  const serialNumber = newSerialNumber()
  const name = commonNameOf(x509, commonName || `Consul Agent CA ${BigInt(`0x${serialNumber}`)}`)
  const publicKey = publicKeyOf(key)
  const { KeyUsageFlags: usage } = x509
  const { keyId } = await x509.SubjectKeyIdentifierExtension.create(new x509.PublicKey(publicKey))
  const extensions: Extension[] = [
    new x509.BasicConstraintsExtension(true, undefined, true),
    new x509.KeyUsagesExtension(usage.keyCertSign | usage.cRLSign | usage.digitalSignature, true),
    new x509.SubjectKeyIdentifierExtension(keyId),
    new x509.AuthorityKeyIdentifierExtension(keyId),
  ]
  if (uri !== undefined) extensions.push(new x509.SubjectAlternativeNameExtension([{ type: 'url', value: uri }]))
  if (permittedDomains.length > 0) extensions.push(nameConstraints(x509, permittedDomains))
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber,
    subject: name,
    issuer: name,
    ...validity(days, now),
    publicKey: new x509.PublicKey(publicKey),
    signingKey: signingKey(key),
    extensions,
  })
  return { certificate: pem(certificate), privateKey }
}

/**
 * @returns the certificate in PEM format
 * @throws BadRequest that says what is wrong with the authority, or which name it may not sign for
 */
export async function issueCertificate(authority: CertificateAuthority, request: CertificateRequest): Promise<string> {
  const { commonName, dnsNames, usages, days, now } = request
  for (const name of dnsNames) assertDnsName(name)
  const addresses = request.addresses.map(validAddress)
  const key = authorityKey(authority, now)
  const x509 = await import('./x509-library.ts')
  const issuer = new x509.X509Certificate(parseCertificate(authority.certificate).raw)
  assertPermitted(x509, issuer, dnsNames)
  const publicKey = new x509.PublicKey(publicKeyOf(ownerKey(request.key)))
  const { KeyUsageFlags: usage, ExtendedKeyUsage } = x509
  const extensions: Extension[] = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(usage.digitalSignature | usage.keyEncipherment, true),
    await x509.SubjectKeyIdentifierExtension.create(publicKey),
    new x509.SubjectAlternativeNameExtension([
      ...dnsNames.map((value) => ({ type: 'dns' as const, value })),
      ...addresses.map((value) => ({ type: 'ip' as const, value })),
    ]),
  ]
  if (usages.length > 0) {
    const purposes = { server: ExtendedKeyUsage.serverAuth, client: ExtendedKeyUsage.clientAuth }
    extensions.push(new x509.ExtendedKeyUsageExtension(usages.map((purpose) => purposes[purpose])))
  }
  // Verifiers find the authority by the identifier that it has itself; programs compute it in different ways.
  const issuerKeyId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId
  if (issuerKeyId !== undefined) extensions.push(new x509.AuthorityKeyIdentifierExtension(issuerKeyId))
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: newSerialNumber(),
    subject: commonNameOf(x509, commonName),
    issuer: issuer.subjectName,
    ...validity(days, now),
    publicKey,
    signingKey: signingKey(key),
    extensions,
  })
  return pem(certificate)
}

function ownerKey(key: string): KeyObject {
  try {
    return createPublicKey(key)
  } catch (error) {
    throw new BadRequest("the new certificate's key must be in PEM format, without a passphrase", {
      cause: error,
    })
  }
}

/** @throws BadRequest if the two do not belong together, or cannot sign */
function authorityKey({ certificate: text, privateKey }: CertificateAuthority, now: number): KeyObject {
  const certificate = parseCertificate(text)
  let key: KeyObject
  try {
    key = createPrivateKey(privateKey)
  } catch (error) {
    throw new BadRequest('the private key must be in PEM format, without a passphrase', { cause: error })
  }
  if (!certificate.checkPrivateKey(key)) {
    throw new BadRequest('the private key does not match the CA certificate')
  }
  if (!certificate.ca)
    throw new BadRequest('the certificate is not a CA certificate, so it cannot sign other certificates')
  if (certificate.validToDate.getTime() <= now) {
    throw new BadRequest(`the CA certificate expired at ${certificate.validToDate.toISOString()}`)
  }
  return key
}

/** 16 random bytes. The first bit is 0: a serial number is positive, and its text has the same digits everywhere. */
function newSerialNumber(): string {
  const bytes = randomBytes(16)
  bytes[0] = ((bytes[0] as number) & 0x7f) | 0x40
  return bytes.toString('hex')
}

function validity(days: number, now: number): { notBefore: Date; notAfter: Date } {
  if (!Number.isInteger(days) || days < 1 || days > maxDays) {
    throw new BadRequest(`expected a number of days from 1 to ${maxDays}, received ${days}`)
  }
  return { notBefore: new Date(now - clockTolerance), notAfter: new Date(now + days * day) }
}

/** The longest validity: a hundred years. Dates in certificates end in the year 9999. */
const maxDays = 36_500

const publicKeyOf = (key: KeyObject): Buffer =>
  (key.type === 'private' ? createPublicKey(key) : key).export({ type: 'spki', format: 'der' })

/** Authorities made elsewhere have RSA keys, or other curves. */
function signingKey(key: KeyObject): webcrypto.CryptoKey {
  const curves: Record<string, string> = { prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521' }
  const { asymmetricKeyType: type, asymmetricKeyDetails: { namedCurve = '' } = {} } = key
  const curve = curves[namedCurve]
  if (type === 'rsa') return key.toCryptoKey({ name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }, false, ['sign'])
  if (type === 'ec' && curve !== undefined) {
    return key.toCryptoKey({ name: 'ECDSA', namedCurve: curve }, false, ['sign'])
  }
  throw new BadRequest(`the CA must have an RSA or elliptic curve key, got ${type} ${namedCurve}`.trim())
}

/** In this form the library does not interpret escapes in the text. */
const commonNameOf = (x509: typeof import('./x509-library.ts'), text: string) =>
  new x509.Name([{ CN: [{ utf8String: text }] }])

const pem = (certificate: X509Certificate) => `${certificate.toString('pem').trim()}\n`

function assertDnsName(name: string): void {
  if (!/^(\*\.)?[a-z0-9_-]{1,63}(\.[a-z0-9_-]{1,63})*$/i.test(name) || name.length > 253) {
    throw new BadRequest(`expected a DNS name, such as consul.example.com, received "${name}"`)
  }
}

function validAddress(text: string): string {
  const address = canonicalIp(text)
  if (address === undefined) throw new BadRequest(`expected an IP address, received "${text}"`)
  return address
}
