/**
 * A cluster of the previous release with labelled failover, a mirror and a job is upgraded under traffic, and rolled back. No container
 * of the user is recreated, and no standby takes over. The tests build on each other.
 */
import assert from 'node:assert/strict'
import { previousRelease, recordedFile } from '../../released/releases.ts'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { ReleasedUnit } from '../deploy/released-unit.ts'
import { ownershipOf, untilOwnership } from '../failover/worker.ts'
import { type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

const labelledUnits = ['queue/db', 'queue/worker']

describe('an upgrade from the previous release, and a rollback', () => {
  const cluster = new LaptopCluster('rollback')
  const { hosts } = cluster
  const site = new ReleasedUnit(cluster)
  const queue = new Project(cluster, 'queue')
  let deployed: ReturnType<typeof placement>
  let previousSources: Set<string>
  skipAfterFailure()
  before(() => site.setUpHosts())
  after(() => cluster.stop())

  /** `db` has data, and `worker` has none. */
  async function deployQueue(): Promise<void> {
    const idle = { ...program('setInterval(() => {}, 1000)'), restart: 'unless-stopped', init: true, user: 'root' }
    const labels = { 'rollcall.failover': 'exclusive', 'rollcall.backup': '1h', 'rollcall.max-data-loss': '3h' }
    queue.write('compose.yml', {
      services: {
        db: { ...idle, volumes: ['rows:/data'], labels },
        worker: { ...idle, labels: { 'rollcall.failover': 'true' } },
      },
      volumes: { rows: {} },
    })
    await queue.compose('up -d')
    inQueue('echo kept >/data/row')
    await cluster.type('docker rollcall backup now queue')
  }

  function inQueue(words: string): string {
    const owner = ownershipOf(cluster, 'queue/db').owner as HostName
    return hosts.type(owner, `docker exec queue-db-1 sh -ec '${words}'`)
  }

  /** The running services with their IDs and start times, and the owner and the takeovers of each unit. */
  function placement() {
    const containers = [...site.containers(), ...queue.containers()]
    const ownerships = [site.ownership(), ...labelledUnits.map((unit) => ownershipOf(cluster, unit))]
    return {
      services: containers.filter(({ service, state }) => service !== 'report' && state === 'running'),
      units: ownerships.map(({ owner, takeovers }) => ({ owner, takeovers })),
    }
  }

  /** The hashes of the sources from which the agents, the registrators, the network and the recovery processes were built. */
  function runningSources(): Set<string> {
    const filter = "'name=^rollcall-(registry-1|registrator-1|network-1|recovery)$'"
    const list = `docker ps --filter ${filter} --format '{{.Label "rollcall.sources"}}'`
    return new Set(names.flatMap((host) => hosts.type(host, list).split('\n')))
  }

  /** Waits until each standby is armed, the mirror has had another round, and the job has run again. */
  async function untilWorking(): Promise<void> {
    const runCount = site.runCount()
    await site.untilMirrored()
    for (const unit of labelledUnits) await untilOwnership(cluster, unit, { isArmed: true })
    await until('the job runs', () => site.runCount() > runCount)
  }

  async function assertUpChangesNothing(): Promise<void> {
    for (const project of [site, queue]) await project.compose('up -d')
    assert.deepEqual(placement(), deployed)
  }

  it('begins with a site that has a mirror and a job, and with services that have failover labels', async () => {
    assert.equal(await cluster.type('docker rollcall version'), previousRelease.version)
    await site.deploy({ schedule: '* * * * *' })
    await site.backUp()
    await deployQueue()
    await cluster.untilProxiesReady()
    await untilWorking()
    deployed = placement()
    previousSources = runningSources()
    assert.deepEqual(
      deployed.services.map(({ name }) => name),
      ['shop-db-1', 'shop-web-1', 'queue-db-1', 'queue-worker-1'],
    )
  })

  it('upgrades all hosts under traffic, without a recreated container or a takeover', async () => {
    await cluster.install()
    await site.assertLossless(() => cluster.operate('docker rollcall host upgrade --yes'))
    assert.deepEqual(runningSources(), new Set([hosts.must(['scripts/source-hash.sh']).trim()]))
    assert.notDeepEqual(runningSources(), previousSources)
    await untilWorking()
    assert.deepEqual(placement(), deployed)
  })

  it("keeps the containers when today's plugin deploys the projects", assertUpChangesNothing)

  it('rolls all hosts back under traffic, without a recreated container or a takeover', async () => {
    await site.assertLossless(async () => {
      for (const host of names) await cluster.operate(`ssh root@${host} /opt/rollcall/scripts/upgrade.sh --back`)
    })
    assert.deepEqual(runningSources(), previousSources)
    await untilWorking()
    assert.deepEqual(placement(), deployed)
  })

  it('hands a labelled service over after the rollback, with its data', async () => {
    await cluster.install(recordedFile(previousRelease.commit, 'package.tgz'))
    const { standby } = ownershipOf(cluster, 'queue/db')
    await cluster.operate('docker rollcall failover --yes queue db')
    assert.equal(queue.layout().db, standby)
    assert.equal(inQueue('cat /data/row'), 'kept')
  })
})
