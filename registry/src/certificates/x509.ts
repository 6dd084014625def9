/** The layout of a certificate (RFC 5280, section 4). Node encodes the keys and makes the signature, but cannot create a certificate. */
import { createHash, type KeyObject, sign, X509Certificate } from 'node:crypto'
import { BadRequest } from '../errors.ts'
import { childrenOf, type DerElement, decode, encode, objectId, sequence, tags } from './der.ts'

/** The buffers are DER elements. */
interface CertificateFields {
  /** Hexadecimal digits. The first byte is from 0x01 to 0x7f. */
  serialNumber: string
  issuer: Buffer
  subject: Buffer
  notBefore: Date
  notAfter: Date
  publicKey: Buffer
  extensions: Buffer[]
}

const versionTag = 0xa0
const extensionsTag = 0xa3

/** @returns the certificate in PEM format */
export function signCertificate(fields: CertificateFields, key: KeyObject): string {
  const algorithm = signatureAlgorithm(key)
  const body = sequence(
    encode(versionTag, encode(tags.integer, [2])),
    encode(tags.integer, Buffer.from(fields.serialNumber, 'hex')),
    algorithm,
    fields.issuer,
    sequence(encodeTime(fields.notBefore), encodeTime(fields.notAfter)),
    fields.subject,
    fields.publicKey,
    encode(extensionsTag, sequence(...fields.extensions)),
  )
  const signature = encode(tags.bitString, [0], sign('sha256', body, key))
  return new X509Certificate(sequence(body, algorithm, signature)).toString()
}

/** Authorities made elsewhere have RSA keys, or other curves. */
function signatureAlgorithm(key: KeyObject): Buffer {
  const { asymmetricKeyType: type, asymmetricKeyDetails: { namedCurve = '' } = {} } = key
  if (type === 'rsa') return sequence(objectId('1.2.840.113549.1.1.11'), encode(tags.null))
  if (['prime256v1', 'secp384r1', 'secp521r1'].includes(namedCurve)) return sequence(objectId('1.2.840.10045.4.3.2'))
  throw new BadRequest(`the CA must have an RSA or elliptic curve key, got ${type} ${namedCurve}`.trim())
}

function encodeTime(date: Date): Buffer {
  const text = date.toISOString().replace(/[-T:]|\.\d+/g, '')
  return date.getUTCFullYear() < 2050 ? encode(tags.utcTime, text.slice(2)) : encode(tags.generalizedTime, text)
}

export const distinguishedName = (commonName: string): Buffer =>
  sequence(encode(tags.set, sequence(objectId('2.5.4.3'), encode(tags.utf8String, commonName))))

const extensionKinds = {
  subjectKeyId: { id: '2.5.29.14', isCritical: false },
  keyUsage: { id: '2.5.29.15', isCritical: true },
  alternativeNames: { id: '2.5.29.17', isCritical: false },
  basicConstraints: { id: '2.5.29.19', isCritical: true },
  nameConstraints: { id: '2.5.29.30', isCritical: true },
  authorityKeyId: { id: '2.5.29.35', isCritical: false },
  extendedKeyUsage: { id: '2.5.29.37', isCritical: false },
}
type ExtensionKind = keyof typeof extensionKinds

/** The tags of the kinds of `GeneralName`. */
export const nameTags = { dns: 0x82, uri: 0x86, address: 0x87 } as const

const derTrue = encode(tags.boolean, [0xff])

export function extension(kind: ExtensionKind, value: Buffer): Buffer {
  const { id, isCritical } = extensionKinds[kind]
  return sequence(objectId(id), ...(isCritical ? [derTrue] : []), encode(tags.octetString, value))
}

/** Permits digitalSignature, keyCertSign and cRLSign. A bit string begins with the number of its unused bits. */
export const authorityExtensions: readonly Buffer[] = [
  extension('basicConstraints', sequence(derTrue)),
  extension('keyUsage', encode(tags.bitString, [1, 0b1000_0110])),
]

/** Permits digitalSignature and keyEncipherment. */
export const leafExtensions: readonly Buffer[] = [
  extension('basicConstraints', sequence()),
  extension('keyUsage', encode(tags.bitString, [5, 0b1010_0000])),
]

const purposeIds = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' }

export const extendedKeyUsage = (purposes: readonly (keyof typeof purposeIds)[]): Buffer =>
  extension('extendedKeyUsage', sequence(...purposes.map((purpose) => objectId(purposeIds[purpose]))))

export const subjectKeyId = (id: Buffer): Buffer => extension('subjectKeyId', encode(tags.octetString, id))

export const authorityKeyId = (id: Buffer): Buffer => extension('authorityKeyId', sequence(encode(0x80, id)))

/** The first method of section 4.2.1.2. */
export function keyIdOf(publicKey: Buffer): Buffer {
  const [, bits] = childrenOf(decode(publicKey))
  return createHash('sha1').update(bits!.content.subarray(1)).digest()
}

/** The exact bytes of the subject, which verifiers compare with the issuer of other certificates. */
export const subjectOf = (certificate: X509Certificate): Buffer => fieldsOf(certificate)[4]!.bytes

export function extensionOf(certificate: X509Certificate, kind: ExtensionKind): DerElement | undefined {
  const [list] = childrenOf(fieldsOf(certificate).find(({ tag }) => tag === extensionsTag))
  const wanted = objectId(extensionKinds[kind].id)
  const found = childrenOf(list)
    .map(childrenOf)
    .find(([id]) => id?.bytes.equals(wanted))
  return found && decode(found.at(-1)!.content)
}

/** The fields after the optional version. */
const fieldsOf = ({ raw }: X509Certificate): DerElement[] =>
  childrenOf(childrenOf(decode(raw))[0]).filter(({ tag }) => tag !== versionTag)
