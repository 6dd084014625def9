/** The HTTP API over TLS, over real sockets. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { Agent, type RequestOptions, request } from 'node:https'
import { connect as connectTcp } from 'node:net'
import { connect, type TLSSocket } from 'node:tls'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import type { Log } from '../../src/io/io.ts'
import type { TlsFiles, TlsSettings } from '../../src/io/tls-settings.ts'
import { CertificateFiles, readCredentials } from '../certificates/certificate-files.ts'
import { SingleNode } from './single-node.ts'

describe('HTTPS', () => {
  let files: CertificateFiles
  let others: CertificateFiles
  let node: SingleNode
  let listening: HttpListener
  let settings: TlsSettings & TlsFiles
  let agent: Agent
  let warnings: string[]

  const open = async (more: Partial<TlsSettings> = {}) => {
    node = new SingleNode()
    settings = await files.settings('server.dc1.consul', more)
    let credentials = readCredentials(settings)
    warnings = []
    const log: Log = (level, _, message, fields) => {
      if (level === 'warn') warnings.push(`${message} (${String(fields?.from).replace(/:\d+$/, '')})`)
    }
    listening = await serve(node.dispatcher, { host: '127.0.0.1', port: 0, tls: () => credentials, log })
    return (given: TlsSettings & TlsFiles) => {
      credentials = readCredentials(given)
    }
  }
  const ca = () => readFileSync(files.caFile)
  const ask = async (path: string, options: RequestOptions = {}, body = '') => {
    const sent = request({ host: '127.0.0.1', port: listening.port, ca: ca(), agent, path, ...options }).end(body)
    const [response] = await once(sent, 'response')
    let text = ''
    for await (const chunk of response) text += chunk
    return { status: response.statusCode as number, text }
  }

  before(async () => {
    files = await CertificateFiles.create()
    others = await CertificateFiles.create()
  })
  after(() => {
    files.remove()
    others.remove()
  })
  beforeEach(() => {
    agent = new Agent({ keepAlive: true })
  })
  afterEach(async () => {
    agent.destroy()
    await listening.close()
  })

  it('answers reads and writes on one connection', async () => {
    await open()
    assert.equal((await ask('/v1/kv/a', { method: 'PUT' }, 'x'.repeat(100_000))).text, 'true')
    assert.equal((await ask('/v1/kv/a?raw')).text, 'x'.repeat(100_000))
    assert.deepEqual(await ask('/v1/kv/b?raw'), { status: 404, text: '' })
  })

  it('tells a client that speaks plain HTTP what it has to speak', async () => {
    await open()
    const plain = connectTcp(listening.port, listening.host)
    plain.write('GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n')
    const answer = (await plain.toArray()).join('')
    assert.equal(answer, 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n')
  })

  it('with verify_incoming answers only clients that have a certificate of the authority', async () => {
    await open({ verifyIncoming: true })
    await assert.rejects(ask('/v1/status/leader'), /alert certificate required/)
    await assert.rejects(ask('/v1/status/leader', { maxVersion: 'TLSv1.2' }), /alert handshake failure/)
    const client = async (from: CertificateFiles) => {
      const { certFile, keyFile } = await from.issue('client.dc1.consul')
      return { cert: readFileSync(certFile), key: readFileSync(keyFile), agent: new Agent() }
    }
    const foreign = await ask('/v1/status/leader', await client(others))
    assert.equal(foreign.status, 400)
    assert.equal((await ask('/v1/status/leader', await client(files))).status, 200)
    assert.equal(warnings.length, 2)
    for (const warning of warnings) assertMentions(warning, 'verify_incoming_https', '127.0.0.1')
    matchSnapshot([foreign.text, ...warnings])
  })

  it('speaks no version below tls_min_version, and the suites of tls_cipher_suites', async () => {
    await open({ ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384' })
    const dial = async (options: object) => {
      const socket = connect({ host: '127.0.0.1', port: listening.port, ca: ca(), ...options })
      await once(socket, 'secureConnect')
      socket.destroy()
      return socket
    }
    const cipherOf = (socket: TLSSocket) => socket.getCipher()?.name
    const dialed = connect({ host: '127.0.0.1', port: listening.port, ca: ca(), maxVersion: 'TLSv1.2' })
    await once(dialed, 'secureConnect')
    assert.equal(cipherOf(dialed), 'ECDHE-ECDSA-AES256-GCM-SHA384')
    dialed.destroy()
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' }
    await assert.rejects(dial(old), /protocol version/)
    await listening.close()
    await open({ minVersion: 'TLSv1.1' })
    await dial(old)
  })

  it('new connections get the certificate of a reload, and open ones go on', async () => {
    const use = await open()
    const names = async () => {
      const socket = connect({ host: '127.0.0.1', port: listening.port, ca: ca() })
      await once(socket, 'secureConnect')
      const subject = socket.getPeerX509Certificate()?.subject
      socket.destroy()
      return subject
    }
    const before = await ask('/v1/status/leader')
    use(await files.settings('renewed.example'))
    assert.deepEqual(await ask('/v1/status/leader'), before)
    assert.equal(await names(), 'CN=renewed.example')
  })

  it('closes connections that do not finish their handshake, also when it stops', async () => {
    await open({ handshakeTimeout: 50 })
    const slow = connectTcp(listening.port, listening.host)
    slow.write(Buffer.from([0x16, 3, 1]))
    await once(slow.resume(), 'close')
    await listening.close()
    await open({ handshakeTimeout: 600_000 })
    const silent = connectTcp(listening.port, listening.host)
    await once(silent, 'connect')
    const closed = once(silent.resume(), 'close')
    await listening.close()
    await closed
  })
})
