/** The settings of `x-rollcall` that depend on the mirror. */
import assert from 'node:assert/strict'
import { dataUnit } from 'registry/ownership'
import type { FailoverPlan } from 'rollcall-core/model/failover/failover-plan'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { plannedBackups } from '../deploy/src/cli/commands/backups/backup-table.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { modelWith } from '../deploy/src/proxy/variables.ts'
import { resolvedProject } from './project-file.ts'
import { site, UnitBench } from './unit-bench.ts'

const minute = 60_000
const notice = /now default to every 15m/

describe('the settings of a project with a mirror', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = { failover: true }
  })
  afterEach(() => bench.close())

  const planOn = async (host: string, service = dataUnit): Promise<FailoverPlan> =>
    (await bench.contextOf(host).failoverFiles.plan(`shop.${service}`))!
  /** The interval in the plan of the service's host. */
  const minutesOf = (service: string): number => {
    const { jobs } = bench.contextOf(bench.find(service)!.host).files.plan('shop')!
    return jobs.find((job) => job.service === service)!.interval / minute
  }
  const previewedInterval = async (service: string): Promise<string | null | undefined> => {
    const project = { ...resolvedProject('shop', bench.directory, site()), 'x-rollcall': bench.settings }
    const local = { ...modelWith(project, bench.directory, {}), services: Object.keys(site()), removesOrphans: false }
    let interval: string | null | undefined
    await bench.run(async (cluster, open) => {
      const resources = open(cluster)
      const { errors } = await previewProject(resources, local)
      assert.deepEqual(errors, [])
      interval = (await plannedBackups(resources, local))[service]?.interval
      return 0
    })
    return interval
  }

  describe('mirror-interval', () => {
    const read = (value: object) => settingsOf({ name: 'shop', services: {}, 'x-rollcall': value })

    it('is at most half of max-data-loss', () => {
      assert.deepEqual(read({ failover: true, 'mirror-interval': '30s', 'max-data-loss': '1m' }), {
        failover: { takeoverAfter: minute, lossMax: minute, mirrorInterval: 30_000 },
        backup: undefined,
        faults: [],
      })
      const mistakes = [
        { 'mirror-interval': '30s' },
        { failover: true, 'mirror-interval': '500ms' },
        { failover: true, 'mirror-interval': '2h', 'max-data-loss': '1d' },
        { failover: true, 'mirror-interval': '10m' },
        { failover: true, 'mirror-interval': '31s', 'max-data-loss': '1m' },
        { failover: true, 'mirror-interval': '10m', 'max-data-loss': 'little' },
      ]
      matchSnapshot(mistakes.flatMap((each) => read(each).faults))
    })

    it('reaches the plans of the unit with the data, and outlasts a command without the Compose file', async () => {
      await bench.apply(site())
      const front = (await planOn('host1', 'front')).id
      assert.equal((await planOn('host1')).unit?.mirrorInterval, undefined)
      bench.settings = { failover: true, 'mirror-interval': '5s' }
      await bench.apply(site())
      assert.equal((await planOn('host1', 'front')).id, front)
      await bench.expect('protect shop')
      for (const host of ['host1', 'host2', 'host3']) assert.equal((await planOn(host)).unit?.mirrorInterval, 5000)
      bench.settings = { failover: true }
      await bench.apply(site())
      assert.equal((await planOn('host1')).unit?.mirrorInterval, undefined)
    })
  })

  describe('the default interval of the backups', () => {
    it('is 15m, which only the first "up" says', async () => {
      assert.equal(await previewedInterval('db'), '15m')
      const lines = (await bench.apply(site())).split('\n')
      matchSnapshot(lines.filter((line) => notice.test(line)))
      assert.equal(minutesOf('db'), 15)
      assert.doesNotMatch(await bench.apply(site({ web: { image: 'app:2' } })), notice)
    })

    it('stretches after two slow backups, and the backup of the standby may stretch too', async () => {
      const report = async () =>
        (await bench.reports()).find(({ kind, service }) => kind === 'upload' && service === 'db')!
      await bench.apply(site())
      await bench.expect('backup now shop')
      for (let count = 0; count < 2; count++) {
        bench.restic.intercept = (call) => {
          if (!call.startsWith('upload')) return
          bench.time += 3.5 * minute
          bench.restic.intercept = () => {}
        }
        await bench.expect('backup now shop')
        await bench.pass(15)
      }
      await bench.advance(0)
      const { at, interval, notices = [] } = await report()
      assert.equal(interval, 20 * minute)
      assert.deepEqual(
        notices.map(({ kind }) => kind),
        ['stretched'],
      )
      bench.time = at + 16 * minute
      await bench.pass(15)
      await bench.advance(0)
      assert.equal((await report()).at, at)
      bench.time = at + 20 * minute
      await bench.pass(15)
      await bench.advance(0)
      assert.ok((await report()).at > at)
      assert.ok((await planOn('host2')).data?.jobs.every(({ mayStretch }) => mayStretch))
    })

    it('yields to the key', async () => {
      bench.settings = { failover: true, backup: '15m' }
      assert.doesNotMatch(await bench.apply(site()), notice)
      assert.ok((await planOn('host2')).data?.jobs.every(({ mayStretch }) => mayStretch === undefined))
      bench.settings = { failover: true, backup: '2m' }
      await bench.apply(site())
      assert.equal(minutesOf('db'), 2)
    })

    it('stays 15m while a host is down, and a low max-data-loss stays valid', async () => {
      bench.settings = { failover: true, 'max-data-loss': '1m' }
      await bench.apply(site())
      bench.cutPower('host3')
      assert.doesNotMatch(await bench.apply(site({ web: { image: 'app:2' } })), notice)
      assert.equal(minutesOf('db'), 15)
    })

    it('is 2m for a service with failover labels, whose max-data-loss depends on the backups', async () => {
      const withQueue = (loss: string) =>
        site({
          queue: {
            volumes: ['queue:/queue'],
            labels: { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': loss },
          },
        })
      assertMentions(await bench.apply(withQueue('1m'), 1), 'a backup every 2m can lose more than 1m')
      await bench.apply(withQueue('15m'))
      assert.equal(minutesOf('queue'), 2)
      assert.equal(minutesOf('db'), 15)
    })
  })

  describe('max-data-loss', () => {
    it('can be 1m with any interval of the backups, with a warning', async () => {
      bench.settings = { failover: true, 'max-data-loss': '1m', backup: '1d' }
      const warnings = (output: string) => output.split('\n').filter((line) => line.startsWith('Warning'))
      matchSnapshot(warnings(await bench.apply(site())))
      assert.equal((await planOn('host2')).data?.lossMax, minute)
      bench.settings = { failover: true, 'max-data-loss': '6m', backup: '1d' }
      assert.deepEqual(warnings(await bench.apply(site())), [])
    })

    it('does not replace the backups', async () => {
      bench.settings = { failover: true, backup: 'off' }
      matchSnapshot(await bench.apply(site(), 1))
    })
  })
})
