import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lives } from '../../../test/lives.ts'
import { until } from '../../../test/until.ts'
import { ProcessRunner } from './node-process-runner.ts'

describe('a script check', () => {
  // A folder on PATH that this user may not search would turn "not found" into "permission denied".
  const { PATH } = process.env
  before(() => {
    process.env.PATH = '/usr/bin:/bin'
  })
  after(() => {
    process.env.PATH = PATH
  })

  let programs: ProcessRunner
  beforeEach(() => {
    programs = new ProcessRunner()
  })
  afterEach(() => programs.close())

  const shell = (line: string, timeout = 10_000, outputMax = 4096) =>
    programs.run({ args: ['/bin/sh', '-c', line], timeout, outputMax })

  it('is passing with exit code 0, a warning with 1, critical with any other and when a signal ends it', async () => {
    assert.deepEqual(await shell('echo out; echo err >&2'), { status: 'passing', output: 'out\nerr\n' })
    assert.deepEqual(await shell('echo so so; exit 1'), { status: 'warning', output: 'so so\n' })
    assert.deepEqual(await shell('exit 2'), { status: 'critical', output: '' })
    assert.deepEqual(await shell('kill -9 $$'), { status: 'critical', output: '' })
  })

  it('gets its arguments unchanged, without a shell', async () => {
    const run = await programs.run({ args: ['printf', '%s|', '$HOME', 'a b', '; id'], timeout: 10_000, outputMax: 100 })
    assert.deepEqual(run, { status: 'passing', output: '$HOME|a b|; id|' })
  })

  it('keeps the last bytes of a long output, and says how many there were', async () => {
    const { status, output } = await shell('head -c 200000 /dev/zero | tr "\\0" a; printf end', 10_000, 10)
    assert.deepEqual([status, output], ['passing', 'Captured 10 of 200003 bytes\n...\naaaaaaaend'])
  })

  it('that cannot be started is critical, in the words of Go', async () => {
    for (const [name, output] of [
      ['no-such-program', 'exec: "no-such-program": executable file not found in $PATH'],
      ['/no/such', 'fork/exec /no/such: no such file or directory'],
      ['/etc/passwd', 'fork/exec /etc/passwd: permission denied'],
    ]) {
      const run = await programs.run({ args: [name as string], timeout: 10_000, outputMax: 100 })
      assert.deepEqual(run, { status: 'critical', output })
    }
  })

  it('is killed with its whole process group on timeout', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'program-'))
    try {
      // The grandchild holds the pipe open, too.
      const line = `echo before; sleep 600 & echo $! > ${folder}/pid; wait`
      const run = await shell(line, 500)
      assert.deepEqual(run, { status: 'critical', output: 'Timed out (0.5s) running check\n\nbefore\n' })
      const pid = Number(readFileSync(`${folder}/pid`, 'utf8'))
      await until('the child of the child to end', () => !lives(pid))
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it('gets its input and environment, and its output is reported while it runs', async () => {
    const heard: string[] = []
    const line = 'read word; echo "$word $PLACE"; cat'
    const { code } = (await programs.exec({
      args: ['/bin/sh', '-c', line],
      outputMax: 0,
      input: 'hello\nmore\n',
      environment: { PLACE: 'here' },
      onOutput: (bytes) => heard.push(Buffer.from(bytes).toString()),
    })) as { code: number }
    assert.deepEqual([code, heard.join('')], [0, 'hello here\nmore\n'])
  })

  it('may ignore its input', async () => {
    const input = 'x'.repeat(1_000_000)
    assert.deepEqual(await programs.exec({ args: ['true'], outputMax: 10, input }), { code: 0, output: '' })
  })

  it('without a timeout is over when it exits, whatever processes it left behind', async () => {
    const ended = await programs.exec({ args: ['/bin/sh', '-c', 'sleep 600 & echo $!'], outputMax: 100 })
    assert.ok('output' in ended && ended.code === 0)
    process.kill(Number(ended.output), 'SIGKILL')
  })

  it('is killed with its whole process group when its signal is aborted', async () => {
    const ending = new AbortController()
    let pid = 0
    const { code } = (await programs.exec({
      args: ['/bin/sh', '-c', 'sleep 600 & echo $!; wait'],
      outputMax: 0,
      signal: ending.signal,
      onOutput: (bytes) => {
        pid = Number(Buffer.from(bytes).toString())
        ending.abort()
      },
    })) as { code: number }
    assert.equal(code, -1)
    await until('the child of the child to end', () => !lives(pid))
  })

  it('that hangs keeps no other from running, however many hang', async () => {
    const hanging = Array.from({ length: 60 }, () => shell('sleep 600', 60_000))
    assert.deepEqual(await shell('echo here'), { status: 'passing', output: 'here\n' })
    programs.close()
    for (const each of await Promise.all(hanging)) assert.equal(each.status, 'critical')
  })
})
