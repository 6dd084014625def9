/** `registry tls` as a user types it: the files it makes, and what it does with mistakes. */
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { certificateFacts } from '../../src/certificates/certificate-facts.ts'
import { Process } from '../processes/cluster.ts'
import { lineWith } from './output.ts'

describe('the command tls', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-tls-'))
  after(() => rmSync(folder, { recursive: true }))

  const tls = async (line: string) => {
    const process = new Process(['tls', ...line.split(' ')], undefined, {}, folder)
    const { code } = await process.ended
    return { code, lines: process.output.trimEnd().split('\n') }
  }
  const succeeds = async (line: string) => {
    const { code, lines } = await tls(line)
    assert.equal(code, 0, lines.join('\n'))
    return lines
  }
  const facts = (file: string) => certificateFacts(readFileSync(join(folder, file), 'utf8'))

  it('makes an authority once, and numbers the certificates it signs', async () => {
    assert.deepEqual(await succeeds('ca create'), [
      '==> Saved consul-agent-ca.pem',
      '==> Saved consul-agent-ca-key.pem',
    ])
    const again = await tls('ca create')
    assert.deepEqual([again.code, again.lines[0]], [1, 'consul-agent-ca.pem already exists.'])
    assert.deepEqual(await succeeds('cert create -client -additional-dnsname=a.example -additional-ipaddress=::7'), [
      '==> Using consul-agent-ca.pem and consul-agent-ca-key.pem',
      '==> Saved dc1-client-consul-0.pem',
      '==> Saved dc1-client-consul-0-key.pem',
    ])
    assert.equal((await succeeds('cert create -client')).at(-1), '==> Saved dc1-client-consul-1-key.pem')
    const { subject, dnsNames, addresses } = facts('dc1-client-consul-0.pem')
    assert.equal(subject, 'client.dc1.consul')
    assert.deepEqual(dnsNames, ['a.example', 'client.dc1.consul', 'localhost'])
    assert.deepEqual(addresses, ['0:0:0:0:0:0:0:7', '127.0.0.1'])
  })

  it('gives a server the name that other agents want of it', async () => {
    const lines = await succeeds('cert create -server -dc=dc2 -node=n7 -days=30')
    assert.match(lines[0]!, /^==> WARNING: /)
    const { dnsNames, notAfter, notBefore } = facts('dc2-server-consul-0.pem')
    assert.deepEqual(dnsNames, ['n7.server.dc2.consul', 'server.dc2.consul', 'localhost'])
    assert.equal(Math.floor((notAfter - notBefore) / 86_400_000), 30)
  })

  it('keeps private keys from everybody else', () => {
    const keys = readdirSync(folder).filter((name) => name.endsWith('-key.pem'))
    assert.equal(keys.length, 4)
    for (const name of keys) assert.equal(statSync(join(folder, name)).mode & 0o777, 0o600, name)
  })

  it('has the options of newer Consuls', async () => {
    await succeeds('ca create -domain=corp -common-name=Ours -cluster-id=7F3A')
    const { subject, uris } = facts('corp-agent-ca.pem')
    assert.deepEqual({ subject, uris }, { subject: 'Ours', uris: ['spiffe://7f3a.corp'] })
  })

  it('refuses what would give no certificate, or one that nobody accepts, and leaves no file', async () => {
    await succeeds('ca create -domain=nc -name-constraint -additional-name-constraint=web.example')
    writeFileSync(join(folder, 'junk.pem'), 'junk')
    const before = readdirSync(folder)
    for (const [line, message] of [
      ['cert create', 'Please provide either -server, -client, or -cli'],
      ['cert create -server -client', 'Please provide either -server, -client, or -cli'],
      ['cert create -client -node=n7', '-node requires -server'],
      ['cert create -cli -domain=none', 'Error reading CA: open none-agent-ca.pem: no such file or directory'],
      ['cert create -cli -key=none.pem', 'Error reading CA key: open none.pem: no such file or directory'],
    ] as const) {
      const { code, lines } = await tls(line)
      assert.equal(code, 1, line)
      assert.ok(lines.includes(message), `${line}: ${lines.join('\n')}`)
    }
    for (const [line, fact] of [
      ['cert create -cli -ca=junk.pem', 'PEM'],
      ['cert create -cli -key=corp-agent-ca-key.pem', /^Error: /],
      ['cert create -cli -dc=../a', '"../a"'],
      ['cert create -cli -days=0', '"0"'],
      ['cert create -cli -domain=nc -additional-dnsname=other.example', '"other.example"'],
      ['ca create -domain=x -additional-name-constraint=y', '-additional-name-constraint'],
    ] as const) {
      const { code, lines } = await tls(line)
      assert.equal(code, 1, line)
      matchSnapshot(lineWith(lines, fact))
    }
    assert.deepEqual(readdirSync(folder), before)
  })

  it('warns when the authority ends before the certificate', async () => {
    const { code, lines } = await tls('cert create -cli -days=3000')
    assert.equal(code, 0)
    const time = /\d{4}-\d\d-\d\d\S*\w/
    matchSnapshot(lineWith(lines, /^Warning: /, 'consul-agent-ca.pem', time).replace(time, '<time>'))
  })
})
