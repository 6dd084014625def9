/** The addresses of an entry host, with the real keepalived and `ip` in a network namespace. Needs root. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { keepalivedConfig } from '../src/entry/floating/keepalived-config.ts'

const root = `${import.meta.dirname}/../..`
const address = '192.0.2.50'

describe('the addresses of an entry host', () => {
  const namespace = `rollcall-entry-${process.pid}`
  const inside = ['netns', 'exec', namespace]
  const children: ChildProcess[] = []
  const type = (command: string): string => execFileSync('ip', [...inside, 'sh', '-ec', command], { encoding: 'utf8' })
  const shown = (): string => type(`ip -oneline address show to ${address}`)

  function start(...words: string[]): { child: ChildProcess; output: string } {
    const child = spawn('ip', [...inside, ...words])
    const started = { child, output: '' }
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (started.output += text))
    children.push(child)
    return started
  }

  async function stop(child: ChildProcess, signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    if (child.kill(signal)) await once(child, 'exit')
    return child.exitCode
  }

  before(function () {
    if (process.getuid?.() !== 0) this.skip()
  })
  beforeEach(() => {
    execFileSync('ip', ['netns', 'add', namespace])
    type(`ip link add eth0 type veth peer name cable; ip address add 192.0.2.1/24 dev eth0
      for device in lo eth0 cable; do ip link set $device up; done`)
  })
  afterEach(async () => {
    for (const child of children.splice(0)) await stop(child)
    execFileSync('ip', ['netns', 'delete', namespace])
  })

  describe('keepalived', () => {
    let folder = ''
    before(() => {
      folder = mkdtempSync(`${tmpdir()}/rollcall-keepalived-`)
      const archive = execFileSync(`${root}/test/docker/debian-image.sh`, ['keepalived', 'curl'], { encoding: 'utf8' })
      execFileSync('tar', ['-xf', archive.trim(), '-C', folder])
      for (const name of ['proc', 'run']) mkdirSync(`${folder}/${name}`, { recursive: true })
    })
    after(() => rmSync(folder, { recursive: true, force: true }))

    it('advertises to no other machine while the host is alone, and keeps the address when a peer is added', async () => {
      const configure = (...peers: string[]): void =>
        writeFileSync(`${folder}/config`, keepalivedConfig({ address, device: 'eth0', ownAddress: '192.0.2.1' }, peers))
      type(`nft 'add table ip test; add chain ip test out { type filter hook output priority 0; }
        add rule ip test out ip protocol 112 counter
        add rule ip test out ip protocol 112 ip daddr != { ${address}, 192.0.2.2 } counter
        add rule ip test out ip protocol 112 ip daddr 192.0.2.2 counter'`)
      function advertisements(): Record<'all' | 'toOthers' | 'toPeer', number> {
        const [all = 0, toOthers = 0, toPeer = 0] = type('nft list ruleset')
          .match(/(?<=packets )\d+/g)!
          .map(Number)
        return { all, toOthers, toPeer }
      }
      configure()
      const options = ['--dont-fork', '--log-console', '--no-syslog', '--vrrp', '--use-file', '/config']
      const keepalived = start('unshare', '--mount-proc', '--root', folder, '/usr/sbin/keepalived', ...options)
      await until('keepalived has advertised the address', () => {
        assert.ok(advertisements().all >= 3, keepalived.output)
        return shown() !== ''
      })
      assert.equal(advertisements().toOthers, 0)
      configure('192.0.2.2')
      keepalived.child.kill('SIGHUP')
      await until('the peer gets advertisements', () => advertisements().toPeer >= 2)
      assert.doesNotMatch(keepalived.output, /warning|error|multicast/i)
      assert.deepEqual(keepalived.output.match(/(?<=Entering )\w+/g), ['BACKUP', 'MASTER'])
      assert.deepEqual([advertisements().toOthers, shown() !== ''], [0, true])
    })
  })

  describe('hold-address', () => {
    const command = [process.execPath, `${root}/registrator/src/entry/main.ts`, 'hold-address']
    async function hold(): Promise<ChildProcess> {
      const started = start(...command, address)
      await until('the address is held', () => started.output.includes(`accepts packets for ${address}`))
      return started.child
    }

    it('keeps the address on lo until it is stopped', async () => {
      const child = await hold()
      assertMentions(shown(), `${address}/32 scope host lo`)
      type(`ip address delete ${address}/32 dev lo`)
      await until('the address is back', () => shown() !== '')
      assert.deepEqual([await stop(child), shown()], [0, ''])
    })

    it('removes the address that a killed process has left', async () => {
      await stop(await hold(), 'SIGKILL')
      assert.notEqual(shown(), '')
      assert.deepEqual([await stop(await hold()), shown()], [0, ''])
    })

    for (const device of ['lo', 'eth0'])
      it(`leaves an address that someone else has added to ${device}`, async () => {
        type(`ip address add ${address}/32 dev ${device}`)
        const before = shown()
        assert.deepEqual([await stop(await hold()), shown()], [0, before])
      })

    it('refuses an address with a prefix length', async () => {
      const started = start(...command, `${address}/32`)
      assert.deepEqual(await once(started.child, 'close'), [1, null])
      assertMentions(started.output, `"${address}/32"`, 'IPv4', 'FLOATING_IP')
    })
  })
})
