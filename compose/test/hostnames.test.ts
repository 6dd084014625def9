/** A program such as RabbitMQ finds its data by the host name, so that name follows the data. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { revisionsDirectory } from 'rollcall-core/model/revision'
import { assertMentions } from '../../test/mentions.ts'
import { pendingSteps } from '../deploy/src/operations/projects/pending-work.ts'
import { readRevisions } from '../deploy/src/store/revision-records.ts'
import { put } from './file-site.ts'
import { target } from './project-bench.ts'
import type { ProjectFile, ServiceEntry } from './project-file.ts'
import { site, UnitBench } from './unit-bench.ts'

const db: ServiceEntry = { image: 'db:1', backup: '1h', volumes: ['rows:/rows'] }
const reconfigured: ServiceEntry = { ...db, keys: { environment: { VERSION: '2' } } }
const failoverLabels = { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': '3h' }

describe('the host name of a container', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  /** `HOST HOSTNAME` */
  function locate(service = 'db'): string {
    const { host, container } = bench.find(service)!
    return `${host} ${container.hostname}`
  }
  const hostnameOf = (service = 'db') => bench.find(service)!.container.hostname
  const isOwnId = (service: string) => bench.find(service)!.container.Id.startsWith(hostnameOf(service))
  const revisions = async () => (await readRevisions(bench.agent.client, 'shop')).revisions
  const containerIds = () => bench.containers.map(({ Id }) => Id)
  const handOver = (service = '') => bench.during(bench.expect(`failover --yes shop ${service}`.trim()))

  describe('in a unit', () => {
    it('stays through two takeovers, and an unchanged `up` then changes nothing', async () => {
      await bench.protect()
      const name = hostnameOf()
      bench.cutPower('host1')
      await bench.untilRoles('host2 host1 unarmed')
      assert.equal(locate(), `host2 ${name}`)
      await bench.pass(20)
      await bench.boot('host1')
      await bench.untilRoles('host2 host3 armed')
      const before = [containerIds(), (await revisions()).length]
      await bench.apply(site())
      assert.deepEqual([containerIds(), (await revisions()).length], before)
      await bench.advance(120_000)
      await bench.untilRoles('host2 host3 armed')
      bench.cutPower('host2')
      await bench.untilRoles('host3 host2 unarmed')
      assert.equal(locate(), `host3 ${name}`)
    })

    it('stays for each replica through a handover and a drain, but not for a job', async () => {
      await bench.protect(site({ worker: { keys: { deploy: { replicas: 2 } } } }))
      const workers = (host: string) =>
        bench
          .engineOf(host)
          .containers.flatMap(({ name, hostname }) => (name.startsWith('shop-worker') ? `${name} ${hostname}` : []))
          .sort()
      const before = workers('host1')
      assert.equal(before.length, 2)
      await handOver()
      assert.deepEqual([workers('host2'), bench.find('migrate')!.host, isOwnId('migrate')], [before, 'host2', true])
      await bench.pass(20)
      await bench.during(bench.expect('drain host2'))
      assert.deepEqual([workers('host2'), workers(bench.find('db')!.host)], [[], before])
    })

    it('is new for a service without data, which may run twice', async () => {
      await bench.protect()
      await bench.untilRoles('host1 host2 armed', 'front')
      await handOver('front')
      assert.deepEqual([bench.find('front')!.host, isOwnId('front')], ['host2', true])
    })
  })

  describe('that `up` recreates only for failover', () => {
    const file: ProjectFile = { db: { image: 'db:1', volumes: ['rows:/rows'] } }

    it('stays when failover is turned on, and off again', async () => {
      const { settings } = bench
      bench.settings = undefined
      await bench.apply(file)
      const name = hostnameOf()
      for (const next of [settings, { failover: false }]) {
        const formerId = bench.find('db')!.container.Id
        bench.settings = next
        await bench.apply(file)
        assert.notEqual(bench.find('db')!.container.Id, formerId)
        assert.equal(hostnameOf(), name)
      }
    })

    it('stays through a restore into a new cluster, and the `up` that turns failover on again', async () => {
      await bench.expect(`backup target ${target}`)
      await bench.apply(file)
      await bench.expect('backup now shop')
      const newCluster = new UnitBench(bench.world)
      try {
        await newCluster.expect(`backup target ${target}`)
        await newCluster.expect('restore --yes shop')
        await newCluster.apply(file)
        assert.equal(newCluster.find('db')!.container.hostname, hostnameOf())
      } finally {
        newCluster.close()
      }
    })
  })

  describe('with a plan that release 0.8.0 has stored', () => {
    /** That release ignores generated host names, so its plans and their hashes are those of containers without such a name. */
    async function deployAsOlderRelease(file: ProjectFile, unit: string): Promise<void> {
      bench.pluginVersion = '0.8.0'
      await bench.apply(file)
      await bench.expect('backup now shop')
      const { container } = bench.find('db')!
      Object.defineProperty(container, 'hostname', { value: undefined, configurable: true })
      await bench.expect('protect shop')
      await bench.advance(120_000)
      await bench.untilRoles('host1 host2 armed', unit)
      // The first `up` notes the new plans, and the second takes the shortcut.
      await bench.expect('compose up -d')
      await bench.expect('compose up -d')
      assert.deepEqual(pendingSteps(bench.pending!), [])
      const plan = await bench.contextOf('host2').failoverFiles.plan(`shop.${unit}`)
      assert.equal(plan!.containers[0]!.request.Hostname, undefined)
      Reflect.deleteProperty(container, 'hostname')
      bench.pluginVersion = '0.9.0'
    }

    for (const command of ['protect shop', 'compose up -d'])
      for (const unit of [dataUnit, 'db'])
        it(`reaches the standby of ${unit} with \`${command}\``, async () => {
          if (unit === 'db') bench.settings = undefined
          await deployAsOlderRelease(
            { db: unit === 'db' ? { ...db, labels: failoverLabels } : { volumes: ['rows:/rows'] } },
            unit,
          )
          const name = hostnameOf()
          const ids = containerIds()
          await bench.expect(command)
          assert.deepEqual(containerIds(), ids)
          await bench.untilRoles('host1 host2 armed', unit)
          await handOver('db')
          assert.equal(locate(), `host2 ${name}`)
        })
  })

  describe('without failover', () => {
    let name: string
    beforeEach(async () => {
      bench.settings = undefined
      await bench.apply({ db })
      await bench.expect('backup now shop')
      name = hostnameOf()
    })

    it('stays through two moves', async () => {
      for (const host of ['host2', 'host3']) {
        await bench.expect(`move --yes shop db ${host}`)
        assert.equal(locate(), `${host} ${name}`)
      }
    })

    it('is in no revision', async () => {
      const file = { db: { ...db, volumes: ['rows:/rows', './conf:/conf:ro'] } }
      put(bench.directory, { conf: 'first' })
      await bench.apply(file)
      const keptName = hostnameOf()
      await bench.expect('move --yes shop db host3')
      // A changed file makes `up` describe the moved container.
      put(bench.directory, { conf: 'second' })
      await bench.apply(file)
      const all = await revisions()
      assert.deepEqual([locate(), all.length], [`host3 ${keptName}`, 3])
      const [path = ''] = fs.globSync(`${bench.rootOf('host3')}${revisionsDirectory}/**/${all[2]!.services.db!.hash}*`)
      assert.doesNotMatch(fs.readFileSync(path, 'utf8'), new RegExp(keptName))
    })

    it('stays in a restore on another host', async () => {
      await bench.expect('restore --yes shop db --host host3')
      assert.equal(locate(), `host3 ${name}`)
    })

    it('stays when its host is abandoned, also after a move', async () => {
      await bench.expect('move --yes shop db host3')
      await bench.expect('backup now shop')
      bench.cutPower('host3')
      await bench.expect('abandon --yes --restore host3')
      assert.equal(hostnameOf(), name)
    })

    it('is that of the backup when a restore creates the container', async () => {
      await bench.apply({ db: reconfigured })
      assert.notEqual(hostnameOf(), name)
      await bench.expect('restore --yes shop db --host host3')
      assert.equal(locate(), `host3 ${name}`)
    })

    it('is named by a restore whose container has another name', async () => {
      assert.doesNotMatch(await bench.expect('restore --yes shop'), /hostname/)
      await bench.apply({ db: reconfigured })
      assertMentions(await bench.expect('restore --yes shop'), hostnameOf(), `hostname: ${name}`)
    })

    it('is named by a restore that creates a container with another `hostname`', async () => {
      await bench.apply({ db: { ...db, keys: { hostname: 'rabbit' } } })
      assertMentions(await bench.expect('restore --yes shop db --host host3'), 'rabbit', `hostname: ${name}`)
    })

    it('is that of the backup after a rollback with data', async () => {
      await bench.apply({ db: { ...db, image: 'db:2' } })
      assert.notEqual(hostnameOf(), name)
      await bench.expect('rollback --yes --with-data shop')
      assert.deepEqual([bench.stateOf('db'), hostnameOf()], ['db:1 running', name])
    })
  })
})
