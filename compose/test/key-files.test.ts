/** `--identity` against a real sshd, for a user whose ssh configuration names no key. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { command } from 'rollcall-installer/lib/command'
import { mentioning } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { accessTo } from '../deploy/src/cli/access/host-access.ts'
import { rememberKeyFiles, takeKeyFiles, useKeyFiles } from '../deploy/src/cli/access/key-files.ts'
import { Logins } from '../deploy/src/cli/access/logins.ts'
import { readSettings, writeSettings } from '../deploy/src/cli/access/settings.ts'
import { machineAt } from '../deploy/src/cli/installation/ssh/system-laptop.ts'
import { echo, type SshBench, useSsh } from './ssh-bench.ts'

describe('ssh key files', () => {
  const { DOCKER_CONFIG } = process.env
  let bench: SshBench
  let agent: ChildProcess | undefined
  const file = (name: string) => bench.file(name)
  const logEntries = (start: string) => bench.lines('log').filter((line) => line.startsWith(start)).length
  const taken = (...args: string[]) => takeKeyFiles(args, { HOME: file('') })
  const save = (...keyFiles: string[]) => writeSettings(process.env, { entry: 'ssh://server', hosts: [], keyFiles })

  function newKey(name: string): string {
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file(name)])
    return file(name)
  }

  const sevenWrongKeys = () => [...'1234567'].map((number) => newKey(`wrong${number}`))

  async function startAgent(...keys: string[]): Promise<void> {
    agent = spawn('ssh-agent', ['-D', '-a', file('agent')])
    await once(agent.stdout!, 'data')
    execFileSync('ssh-add', ['-q', ...keys], { env: { ...process.env, SSH_AUTH_SOCK: file('agent') } })
  }

  async function logInAsPlugin(url = bench.url(), keptIn?: string): Promise<void> {
    const logins = new Logins(false, accessTo, keptIn)
    assert.equal(await echo(logins.to(url)).finally(() => logins.close()), 'input ended')
  }

  async function logInAsHostCommand(url = bench.url()): Promise<void> {
    // Each command first asks the host's docker for its context.
    bench.script('docker', 'exit 1')
    const machine = machineAt(url)
    await machine.connect()
    assert.equal(await machine.must('echo', command`echo works`).finally(() => machine.disconnect()), 'works')
  }

  afterEach(async () => {
    if (agent?.kill()) await once(agent, 'exit')
    useKeyFiles({ files: [], forgetsSaved: false })
    if (DOCKER_CONFIG === undefined) delete process.env.DOCKER_CONFIG
    else process.env.DOCKER_CONFIG = DOCKER_CONFIG
  })
  useSsh((next) => {
    bench = next
    process.env.DOCKER_CONFIG = file('docker-config')
    const rest = bench.lines('config').filter((line) => !/^(Identit|\s*LocalForward)/.test(line))
    writeFileSync(file('config'), [`IdentityAgent ${file('agent')}`, 'BatchMode yes', ...rest].join('\n'))
  })

  for (const [user, logIn] of Object.entries({ 'the plugin': logInAsPlugin, 'a host command': logInAsHostCommand }))
    describe(`in a login of ${user}`, () => {
      async function urlBehindJumpHost(): Promise<string> {
        return `${bench.url(await bench.listen())}?jump=server`
      }

      it('come before seven wrong keys of the agent', async () => {
        await startAgent(...sevenWrongKeys())
        useKeyFiles(taken('-i', file('user')).choice)
        await logIn()
        assert.equal(bench.lines('connections').length, 1)
      })

      it('are a remedy for too many wrong keys, like IdentitiesOnly', async () => {
        await startAgent(...sevenWrongKeys())
        const facts = ['Too many authentication failures', '--identity', 'IdentityFile', 'IdentitiesOnly'] as const
        await assert.rejects(logIn(), mentioning(...facts))
      })

      it('open the jump host too, with spaces, quotes and % in the path', async () => {
        const path = file(`Ann's "100%h" $key #1.pem`)
        renameSync(file('user'), path)
        await save(path)
        await logIn(await urlBehindJumpHost())
        assert.equal(logEntries('Accepted'), 2)
      })

      it("leave the agent's key working for a host that refuses them", async () => {
        await startAgent(file('user'))
        await save(newKey('other'))
        await logIn(await urlBehindJumpHost())
      })

      it('do not lock the user out when they vanish', async () => {
        await startAgent(file('user'))
        await save(file('user'))
        rmSync(file('user'))
        await logIn()
        assert.equal(bench.lines('connections').length, 1)
      })

      it('are named if the host refuses them, or if they have vanished', async () => {
        await save(newKey('other'), file('gone'))
        await assert.rejects(logIn(), mentioning('Permission denied', file('other'), file('gone'), 'does not exist'))
      })
    })

  it('work with a login that stays open between commands', async () => {
    await save(file('user'))
    try {
      await logInAsPlugin(bench.url(), file('kept'))
      await logInAsPlugin(bench.url(), file('kept'))
    } finally {
      // The supervisor would end the login only after this process.
      const call = bench.lines('calls').find((line) => line.includes(' -MN ')) ?? assert.fail('no login')
      process.kill(Number.parseInt(call, 10))
      const directory = /\S+(?=\/control)/.exec(call)?.[0] ?? assert.fail(call)
      await until('the end of the login', () => spawnSync('pgrep', ['-f', directory]).status === 1)
    }
    assert.equal(logEntries('Accepted'), 1)
  })

  it('are saved with absolute paths before the earlier files, until an empty value removes those', async () => {
    await save('/earlier', file('user'))
    const { choice, rest } = taken('--identity=~/user', 'root@host1', '-i', relative('.', file('host')), '--yes')
    assert.deepEqual(rest, ['root@host1', '--yes'])
    useKeyFiles(choice)
    await rememberKeyFiles(process.env)
    assert.deepEqual(readSettings(process.env)?.keyFiles, [file('user'), file('host'), '/earlier'])
    useKeyFiles(taken('--identity', '').choice)
    await rememberKeyFiles(process.env)
    assert.equal(readSettings(process.env)?.keyFiles, undefined)
  })

  it('are refused with the reason if ssh could not use them', () => {
    const refuses = (name: string, ...facts: string[]) =>
      assert.throws(() => taken('-i', file(name)), mentioning(file(name), ...facts))
    refuses('gone', 'does not exist')
    refuses('user.pub', 'public key')
    refuses('config', 'not a private key')
    mkdirSync(file('folder'))
    refuses('folder', 'not a file')
    const withVariable = ['$', '{HOME}'].join('')
    writeFileSync(file(withVariable), readFileSync(file('user')), { mode: 0o600 })
    refuses(withVariable, 'rename')
    writeFileSync(file('windows'), readFileSync(file('user'), 'utf8').replaceAll('\n', '\r\n'), { mode: 0o600 })
    refuses('windows', 'line endings')
    chmodSync(file('user'), 0o644)
    refuses('user', 'chmod 600')
    assert.throws(() => taken('-i'), mentioning('requires a value'))
    assert.throws(() => taken('--identity', '--yes'), mentioning('requires a value'))
  })
})
