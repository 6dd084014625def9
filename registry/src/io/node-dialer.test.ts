import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { CertificateFiles, readCredentials } from '../../test/certificates/certificate-files.ts'
import { Dialer } from './node-dialer.ts'

describe('checks of servers with TLS', () => {
  const certificates = join(import.meta.dirname, '../../test/certificates')
  const empty = mkdtempSync(join(tmpdir(), 'rollcall-'))
  after(() => rmSync(empty, { recursive: true }))

  const outcomesWith = (authority: string): Record<string, string> => {
    const { NODE_EXTRA_CA_CERTS: _, NODE_OPTIONS: __, ...rest } = process.env
    const env = { ...rest, SSL_CERT_DIR: empty, SSL_CERT_FILE: authority }
    return JSON.parse(execFileSync(process.execPath, [join(certificates, 'checks.ts')], { env, encoding: 'utf8' }))
  }

  it('trust the CAs of the machine, and verify the configured name', () => {
    const outcomes = outcomesWith(join(certificates, 'authority.pem'))
    const is = (status: string) => Object.keys(outcomes).filter((what) => outcomes[what]!.startsWith(`${status}:`))
    assert.deepEqual(is('passing'), [
      'http',
      'http by address',
      'http, old TLS',
      'http, any name',
      'http, its name',
      'http, its name as Host',
      'http, its site as Host',
      'tcp',
      'ping',
      'ping without TLS',
    ])
    for (const what of ['http, another name', 'tcp, another name', 'ping, another name', 'grpc']) {
      assert.match(outcomes[what]!, /^critical: .*does not match certificate's altnames/)
    }
    assert.equal(outcomes['tcp without TLS there'], 'critical: tls: first record does not look like a TLS handshake')
    assert.equal(outcomes['ping of HTTP/1'], 'critical: HTTP2 ping failed: tls: tlsv1 alert no application protocol')
  })

  it('report an unknown CA, and how to add it', () => {
    const { http, tcp, 'http, any name': any } = outcomesWith('/dev/null')
    const reason = 'x509: certificate signed by unknown authority'
    assertMentions(tcp, `critical: ${reason}`, 'SSL_CERT_FILE')
    assert.equal(http, tcp!.replace(reason, `Get "https://localhost:PORT/": ${reason}`))
    matchSnapshot(tcp)
    assert.match(any!, /^passing/)
  })

  it('present the certificate of the agent, and trust its authorities alone, if they are told to', async () => {
    const files = await CertificateFiles.create()
    const service = readCredentials(await files.settings('web.example', { verifyIncoming: true }))
    const server = createServer({ ...service.options, requestCert: true }, (socket) => socket.end('fine'))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    const { context } = readCredentials(await files.settings('node1'))
    const dialed = async (serverName: string, named?: string) => {
      const dialer = new Dialer(undefined, () => ({ context, serverName }))
      const tls = { skipVerify: false, serverName: named }
      const socket = await dialer.connect('127.0.0.1', port, AbortSignal.timeout(10_000), tls)
      return (await socket.toArray()).join('')
    }
    try {
      assert.equal(await dialed('web.example'), 'fine')
      assert.equal(await dialed('node1', 'web.example'), 'fine')
      await assert.rejects(dialed('node1'), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' })
    } finally {
      server.close()
      files.remove()
    }
  })
})
