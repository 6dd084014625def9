/** The daily checks of backups. `slow/direct-readings.test.ts` has the real restic. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { basename } from 'node:path'
import { mock } from 'node:test'
import { hasReliableTimes } from 'rollcall-recovery/data/data-items'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { put, read } from './file-site.ts'
import { ProjectBench } from './project-bench.ts'
import { StagingSite } from './staging-site.ts'

const hour = 3_600_000

describe('the daily check of a kept copy', () => {
  const { now } = Date
  const files = { table: 'new'.repeat(10_000), other: 'other' }
  let site: StagingSite
  let copy: string
  let logs: string[]
  let time: number
  let atPause: Record<string, unknown>

  async function backUp(): Promise<void> {
    const sources = [site.source('data')]
    const { view, release } = await site.stage(sources, { hasWriter: true })
    copy = fs.realpathSync(`${view('shop.db', sources, {}).cwd}/data/data`)
    await release()
  }

  /** Leaves the times that a pass would have left. */
  function plantStaleBlock(): void {
    fs.writeFileSync(`${copy}/table`, 'old', { flag: 'r+' })
    execFileSync('touch', ['--reference', `${site.root}/srv/data/table`, `${copy}/table`])
  }

  const ctimeOf = (name: string): bigint => fs.statSync(`${copy}/${name}`, { bigint: true }).ctimeNs

  beforeEach(async function () {
    site = new StagingSite(fs.mkdtempSync('/var/tmp/backup-checks-'))
    put(`${site.root}/srv/data`, files)
    if (!hasReliableTimes(site.source('data').item.place)) this.skip()
    const job = { project: 'shop', service: 'db', dataHost: '', epoch: 1, interval: hour, pauseMax: 1 }
    site.context.files.savePlan('shop', { jobs: [job], received: [] } as never)
    logs = []
    time = 0
    site.context.log = (_level, message) => void logs.push(message)
    site.context.clock = () => time
    Date.now = () => now() + 60_000
    await backUp()
    site.freeze = async (work) => {
      atPause = read(copy)
      await work(new AbortController().signal)
      return 0
    }
    plantStaleBlock()
  })
  afterEach(() => {
    Date.now = now
    fs.rmSync(site.root, { recursive: true })
  })

  it('repairs the copy before the pause, gives only that file a new ctime, and logs the difference', async () => {
    const before = { table: ctimeOf('table'), other: ctimeOf('other') }
    await until('the clock of the file system has advanced', () => BigInt(now() - 20) * 1_000_000n > before.table)
    time = 24 * hour
    await backUp()
    assert.deepEqual(atPause, files)
    assert.notEqual(ctimeOf('table'), before.table)
    assert.equal(ctimeOf('other'), before.other)
    assert.equal(logs.length, 1)
    assertMentions(logs, '"table"', '/srv/data')
  })

  it('is made by the last backup within a day, and not by the others', async () => {
    const checkTimes: number[] = []
    for (time = 10 * hour; time <= 40 * hour; time += 10 * hour) {
      await backUp()
      if (logs.splice(0).length > 0) checkTimes.push(time / hour)
      plantStaleBlock()
    }
    assert.deepEqual(checkTimes, [20, 40])
  })

  it('logs no file that has changed since the previous backup', async () => {
    put(`${site.root}/srv/data`, { table: 'later'.repeat(6000) })
    time = 24 * hour
    await backUp()
    assert.deepEqual(read(copy), read(`${site.root}/srv/data`))
    assert.deepEqual(logs, [])
  })
})

describe('the daily check of write-once data', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  it('lets restic read all files in the first backup and a day later, but never those of a copy', async () => {
    bench.settings = { data: { uploads: 'write-once' } }
    await bench.apply({
      db: { host: 'host2', backup: '5m', volumes: ['rows:/rows'] },
      web: { host: 'host2', backup: '5m', volumes: ['uploads:/uploads'] },
    })
    const upload = mock.method(bench.restic, 'upload')
    async function fullyReadRepositories(): Promise<string[]> {
      upload.mock.resetCalls()
      await bench.expect('backup now shop')
      const calls = upload.mock.calls.map((call) => call.arguments)
      return calls.flatMap(([{ url }, { readsAll }]) => (readsAll ? basename(url) : []))
    }
    assert.deepEqual(await fullyReadRepositories(), ['shop.web'])
    assert.deepEqual(await fullyReadRepositories(), [])
    bench.time += 24 * hour
    assert.deepEqual(await fullyReadRepositories(), ['shop.web'])
  })
})
