/** Takeovers and handovers of the units that `x-rollcall` forms. */
import assert from 'node:assert/strict'
import { currentMirror, dataUnit, fewHostsReason } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { put } from './file-site.ts'
import { site, UnitBench } from './unit-bench.ts'

const everything = 'db front web worker'

describe('the unit with the data of a project', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  async function loseOwner(): Promise<void> {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
  }
  const shutDown = (host: string) => bench.processes.get(host)!.process.failovers.handOver()
  const breakRounds = () => {
    bench.mirrorLinks.byteLimit = 0
  }

  it('starts in order from the mirror, sends rounds to the third host, and survives a second loss', async () => {
    await bench.protect()
    assert.deepEqual((await bench.ownership(dataUnit)).members, ['db', 'migrate', 'web', 'worker'])
    bench.cutPower('host1')
    await bench.pass(18)
    assert.deepEqual(bench.starts, [])
    bench.restic.intercept = (call) =>
      call.startsWith('download') && assert.fail('the takeover has not used the mirror')
    await bench.pass(5)
    assert.deepEqual([bench.starts.at(0), bench.starts.at(-1), bench.starts.length], ['db', 'front', 4])
    assert.equal(bench.stored, 'saved saved')
    await bench.pass(1)
    assert.deepEqual(bench.mirrorCopiesOn('host2'), [])
    bench.restic.intercept = () => {}
    bench.store('second')
    await bench.pass(20)
    assert.deepEqual(
      [await bench.roles(), (await bench.ownership(dataUnit)).reason],
      ['host2 host3 unarmed', fewHostsReason],
    )
    assert.ok(currentMirror(await bench.ownership(dataUnit))?.loss, 'the owner publishes no loss for status')
    await bench.boot('host1')
    await bench.untilRoles('host2 host3 armed')
    assert.deepEqual([bench.runningOn('host1'), bench.allContents('host1')], ['', ['later', 'later']])
    bench.cutPower('host2')
    await bench.untilRoles('host3 host2 unarmed')
    await bench.apply(site())
    assert.deepEqual([bench.stored, bench.runningOn('host3')], ['second second', everything])
  })

  it('disarms the standby a minute after the loss of the third voter, and keeps the mirror and the handover', async () => {
    await bench.protect()
    bench.cutPower('host3')
    await bench.pass(55)
    assert.equal(await bench.roles(), 'host1 host2 armed')
    await bench.pass(15)
    assert.equal(await bench.roles(), 'host1 host2 unarmed')
    assert.equal((await bench.ownership(dataUnit)).reason, fewHostsReason)
    await bench.untilRound()
    bench.store('second')
    await bench.during(bench.expect('failover --yes shop'))
    assert.equal(await bench.roles(), 'host2 host1 unarmed')
    assert.equal(bench.stored, 'second second')
    await bench.boot('host3')
    await bench.untilRoles('host2 host1 armed')
  })

  it('waits for a healthy database, which only the migration names', async () => {
    const db = { keys: { healthcheck: { test: ['CMD', 'true'] }, environment: { READY_AFTER: '300' } } }
    await bench.protect(
      site({
        db,
        migrate: { volumes: [], keys: { depends_on: { db: { condition: 'service_healthy' } } } },
        front: { host: 'host1,host3' },
      }),
    )
    await bench.untilRoles('host1 host3 armed', 'front')
    // Only the pauses of a command let a program become ready.
    bench.clock.after = () => {}
    bench.cutPower('host1')
    await bench.pass(30)
    assert.deepEqual(bench.starts, ['db', 'worker'])
    await bench.pass(120)
    assert.deepEqual(bench.starts, ['db', 'worker', 'web', 'front'])
  })

  for (const kind of ['takeover', 'handover'])
    it(`starts the dependents in a ${kind} as soon as the health check passes, without Docker's verdict`, async () => {
      const db = { keys: { healthcheck: { test: ['CMD', 'true'] }, environment: { READY_AFTER: '300' } } }
      await bench.protect(site({ db, web: { keys: { depends_on: { db: { condition: 'service_healthy' } } } } }))
      const engine = bench.engineOf('host2')
      bench.clock.after = () => {}
      if (kind === 'takeover') bench.cutPower('host1')
      else await bench.during(bench.processes.get('host1')!.process.failovers.handOverUnit(`shop.${dataUnit}`))
      await bench.pass(kind === 'takeover' ? 25 : 5)
      assert.ok(bench.starts.includes('db'))
      assert.ok(!bench.starts.includes('web'))
      engine.exitStatusOf = () => 0
      await bench.pass(2)
      assert.ok(bench.starts.includes('web'))
    })

  it('ignores a backup of which only a part has arrived', async () => {
    await bench.protect()
    breakRounds()
    let uploads = 0
    bench.restic.intercept = (call) => call.startsWith('upload') && ++uploads === 2 && Promise.reject(new Error('cut'))
    await bench.advance(120_000)
    await bench.pass(2)
    await loseOwner()
    assert.deepEqual([uploads, bench.stored], [2, 'saved saved'])
  })

  it('stays armed with a stopped member and a pruned job, and leaves both stopped', async () => {
    await bench.protect()
    bench.find('worker')!.container.exit(0)
    await bench.contextOf('host1').engine.containers.remove('shop-migrate-1')
    await bench.advance(120_000)
    await bench.pass(6)
    await loseOwner()
    assert.deepEqual([bench.runningOn('host2'), bench.stored], ['db front web', 'later later'])
  })

  it('is disarmed when a running member is removed directly', async () => {
    await bench.protect()
    await bench.contextOf('host1').engine.containers.remove('shop-worker-1', { force: true })
    await bench.untilRoles('host1 host2 unarmed')
    assertMentions((await bench.ownership(dataUnit)).reason, 'removed')
  })

  it('starts the members without a restart policy after a reboot, unless they were stopped', async () => {
    const keys = { restart: 'no' }
    await bench.protect(site({ db: { keys }, web: { keys }, worker: { keys } }))
    await bench.expect('compose stop worker')
    await bench.pass(3)
    for (const service of ['db', 'web']) bench.find(service)!.container.exit(255)
    await bench.boot('host1')
    await bench.pass(20)
    assert.deepEqual(
      [bench.starts, bench.stored, await bench.roles()],
      [['db', 'web'], 'later later', 'host1 host2 armed'],
    )
  })

  it('includes replicas, nested directories and a shared network namespace', async () => {
    await bench.protect(
      site({
        web: { volumes: ['uploads:/uploads', './media:/media'], keys: { scale: 2, deploy: { replicas: 2 } } },
        scaler: { volumes: ['./media/small:/small'] },
        sidecar: { dependencies: ['db'], keys: { network_mode: 'container:shop-db-1' } },
      }),
    )
    bench.writeFile('scaler', '/small/file', 'picture')
    await bench.during(bench.expect('failover --yes shop web'))
    assert.deepEqual(
      [bench.runningOn('host2'), bench.stored, bench.readFile('web', '/media/small/file')],
      ['db scaler sidecar web web worker', 'later later', 'picture'],
    )
  })

  it('is armed with what runs after a failed update, but only with a copy from the new version', async () => {
    await bench.protect()
    breakRounds()
    await bench.apply(site({ db: { image: 'db:2' }, migrate: { exitStatus: 1 } }), 1)
    bench.store('converted')
    await bench.pass(7)
    assert.equal(await bench.roles(), 'host1 host2 unarmed')
    await bench.untilRoles('host1 host2 armed')
    await loseOwner()
    assert.deepEqual([bench.stateOf('db'), bench.stored], ['db:2 running', 'converted converted'])
  })

  it('gives the standby the files of a restart', async () => {
    put(bench.directory, { 'db.conf': 'first' })
    await bench.protect(site({ db: { volumes: ['rows:/rows', './db.conf:/db.conf:ro'] } }))
    put(bench.directory, { 'db.conf': 'edited' })
    await bench.expect('compose restart db')
    await bench.untilRoles('host1 host2 armed')
    await loseOwner()
    assert.equal(bench.readFile('db', '/db.conf'), 'edited')
  })

  it('is taken over at once by a command', async () => {
    bench.settings = { failover: true, 'takeover-after': '1h' }
    await bench.protect()
    bench.cutPower('host1')
    await bench.expect('abandon --yes host1', 1)
    assertMentions(bench.log, '"docker rollcall failover shop"')
    assertMentions(await bench.during(bench.expect('failover --yes shop')), 'Later changes will be missing')
    assert.equal(bench.stored, 'saved saved')
  })

  it('is handed over with backups while rounds fail, and starts again if the last backup fails', async () => {
    await bench.protect()
    breakRounds()
    const states: string[] = []
    bench.restic.intercept = (call) =>
      call.startsWith('upload') &&
      states.push(bench.runningOn('host1')) > 2 &&
      Promise.reject(new Error('the disk is full'))
    assertMentions(await bench.during(bench.expect('failover --yes shop', 1)), 'the disk is full', 'stays on host1')
    await bench.pass(4)
    assert.deepEqual([...states, bench.runningOn('host1')], [everything, everything, 'front', 'front', everything])
  })

  it('starts again if its process is killed during the last backup', async () => {
    await bench.protect()
    breakRounds()
    const { promise, resolve } = Promise.withResolvers<void>()
    bench.restic.intercept = (call) =>
      call.startsWith('upload') && bench.runningOn('host1') === 'front' && new Promise(() => resolve())
    void bench.processes.get('host1')!.process.failovers.handOverUnit(`shop.${dataUnit}`)
    await bench.during(promise)
    await bench.startProcess('host1')
    await bench.pass(5)
    assert.deepEqual([bench.runningOn('host1'), bench.stored], [everything, 'later later'])
  })

  it('returns with its own data if no member can start on the standby', async () => {
    await bench.protect()
    bench.engineOf('host2').failing = /\/start$/
    await bench.during(bench.expect('failover --yes shop', 1))
    await bench.pass(20)
    assert.deepEqual([bench.runningOn('host1'), bench.stored], [everything, 'later later'])
  })

  it('loses nothing at a clean shutdown', async () => {
    await bench.protect()
    await bench.during(shutDown('host1'))
    bench.cutPower('host1')
    assert.deepEqual(
      [bench.runningOn('host2'), bench.runningOn('host3'), bench.stored],
      [everything, '', 'later later'],
    )
  })

  it('waits for its host if the standby shuts down too', async () => {
    await bench.protect()
    await bench.during(Promise.all(['host1', 'host2'].map(shutDown)))
    assert.deepEqual([(await bench.ownership(dataUnit)).owner, bench.runningOn('host1')], ['host1', everything])
  })

  it('leaves a drained host, and gets a standby again from undrain', async () => {
    await bench.protect()
    await bench.during(bench.expect('drain host1'))
    await bench.advance(60_000)
    await bench.untilRoles('host2 host3 armed')
    assert.deepEqual([bench.stored, bench.runningOn('host1'), bench.processes.has('host1')], ['later later', '', false])
    assertMentions(await bench.during(bench.expect('drain host3')), 'no second host')
    await bench.expect('undrain host1')
    await bench.advance(60_000)
    await bench.untilRoles('host2 host1 armed')
  })

  it('moves as a whole', async () => {
    await bench.protect()
    await bench.expect('move --yes shop db host3')
    await bench.advance(60_000)
    await bench.untilRoles('host3 host2 armed')
    assert.deepEqual([bench.runningOn('host3'), bench.stored], ['db web worker', 'later later'])
  })

  it('starts from the restored data after a restore', async () => {
    await bench.protect()
    await bench.expect('restore --yes shop')
    bench.writeFile('db', '/rows/file', 'repaired')
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    await loseOwner()
    assert.equal(bench.stored, 'repaired saved')
  })

  it('leaves nothing on the other hosts after down', async () => {
    await bench.protect()
    await bench.expect('compose down')
    const names = bench.engines.flatMap(({ containers }) => containers.map(({ name }) => name))
    const { value: keys } = await bench.agent.client.kv.list('rollcall/deploy/failover/')
    assert.deepEqual(
      [names.filter((name) => /standby|recovery/.test(name)), keys, bench.mirrorCopiesOn('host2')],
      [[], [], []],
    )
  })
})
