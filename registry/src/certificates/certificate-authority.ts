/**
 * Makes certificate authorities and certificates, like `consul tls`: elliptic curve P-256, signed with SHA-256. Node makes the keys and
 * signatures, `x509.ts` the encoding. Keys and serial numbers are random by nature and come from Node's generator; the
 * time is an argument. Touches no file.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, randomBytes } from 'node:crypto'
import { BadRequest } from '../errors.ts'
import { parseIp } from '../lib/ip.ts'
import { parseCertificate } from './certificate-facts.ts'
import { encode, sequence } from './der.ts'
import { assertPermitted, nameConstraints } from './name-constraints.ts'
import * as x509 from './x509.ts'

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
  const privateKey = newPrivateKey()
  const key = createPrivateKey(privateKey)
  const serialNumber = newSerialNumber()
  const name = x509.distinguishedName(commonName || `Consul Agent CA ${BigInt(`0x${serialNumber}`)}`)
  const publicKey = publicKeyOf(key)
  const keyId = x509.keyIdOf(publicKey)
  const extensions = [...x509.authorityExtensions, x509.subjectKeyId(keyId), x509.authorityKeyId(keyId)]
  if (uri !== undefined) extensions.push(x509.extension('alternativeNames', sequence(encode(x509.nameTags.uri, uri))))
  if (permittedDomains.length > 0) extensions.push(nameConstraints(permittedDomains))
  const fields = { serialNumber, subject: name, issuer: name, ...validity(days, now), publicKey, extensions }
  return { certificate: x509.signCertificate(fields, key), privateKey }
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
  const issuer = parseCertificate(authority.certificate)
  assertPermitted(issuer, dnsNames)
  const publicKey = publicKeyOf(ownerKey(request.key))
  const names = sequence(
    ...dnsNames.map((name) => encode(x509.nameTags.dns, name)),
    ...addresses.map((address) => encode(x509.nameTags.address, address)),
  )
  const extensions = [
    ...x509.leafExtensions,
    x509.subjectKeyId(x509.keyIdOf(publicKey)),
    x509.extension('alternativeNames', names),
  ]
  if (usages.length > 0) extensions.push(x509.extendedKeyUsage(usages))
  // Verifiers find the authority by the identifier that it has itself; programs compute it in different ways.
  const issuerKeyId = x509.extensionOf(issuer, 'subjectKeyId')
  if (issuerKeyId !== undefined) extensions.push(x509.authorityKeyId(issuerKeyId.content))
  const fields = {
    serialNumber: newSerialNumber(),
    subject: x509.distinguishedName(commonName),
    issuer: x509.subjectOf(issuer),
    ...validity(days, now),
    publicKey,
    extensions,
  }
  return x509.signCertificate(fields, key)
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

function assertDnsName(name: string): void {
  if (!/^(\*\.)?[a-z0-9_-]{1,63}(\.[a-z0-9_-]{1,63})*$/i.test(name) || name.length > 253) {
    throw new BadRequest(`expected a DNS name, such as consul.example.com, received "${name}"`)
  }
}

function validAddress(text: string): number[] {
  const address = parseIp(text)
  if (address === undefined) throw new BadRequest(`expected an IP address, received "${text}"`)
  return address
}
