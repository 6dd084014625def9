/** What a standby makes of the backups that it has received. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { lockIdleRepository } from 'rollcall-recovery/upkeep/repository-lock'
import { assertMentions } from '../../test/mentions.ts'
import { database } from './backup-bench.ts'
import { FailoverBench } from './failover-bench.ts'

const minute = 60_000
const labels = {
  'rollcall.host': 'host2,host3',
  'rollcall.failover': 'exclusive',
  'rollcall.backup': '5m',
  'rollcall.max-data-loss': '15m',
}

describe('the backups of a standby', () => {
  let bench: FailoverBench
  beforeEach(async () => {
    bench = new FailoverBench()
    assert.equal(await bench.deploy({ db: database(labels) }), 0, bench.report())
    bench.write('host2', 'saved')
    assert.equal(await bench.type('backup now shop'), 0, bench.report())
  })
  afterEach(() => bench.close())

  /** The backup has just arrived from an owner whose clock is a day ahead. */
  function postdate(uploadDuration?: number): void {
    const [path = ''] = fs.globSync(`${bench.contextOf('host3').files.repositories}/shop.db/snapshots/*`)
    const time = new Date(bench.time + 24 * 60 * minute)
    const summary = uploadDuration && { backup_end: new Date(time.getTime() + uploadDuration) }
    fs.writeFileSync(path, JSON.stringify({ ...JSON.parse(fs.readFileSync(path, 'utf8')), time, summary }))
    fs.utimesSync(path, new Date(bench.time), new Date(bench.time))
  }
  async function assertArmed(expected: boolean, fact = ''): Promise<void> {
    await bench.pass(8)
    const { isArmed, reason } = await bench.ownership('db')
    assert.equal(isArmed, expected, reason)
    if (!expected) assertMentions(reason, fact)
  }

  it("age from their arrival if the owner's clock is ahead, also after a restart", async () => {
    postdate()
    await assertArmed(true)
    bench.time += 15 * minute
    await bench.startProcess('host3')
    await assertArmed(false, 'rollcall.max-data-loss')
  })

  it("have no known age after the standby's clock was set back", async () => {
    bench.time += 10 * minute
    postdate()
    bench.time -= 10 * minute
    await assertArmed(false, 'clock of host3')
  })

  it('do not arm the standby while their verification fails', async () => {
    bench.restic.intercept = (call) => call === 'verify host3' && Promise.reject(new Error('a pack is damaged'))
    await bench.advance(10 * minute)
    await assertArmed(false, 'a pack is damaged')
    bench.restic.intercept = () => {}
    await bench.advance(minute)
    await assertArmed(true)
  })

  it('are not pruned while a takeover downloads them', async () => {
    const tryLock = () =>
      lockIdleRepository(bench.contextOf('host3').files, { project: 'shop', service: 'db', dataHost: '' })
    const isLocked: boolean[] = []
    bench.restic.intercept = async (call) => {
      if (call !== 'download host3') return
      const lock = await tryLock()
      isLocked.push(lock === undefined)
      lock?.release()
    }
    await assertArmed(true)
    bench.cutPower('host2')
    await bench.pass(200)
    assert.deepEqual(isLocked, [true, true])
    const lock = await tryLock()
    assert.ok(lock)
    lock.release()
  })

  it('count the duration of the upload in the loss of a takeover', async () => {
    postdate(10 * minute)
    await assertArmed(true)
    bench.cutPower('host2')
    await bench.pass(200)
    const { takeovers } = await bench.ownership('db')
    assert.deepEqual([Math.floor(takeovers[0]!.loss / minute), bench.contents('host3')], [10, ['saved', 'saved']])
  })
})
