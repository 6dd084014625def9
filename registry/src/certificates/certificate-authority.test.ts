import assert from 'node:assert/strict'
import { createPrivateKey, generateKeyPairSync, KeyObject, type webcrypto, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer, type SecureContextOptions } from 'node:tls'
import { matchSnapshot } from '../../../test/snapshot.ts'
import * as library from '../../test/certificates/x509-library.ts'
import {
  type CertificateAuthority,
  type CertificateRequest,
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from './certificate-authority.ts'
import { certificateFacts } from './certificate-facts.ts'
import { childrenOf, decode } from './der.ts'

const day = 86_400_000
const { subtle } = globalThis.crypto

describe('a certificate authority', () => {
  const now = Date.now()
  let authority: CertificateAuthority
  before(async () => {
    authority = await createCertificateAuthority({ days: 10, now })
  })

  const request = (given: Partial<CertificateRequest> = {}): CertificateRequest => ({
    key: newPrivateKey(),
    commonName: 'server.dc1.consul',
    dnsNames: ['server.dc1.consul', 'localhost'],
    addresses: ['127.0.0.1', '::1'],
    usages: ['server', 'client'],
    days: 3,
    now,
    ...given,
  })

  it('has facts, which are the same each time they are read', () => {
    const facts = certificateFacts(authority.certificate)
    assert.equal(facts.subject, `Consul Agent CA ${BigInt(`0x${facts.serialNumber}`)}`)
    assert.equal(facts.issuer, facts.subject)
    assert.equal(facts.isAuthority, true)
    assert.equal(facts.notAfter, Math.floor((now + 10 * day) / 1000) * 1000)
    assert.match(facts.fingerprint, /^[0-9a-f]{64}$/)
    assert.deepEqual(certificateFacts(`Comment\n${authority.certificate}${authority.certificate}`), facts)
  })

  it('issues certificates with names, addresses and an end', async () => {
    const facts = certificateFacts(await issueCertificate(authority, request()))
    assert.deepEqual(facts, {
      subject: 'server.dc1.consul',
      issuer: certificateFacts(authority.certificate).subject,
      dnsNames: ['server.dc1.consul', 'localhost'],
      addresses: ['127.0.0.1', '0:0:0:0:0:0:0:1'],
      uris: [],
      serialNumber: facts.serialNumber,
      notBefore: Math.floor((now - 300_000) / 1000) * 1000,
      notAfter: Math.floor((now + 3 * day) / 1000) * 1000,
      isAuthority: false,
      fingerprint: facts.fingerprint,
    })
  })

  it('issues one for the public part of a key, which is all that another host has to send', async () => {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const key = publicKey.export({ type: 'spki', format: 'pem' }) as string
    const certificate = new X509Certificate(await issueCertificate(authority, request({ key })))
    assert.equal(certificate.checkPrivateKey(privateKey), true)
  })

  /** The client's verdict on a server, when both have certificates and verify each other. */
  async function handshake(server: SecureContextOptions, client: SecureContextOptions, servername: string) {
    const listener = createServer({ ...server, requestCert: true, rejectUnauthorized: true }, (socket) =>
      socket.end('ok'),
    ).on('tlsClientError', () => {})
    await once(listener.listen(0, '127.0.0.1'), 'listening')
    const { port } = listener.address() as AddressInfo
    try {
      const socket = connect({ port, host: '127.0.0.1', servername, ...client })
      return String((await once(socket, 'data'))[0])
    } catch (error) {
      return (error as NodeJS.ErrnoException).code
    } finally {
      listener.close()
    }
  }

  it('is trusted by TLS, for the names in the certificate and no others', async () => {
    const pair = async (from: CertificateAuthority) => {
      const key = newPrivateKey()
      return { key, cert: await issueCertificate(from, request({ key })), ca: authority.certificate }
    }
    const [one, two] = [await pair(authority), await pair(authority)]
    assert.equal(await handshake(one, two, 'server.dc1.consul'), 'ok')
    assert.equal(await handshake(one, two, 'server.dc2.consul'), 'ERR_TLS_CERT_ALTNAME_INVALID')
    const foreign = await pair(await createCertificateAuthority({ days: 1, now }))
    assert.equal(await handshake(foreign, two, 'server.dc1.consul'), 'UNABLE_TO_VERIFY_LEAF_SIGNATURE')
  })

  it('with name constraints signs for these domains alone, and clients refuse all others, too', async () => {
    const limited = await createCertificateAuthority({ days: 10, now, permittedDomains: ['consul', 'localhost'] })
    const key = newPrivateKey()
    const cert = await issueCertificate(limited, request({ key }))
    const ca = limited.certificate
    assert.equal(await handshake({ key, cert, ca }, { key, cert, ca }, 'server.dc1.consul'), 'ok')
    await assert.rejects(
      issueCertificate(limited, request({ dnsNames: ['server.dc1.consul', 'notconsul'] })),
      matchSnapshot,
    )
  })

  it('writes keys as Consul does', () => {
    const subject = new X509Certificate(authority.certificate)
    assert.equal(subject.checkPrivateKey(createPrivateKey(authority.privateKey)), true)
    assert.match(authority.privateKey, /^-----BEGIN EC PRIVATE KEY-----\n/)
  })

  it('may have been made elsewhere, with an RSA key or another curve', async () => {
    for (const algorithm of [
      { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', modulusLength: 2048, publicExponent: new Uint8Array([1, 0, 1]) },
      { name: 'ECDSA', namedCurve: 'P-384' },
    ]) {
      const keys = (await subtle.generateKey(algorithm, true, ['sign', 'verify'])) as webcrypto.CryptoKeyPair
      const made = await library.X509CertificateGenerator.createSelfSigned({
        name: 'CN=Elsewhere, O="A, B", C=NO',
        keys,
        signingAlgorithm: { name: algorithm.name, hash: 'SHA-256' },
        extensions: [new library.BasicConstraintsExtension(true, undefined, true)],
      })
      const privateKey = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }) as string
      const elsewhere = { certificate: made.toString('pem'), privateKey }
      const issued = new X509Certificate(await issueCertificate(elsewhere, request()))
      assert.equal(issued.checkIssued(new X509Certificate(elsewhere.certificate)), true)
      assert.equal(issued.verify(KeyObject.from(keys.publicKey)), true)
    }
  })

  /** Compares all signed bytes with the library's encoding. */
  async function assertEncoding(
    pem: string,
    by: CertificateAuthority,
    name: string,
    days: number,
    extensions: library.Extension[],
  ) {
    const actual = new library.X509Certificate(pem)
    const expected = await library.X509CertificateGenerator.create({
      serialNumber: actual.serialNumber,
      subject: new library.Name([{ CN: [{ utf8String: name }] }]),
      issuer: new library.X509Certificate(by.certificate).subjectName,
      notBefore: new Date(now - 300_000),
      notAfter: new Date(now + days * day),
      publicKey: actual.publicKey,
      signingKey: createPrivateKey(by.privateKey).toCryptoKey({ name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign']),
      extensions,
    })
    const signedBytes = ({ rawData }: library.X509Certificate) => childrenOf(decode(Buffer.from(rawData)))[0]!.bytes
    assert.equal(signedBytes(actual).toString('hex'), signedBytes(expected).toString('hex'))
  }

  function constraints(list: 'permittedSubtrees' | 'excludedSubtrees', ...names: Partial<library.GeneralName>[]) {
    const subtrees = names.map((name) => new library.GeneralSubtree({ base: new library.GeneralName(name) }))
    const value = new library.NameConstraints({ [list]: new library.GeneralSubtrees(subtrees) })
    return new library.Extension(library.id_ce_nameConstraints, true, library.AsnConvert.serialize(value))
  }

  it('encodes the same bytes as another implementation, also with long names and after the year 2049', async () => {
    const { KeyUsageFlags: usage, ExtendedKeyUsage: purpose } = library
    const keyIdOf = (pem: string) =>
      library.SubjectKeyIdentifierExtension.create(new library.X509Certificate(pem).publicKey)
    const uri = 'spiffe://cluster.consul'
    for (const [index, commonName] of [
      'Zoë, "A+B"',
      ...[127, 128, 255, 256].map((size) => 'n'.repeat(size)),
    ].entries()) {
      const days = 1 + index * 9000
      const ca = await createCertificateAuthority({ commonName, days, now, uri, permittedDomains: ['consul'] })
      const keyId = await keyIdOf(ca.certificate)
      await assertEncoding(ca.certificate, ca, commonName, days, [
        new library.BasicConstraintsExtension(true, undefined, true),
        new library.KeyUsagesExtension(usage.keyCertSign | usage.cRLSign | usage.digitalSignature, true),
        keyId,
        new library.AuthorityKeyIdentifierExtension(keyId.keyId),
        new library.SubjectAlternativeNameExtension([{ type: 'url', value: uri }]),
        constraints('permittedSubtrees', { dNSName: 'consul' }),
      ])
      const addresses = ['::ffff:10.0.0.1', 'fd00::1']
      const leaf = await issueCertificate(ca, request({ commonName, days, dnsNames: ['*.consul'], addresses }))
      await assertEncoding(leaf, ca, commonName, days, [
        new library.BasicConstraintsExtension(false, undefined, true),
        new library.KeyUsagesExtension(usage.digitalSignature | usage.keyEncipherment, true),
        await keyIdOf(leaf),
        new library.SubjectAlternativeNameExtension([
          { type: 'dns', value: '*.consul' },
          { type: 'ip', value: '10.0.0.1' },
          { type: 'ip', value: 'fd00::1' },
        ]),
        new library.ExtendedKeyUsageExtension([purpose.serverAuth, purpose.clientAuth]),
        new library.AuthorityKeyIdentifierExtension(keyId.keyId),
      ])
    }
  })

  it('obeys the excluded domains of an authority that was made elsewhere', async () => {
    const keys = await subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-521' }, true, ['sign', 'verify'])
    const made = await library.X509CertificateGenerator.createSelfSigned({
      name: 'CN=Elsewhere',
      keys,
      extensions: [
        new library.BasicConstraintsExtension(true, undefined, true),
        constraints('excludedSubtrees', { rfc822Name: 'consul' }, { dNSName: 'example.com' }),
      ],
    })
    const privateKey = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }) as string
    const elsewhere = { certificate: made.toString('pem'), privateKey }
    await issueCertificate(elsewhere, request())
    await assert.rejects(issueCertificate(elsewhere, request({ dnsNames: ['a.example.com'] })), /a\.example\.com/)
  })

  it('says what is wrong with a request', async () => {
    const refused = (given: Partial<CertificateRequest>, by = authority) =>
      assert.rejects(issueCertificate(by, request(given)), ({ name, message }: Error) => {
        assert.equal(name, 'BadRequest')
        return matchSnapshot(message.replace(/\d{4}-[\d\-T:.]+Z/, 'TIME'))
      })
    await refused({ dnsNames: ['a b'] })
    await refused({ addresses: ['10.0.0.256'] })
    await refused({ days: 0 })
    await refused({ days: 1.5 })
    await refused({ now: now + 11 * day })
    await refused({ key: 'x' })
    const other = newPrivateKey()
    await refused({}, { ...authority, privateKey: other })
    await refused({}, { ...authority, privateKey: 'x' })
    await refused({}, { ...authority, certificate: 'x' })
    const leaf = await issueCertificate(authority, request({ key: other }))
    await refused({}, { certificate: leaf, privateKey: other })
  })
})
