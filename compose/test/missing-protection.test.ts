/** The exit status of an `up` that starts its containers, but cannot set up their backups or standbys. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { Deployment } from '../deploy/src/operations/projects/deployment.ts'
import { database } from './backup-bench.ts'
import { FailoverBench } from './failover-bench.ts'
import { web } from './rolling-projects.ts'

describe('an up with a fault after its last container has started', () => {
  let bench: FailoverBench
  const { finish } = Deployment.prototype
  const api = { ...web(1), restart: 'always', labels: { 'rollcall.failover': 'true' } }
  beforeEach(() => {
    bench = new FailoverBench()
  })
  afterEach(() => {
    Deployment.prototype.finish = finish
    bench.close()
  })

  function beforeEnd(fault: () => void): void {
    Deployment.prototype.finish = function (result) {
      fault()
      return finish.call(this, result)
    }
  }
  const loseQuorum = () => bench.intercept((request) => (request.startsWith('PUT /v1/') ? 'refused' : undefined))

  it('fails if the quorum is lost before the backups are set up', async () => {
    await bench.deploy({ db: database({}) })
    bench.defaultBackup = '1h'
    beforeEnd(loseQuorum)
    assert.equal(await bench.deploy({ db: database({}) }), 1, bench.report())
    assertMentions(bench.log, 'backups or the standby of db', 'docker rollcall compose up -d')
  })

  it('succeeds without a warning if an election interrupts a write', async () => {
    const faults = ['PUT /v1/txn', 'PUT /v1/kv/rollcall/deploy/history']
    beforeEnd(() =>
      bench.intercept((request) =>
        faults[0] && decodeURIComponent(request).startsWith(faults[0]) && faults.shift() ? 'refused' : undefined,
      ),
    )
    assert.equal(await bench.deploy({ db: database() }), 0, bench.report())
    assert.deepEqual([faults, bench.log.filter((line) => line.startsWith('Warning'))], [[], []])
  })

  it('fails if the host is lost before the backups are set up', async () => {
    beforeEnd(() => bench.cutPower('host2'))
    assert.equal(await bench.deploy({ db: database() }), 1, bench.report())
  })

  it('has a working standby although it cannot store a revision', async () => {
    const withFiles = bench.withFiles.bind(bench)
    bench.withFiles = (resources) => Object.assign(withFiles(resources), { openDisk: () => assert.fail('no space') })
    assert.equal(await bench.deploy({ api }), 0, bench.report())
    assertMentions(bench.log, 'cannot store a revision')
    await bench.pass(3)
    bench.cutPower('host1')
    await bench.pass(6)
    assert.deepEqual(bench.running('api'), ['host2 v1'])
  })

  it('fails if the standby gets no plan', async () => {
    beforeEnd(() => bench.intercept((request) => (request === 'HELPER applyFailover' ? 'refused' : undefined)))
    assert.equal(await bench.deploy({ api }), 1, bench.report())
    assertMentions(bench.log, 'cannot prepare the standby of api')
  })

  it('names the step that has failed', async () => {
    Deployment.prototype.finish = function (result) {
      this.jobs.conclude = () => Promise.reject(new Error('no answer'))
      return finish.call(this, result)
    }
    assert.equal(await bench.deploy({ api }), 1, bench.report())
    assertMentions(bench.log, 'cannot schedule the jobs of project shop: no answer')
  })

  it('succeeds if the project asks for no protection', async () => {
    const db = database({ 'rollcall.backup': 'off' })
    await bench.deploy({ db })
    bench.defaultBackup = '1h'
    beforeEnd(loseQuorum)
    assert.equal(await bench.deploy({ db }), 0, bench.report())
    assertMentions(bench.log, 'cannot update the record')
  })
})
