import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '../../../test/until.ts'
import { endKeptLogins } from '../../deploy/src/cli/access/kept-logins.ts'
import { type SshBench, useSsh } from '../ssh-bench.ts'

describe('ssh logins between commands', () => {
  let bench: SshBench
  const logins = () => bench.lines('log').filter((line) => line.startsWith('Accepted')).length
  const masters = () =>
    bench.lines('calls').flatMap((line) => (line.includes(' -MN ') ? Number.parseInt(line, 10) : []))
  const isRunning = (pid: number) => fs.existsSync(`/proc/${pid}/cwd`)
  const untilEnded = () => until('the end of ssh', () => !masters().some(isRunning))
  const command = async (url = bench.url()): Promise<void> => {
    const args = [join(import.meta.dirname, 'kept-login-user.ts'), url, bench.file('')]
    assert.equal((await promisify(execFile)(process.execPath, args)).stdout, 'input ended')
  }

  afterEach(() => {
    endKeptLogins(bench.file(''))
    return untilEnded()
  })
  useSsh((next) => {
    bench = next
  })

  for (const forwarding of ['no', 'yes'])
    it(`serve three commands, with DisableForwarding=${forwarding}`, async () => {
      bench.configure(`DisableForwarding=${forwarding}`)
      fs.appendFileSync(bench.file('config'), 'Host other\nControlPersist no')
      for (const _ of [1, 2, 3]) await command()
      assert.equal(logins(), 1)
    })

  it('include the jump host, unless its connection is dead', async () => {
    const url = `${bench.url(await bench.listen())}?jump=server`
    for (const _ of [1, 2]) await command(url)
    assert.equal(logins(), 2)
    const jump = masters()[0]!
    process.kill(jump, 'SIGSTOP')
    await command(url).finally(() => process.kill(jump, 'SIGCONT'))
    assert.equal(logins(), 4)
  })

  it('end if Docker was unreachable', async () => {
    bench.engine.close()
    await assert.rejects(command())
    await untilEnded()
  })

  for (const line of ['ControlPersist no', 'controlmaster=no', 'ControlPath none', 'ControlPersist 1s'])
    it(`end by themselves with "${line}" in an included file`, async () => {
      fs.appendFileSync(bench.file('config'), `Include ${bench.file('more')}`)
      fs.writeFileSync(bench.file('more'), line)
      await command()
      await untilEnded()
      await command()
      assert.equal(logins(), 2)
    })

  for (const signal of ['SIGKILL', 'SIGSTOP'])
    it(`are replaced after ${signal}`, async () => {
      await command()
      const pid = masters()[0]!
      process.kill(pid, signal)
      await command().finally(() => isRunning(pid) && process.kill(pid, 'SIGCONT'))
      await command()
      assert.equal(logins(), 2)
    })

  it('are not used after a change of the configuration', async () => {
    await command()
    fs.appendFileSync(bench.file('config'), 'PubkeyAuthentication no')
    await assert.rejects(command(), /Permission denied/)
  })

  it('serve commands that overlap', async () => {
    await command()
    await Promise.all([command(), command(), command()])
    await until('one login is left', () => masters().filter(isRunning).length === 1)
  })
})
