import assert from 'node:assert/strict'
import { createPrivateKey } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { CertificateFiles } from '../../test/certificates/certificate-files.ts'
import { savedForms } from '../../test/certificates/saved-forms.ts'
import { BadRequest } from '../errors.ts'
import { credentialsOf, readIdentity } from './node-tls-credentials.ts'
import type { TlsFiles } from './tls-settings.ts'

describe('certificate files', () => {
  let files: CertificateFiles
  let settings: TlsFiles
  before(async () => {
    files = await CertificateFiles.create()
    settings = await files.settings('server.dc1.consul')
  })
  after(() => files.remove())

  /** The text that Consul has in such a message stays literal; the snapshot pins the rest. */
  const refuses = (more: Partial<TlsFiles>, reason: RegExp) =>
    assert.throws(
      () => readIdentity({ ...settings, ...more }),
      (error) => {
        assert.ok(error instanceof BadRequest)
        assert.match(error.message, reason)
        return matchSnapshot(error.message.replaceAll(files.folder, 'FOLDER'))
      },
    )

  it('are refused in the words of Consul, without a byte of a key', async () => {
    const { keyFile, certFile, caFile } = settings
    const other = await files.issue('other.example')
    refuses({ caFile: '/x' }, /^Error loading from \/x: open \/x: no such file or directory$/)
    refuses({ caFile: keyFile }, /^Couldn't parse PEM of \S+-key.pem: .*-----BEGIN CERTIFICATE-----/)
    refuses({ caFile: '', caPath: '/x' }, /^Error loading from \/x: no such file or directory$/)
    refuses({ certFile: '/x' }, /^Failed to load cert\/key pair: open \/x: no such file or directory$/)
    refuses({ keyFile: '/y' }, /^Failed to load cert\/key pair: open \/y: no such file or directory$/)
    refuses({ keyFile: other.keyFile }, /^Failed to load cert\/key pair: tls: private key does not match public key /)
    refuses({ certFile: keyFile, keyFile: certFile }, /but did find a private key; PEM inputs may have been switched/)
    refuses({ keyFile: caFile }, /found a certificate; PEM inputs may have been switched/)
    const damaged = join(files.folder, 'damaged.pem')
    writeFileSync(damaged, readFileSync(caFile, 'latin1').replace(/\n.{20}/, '\nAAAAAAAAAAAAAAAAAAAA'))
    refuses({ caFile: damaged }, /^Couldn't parse PEM of \S+damaged\.pem: /)
    refuses({ certFile: damaged }, /^Failed to load cert\/key pair: /)
    writeFileSync(damaged, readFileSync(keyFile, 'latin1').replace(/\n.{20}/, '\nAAAAAAAAAAAAAAAAAAAA'))
    refuses({ keyFile: damaged }, /^Failed to load cert\/key pair: tls: failed to parse private key: /)
  })

  it('of authorities may be a folder, which is read where there is no ca_file', () => {
    const folder = join(files.folder, 'authorities')
    mkdirSync(join(folder, 'more'), { recursive: true })
    refuses({ caFile: '', caPath: folder }, /^Error loading from CAPath: no CAs found in /)
    writeFileSync(join(folder, 'more', 'ca.crt'), readFileSync(files.caFile))
    const { authorities } = readIdentity({ ...settings, caFile: '', caPath: folder })
    assert.equal(authorities, readFileSync(files.caFile, 'utf8').trim())
  })

  it('are read however they were saved', () => {
    const clean = readIdentity(settings)
    for (const [form, save] of Object.entries(savedForms)) {
      const [caFile = '', certFile = '', keyFile = ''] = [clean.authorities, clean.certificate, clean.key].map(
        (pem, at) => {
          writeFileSync(join(files.folder, `saved-${at}`), save(pem))
          return join(files.folder, `saved-${at}`)
        },
      )
      assert.deepEqual(readIdentity({ ...settings, caFile, certFile, keyFile }), clean, form)
    }
  })

  it('may be joined without a line end', () => {
    const { certificate, authorities } = readIdentity(settings)
    const certFile = join(files.folder, 'chain.pem')
    writeFileSync(certFile, certificate.trim() + authorities)
    const chain = {
      ...settings,
      certFile,
      minVersion: 'TLSv1.2',
      ciphers: '',
      verifyIncoming: true,
      handshakeTimeout: 1,
    } as const
    assert.ok(credentialsOf(chain, readIdentity(chain)).hasCertificate)
  })

  it('with an encrypted key are refused for that', () => {
    const keyFile = join(files.folder, 'encrypted.pem')
    for (const type of ['pkcs8', 'sec1'] as const) {
      const key = createPrivateKey(readFileSync(settings.keyFile))
      writeFileSync(keyFile, key.export({ type, format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' }))
      refuses({ keyFile }, /openssl pkey/)
    }
  })
})
