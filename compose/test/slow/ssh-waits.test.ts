/** Delays and outages in real time, because the timers are inside ssh. Each pause is the fault itself. */
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import net from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Hosts } from 'rollcall-core/engine/hosts'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { Logins } from '../../deploy/src/cli/access/logins.ts'
import { registryThrough } from '../../deploy/src/cli/access/registry-client.ts'
import { ClusterDouble } from '../cluster-double.ts'
import { echo, type SshBench, useSsh } from '../ssh-bench.ts'

describe('ssh with delays', () => {
  let bench: SshBench
  let logins: Logins
  const sockets: net.Socket[] = []
  afterEach(() => {
    logins.close()
    for (const socket of sockets.splice(0)) socket.destroy()
    delete process.env.ROLLCALL_TIMEOUT_SECONDS
  })
  useSsh((next) => {
    bench = next
    logins = new Logins(false)
  })

  /** The URL of a host whose traffic passes through `sockets`. */
  async function distantHost(): Promise<string> {
    const { port } = (await bench.listen()).address() as net.AddressInfo
    const relay = await bench.listen((near) => {
      const far = net.connect(port, '127.0.0.1')
      for (const socket of [near, far]) sockets.push(socket.on('error', () => {}))
      near.pipe(far).pipe(near)
    })
    return bench.url(relay)
  }

  async function openStream(url: string) {
    const stream = await logins.engine('host1', url).connect()
    stream.write('wait')
    await once(stream, 'data')
    return stream.pause()
  }

  it("waits for a slow authentication, and shows the server's message", async () => {
    writeFileSync(bench.file('banner'), 'Approve the login on your phone\n')
    bench.configure(
      'AuthorizedKeysFile=none',
      `AuthorizedKeysCommand=/bin/sh ${bench.script('keys', `mkdir $0.once && sleep 8; cat ${bench.file('user.pub')}`)}`,
      `AuthorizedKeysCommandUser=${userInfo().username}`,
      `Banner=${bench.file('banner')}`,
    )
    const args = [join(import.meta.dirname, '../ssh-user.ts'), bench.url(await bench.listen()), 'once']
    assertMentions((await promisify(execFile)(process.execPath, args)).stderr, 'Approve the login')
  })

  it('keeps a stream and its host through an outage of 20 seconds', async () => {
    const engine = logins.engine('host1', `${await distantHost()}?jump=server`)
    const hosts = new Hosts([{ name: 'host1', address: '', engine }])
    try {
      await hosts.primary()
      const stream = await engine.connect()
      for (const socket of sockets) socket.cork()
      const output = text(stream.end('input')).catch(String)
      await pause(20_000)
      await hosts.primary()
      for (const socket of sockets) socket.uncork()
      assert.equal(await output, 'input ended')
    } finally {
      hosts.close()
    }
  })

  it('ends a stream to a host that stays silent', async () => {
    process.env.ROLLCALL_TIMEOUT_SECONDS = '6'
    const url = await distantHost()
    const stream = await openStream(url)
    for (const socket of sockets) socket.cork()
    await text(stream).catch(() => {})
    await assert.rejects(echo(logins.to(url)), mentioning('not responding', 'ROLLCALL_TIMEOUT_SECONDS'))
  })

  it('keeps the streams through a jump host while another destination drops all packets', async () => {
    // A stopped process with a full backlog does not answer a connection attempt.
    const program = `const server = net.createServer().listen(0, '127.0.0.1', 1, () => console.log('%s', server.address().port))`
    const dead = spawn(process.execPath, ['-e', program])
    try {
      const port = Number(await once(dead.stdout, 'data'))
      dead.kill('SIGSTOP')
      for (let count = 0; count < 4; count++) sockets.push(net.connect(port, '127.0.0.1').on('error', () => {}))
      const stream = await openStream(`${bench.url(await bench.listen())}?jump=server`)
      await assert.rejects(logins.to(`ssh://127.0.0.1:${port}?jump=server`).login(), mentioning('timed out'))
      dead.kill('SIGKILL')
      await until('the jump host gives up', () => bench.lines('log').join().includes(`port ${port}`))
      const data = 'data'.repeat(10_000_000)
      assert.ok((await text(stream.end(data))) === data)
    } finally {
      dead.kill('SIGKILL')
    }
  })
})

describe('the registry with delays', () => {
  let double: ClusterDouble
  beforeEach(() => {
    double = new ClusterDouble()
  })
  afterEach(() => double.close())
  const agentOf = (name: string) => ({ name, access: double.newLogins().to(`ssh://${name}`) })

  it('waits 13 seconds for the only agent', async () => {
    double.join('host1', 'host1')
    const { name, access } = agentOf('host1')
    const login = pause(13_000)
    await registryThrough([{ name, access: { ...access, agent: () => login.then(access.agent) } }], {}).kv.put('a', '1')
    assert.equal(double.writes.length, 1)
  })

  it('uses another agent while requests to a silent agent are still open, as the renewals of a lock require', async () => {
    const host1 = double.join('host1', 'host1')
    double.join('host2', 'host2')
    const registry = registryThrough(['host1', 'host2'].map(agentOf), {})
    await registry.kv.put('a', '1')
    host1.isSilent = true
    let failures = 0
    await until('a write through host2', () => {
      registry.kv.put('a', '1').catch(() => failures++)
      return double.writes.at(-1)?.host === 'host2'
    })
    assert.equal(failures, 0)
  })
})
