/** A certificate authority with a folder of its own, which issues certificates as files, as an operator has them. */
import { createPrivateKey, createPublicKey } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type CertificateAuthority,
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../src/certificates/certificate-authority.ts'
import { credentialsOf, readIdentity, type TlsCredentials } from '../../src/io/node-tls-credentials.ts'
import type { RpcTlsSettings, TlsFiles, TlsSettings } from '../../src/io/tls-settings.ts'

const day = 86_400_000

export class CertificateFiles {
  readonly folder = mkdtempSync(join(tmpdir(), 'rollcall-certificates-'))
  readonly caFile = join(this.folder, 'ca.pem')
  readonly #authority: CertificateAuthority

  private constructor(authority: CertificateAuthority) {
    this.#authority = authority
    writeFileSync(this.caFile, authority.certificate)
  }

  static async create(): Promise<CertificateFiles> {
    return new CertificateFiles(await createCertificateAuthority({ days: 10, now: Date.now() }))
  }

  /** Another authority, which this one has signed. Its `caFile` has it alone. */
  async issuingAuthority(name: string): Promise<CertificateFiles> {
    const x509 = await import('./x509-library.ts')
    const privateKey = newPrivateKey()
    const algorithm = { name: 'ECDSA', namedCurve: 'P-256' }
    const certificate = await x509.X509CertificateGenerator.create({
      subject: `CN=${name}`,
      issuer: new x509.X509Certificate(this.#authority.certificate).subjectName,
      notBefore: new Date(Date.now() - day),
      publicKey: new x509.PublicKey(createPublicKey(privateKey).export({ type: 'spki', format: 'der' })),
      signingKey: createPrivateKey(this.#authority.privateKey).toCryptoKey(algorithm, false, ['sign']),
      extensions: [new x509.BasicConstraintsExtension(true, undefined, true)],
    })
    return new CertificateFiles({ certificate: `${certificate.toString('pem')}\n`, privateKey })
  }

  /** @param name also the name of the files @param issued how many days ago; each is valid for ten */
  async issue(
    name: string,
    issued = 0,
    usages: ('server' | 'client')[] = ['server', 'client'],
  ): Promise<{ certFile: string; keyFile: string }> {
    const key = newPrivateKey()
    const certificate = await issueCertificate(this.#authority, {
      key,
      commonName: name,
      dnsNames: [name, 'localhost'],
      addresses: ['127.0.0.1'],
      usages,
      days: 10,
      now: Date.now() - issued * day,
    })
    const files = { certFile: join(this.folder, `${name}.pem`), keyFile: join(this.folder, `${name}-key.pem`) }
    writeFileSync(files.certFile, certificate)
    writeFileSync(files.keyFile, key, { mode: 0o600 })
    return files
  }

  /** TLS settings with this authority and, if a name is given, a new certificate for it. */
  async settings(
    name: string | undefined,
    more: Partial<RpcTlsSettings & TlsFiles> = {},
  ): Promise<RpcTlsSettings & TlsFiles> {
    const pair = name === undefined ? { certFile: '', keyFile: '' } : await this.issue(name)
    return { ...plainSettings, caFile: this.caFile, ...pair, ...more }
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** Reads the credentials as an agent does. */
export function readCredentials<Settings extends TlsSettings & TlsFiles>(settings: Settings): TlsCredentials<Settings> {
  return credentialsOf(settings, readIdentity(settings))
}

const plainSettings: RpcTlsSettings & TlsFiles = {
  caFile: '',
  caPath: '',
  certFile: '',
  keyFile: '',
  minVersion: 'TLSv1.2',
  ciphers: '',
  verifyIncoming: false,
  verifyOutgoing: false,
  verifyServerHostname: false,
  handshakeTimeout: 5_000,
}
