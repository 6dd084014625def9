/** Routine work on the hosts causes no takeover, with either kind of failover. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { DeployCluster } from '../deploy/cluster.ts'
import { names } from '../hosts.ts'
import { changeImages, runningImages, wantedImages } from '../nat/new-images.ts'
import { Worker } from './worker.ts'

export function maintenanceTests(cluster: DeployCluster): void {
  const { hosts, network } = cluster
  const [plain, exclusive] = [new Worker(cluster, 'plain'), new Worker(cluster, 'single')]
  const workers = [plain, exclusive]
  const containers = () => workers.map((worker) => worker.containers())

  async function assertNoTakeover(): Promise<void> {
    await cluster.untilRecovered()
    for (const worker of workers) {
      assert.equal(worker.idOn('host3'), undefined)
      await worker.untilActive('host2')
      await worker.untilOwnership({ owner: 'host2', isArmed: true, takeovers: [] })
    }
  }

  before(async () => {
    for (const worker of workers) {
      const labels = { 'rollcall.failover': worker === plain ? 'true' : 'exclusive' }
      await worker.define({ 'rollcall.host': 'host2' }).up()
      await worker.define(labels).up()
    }
    await assertNoTakeover()
  })

  it('a rolling upgrade of all hosts restarts no service', async () => {
    const before = containers()
    for (const host of names) {
      hosts.type(host, changeImages('registry', 'registrator', 'network'))
      hosts.type(host, network.script(host, 'upgrade.sh --no-build'))
      assert.equal(hosts.type(host, runningImages), hosts.type(host, wantedImages))
    }
    await assertNoTakeover()
    assert.deepEqual(containers(), before)
  })

  it("a restart of the standby's Docker restarts no service", async () => {
    const before = containers()
    hosts.hosts('restart', 'host3')
    await assertNoTakeover()
    assert.deepEqual(containers(), before)
  })

  it("a restart of the owner's Docker moves no service, and with live-restore restarts no service", async () => {
    const settings = JSON.parse(readFileSync(`${hosts.disk('host2')}/etc-docker/daemon.json`, 'utf8'))
    // The setting takes effect after the first restart.
    hosts.configure('host2', { ...settings, 'live-restore': true })
    hosts.hosts('restart', 'host2')
    await assertNoTakeover()
    const before = containers()
    hosts.hosts('restart', 'host2')
    await assertNoTakeover()
    assert.deepEqual(containers(), before)
  })

  it('a move of the exclusive service is refused, and the advised command has no overlap', async () => {
    const refusal = await cluster.refused('docker rollcall move --yes single worker host3')
    await cluster.type(`${/Run: (.*)/.exec(refusal)?.[1] ?? assert.fail(refusal)} --yes`)
    await exclusive.untilActive('host3')
    await exclusive.untilOwnership({ owner: 'host3', standby: 'host2', isArmed: true })
    exclusive.assertNoOverlap()
    for (const worker of workers) await worker.compose('down', 'KEY=secret')
    exclusive.assertNothingLeft()
  })
}
