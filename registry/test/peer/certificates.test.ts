/** Certificates go both ways: `consul tls` and `registry tls` say the same words, and each signs with the authority of the other. */
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { certificateFacts } from '../../src/certificates/certificate-facts.ts'
import { Process, program } from '../processes/cluster.ts'
import { consulBinary } from './consul.ts'

describe('certificates beside a real Consul', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-tls-peer-'))
  const ours = join(folder, 'consul')
  let binary = ''
  before(function () {
    const found = consulBinary()
    if (found === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    binary = found
    // Called by this name, ours says nothing more.
    symlinkSync(program, ours)
  })
  after(() => rmSync(folder, { recursive: true }))

  const type = async (command: string, line: string, at: string) => {
    const process = new Process(['tls', ...line.split(' ')], command, {}, join(folder, at))
    const { code } = await process.ended
    return { code, output: process.output }
  }

  it('the same lines give the same output, files, names and purposes', async () => {
    for (const at of ['theirs', 'ours']) mkdirSync(join(folder, at))
    for (const line of [
      'ca create',
      'ca create',
      'ca create -domain=corp -name-constraint -additional-name-constraint=web.example',
      'cert create',
      'cert create -server -cli',
      'cert create -client -node=a',
      'cert create -server',
      'cert create -server -node=n7 -additional-dnsname=a.example -additional-ipaddress=10.0.0.7',
      'cert create -client -dc=DC2 -days=3',
      'cert create -cli',
      'cert create -server -domain=corp -additional-dnsname=web.example',
    ]) {
      assert.deepEqual(await type(ours, line, 'ours'), await type(binary, line, 'theirs'), line)
    }
    const files = readdirSync(join(folder, 'theirs'))
    assert.deepEqual(readdirSync(join(folder, 'ours')), files)
    const now = Date.now()
    for (const file of files.filter((name) => !name.endsWith('key.pem'))) {
      const [ours, theirs] = ['ours', 'theirs'].map((at) => {
        const { subject, dnsNames, addresses, uris, isAuthority, notAfter } = certificateFacts(
          readFileSync(join(folder, at, file), 'utf8'),
        )
        const named = subject.replace(/\d{20,}$/, '<serial>')
        return { named, dnsNames, addresses, uris, isAuthority, days: Math.round((notAfter - now) / 86_400_000) }
      })
      assert.deepEqual(ours, theirs, file)
    }
  })

  it('each signs with the authority of the other, and verifies the chain', async () => {
    for (const [command, at] of [
      [binary, 'ours'],
      [program, 'theirs'],
    ] as const) {
      const { code, output } = await type(command, 'cert create -server -dc=other', at)
      assert.equal(code, 0, output)
    }
  })
})
