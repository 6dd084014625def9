import assert from 'node:assert/strict'
import { execFile, spawn, spawnSync } from 'node:child_process'
import { appendFileSync, existsSync, writeFileSync } from 'node:fs'
import type net from 'node:net'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { accessTo, type HostAccess } from '../deploy/src/cli/access/host-access.ts'
import { Logins } from '../deploy/src/cli/access/logins.ts'
import { echo as echoThrough, type SshBench, useSsh } from './ssh-bench.ts'

describe('access over ssh', () => {
  let bench: SshBench
  let access: HostAccess
  const user = join(import.meta.dirname, 'ssh-user.ts')
  const file = (name: string) => bench.file(name)
  const url = () => bench.url()
  const lines = (name: string) => bench.lines(name)
  const configure = (...options: string[]) => bench.configure(...options)
  const echo = () => echoThrough(access)
  const logins = () => lines('log').filter((line) => line.startsWith('Accepted')).length
  /** The process ID and the arguments of the last ssh that logged in. */
  const master = () => (lines('calls').findLast((line) => line.includes(' -MN ')) ?? '').split(' ')
  const isRunning = (pid: string) => /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', pid]).stdout.toString())

  afterEach(() => access.close())
  useSsh((next) => {
    bench = next
    access = accessTo(url())
  })

  for (const forwarding of ['no', 'yes'])
    it(`carries half-closed connections over one login with DisableForwarding=${forwarding}`, async () => {
      configure(`DisableForwarding=${forwarding}`)
      assert.deepEqual(await Promise.all([echo(), echo(), echo()]), Array(3).fill('input ended'))
      assert.equal(logins(), 1)
      assert.equal(lines('calls').join().includes('dial-stdio'), forwarding === 'yes')
      assert.equal(existsSync(file('own.sock')), false, "the user's own forwarding stays closed")
    })

  it("works with an account that allows only Docker's own command", async () => {
    const guard = bench.script('guard', '[ "$SSH_ORIGINAL_COMMAND" = "docker system dial-stdio" ] && exec docker')
    configure('DisableForwarding=yes', `ForceCommand=${guard}`)
    access = accessTo('ssh://server')
    assert.equal(await echo(), 'input ended')
  })

  // When the proxy of the context exits, systemd kills all of its processes.
  it('leaves no directory for another process to remove', async () => {
    await echo()
    const directory = dirname(master().find((word) => word.endsWith('/control')) ?? assert.fail(`${master()}`))
    assert.equal(existsSync(directory), true)
    access.close()
    assert.equal(existsSync(directory), false)
  })

  it('logs in again after the connection has dropped', async () => {
    await echo()
    const [pid = ''] = master()
    process.kill(Number(pid), 'SIGKILL')
    await until('the end of ssh', () => !isRunning(pid))
    assert.equal(await echo(), 'input ended')
    assert.equal(logins(), 2)
  })

  it("fails with ssh's message, and does not repeat a refused login", async () => {
    configure('PubkeyAuthentication=no')
    await assert.rejects(echo(), mentioning('Permission denied', '"ssh server"'))
    configure()
    await assert.rejects(echo(), mentioning('Permission denied'))
    await access.prompt()
    assert.equal(await echo(), 'input ended')
  })

  it('fails with the message of the remote docker command', async () => {
    bench.engine.close()
    writeFileSync(file('docker'), '#!/bin/sh\necho Is the docker daemon running? >&2; exit 1')
    await assert.rejects(echo(), mentioning('Is the docker daemon running?'))
  })

  it('survives Ctrl-C, and ends with a killed plugin although a stream is open', () => interrupt(url(), 1))

  it('asks on the terminal to touch a security key', async function () {
    if (!existsSync('/usr/bin/script')) this.skip()
    bench.addSecurityKey()
    const command = `${process.execPath} ${user} ${url()} once`
    const { stdout } = await promisify(execFile)('script', ['-qec', command, '/dev/null'], {
      env: { ...process.env, SSH_SK_HELPER: '/bin/false' },
    })
    assertMentions(stdout, 'Confirm user presence')
  })

  describe('through a jump host', () => {
    let inner: net.Server
    let target = ''
    beforeEach(async () => {
      inner = await bench.listen()
      target = `${bench.url(inner)}?jump=server:2222`
      access = accessTo(target)
    })

    for (const source of ['the URL', 'ProxyJump'])
      it(`tries the jump host from ${source} once, and reaches all hosts through one login`, async () => {
        if (source === 'ProxyJump') appendFileSync(file('config'), 'Host 127.0.0.1\nProxyJump server')
        const query = source === 'ProxyJump' ? '' : '?jump=server'
        const urls = [bench.url(inner) + query, bench.url(await bench.listen()) + query, url()]
        configure('PubkeyAuthentication=no', 'PasswordAuthentication=no', 'KbdInteractiveAuthentication=no')
        const all = new Logins(true)
        try {
          await Promise.allSettled(urls.map((each) => all.to(each).login()))
          assert.equal(lines('connections').length, 1)
          configure()
          await all.prompt()
          for (const each of urls) assert.equal(await echoThrough(all.to(each)), 'input ended')
          assert.equal(logins(), 3)
        } finally {
          all.close()
        }
      })

    it("uses the user's open connection to the jump host", async () => {
      appendFileSync(file('config'), `ControlPath ${file('control')}`)
      const own = spawn('ssh', ['-MN', 'server'])
      try {
        await until('the control socket', () => existsSync(file('control')))
        assert.equal(await echo(), 'input ended')
        assert.equal(logins(), 2)
      } finally {
        own.kill()
      }
    })

    it("logs in to both hosts with the user's configuration", async () => {
      assert.deepEqual(await Promise.all([echo(), echo()]), Array(2).fill('input ended'))
      assert.equal(logins(), 2)
      assert.equal(existsSync(file('own.sock')), false, "the user's own forwarding stays closed")
    })

    it('survives Ctrl-C, and ends with a killed plugin', () => interrupt(target, 2))

    it('says that the jump host forbids forwarding', async () => {
      configure('AllowTcpForwarding=no')
      await assert.rejects(echo(), mentioning('jump host', 'AllowTcpForwarding'))
    })

    it('says that the jump host cannot connect', async () => {
      inner.close()
      await assert.rejects(echo(), mentioning('jump host', 'Connection refused'))
    })

    it('names the jump host that refuses the login, and logs in after a prompt', async () => {
      configure('PubkeyAuthentication=no')
      await assert.rejects(echo(), mentioning('@server: Permission denied', 'ssh -J ssh://server:2222 ssh://127.0.0.1'))
      configure()
      await access.prompt()
      assert.equal(await echo(), 'input ended')
    })

    it("checks the destination's host key", async () => {
      writeFileSync(file('known'), `[server]:2222 ${lines('host.pub')}`)
      await assert.rejects(echo(), mentioning('Host key verification failed', 'ssh -J'))
      assert.equal(logins(), 1)
    })
  })

  async function interrupt(target: string, loginCount: number): Promise<void> {
    const plugin = spawn(process.execPath, [user, target], { detached: true })
    const output = plugin.stdout[Symbol.asyncIterator]()
    assert.equal(`${(await output.next()).value}`, 'waiting')
    process.kill(-plugin.pid!, 'SIGINT')
    assert.equal(`${(await output.next()).value}`, 'waiting')
    assert.equal(logins(), loginCount)
    const words = master()
    const [proxy] =
      lines('calls')
        .find((line) => !line.includes('ProxyCommand') && line.includes(' -W '))
        ?.split(' ') ?? []
    plugin.kill('SIGKILL')
    await until('the end of ssh', () => !isRunning(words[0]!) && !(proxy && isRunning(proxy)))
    await until('no sockets', () => !existsSync(dirname(words[words.indexOf('-S') + 1]!)))
  }
})
