/** Which copy of the data a takeover uses, and that it gives up no good copy. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { site, UnitBench } from './unit-bench.ts'

const minute = 60_000

describe('a takeover of a unit with a mirror', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  const ownership = () => bench.ownership(dataUnit)
  async function loseOwner(): Promise<void> {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
  }
  /** The mirror has `saved`, and the backup has `later`. */
  async function backUpWithoutRounds(lead: number): Promise<void> {
    bench.mirrorLinks.byteLimit = 0
    bench.time += lead
    await bench.pass(6)
    await bench.expect('backup now shop')
    await bench.pass(6)
    await bench.untilRoles('host1 host2 armed')
  }
  function leaveRoomForOneCopy(): void {
    Object.defineProperty(bench.space, 'host2', { get: () => (bench.mirrorCopiesOn('host2').length > 0 ? 1 : 1e9) })
  }
  function damageBackups(): void {
    bench.restic.intercept = (call) => call.startsWith('download') && Promise.reject(new Error('a pack is damaged'))
  }

  it('prefers the mirror to a backup that is newer by seconds', async () => {
    await bench.protect()
    await backUpWithoutRounds(0)
    await loseOwner()
    assert.equal(bench.stored, 'saved saved')
  })

  it('uses a backup that is newer by minutes', async () => {
    await bench.protect()
    await backUpWithoutRounds(3 * minute)
    await loseOwner()
    assert.equal(bench.stored, 'later later')
  })

  it('uses a slightly newer backup if only that backup is within the limit', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s', 'max-data-loss': '1m' }
    await bench.protect()
    await backUpWithoutRounds(minute)
    await loseOwner()
    assert.equal(bench.stored, 'later later')
  })

  for (const [fault, cause] of Object.entries({ 'does not fit': leaveRoomForOneCopy, 'is damaged': damageBackups }))
    it(`uses the mirror, and reports its loss, if the newer backup ${fault}`, async () => {
      await bench.protect()
      await backUpWithoutRounds(3 * minute)
      const { at } = bench.momentOn('host2')!
      cause()
      await loseOwner()
      assert.equal(bench.stored, 'saved saved')
      const { backupAt, loss } = (await ownership()).takeovers[0]!
      assert.equal(backupAt, at)
      assert.ok(loss > 3 * minute)
    })

  it('keeps a mirror beyond the limit, although the backup needs its room', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s', 'max-data-loss': '2m' }
    await bench.protect()
    await backUpWithoutRounds(3 * minute)
    const { id } = bench.momentOn('host2')!
    leaveRoomForOneCopy()
    bench.cutPower('host1')
    await bench.pass(30)
    assertMentions((await ownership()).reason, 'Free some space')
    assert.equal(bench.momentOn('host2')?.id, id)
    assert.equal(bench.containerOn('host2', 'db'), undefined)
  })

  it('falls back to a mirror beyond the limit after a command that has announced this', async () => {
    bench.settings = { failover: true, 'max-data-loss': '2m' }
    await bench.protect()
    await backUpWithoutRounds(3 * minute)
    damageBackups()
    bench.cutPower('host1')
    assertMentions(await bench.during(bench.expect('failover --yes shop')), 'Use the backup', 'use the mirror from')
    assert.equal(bench.stored, 'saved saved')
  })

  it('does not fall back to a mirror from before an update', async () => {
    await bench.protect()
    bench.mirrorLinks.byteLimit = 0
    await bench.apply(site({ db: { image: 'db:2' } }))
    await bench.untilRoles('host1 host2 armed')
    damageBackups()
    bench.cutPower('host1')
    assertMentions(await bench.during(bench.expect('failover --yes shop', 1)), 'a pack is damaged')
    assert.equal(bench.containerOn('host2', 'db'), undefined)
  })

  it('deletes an incomplete mirror to make room for the backup', async () => {
    await bench.protect()
    await backUpWithoutRounds(0)
    fs.rmSync(bench.mirrorCopiesOn('host2')[0]!, { recursive: true })
    leaveRoomForOneCopy()
    await loseOwner()
    assert.equal(bench.stored, 'later later')
  })

  it('does not wait for a listing of the backups, however long the standby has waited for the owner', async () => {
    bench.settings = { failover: true, 'takeover-after': '3m' }
    await bench.protect()
    await bench.expect('backup now shop')
    bench.restic.list = () => new Promise(() => {})
    await bench.pass(6)
    bench.cutPower('host1')
    bench.time += 3 * minute
    await bench.untilRoles('host2 host1 unarmed')
    assert.equal(bench.runningOn('host2'), 'db front web worker')
  })

  describe('whose backups are too old', () => {
    beforeEach(async () => {
      bench.settings = { failover: true, 'takeover-after': '20s', backup: '1h', 'max-data-loss': '2m' }
      await bench.protect()
      bench.time += 10 * minute
    })

    it('keeps the limit after a restart, if the mirror has failed after the claim', async () => {
      await bench.untilRound()
      await bench.untilRoles('host1 host2 armed')
      bench.cutPower('host1')
      await bench.pass(18)
      const { worker } = bench.processes.get('host2')!
      const takeData = worker.takeData.bind(worker)
      worker.takeData = (...args) => {
        for (const path of bench.mirrorCopiesOn('host2')) fs.rmSync(path, { recursive: true })
        return takeData(...args)
      }
      await bench.untilRoles('host2 host1 starting')
      await bench.pass(5)
      await bench.startProcess('host2')
      await bench.pass(30)
      assertMentions((await ownership()).reason, 'the mirror is unusable')
      assert.equal(bench.containerOn('host2', 'db'), undefined)
    })

    it('is refused with the name of the setting in x-rollcall', async () => {
      bench.mirrorLinks.byteLimit = 0
      await bench.untilRoles('host1 host2 unarmed')
      await bench.pass(6)
      assertMentions((await ownership()).reason, 'x-rollcall.max-data-loss')
    })
  })
})
