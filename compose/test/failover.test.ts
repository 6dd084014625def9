/** The plugin and the recovery processes together. `ownership-machine.test.ts` has the faults of the protocol. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { withSwappedHosts } from 'registry/ownership'
import { changeOwnership } from 'rollcall-core/store/ownership-records'
import { byEffort } from '../../test/effort.ts'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { drain } from '../deploy/src/cli/commands/drain.ts'
import { failover } from '../deploy/src/cli/commands/failover.ts'
import { move } from '../deploy/src/cli/commands/move.ts'
import { database } from './backup-bench.ts'
import { FailoverBench } from './failover-bench.ts'
import { type Services, web } from './rolling-projects.ts'

const plain = { 'rollcall.failover': 'true' }
const withData = {
  'rollcall.host': 'host2,host3',
  'rollcall.failover': 'exclusive',
  'rollcall.backup': '5m',
  'rollcall.max-data-loss': '15m',
}
const worker = (version = 1, labels: Record<string, string> = plain) => ({ ...web(version), restart: 'always', labels })

describe('failover', () => {
  let bench: FailoverBench
  beforeEach(() => {
    bench = new FailoverBench()
  })
  afterEach(() => bench.close())

  async function up(services: Services, status = 0): Promise<void> {
    assert.equal(await bench.deploy(services), status, bench.report())
    await bench.pass(3)
  }
  async function roles(service = 'worker'): Promise<string> {
    const { owner, standby, isArmed } = await bench.ownership(service)
    return `${owner} ${standby} ${isArmed ? 'armed' : 'unarmed'}`
  }
  const failOver = (service: string) => bench.during(bench.runCommand(failover, ['--yes', 'shop', service]))
  async function upWithBackup(): Promise<void> {
    await up({ db: database(withData) })
    bench.write('host2', 'saved')
    assert.equal(await bench.type('backup now shop'), 0, bench.report())
    bench.write('host2', 'later')
    await bench.pass(7)
    assert.equal(await roles('db'), 'host2 host3 armed')
  }

  it('starts no helper and writes no key while nothing changes', async () => {
    await up({ worker: worker() })
    const before = await bench.ownership('worker')
    bench.helperCalls.length = 0
    await up({ worker: worker() })
    await bench.pass(20)
    assert.deepEqual(
      [bench.helperCalls, await bench.ownership('worker'), await roles()],
      [[], before, 'host1 host2 armed'],
    )
  })

  it('stores a plan of format 2, from which neither this release nor release 0.9.0 derives a mirror', async () => {
    await up({ db: database(withData) })
    const path = `${bench.contextOf('host3').files.directory}/failovers/shop.db.json`
    const { format, takeoverAfter, hasMirror, unit } = JSON.parse(fs.readFileSync(path, 'utf8'))
    assert.deepEqual(
      { format, takeoverAfter, hasMirror, unit },
      { format: 2, takeoverAfter: 180_000, hasMirror: false, unit: undefined },
    )
  })

  it('applies to each eligible service with ROLLCALL_FAILOVER, and ends with the value 0', async () => {
    const services = {
      ...{ worker: worker(1, {}), replicas: web(1, {}, 2), db: database({}) },
      ...{ pinned: worker(1, { 'rollcall.host': 'host3' }), excluded: worker(1, { 'rollcall.failover': 'false' }) },
    }
    const keys = async () => (await bench.agent.client.kv.list('rollcall/deploy/failover/')).value.map(({ Key }) => Key)
    bench.defaultFailover = true
    await up(services)
    assert.deepEqual(await keys(), ['rollcall/deploy/failover/shop/worker'])
    bench.defaultFailover = false
    await up(services)
    const placeholders = bench.engines.flatMap(({ containers }) =>
      containers.filter(({ name }) => name.includes('standby')),
    )
    assert.deepEqual([await keys(), [...bench.processes.keys()], placeholders], [[], [], []])
  })

  it('does not bring back the placeholder during `down`, even if the standby learns late of the command', async () => {
    await up({ worker: worker() })
    const placeholders = () => bench.engineOf('host2').containers.filter(({ name }) => name.includes('standby'))
    const { failovers } = (bench.processes.get('host2') ?? assert.fail()).process
    assert.equal(placeholders().length, 1)
    await bench.command(async (client) => {
      await client.call('POST', '/containers/shop-worker-1/stop')
      bench.time += 5000
      failovers.tick()
      await failovers.settled()
      assert.equal(placeholders().length, 0)
    })
  })

  for (const host of ['host1', 'host2'])
    it(`does not arm the standby of an exclusive service while the kernel of ${host} cannot fence`, async () => {
      bench.oldKernels.add(host)
      await up({ worker: worker(1, { 'rollcall.failover': 'exclusive' }) })
      const before = await bench.ownership('worker')
      assert.equal(await roles(), 'host1 host2 unarmed')
      assert.match(before.reason, new RegExp(`^${host} cannot fence the service: Operation not supported$`))
      await bench.pass(12)
      assert.deepEqual([await bench.ownership('worker'), bench.running('worker')], [before, ['host1 v1']])
      bench.oldKernels.clear()
      await bench.pass(8)
      assert.equal(await roles(), 'host1 host2 armed')
    })

  it('refuses what it cannot keep, before any change', async () => {
    const exclusive = worker(1, { 'rollcall.failover': 'Exclusive' })
    const projects: Services[] = [
      { worker: worker(1, { 'rollcall.fail-over': 'true' }) },
      { worker: worker(1, { 'rollcall.failover': 'always' }) },
      { worker: worker(1, { ...plain, 'rollcall.max-data-loss': '15m' }) },
      { worker: worker(1, { ...plain, 'rollcall.host': 'host2' }) },
      { worker: { ...web(1, {}, 2), labels: plain } },
      { worker: { ...exclusive, network_mode: 'host' } },
      { worker: { ...exclusive, cap_add: ['NET_ADMIN'] } },
      { worker: { ...exclusive, volumes: [{ type: 'bind', source: '/var/run/docker.sock', target: '/docker.sock' }] } },
      { db: database({ ...withData, 'rollcall.max-data-loss': 'little' }) },
      { db: database({ ...plain, 'rollcall.host': 'host2,host3' }) },
      { db: database({ ...withData, 'rollcall.backup': '1h' }) },
      { db: database(withData), reader: database({}) },
    ]
    const messages: string[] = []
    for (const services of [...projects, { worker: worker() }]) {
      if (messages.length === projects.length) bench.agent.node.api.peers = () => ['a', 'b']
      await up(services, 1)
      messages.push(bench.log.join('\n'))
    }
    matchSnapshot(messages)
    assert.deepEqual(
      bench.engines.flatMap(({ changes }) => changes),
      [],
    )
  })

  it('starts the service on the standby, and lets `up` choose another standby while the old host is away', async () => {
    await up({ worker: worker() })
    bench.cutPower('host1')
    await bench.pass(6)
    assert.deepEqual([bench.running('worker'), await roles()], [['host2 v1'], 'host2 host1 unarmed'])
    await up({ worker: worker(2) })
    assert.deepEqual([bench.running('worker'), await roles()], [['host2 v2'], 'host2 host3 armed'])
    await bench.boot('host1')
    await bench.pass(2)
    assert.deepEqual(bench.running('worker'), ['host2 v2'])
    await up({ worker: worker(2) })
    assert.deepEqual([...bench.processes.keys()].sort(), ['host2', 'host3'])
  })

  it('never starts the old version after an update that was interrupted at any change', async () => {
    for (let step = 1, isKilled = true; isKilled; step += byEffort(3, 1)) {
      await up({ worker: worker() })
      let changes = 0
      isKilled = false
      bench.intercept((request) => {
        if (isKilled) return 'unreachable'
        isKilled = /^(POST|DELETE|PUT (?!\/v1\/session))|^HELPER apply/.test(request) && ++changes === step
        return isKilled ? 'lost' : undefined
      })
      await bench.deploy({ worker: worker(2) })
      bench.intercept(() => undefined)
      await bench.agent.expireSessions()
      const hasUpdated = bench.containers.some((each) => each.variable('VERSION') === '2' && each.starts > 0)
      await bench.pass(3)
      bench.cutPower('host1')
      await bench.pass(6)
      assert.ok(!hasUpdated || !bench.running('worker').includes('host2 v1'), `after ${step} changes`)
      if (!isKilled) assert.deepEqual(bench.running('worker'), ['host2 v2'])
      await bench.boot('host1')
      await bench.pass(2)
      await up({ worker: worker(2) })
      await bench.pass(2)
      assert.deepEqual(
        [step, bench.running('worker').length, (await bench.ownership('worker')).isArmed],
        [step, 1, true],
      )
      bench.close()
      bench = new FailoverBench()
    }
  })

  it('finishes a takeover whose process is killed after any change', async () => {
    for (let step = 1, isKilled = true; isKilled; step++) {
      await up({ worker: worker() })
      bench.cutPower('host1')
      let changes = 0
      isKilled = false
      bench.intercept((request) => {
        if (isKilled) return 'unreachable'
        isKilled = /^(POST|DELETE|PUT)/.test(request) && ++changes === step
        return isKilled ? 'lost' : undefined
      })
      await bench.pass(6)
      bench.intercept(() => undefined)
      await bench.startProcess('host2')
      await bench.pass(6)
      const { isStarting, takeovers } = await bench.ownership('worker')
      assert.deepEqual([step, bench.running('worker'), isStarting, takeovers.length], [step, ['host2 v1'], false, 1])
      bench.close()
      bench = new FailoverBench()
    }
  })

  it('does not start a service that was stopped directly', async () => {
    await up({ worker: worker() })
    bench.containerOn('host1', 'worker')!.exit(0)
    await bench.pass(3)
    bench.cutPower('host1')
    await bench.pass(10)
    assert.deepEqual(bench.running('worker'), [])
  })

  for (const command of [drain, abandon])
    it(`gets another standby after ${command.name}`, async () => {
      await up({ worker: worker() })
      if (command === abandon) bench.cutPower('host2')
      await bench.run((cluster, open) =>
        command === drain ? drain(cluster, ['host2'], open(cluster)) : abandon(cluster, ['--yes', 'host2'], open),
      )
      await bench.pass(3)
      assert.equal(await roles(), 'host1 host3 armed')
    })

  it('disarms only exclusive services without a spare voter, and stops such a service before its handover', async () => {
    const twin = worker(1, { ...plain, 'rollcall.host': 'host1,host2' })
    await up({ worker: worker(1, { 'rollcall.failover': 'exclusive', 'rollcall.host': 'host1,host2' }), twin })
    bench.cutPower('host3')
    await bench.pass(70)
    assert.equal(await roles(), 'host1 host2 unarmed')
    assert.equal((await bench.ownership('twin')).isArmed, true)
    assert.equal(await failOver('worker'), 0, bench.report())
    assertMentions(bench.log, 'host1 is handing worker over')
    await bench.pass(3)
    assert.deepEqual(bench.running('worker'), ['host2 v1'])
  })

  it('is what move and drain advise for an exclusive service', async () => {
    await up({ worker: worker(1, { 'rollcall.failover': 'exclusive' }) })
    assert.equal(await bench.runCommand(move, ['--yes', 'shop', 'worker', 'host2']), 1)
    assertMentions(bench.log, 'Run: docker rollcall failover shop worker')
    assert.equal(await bench.runCommand(move, ['--yes', 'shop', 'worker', 'host3']), 1)
    assertMentions(bench.log, 'rollcall.host to host1,host3', 'up -d && docker rollcall failover shop worker')
    await up({ worker: worker(1, { 'rollcall.failover': 'exclusive', 'rollcall.host': 'host1,host3' }) })
    assert.equal(await bench.runCommand(drain, ['host1']), 3, bench.report())
    assertMentions(bench.log, 'docker rollcall failover shop worker')
    assert.equal(await failOver('worker'), 0, bench.report())
    await bench.pass(3)
    assert.deepEqual(bench.running('worker'), ['host3 v1'])
  })

  it('waits three minutes for a host with data, starts from the backup, and reverses the backups', async () => {
    await upWithBackup()
    bench.cutPower('host2')
    await bench.pass(175)
    assert.deepEqual(bench.running('db'), [])
    await bench.pass(10)
    assert.deepEqual([bench.running('db'), bench.contents('host3')], [['host3 v1'], ['saved', 'saved']])
    await bench.boot('host2')
    await bench.pass(3)
    assert.deepEqual([bench.containerOn('host2'), bench.allContents('host2')], [undefined, ['later', 'later']])
    await bench.advance(60_000)
    await bench.pass(7)
    assert.equal(await roles('db'), 'host3 host2 armed')
    await up({ db: database(withData) })
    assert.deepEqual([bench.running('db'), bench.contents('host3')], [['host3 v1'], ['saved', 'saved']])
  })

  it('leaves a service alone whose new host is unreachable during the next deployment', async () => {
    await upWithBackup()
    assert.equal(await failOver('db'), 0)
    bench.cutPower('host3')
    await up({ db: database(withData) }, 1)
    await bench.boot('host3')
    await bench.pass(5)
    assert.deepEqual([bench.running('db'), bench.contents('host3')], [['host3 v1'], ['later', 'later']])
  })

  it('never starts the leftover container of a former owner', async () => {
    await upWithBackup()
    bench.engineOf('host2').failing = /^DELETE/
    assert.equal(await failOver('db'), 0)
    await bench.pass(5)
    bench.write('host3', 'newest')
    assert.equal(await failOver('db'), 1)
    assertMentions(bench.log, 'host2 is still removing its old container', 'db stays on host3')
    bench.engineOf('host2').failing = undefined
    await bench.pass(6)
    assert.equal(await failOver('db'), 0, bench.report())
    assert.deepEqual([bench.running('db'), bench.contents('host2')], [['host2 v1'], ['newest', 'newest']])
  })

  it('starts from the backup if a former owner gets the service back before it could remove its container', async () => {
    await upWithBackup()
    bench.engineOf('host2').failing = /^DELETE/
    assert.equal(await failOver('db'), 0)
    await bench.pass(5)
    bench.write('host3', 'newest')
    await bench.advance(300_000)
    bench.cutPower('host3')
    await changeOwnership(bench.agent.client, 'shop', 'db', (ownership) => withSwappedHosts(ownership!))
    await bench.pass(30)
    assert.deepEqual(bench.running('db'), [])
    bench.engineOf('host2').failing = undefined
    await bench.pass(6)
    assert.deepEqual([bench.running('db'), bench.contents('host2')], [['host2 v1'], ['newest', 'newest']])
  })

  it('restores the data once while the start keeps failing, also across a restart of the standby', async () => {
    await upWithBackup()
    bench.cutPower('host2')
    await bench.pass(100)
    await bench.startProcess('host3')
    await bench.pass(10)
    bench.engineOf('host3').failing = /\/start$/
    await bench.pass(200)
    assertMentions((await bench.ownership('db')).reason, 'host3 cannot start the service')
    bench.engineOf('host3').failing = undefined
    await bench.pass(6)
    const { takeovers } = await bench.ownership('db')
    assert.deepEqual([bench.running('db'), bench.allContents('host3')], [['host3 v1'], ['saved', 'saved']])
    assert.ok(takeovers[0]!.loss < 30_000)
  })

  it('blocks abandon until the takeover, after which `up` sends the backups to a third host', async () => {
    await upWithBackup()
    bench.cutPower('host2')
    await assert.rejects(
      bench.run((cluster, open) => abandon(cluster, ['--yes', 'host2'], open)),
      /docker rollcall failover shop db/,
    )
    assert.equal(await failOver('db'), 0, bench.report())
    await up({ db: database(withData) }, 1)
    assert.equal(await bench.type('backup now shop'), 0, bench.report())
    assertMentions(bench.log, 'Backed up db to host1')
  })

  it('does not start from a backup that is too old, unless the user asks for that', async () => {
    await upWithBackup()
    bench.restic.intercept = (call) => call.startsWith('upload') && Promise.reject(new Error('the disk is full'))
    for (let minute = 0; minute < 15; minute++) await bench.advance(60_000).then(() => bench.pass(2))
    assertMentions((await bench.ownership('db')).reason, 'older than the 15m')
    bench.cutPower('host2')
    await bench.pass(190)
    assert.deepEqual(bench.running('db'), [])
    assert.equal(await failOver('db'), 0, bench.report())
    assertMentions(
      bench.log,
      'Later changes will be missing',
      /db runs on host3. The writes of up to \d+ minutes were lost/,
    )
  })

  it('by hand loses no data, and keeps the service running if the last backup fails', async () => {
    await upWithBackup()
    const isLastBackup = (call: string) => call.startsWith('upload') && bench.running('db').length === 0
    bench.restic.intercept = (call) => isLastBackup(call) && Promise.reject(new Error('the disk is full'))
    assert.equal(await failOver('db'), 1)
    assertMentions(bench.log, 'the disk is full', 'db stays on host2')
    await bench.pass(3)
    assert.deepEqual(bench.running('db'), ['host2 v1'])
    assert.equal((await bench.ownership('db')).isHandingOver, undefined)
    bench.restic.intercept = () => {}
    assert.equal(await failOver('db'), 0, bench.report())
    assert.deepEqual([bench.running('db'), bench.contents('host3')], [['host3 v1'], ['later', 'later']])
  })

  it('by hand starts the service again if the recovery process is killed during the last backup', async () => {
    await upWithBackup()
    const { promise, resolve } = Promise.withResolvers<void>()
    bench.restic.intercept = (call) =>
      call.startsWith('upload') && bench.running('db').length === 0 && new Promise(() => resolve())
    void bench.processes.get('host2')!.process.failovers.handOverUnit('shop.db')
    await bench.during(promise)
    await bench.startProcess('host2')
    await bench.pass(5)
    assert.deepEqual(bench.running('db'), ['host2 v1'])
    assert.deepEqual(bench.contents('host2'), ['later', 'later'])
    assert.equal((await bench.ownership('db')).isHandingOver, undefined)
  })

  it('by hand removes the mark of a failed handover, which an owner of release 0.9.0 leaves in the key', async () => {
    await upWithBackup()
    const { failovers } = bench.processes.get('host2')!.process
    failovers.handOverUnit = async () => {
      await changeOwnership(bench.agent.client, 'shop', 'db', (ownership) => ({ ...ownership!, isHandingOver: true }))
      throw new Error('the disk is full')
    }
    assert.equal(await bench.runCommand(failover, ['--yes', 'shop', 'db']), 1)
    assertMentions(bench.log, 'the disk is full', 'db stays on host2')
    assert.equal((await bench.ownership('db')).isHandingOver, undefined)
  })

  it('by hand keeps a service that may run twice running throughout', async () => {
    await up({ worker: worker() })
    const counts = new Set<number>()
    bench.intercept(() => void counts.add(bench.running('worker').length))
    assert.equal(await failOver('worker'), 0, bench.report())
    await bench.pass(3)
    assert.deepEqual(counts, new Set([1, 2]))
    assert.deepEqual(bench.running('worker'), ['host2 v1'])
  })

  it('by hand returns the service with its own data if the standby cannot read the backup', async () => {
    await upWithBackup()
    bench.restic.intercept = (call) => call.startsWith('download') && Promise.reject(new Error('a pack is damaged'))
    assert.equal(await failOver('db'), 1)
    await bench.pass(20)
    assert.deepEqual([bench.running('db'), bench.contents('host2')], [['host2 v1'], ['later', 'later']])
    await up({ db: database(withData) })
    assert.deepEqual([bench.running('db'), bench.contents('host2')], [['host2 v1'], ['later', 'later']])
  })
})
