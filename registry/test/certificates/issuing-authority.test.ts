/** Trust in an authority that another one has signed, without that other one: as Vault and companies hand out certificates. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { assertMentions } from '../../../test/mentions.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { SingleNode } from '../api/single-node.ts'
import { typed } from '../processes/typed.ts'
import { CertificateFiles, readCredentials } from './certificate-files.ts'

describe('an issuing authority that is trusted alone', () => {
  let root: CertificateFiles
  let issuing: CertificateFiles
  let sibling: CertificateFiles
  let listening: HttpListener
  const open = async (verifyIncoming: boolean) => {
    const credentials = readCredentials(await issuing.settings('server.dc1.consul', { verifyIncoming }))
    listening = await serve(new SingleNode().dispatcher, { host: '127.0.0.1', port: 0, tls: () => credentials })
    return `https://127.0.0.1:${listening.port}`
  }
  before(async () => {
    root = await CertificateFiles.create()
    issuing = await root.issuingAuthority('issuing')
    sibling = await root.issuingAuthority('sibling')
  })
  afterEach(() => listening.close())
  after(() => {
    for (const files of [root, issuing, sibling]) files.remove()
  })

  it('counts for commands, and no other one of the same root does', async () => {
    const address = await open(false)
    const put = ({ caFile }: CertificateFiles) => typed(['kv', 'put', `-ca-file=${caFile}`, 'a', 'b'], address)
    assert.deepEqual(await put(issuing), { code: 0, output: 'Success! Data written to: a\n' })
    assert.match((await put(sibling)).output, /signed by unknown authority/)
  })

  it('counts for the clients of HTTPS, which need a certificate for clients', async () => {
    const address = await open(true)
    const put = async (from: CertificateFiles, usages?: ['server']) => {
      const { certFile, keyFile } = await from.issue('client.dc1.consul', 0, usages)
      const flags = [`-ca-file=${issuing.caFile}`, `-client-cert=${certFile}`, `-client-key=${keyFile}`]
      return (await typed(['kv', 'put', ...flags, 'a', 'b'], address)).output
    }
    assert.match(await put(issuing), /^Success/)
    const foreign = await put(sibling)
    assertMentions(foreign, 'verify_incoming_https')
    assert.doesNotMatch(foreign, /x509:/)
    assert.match(await put(issuing, ['server']), /incompatible key usage/)
  })

  it('counts for checks as SSL_CERT_FILE', async () => {
    const address = await open(false)
    const source = (name: string) => JSON.stringify(join(import.meta.dirname, '../../src/io', name))
    const program = join(issuing.folder, 'check.mjs')
    writeFileSync(
      program,
      `import { Dialer } from ${source('node-dialer.ts')}
      const dialed = new Dialer().connect('127.0.0.1', ${new URL(address).port}, AbortSignal.timeout(60000), { skipVerify: false })
      console.log(await dialed.then((socket) => socket.destroy() && 'trusted', (error) => error.code))`,
    )
    const env = { ...process.env, SSL_CERT_FILE: issuing.caFile }
    assert.equal((await promisify(execFile)(process.execPath, [program], { env })).stdout, 'trusted\n')
  })
})
