/** Scheduled jobs with the plugin's commands, on doubles. */
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { jobKey } from 'registry/scheduled-jobs'
import { readJob } from 'rollcall-core/store/job-records'
import { assertMentions } from '../../test/mentions.ts'
import { withoutNewRuns } from '../deploy/src/operations/jobs/job-holds.ts'
import { put } from './file-site.ts'
import type { ServiceEntry } from './project-file.ts'
import { site, UnitBench } from './unit-bench.ts'

const name = { project: 'shop', service: 'report' }
const job = (version = 1, more: ServiceEntry = {}): ServiceEntry => ({
  labels: { 'rollcall.schedule': '@hourly' },
  keys: { environment: { EXIT_AFTER: '0', EXIT_STATUS: '0', OUTPUT: `v${version}` } },
  ...more,
})

describe('scheduled jobs', function () {
  this.timeout(60_000)
  let bench: UnitBench
  let starts: string[]
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
    bench.time = Math.ceil(bench.time / 3_600_000) * 3_600_000
    starts = []
    bench.program = (service, container) => {
      const host = bench.engines.find(({ containers }) => containers.includes(container))?.name
      if (service === 'report') starts.push(`${host} ${container.variable('OUTPUT')}`)
    }
  })
  afterEach(() => bench.close())

  /** Starts a run, records its result, and removes its container. */
  async function step(): Promise<void> {
    for (let round = 0; round < 3; round++)
      for (const { worker } of [...bench.processes.values()]) await worker.runJobs()
  }

  /** @returns the starts since the last call */
  async function nextHour(): Promise<string[]> {
    bench.time += 3_600_000
    await step()
    return starts.splice(0)
  }

  it('run only on their schedule, on another host if necessary, and end with `down`', async () => {
    put(bench.directory, { script: 'text' })
    await bench.apply({ report: job(1, { volumes: ['./script:/script:ro', '/cache'] }) })
    await step()
    assert.deepEqual(starts, [])
    assert.deepEqual(await nextHour(), ['host1 v1'])
    assertMentions(await bench.expect('jobs shop'), '@hourly', 'host1', 'succeeded')
    bench.cutPower('host1')
    assert.deepEqual(await nextHour(), ['host2 v1'])
    assert.equal(bench.engineOf('host2').volumes.size, 0)
    await bench.boot('host1')
    assertMentions(await bench.expect('jobs logs shop report'), 'host1', 'host2', '"v1"')
    await bench.expect('compose down')
    assert.deepEqual([bench.processes.size, await bench.agent.client.kv.text(jobKey(name))], [0, undefined])
  })

  it('keep the deployed version after a failed `up`, and roll back', async () => {
    await bench.apply({ web: {} })
    await bench.apply({ web: {}, report: job(1) })
    await bench.apply({ web: {}, report: job(2) })
    await bench.apply({ migrate: { exitStatus: 1 }, web: { dependencies: ['migrate'] }, report: job(3) }, 1)
    assert.deepEqual(await nextHour(), ['host1 v2'])
    await bench.expect('rollback --yes shop 2')
    assert.deepEqual(await nextHour(), ['host1 v1'])
    await bench.expect('rollback --yes shop 1')
    assert.deepEqual(await nextHour(), [])
    await bench.expect('rollback --yes shop 3')
    assert.deepEqual(await nextHour(), ['host1 v2'])
  })

  it('wait for a deployment, and pause between `stop` and `up`', async () => {
    await bench.apply({ report: job(1) })
    bench.beforeComposeExits = async () => assert.deepEqual(await nextHour(), [])
    await bench.apply({ report: job(2) })
    bench.beforeComposeExits = async () => {}
    await step()
    assert.deepEqual(starts.splice(0), ['host1 v2'])
    await bench.expect('compose stop')
    assert.deepEqual(await nextHour(), [])
    await bench.apply({ report: job(2) })
    await step()
    assert.deepEqual(await nextHour(), ['host1 v2'])
  })

  for (const source of ['rows', './rows'])
    it(`stay with their data in ${source}, also after a move`, async () => {
      await bench.apply({ report: job(1, { volumes: [`${source}:/rows`] }) })
      assert.deepEqual(await nextHour(), ['host1 v1'])
      bench.writeFile('report', '/rows/file', 'row')
      await bench.expect('move --yes shop report host3')
      assert.deepEqual([await nextHour(), bench.readFile('report', '/rows/file')], [['host3 v1'], 'row'])
      bench.cutPower('host3')
      assert.deepEqual(await nextHour(), [])
    })

  it('follow a restore on another host', async () => {
    await bench.apply({ db: { volumes: ['rows:/rows'], backup: '1h' }, report: job(1, { volumes: ['rows:/rows:ro'] }) })
    bench.writeFile('db', '/rows/file', 'row')
    await bench.expect('backup now shop')
    bench.cutPower('host1')
    await bench.expect('restore --yes --host host3 shop')
    await bench.boot('host1')
    assert.deepEqual(await nextHour(), ['host3 v1'])
  })

  it('follow a takeover', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s' }
    await bench.protect(site({ report: job(1, { volumes: ['rows:/rows', './reports:/reports'] }) }))
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
    await bench.boot('host1')
    assert.deepEqual(await nextHour(), ['host2 v1'])
  })

  it('fail instead of running with an empty volume', async () => {
    await bench.apply({ report: job(1, { volumes: ['rows:/rows'] }) })
    bench.engineOf('host1').volumes.clear()
    assert.deepEqual(await nextHour(), [])
    assertMentions(await bench.expect('jobs logs shop report'), 'failed', 'shop_rows')
  })

  for (const source of ['./rows', '/srv/rows'])
    it(`count ${source} as data before the first run, and never replace that directory`, async () => {
      await bench.apply({ report: job(1, { volumes: [`${source}:/rows`] }) })
      const { paths } = JSON.parse((await bench.agent.client.kv.text('rollcall/deploy/projects/shop'))!).services.report
      assert.deepEqual(Object.values(paths), [['host1']])
      await bench.apply({ report: job(2, { volumes: [`${source}:/rows`] }) })
      rmSync(bench.rootOf('host1') + bench.find('report')!.container.Mounts![0]!.Source, { recursive: true })
      await bench.expect('protect')
      assert.deepEqual(await nextHour(), [])
      assertMentions(await bench.expect('jobs logs shop report'), 'rows is missing')
    })

  it('reach a returning host through `protect`', async () => {
    bench.cutPower('host3')
    assertMentions(await bench.apply({ report: job() }), 'host3', 'protect shop')
    await bench.boot('host3')
    await bench.expect('protect')
    assert.deepEqual((await readJob(bench.agent.client, name)).state?.hosts, ['host1', 'host2', 'host3'])
  })

  it('leave a drained host, also if that host only substitutes for the usual host', async () => {
    const hosts = async () => (await readJob(bench.agent.client, name)).state?.hosts
    await bench.apply({ report: job() })
    await bench.expect('drain host2')
    assert.deepEqual(await hosts(), ['host1', 'host3'])
    await bench.expect('drain host1')
    assert.deepEqual([await hosts(), await nextHour()], [['host3'], ['host3 v1']])
    await bench.expect('undrain host2')
    assert.deepEqual(await hosts(), ['host3', 'host2'])
  })

  for (const volumes of [[], ['rows:/rows']])
    it(`continue after \`abandon --restore\` of the usual host, with ${volumes.length} volumes`, async () => {
      await bench.apply({ db: { volumes: ['rows:/rows'], backup: '1h' }, report: job(1, { volumes }) })
      bench.writeFile('db', '/rows/file', 'row')
      await bench.expect('backup now shop')
      assert.deepEqual(await nextHour(), ['host1 v1'])
      bench.cutPower('host1')
      await bench.expect('abandon --yes --restore host1')
      assert.deepEqual([starts.splice(0), await nextHour()], [[], ['host2 v1']])
    })

  it('keep their runs on another host when the usual host is abandoned', async () => {
    await bench.apply({ report: job(1, { keys: {} }) })
    bench.cutPower('host1')
    assert.equal((await nextHour()).length, 1)
    await bench.expect('abandon --yes --restore host1')
    await step()
    assertMentions(await bench.expect('jobs shop'), 'running')
  })

  it('keep a move from copying the data during a run', async () => {
    await bench.apply({ report: job(1, { volumes: ['rows:/rows'], keys: {} }) })
    assert.equal((await nextHour()).length, 1)
    assertMentions(await bench.expect('move --yes shop report host3', 1), 'shop-report-run-')
  })

  it('start only on their schedule after a reboot of the unit', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s' }
    await bench.protect(site({ report: job(1, { volumes: ['rows:/rows'] }) }))
    bench.cutPower('host1')
    await bench.boot('host1')
    await bench.pass(10)
    assert.deepEqual([starts.splice(0), await nextHour()], [[], ['host1 v1']])
  })

  it('begin no run on a host that is about to reboot, until the command ends or dies', async () => {
    await bench.apply({ report: job() })
    const cluster = { registry: bench.agent.client }
    assert.deepEqual(await withoutNewRuns(cluster, 'host1', nextHour), ['host2 v1'])
    assert.deepEqual(await nextHour(), ['host1 v1'])
    await withoutNewRuns(cluster, 'host1', async () => {
      await bench.agent.expireSessions()
      assert.deepEqual(await nextHour(), ['host1 v1'])
    })
  })

  it('get no standby of their own', async () => {
    const labels = { 'rollcall.schedule': '@hourly', 'rollcall.failover': 'true' }
    assertMentions(await bench.apply({ report: job(1, { labels }) }, 1), 'report', 'job')
  })

  it('are named by `up` if an inactive profile leaves them without a schedule', async () => {
    bench.file = { web: {}, report: job(1, { keys: { profiles: ['tools'] } }) }
    assertMentions(await bench.expect('compose up -d web'), 'report', 'tools')
    assert.doesNotMatch(await bench.expect('compose up -d report'), /tools/)
    assert.doesNotMatch(await bench.expect('compose up -d web'), /tools/)
  })

  it('run on request, and withdraw a request that no host takes', async () => {
    await bench.apply({
      report: job(1, { keys: { environment: { EXIT_AFTER: '0', EXIT_STATUS: '7', OUTPUT: 'broken' } } }),
    })
    assertMentions(await bench.expect('jobs run shop report', 1), 'withdrawn')
    await step()
    assert.deepEqual(starts, [])
    bench.clock.pause = step
    assertMentions(await bench.expect('jobs run shop report', 1), 'exit status 7', 'broken')
    assertMentions(await bench.expect('jobs run shop web', 1), '"web"')
    assertMentions(await bench.expect('jobs logs shop report 1', 1), '"1"')
  })

  it('fail `up` before any change for a mistake, an attached `up` or a host without the private network', async () => {
    assertMentions(await bench.apply({ web: {}, report: { labels: { 'rollcall.schedule': '3:30' } } }, 1), '"3:30"')
    for (const engine of bench.engines) delete engine.find('network')!.Labels['rollcall.recovery']
    assertMentions(await bench.apply({ web: {}, report: job() }, 1), 'lacks the private network')
    assertMentions(await bench.expect('compose up', 1), '-d')
    assert.deepEqual(
      bench.engines.flatMap(({ changes }) => changes),
      [],
    )
  })
})
