/** scripts/host-dns.sh: what it prints and writes for each resolver. `resolvers.test.ts` has the resolvers read it. */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { run } from './cluster.ts'

const script = fileURLToPath(new URL('../../../scripts/host-dns.sh', import.meta.url))
const at = '--address=127.0.0.1:8600'.split('=')

describe('the snippet for the host’s own resolver', () => {
  let root = ''
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'rollcall-resolver-'))
    mkdirSync(join(root, 'etc/bind'), { recursive: true })
    writeFileSync(join(root, 'etc/bind/named.conf.options'), 'options {\n\tdirectory "/var/cache/bind";\n};\n')
  })
  afterEach(() => rmSync(root, { recursive: true, force: true }))

  const files: [resolver: string, file: string, says: RegExp][] = [
    ['systemd-resolved', '/etc/systemd/resolved.conf.d/consul.conf', /^DNS=127\.0\.0\.1:8600\nDomains=~consul$/m],
    ['dnsmasq', '/etc/dnsmasq.d/consul.conf', /^server=\/consul\/127\.0\.0\.1#8600$/m],
    ['unbound', '/etc/unbound/unbound.conf.d/consul.conf', /^ {2}forward-addr: 127\.0\.0\.1@8600$/m],
    ['bind', '/etc/bind/consul.conf', /^ {2}forwarders \{ 127\.0\.0\.1 port 8600; \};$/m],
  ]
  for (const [resolver, file, says] of files) {
    it(`is printed for ${resolver}, and written only when told to, once`, async () => {
      const printed = await run([resolver, ...at, '--root', root], script)
      assert.equal(printed.code, 0, printed.output)
      assert.match(printed.output, says)
      assertMentions(printed.output, file, '--apply')
      assert.ok(!existsSync(join(root, file)))

      const apply = [resolver, ...at, '--root', root, '--apply']
      assertMentions((await run(apply, script)).output, join(root, file))
      assert.match(readFileSync(join(root, file), 'utf8'), says)
      const again = await run(apply, script)
      assert.equal(again.code, 0)
      matchSnapshot(again.output)
    })
  }

  it('for systemd-resolved takes our domain out of DNSSEC, and no public one', async () => {
    await run(['systemd-resolved', ...at, '--root', root, '--apply'], script)
    assert.match(readFileSync(join(root, 'etc/dnssec-trust-anchors.d/consul.negative'), 'utf8'), /^consul$/m)
    assert.doesNotMatch(readFileSync(join(root, 'etc/systemd/resolved.conf.d/consul.conf'), 'utf8'), /DNSSEC/)
  })

  it('is for the resolver that this host asks, whichever others run', () => {
    const socket = (place: string, program: string) =>
      `UNCONN 0 0 ${place}:53 0.0.0.0:* users:(("${program}",pid=7,fd=4))`
    const others = [socket('192.168.122.1', 'dnsmasq'), socket('10.0.0.5', 'named')]
    const hosts: [asked: string, sockets: string[], file: string][] = [
      ['127.0.0.53', [...others, socket('127.0.0.53%lo', 'systemd-resolve')], 'systemd/resolved.conf.d'],
      ['127.0.0.1', [...others, socket('127.0.0.1', 'unbound')], 'unbound/unbound.conf.d'],
      ['10.0.0.5', [...others, socket('127.0.0.1', 'unbound')], 'bind'],
      ['::1', [socket('127.0.0.1', 'unbound'), socket('[::1]', 'named')], 'bind'],
      ['127.0.0.1', [socket('10.0.0.5', 'unbound'), socket('0.0.0.0', 'dnsmasq')], 'dnsmasq.d'],
    ]
    for (const [asked, sockets, file] of hosts) {
      writeFileSync(join(root, 'etc/resolv.conf'), `nameserver ${asked}\n`)
      writeFileSync(join(root, 'ss'), `#!/bin/sh\necho '${sockets.join('\n')}'\n`, { mode: 0o755 })
      const env = { ...process.env, PATH: `${root}:${process.env.PATH}` }
      const { stdout } = spawnSync(script, [...at, '--root', root], { env, encoding: 'utf8' })
      assert.equal(stdout.split('\n')[0], `# /etc/${file}/consul.conf`, asked)
    }
  })

  it('for BIND is included, and the domain needs no signature', async () => {
    await run(['bind', ...at, '--root', root, '--apply'], script)
    assert.equal(readFileSync(join(root, 'etc/bind/named.conf.local'), 'utf8'), 'include "/etc/bind/consul.conf";\n')
    assert.match(
      readFileSync(join(root, 'etc/bind/named.conf.options'), 'utf8'),
      /^options \{\n\tvalidate-except \{ "consul"; \};\n\tdirectory/,
    )
  })

  it('is not made of what makes no sense', async () => {
    for (const words of [
      ['powerdns'],
      ['dnsmasq', '--address', 'host1'],
      ['dnsmasq', ...at, '--domain', 'a b'],
      ['dnsmasq', '--address'],
    ]) {
      const { code, output } = await run(words, script)
      assert.equal(code, 1)
      assertMentions(output, words.at(-1) as string)
      matchSnapshot(output)
    }
  })
})
