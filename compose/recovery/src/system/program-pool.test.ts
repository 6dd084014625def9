import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { mock } from 'node:test'
import { until } from '../../../../test/until.ts'
import { ProgramPool } from './program-pool.ts'
import { ProgramFailure } from './programs.ts'

/** Answers each line with its process ID. */
const words = ['perl', '-e', '$| = 1; while (<STDIN>) { die "no luck\\n" if /fail/; sleep if /hang/; print "$$\\n" }']
const isRunning = (id: string): boolean => fs.existsSync(`/proc/${id}/cwd`)

describe('a pool of programs', () => {
  let pool: ProgramPool
  const processId = async (): Promise<string> => (await pool.ask(['id']))[0]!
  beforeEach(() => {
    pool = new ProgramPool(words)
  })
  afterEach(() => mock.timers.reset())

  it('uses one process for requests in a row, and a second for a request at the same time', async () => {
    const first = await processId()
    assert.deepEqual(await pool.ask(Array(50_000).fill('id')), Array(50_000).fill(first))
    assert.equal(new Set(await Promise.all([processId(), processId()])).size, 2)
  })

  it('reports the message of a failure, and goes on with a new process', async () => {
    const first = await processId()
    await assert.rejects(pool.ask(['id', 'fail']), new ProgramFailure('no luck', Buffer.alloc(0)))
    assert.notEqual(await processId(), first)
  })

  it('reports a missing program', async () => {
    await assert.rejects(new ProgramPool(['/missing']).ask(['id']), { code: 'ENOENT' })
  })

  it('has ended the process when it reports the signal', async () => {
    const first = await processId()
    const stop = new AbortController()
    const asking = pool.ask(['hang'], stop.signal)
    stop.abort(new Error('too long'))
    await assert.rejects(asking, /too long/)
    assert.equal(isRunning(first), false)
  })

  it('replaces an idle process that was killed', async () => {
    const first = await processId()
    process.kill(Number(first), 'SIGKILL')
    await until('the process is gone', () => !fs.existsSync(`/proc/${first}`))
    assert.notEqual(await processId(), first)
  })

  it('ends a process that stays idle', async () => {
    mock.timers.enable({ apis: ['setTimeout'] })
    const first = await processId()
    mock.timers.tick(300_000)
    mock.timers.reset()
    assert.notEqual(await processId(), first)
    await until('the process has ended', () => !isRunning(first))
  })

  it('lets Node exit, and ends with Node', async () => {
    const script = `import { ProgramPool } from '${import.meta.dirname}/program-pool.ts'
      process.stdout.write((await new ProgramPool(process.argv.slice(1)).ask(['id']))[0])`
    const id = `${execFileSync(process.execPath, ['--input-type=module', '-e', script, '--', ...words])}`
    assert.match(id, /^\d+$/)
    await until('the process has ended', () => !isRunning(id))
  })
})
