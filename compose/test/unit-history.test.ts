/** The earlier backups of a unit follow its standby. */
import assert from 'node:assert/strict'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { assertMentions } from '../../test/mentions.ts'
import { arrivalsOn, hostsWithRepository, strandedNoticesOf } from './passed-histories.ts'
import { UnitBench } from './unit-bench.ts'

const minute = 60_000

describe('the history of a unit', () => {
  let bench: UnitBench
  /** The backups from before the change of roles. */
  let early: Record<string, number>
  let firstBackup: string

  beforeEach(async () => {
    bench = new UnitBench()
    bench.settings = { failover: true, 'takeover-after': '20s', backup: '1d' }
    await bench.protect({ db: { image: 'db:1', volumes: ['rows:/rows'] }, web: { volumes: ['uploads:/uploads'] } })
    early = arrivalsOn(bench, 'host2')
    firstBackup = timeText(Math.min(...Object.values(early)))
  })
  afterEach(() => bench.close())

  /** The failover sees no time pass, so that no lease expires. */
  async function wait(duration: number): Promise<void> {
    for (const { name } of bench.engines) bench.clockErrors[name] = (bench.clockErrors[name] ?? 0) + duration
    await bench.advance(0)
  }
  async function handOver(roles: string): Promise<void> {
    await bench.during(bench.expect('failover --yes shop'))
    await bench.untilRoles(roles)
  }
  function assertOnlyOn(host: string, expected = early): void {
    assert.deepEqual(hostsWithRepository(bench), [host])
    assert.partialDeepStrictEqual(arrivalsOn(bench, host), expected)
  }

  it('leaves the new owner an hour after a handover, and outlasts the loss of that host', async () => {
    await handOver('host2 host1 armed')
    bench.store('damaged')
    await wait(55 * minute)
    assert.deepEqual(hostsWithRepository(bench), ['host1', 'host2'])
    await wait(5 * minute)
    assertOnlyOn('host1')
    assert.deepEqual(hostsWithRepository(bench, 'shop.web'), ['host1'])
    await bench.pass(30)
    bench.cutPower('host2')
    await bench.untilRoles('host1 host3 unarmed')
    await bench.during(bench.expect(`restore --yes shop --at ${firstBackup}`))
    assert.equal(bench.readFile('db', '/rows/file'), 'saved')
  })

  it('goes to the next standby after a takeover, without the agent', async () => {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host3 unarmed')
    await bench.pass(2)
    await bench.advance(0)
    bench.agent.client.kv.list = () => Promise.reject(new Error('No cluster leader'))
    await wait(60 * minute)
    assertOnlyOn('host3')
  })

  it('stays where it is if the handover is reversed, and is joined by the backups in between', async () => {
    await handOver('host2 host1 armed')
    const between = arrivalsOn(bench, 'host1')
    assert.notDeepEqual(between, {})
    await handOver('host1 host2 armed')
    await wait(60 * minute)
    assertOnlyOn('host2', { ...early, ...between })
  })

  it('leaves a standby that has become the spare, however often that host restarts', async () => {
    bench.cutPower('host2')
    await bench.untilRoles('host1 host3 unarmed')
    for (let restarts = 0; restarts < 4; restarts++) {
      await bench.boot('host2')
      await bench.pass(2)
      await wait(20 * minute)
    }
    assertOnlyOn('host3')
  })

  it('is passed on at once by protect', async () => {
    await handOver('host2 host1 armed')
    await bench.during(bench.expect('protect'))
    assertOnlyOn('host1')
  })

  it('includes the backups of a renamed service', async () => {
    await bench.apply({ sql: { image: 'db:1', volumes: ['rows:/rows'] } })
    await bench.advance(minute)
    await bench.untilRoles('host1 host2 armed')
    await handOver('host2 host1 armed')
    const exposed = () =>
      bench.processes
        .get('host2')!
        .worker.reports()
        .filter(({ kind }) => kind === 'history')
    assert.ok(
      exposed().some(({ service, oldestAt }) => service === 'sql' && oldestAt === Math.min(...Object.values(early))),
    )
    await wait(60 * minute)
    assertOnlyOn('host1')
    assert.deepEqual(exposed(), [])
    // A host verifies one repository at a time.
    for (let hours = 0; hours < 4; hours++) await wait(60 * minute)
    assertOnlyOn('host1')
    const kept = bench.processes
      .get('host1')!
      .worker.reports()
      .filter(({ kind }) => kind === 'history')
    assert.ok(kept.length > 0 && kept.every(({ at, oldestAt }) => at > 0 && oldestAt === undefined))
  })

  it('is kept if the handover is reversed during the copy', async () => {
    await handOver('host2 host1 armed')
    const verification = Promise.withResolvers<void>()
    const reversal = Promise.withResolvers<void>()
    bench.restic.intercept = (call) => {
      if (call !== 'verify host1') return undefined
      verification.resolve()
      return reversal.promise
    }
    const passing = bench.processes.get('host2')!.worker.passHistories('shop')
    await verification.promise
    await handOver('host1 host2 armed')
    reversal.resolve()
    assertMentions((await passing)[0]!.failure, 'host1')
    assert.partialDeepStrictEqual(arrivalsOn(bench, 'host2'), early)
    assert.deepEqual(strandedNoticesOf(bench, 'host2'), [])
  })
})
