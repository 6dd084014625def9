/** What the commands say and do about the mirror of a unit. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { MirrorRecords } from 'rollcall-recovery/host/mirror-records'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { site, UnitBench } from './unit-bench.ts'

describe('the commands for a unit with a mirror', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = { failover: true, 'takeover-after': '1h' }
  })
  afterEach(() => bench.close())

  const mirrorTime = () => new MirrorRecords(bench.contextOf('host2').files, 'shop').mirror.moment?.at ?? 0
  /** Lets the time pass until the standby has the present data. */
  async function untilMirrored(): Promise<void> {
    const start = bench.time
    while (mirrorTime() <= start) {
      assert.ok(bench.time - start < 90_000, JSON.stringify(await bench.ownership(dataUnit)))
      await bench.pass(1)
    }
  }
  function breakRounds(): void {
    bench.mirrorLinks.byteLimit = 0
  }
  /** Without a terminal, the command ends at its question. */
  const failoverPlan = () => bench.expect('failover shop', 1)

  describe('protect --accept-data', () => {
    it('lets the mirror follow a directory that was replaced', async () => {
      await bench.protect()
      await untilMirrored()
      const directory = bench.pathOf('db', '/rows')
      fs.renameSync(directory, `${directory}.former`)
      bench.writeFile('db', '/rows/file', 'other')
      await bench.untilRoles('host1 host2 unarmed')
      matchSnapshot(await bench.expect('protect --accept-data shop'))
      await bench.untilRoles('host1 host2 armed')
      bench.cutPower('host1')
      await bench.during(bench.expect('failover --yes shop'))
      assert.equal(bench.stored, 'other later')
    })

    it('says why it cannot reach a mirror', async () => {
      const refusals = [
        await bench.expect('protect --accept-data', 1),
        await bench.expect('protect --accept-data shop', 1),
      ]
      await bench.apply({ front: {} })
      refusals.push(await bench.expect('protect --accept-data shop', 1))
      await bench.apply(site())
      bench.cutPower('host1')
      refusals.push(await bench.expect('protect --accept-data shop', 1))
      matchSnapshot(refusals)
    })
  })

  describe('failover', () => {
    it('plans a handover through the mirror', async () => {
      await bench.protect()
      matchSnapshot(await failoverPlan())
    })

    it('gives the age of the mirror, although there is no backup', async () => {
      await bench.apply(site())
      bench.store('mirrored')
      await untilMirrored()
      bench.cutPower('host1')
      // Typing a command takes a second.
      bench.time = mirrorTime() + 11_000
      assertMentions(await failoverPlan(), 'Use the mirror from', '(12 seconds old)', 'from that mirror')
      await bench.during(bench.expect('failover --yes shop'))
      assert.equal(bench.stored, 'mirrored mirrored')
    })

    it('uses a backup that is minutes newer than the mirror', async () => {
      await bench.protect()
      await untilMirrored()
      breakRounds()
      bench.time += 180_000
      bench.store('backed-up')
      await bench.expect('backup now shop')
      bench.cutPower('host1')
      assertMentions(await bench.during(bench.expect('failover --yes shop')), 'Use the backup from')
      assert.equal(bench.stored, 'backed-up backed-up')
    })

    it('does not offer a mirror of the data before a restore', async () => {
      await bench.protect()
      await untilMirrored()
      breakRounds()
      await bench.expect('restore --yes shop')
      bench.cutPower('host1')
      assert.doesNotMatch(await failoverPlan(), /mirror/)
    })

    it('says that the mirror is older than the last deployment', async () => {
      await bench.protect()
      await untilMirrored()
      breakRounds()
      bench.settings = { failover: true, 'takeover-after': '2h' }
      await bench.apply(site())
      bench.cutPower('host1')
      assertMentions(await failoverPlan(), 'Use the mirror from', 'repeat any migration')
    })
  })

  describe('after the loss of the owner', () => {
    const labels = { 'rollcall.failover': 'false' }
    const file = site({
      cache: { volumes: ['cache:/cache'], host: 'host1,host2', labels },
      front: { host: 'host1,host3' },
    })

    /** The mirror has `later`, and the first backup has `saved`. The standby is down when the owner fails, and therefore stays unarmed. */
    async function loseOwner(beforeLoss = async (): Promise<void> => {}): Promise<void> {
      await bench.apply({ cache: file.cache! })
      assert.equal(bench.find('cache')?.host, 'host1')
      bench.writeFile('cache', '/cache/file', 'cached')
      await bench.protect(file)
      await untilMirrored()
      await beforeLoss()
      bench.cutPower('host2')
      await bench.untilRoles('host1 host2 unarmed')
      bench.cutPower('host1')
      await bench.boot('host2')
      await bench.untilRoles('host3 host1 unarmed', 'front')
    }

    it('abandon --restore lets the standby take over, and restores the rest', async () => {
      await loseOwner()
      // The mirror is now older than max-data-loss.
      bench.time += 3_600_000
      assertMentions(await bench.during(bench.expect('abandon --yes --restore host1')), 'Use the mirror from')
      assert.equal(bench.runningOn('host2'), 'cache db web worker')
      assert.equal(bench.readFile('cache', '/cache/file'), 'cached')
      assert.equal(bench.stored, 'later later')
    })

    it('abandon --restore uses the backups if the mirror is older', async () => {
      await loseOwner(async () => {
        breakRounds()
        bench.store('backed-up')
        await bench.expect('backup now shop')
      })
      assert.doesNotMatch(await bench.during(bench.expect('abandon --yes --restore host1')), /mirror/)
      assert.equal(bench.stored, 'backed-up backed-up')
    })

    it('abandon and restore name the command that uses the mirror', async () => {
      await loseOwner()
      for (const command of ['abandon host1', 'restore shop', 'restore shop db'])
        assertMentions(await bench.expect(command, 1), 'host2 has a mirror', '"docker rollcall failover shop"')
      for (const command of ['restore shop cache', 'restore --at 1s shop'])
        assert.doesNotMatch(await bench.expect(command, 1), /mirror/)
    })

    it('abandon --restore changes nothing if the user declines the takeover', async () => {
      await loseOwner()
      assertMentions(await bench.expect('abandon --restore host1', 1), 'host1 is not abandoned')
      assert.equal(await bench.roles(), 'host1 host2 unarmed')
    })
  })
})
