/** Today's package upgrades the hosts that the previous release has set up, and takes over their site. The tests build on each other. */
import assert from 'node:assert/strict'
import type { JobState } from 'registry/scheduled-jobs'
import { rollcallVersion } from 'registry/versions'
import { assertMentions } from '../../mentions.ts'
import { previousRelease } from '../../released/releases.ts'
import { ReleasedUnit } from '../deploy/released-unit.ts'
import { mirrorOn } from '../failover/mirror.ts'
import { type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

describe('an upgrade from the previous release', () => {
  const cluster = new LaptopCluster('last-release')
  const { hosts } = cluster
  const site = new ReleasedUnit(cluster)
  const owner = () => site.ownership().owner as HostName
  const inDatabase = (words: string) => hosts.type(owner(), `docker exec shop-db-1 sh -ec '${words}'`)
  const jobState = (): JobState =>
    JSON.parse(cluster.network.registry('host1', 'kv get rollcall/deploy/jobs/shop/report').stdout)
  let releasedJob: JobState
  const sourceHashes = () => {
    const containers = 'rollcall-{registry-1,registrator-1,network-1,entry,floating-ip}'
    const format = '{{index .Config.Labels "rollcall.sources"}}'
    return new Set(names.flatMap((host) => hosts.type(host, `docker inspect -f '${format}' ${containers}`).split('\n')))
  }
  skipAfterFailure()
  before(() => site.setUpHosts())
  after(() => cluster.stop())

  /** The inodes and the times of creation of the large file in a mirror, which change if the file is sent again. */
  function tableInMirror(host: HostName): string {
    const [, copy] = Object.entries(mirrorOn(site, host).copies).find(([path]) => path.includes('shop_rows'))!
    return hosts.type(host, `stat -c '%i %w' ${copy.directory}/tree/{table,link}`)
  }

  /**
   * Asserts that the upgrade causes no takeover, no restart of the site and no lost write, and that the rounds continue on the same mirror.
   * @param host '' for all hosts
   */
  async function upgrade(host: string): Promise<void> {
    const services = () => site.containers().filter(({ service, state }) => service !== 'report' && state === 'running')
    const servicesBefore = services()
    await site.untilMirrored()
    const { takeovers, standby } = site.ownership()
    const table = tableInMirror(standby as HostName)
    await site.assertLossless(() => cluster.operate(`docker rollcall host upgrade --yes ${host}`))
    assert.deepEqual(services(), servicesBefore)
    assert.deepEqual(site.ownership().takeovers, takeovers)
    await site.untilMirrored()
    assert.equal(tableInMirror(standby as HostName), table)
  }

  /** Waits until the standby could take over by itself. Asserts that a handover keeps the files and the host name. */
  async function handOver(): Promise<void> {
    const identity = () => inDatabase('cat /etc/hostname; sha256sum /data/table /data/link')
    const identityBefore = identity()
    await site.untilMirrored()
    const { standby } = site.ownership()
    await site.assertLossless(() => cluster.operate('docker rollcall failover --yes shop'))
    assert.equal(owner(), standby)
    assert.equal(identity(), identityBefore)
  }

  it('begins with a site whose mirror has a file with two names that has changed in place', async () => {
    assert.equal(await cluster.type('docker rollcall version'), previousRelease.version)
    await site.deploy({ schedule: '* * * * *' })
    inDatabase('head -c 20M /dev/urandom >/data/table; ln /data/table /data/link')
    await site.backUp()
    inDatabase('dd if=/dev/urandom of=/data/table bs=8k count=1 conv=notrunc')
    await site.backUp()
    await cluster.untilProxiesReady()
    await until('the job has run', () => jobState().runs.length > 0)
    releasedJob = jobState()
  })

  it('upgrades the standby, which takes the site from a host of the release', async () => {
    await cluster.install()
    assert.equal(await cluster.type('docker rollcall version'), rollcallVersion)
    await upgrade(site.ownership().standby)
    await handOver()
  })

  it('upgrades the third host, and hands the site back to a host of the release', async () => {
    const releasedHost = site.ownership().takeovers[0]!.from
    await upgrade(names.find((host) => host !== owner() && host !== releasedHost)!)
    await handOver()
    assert.equal(owner(), releasedHost)
  })

  it("upgrades all hosts, which then run today's images", async () => {
    await upgrade('')
    assert.deepEqual(sourceHashes(), new Set([hosts.must(['scripts/source-hash.sh']).trim()]))
  })

  it('hands the site over through the mirror, and gets a mirror on the former owner', async () => {
    await handOver()
    await site.untilMirrored()
  })

  it('keeps the schedule and the runs of the job, and has run no time twice', async () => {
    const before = site.runCount()
    await until('the job runs', () => site.runCount() > before)
    const { since, usedTimes, runs } = jobState()
    assert.equal(since, releasedJob.since)
    assert.equal(usedTimes[0]?.[0], releasedJob.usedTimes[0]?.[0])
    // The key keeps ten runs.
    assert.ok(runs.length === 10 || runs.some(({ id }) => id === releasedJob.runs[0]?.id))
    assert.equal(new Set(runs.map(({ scheduledAt }) => scheduledAt)).size, runs.length)
  })

  it('keeps sending alerts', async () => {
    const { owner, standby } = site.ownership()
    const third = names.find((host) => host !== owner && host !== standby)!
    const earlierCount = site.alerts.received().length
    hosts.hosts('kill', third)
    await until(`an alert names ${third}`, () => {
      assertMentions(site.alerts.received().slice(earlierCount).join('\n'), `${third} is unreachable`)
      return true
    })
  })
})
