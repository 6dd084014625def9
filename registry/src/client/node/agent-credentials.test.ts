import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { savedForms } from '../../../test/certificates/saved-forms.ts'
import {
  type CertificateAuthority,
  type CertificateRequest,
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../certificates/certificate-authority.ts'
import { agentAddress, connect } from './connect.ts'
import type { Environment } from './connect-options.ts'
import { readConnectOptions } from './connection-flags.ts'

const day = 86_400_000

describe('a connection by TLS', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-tls-client-'))
  const path = (name: string) => join(folder, name)
  const servers: Server[] = []
  const tokens: unknown[] = []
  let authority: CertificateAuthority
  let foreign: CertificateAuthority

  const pair = async (by: CertificateAuthority, given: Partial<CertificateRequest> = {}) => {
    const key = newPrivateKey()
    const names = { commonName: 'server.dc1.consul', dnsNames: ['server.dc1.consul', 'localhost'] }
    const usages = ['server', 'client'] as const
    const request = { key, ...names, addresses: ['127.0.0.1'], usages, days: 5, now: Date.now(), ...given }
    return { key, cert: await issueCertificate(by, request) }
  }
  /** The base of a server's address. */
  const serve = async (options: ServerOptions) => {
    const server = createServer(options, (request, response) => {
      tokens.push(request.headers['x-consul-token'])
      response.end('"leader"')
    })
    servers.push(server)
    await once(server.listen(0), 'listening')
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  const write = (name: string, text: string) => {
    // As tools replace files: whole, and by name.
    writeFileSync(path('new'), text)
    renameSync(path('new'), path(name))
  }
  const client = (address: string, given: Record<string, string> = {}, environment: Environment = {}) => {
    const flags = Object.entries({ 'http-addr': `https://${address}`, ...given })
    return connect(readConnectOptions(flags.map(([name, value]) => ({ name, value }))), environment)
  }
  const ask = async (...words: Parameters<typeof client>) => (await client(...words).status.leader()).value

  let open = ''
  let closed = ''
  before(async () => {
    authority = await createCertificateAuthority({ days: 10, now: Date.now() })
    foreign = await createCertificateAuthority({ days: 10, now: Date.now() })
    const own = await pair(authority)
    mkdirSync(path('cas'))
    mkdirSync(path('cas/folder'))
    write('ca.pem', authority.certificate)
    write('cas/ca.pem', authority.certificate)
    write('foreign.pem', foreign.certificate)
    write('cert.pem', own.cert)
    write('key.pem', own.key)
    open = await serve(own)
    closed = await serve({ ...own, ca: authority.certificate, requestCert: true, rejectUnauthorized: true })
  })
  after(() => {
    for (const server of servers) server.close()
    rmSync(folder, { recursive: true })
  })

  it('reads certificates and keys however they were saved', async () => {
    for (const [form, save] of Object.entries(savedForms)) {
      const saved = (name: string) => {
        writeFileSync(path(`saved-${name}`), save(readFileSync(path(name), 'utf8')))
        return path(`saved-${name}`)
      }
      const given = { 'ca-file': saved('ca.pem'), 'client-cert': saved('cert.pem'), 'client-key': saved('key.pem') }
      assert.equal(await ask(closed, given), 'leader', form)
    }
  })

  it('trusts the authority of a file or a folder, by flags and environment', async () => {
    const [ca, cas] = [path('ca.pem'), path('cas')]
    assert.equal(await ask(open, { 'ca-file': ca }), 'leader')
    assert.equal(await ask(open, { 'ca-path': cas }), 'leader')
    assert.equal(await ask(open, {}, { CONSUL_CACERT: ca }), 'leader')
    assert.equal(await ask(open, {}, { CONSUL_CAPATH: cas }), 'leader')
    assert.equal(await ask(open, { 'http-addr': open }, { CONSUL_CACERT: ca, CONSUL_HTTP_SSL: 'true' }), 'leader')
    assert.equal(await ask(open, {}, { CONSUL_HTTP_SSL_VERIFY: 'false' }), 'leader')
  })

  it('shows its certificate to an agent that wants one', async () => {
    const files = { 'client-cert': path('cert.pem'), 'client-key': path('key.pem') }
    assert.equal(await ask(closed, { 'ca-file': path('ca.pem'), ...files }), 'leader')
    const environment = { CONSUL_CLIENT_CERT: path('cert.pem'), CONSUL_CLIENT_KEY: path('key.pem') }
    assert.equal(await ask(closed, { 'ca-file': path('ca.pem') }, environment), 'leader')
  })

  it('says in the words of Consul why an agent cannot be reached, and what to do', async () => {
    const ca = { 'ca-file': path('ca.pem') }
    const port = open.split(':')[1]
    const expired = await serve(await pair(authority, { now: Date.now() - 6 * day, days: 2 }))
    for (const [address, given, expected] of [
      [open, {}, 'x509: certificate signed by unknown authority'],
      [open, { 'ca-file': path('foreign.pem') }, 'x509: certificate signed by unknown authority'],
      [
        open,
        { ...ca, 'tls-server-name': 'bogus.name' },
        'x509: certificate is valid for server.dc1.consul, localhost, not bogus.name',
      ],
      [`127.0.0.3:${port}`, ca, 'x509: certificate is valid for 127.0.0.1, not 127.0.0.3'],
      [expired, ca, 'x509: certificate has expired or is not yet valid: current time 2'],
      [closed, ca, 'remote error: tls: certificate required'],
    ] as const) {
      await assert.rejects(ask(address, given), (error: Error) => {
        assertMentions(error, `https://${address}`, expected)
        return matchSnapshot(error.message.replace(address, 'ADDRESS').replace(/\d{4}-[\d\-T:]+Z/, 'TIME'))
      })
    }
  })

  it('refuses settings that cannot be meant', () => {
    const refused = (fact: string, given: Record<string, string>, environment: Environment = {}) =>
      assert.throws(
        () => client(open, given, environment),
        ({ name, message }: Error) => {
          assert.equal(name, 'InvalidConnection')
          assertMentions(message, fact)
          return matchSnapshot(message.replaceAll(folder, ''))
        },
      )
    const [cert, key, none] = [path('cert.pem'), path('key.pem'), path('none')]
    refused('CONSUL_CLIENT_KEY', { 'client-cert': cert })
    refused('CONSUL_CLIENT_CERT', {}, { CONSUL_CLIENT_KEY: key })
    refused(`Error loading CA File: open ${none}: no such file or directory`, { 'ca-file': none })
    refused(`Error loading CA File: Couldn't parse PEM in: ${key}`, { 'ca-file': key })
    refused(`lstat ${none}: no such file or directory`, { 'ca-path': none })
    refused(`open ${none}: no such file or directory`, { 'client-cert': none, 'client-key': key })
    writeFileSync(path('other-key.pem'), newPrivateKey())
    refused('tls: private key does not match public key', { 'client-cert': cert, 'client-key': path('other-key.pem') })
    refused('CONSUL_HTTP_SSL_VERIFY', {}, { CONSUL_HTTP_SSL_VERIFY: 'maybe' })
  })

  it('warns of a CONSUL_HTTP_SSL that is neither true nor false, and asks as if it were not set', () => {
    const lines: string[] = []
    const { error } = console
    console.error = (line: string) => lines.push(line)
    const given = { address: 'agent:8500' }
    const environment = { CONSUL_HTTP_SSL: 'yes' }
    try {
      connect(given, environment)
    } finally {
      console.error = error
    }
    assert.equal(agentAddress(given, environment).base, 'http://agent:8500')
    assert.equal(lines.length, 1)
    matchSnapshot(lines)
  })

  it('goes on with certificates and tokens that were renewed, and with the last ones while they are replaced', async () => {
    const [first, next] = [await pair(foreign), await pair(authority)]
    write('ca-now.pem', foreign.certificate)
    write('cert-now.pem', first.cert)
    write('key-now.pem', first.key)
    write('token', 'one\n')
    const address = await serve({ ...next, ca: authority.certificate, requestCert: true, rejectUnauthorized: true })
    const here = client(address, {
      'ca-file': path('ca-now.pem'),
      'client-cert': path('cert-now.pem'),
      'client-key': path('key-now.pem'),
      'token-file': path('token'),
    })
    await assert.rejects(here.status.leader(), /unknown authority/)
    write('ca-now.pem', authority.certificate)
    write('cert-now.pem', next.cert)
    // A certificate without its key yet: the last pair counts.
    await assert.rejects(here.status.leader(), /unknown authority/)
    write('key-now.pem', next.key)
    await here.status.leader()
    assert.equal(tokens.at(-1), 'one')
    write('token', 'two\n')
    await here.status.leader()
    assert.equal(tokens.at(-1), 'two')
    rmSync(path('token'))
    await here.status.leader()
    assert.equal(tokens.at(-1), 'two')
  })
})
