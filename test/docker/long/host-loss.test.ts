/** A replicated site keeps serving when a host dies. `scripts/soak.sh host-loss` tries every fault on every host, and measures the times. */
import assert from 'node:assert/strict'
import { connectionTests } from '../host-loss/connections.ts'
import { EntryCluster } from '../host-loss/entry-cluster.ts'
import { certificateTests, settingTests, statusTests } from '../host-loss/entry-point.ts'
import { loseHost, outcomeText } from '../host-loss/faults.ts'
import { firstSiteTests } from '../host-loss/first-sites.ts'
import { followingPortTests } from '../host-loss/following-ports.ts'
import { lateSiteTests } from '../host-loss/late-site.ts'
import { privateSiteTests } from '../host-loss/private-site.ts'
import { type HostName, skipAfterFailure, until } from '../hosts.ts'

describe('a site with three entry hosts', () => {
  const cluster = new EntryCluster('entry')
  const { hosts } = cluster
  skipAfterFailure()
  before(async () => {
    await cluster.join()
    await cluster.deployBlog()
  })
  after(() => cluster.stop())

  it('has one container of a global service on each host', () => {
    assert.deepEqual(cluster.blog.layout(), { nginx: 'host1 host2 host3', web: 'host1 host2 host3' })
  })

  for (const fault of ['power cut', 'clean reboot'] as const)
    it(`is served again after a ${fault} of the host that holds the address`, async () => {
      const outcome = await loseHost(cluster, cluster.holders()[0] as HostName, fault)
      console.log(`      ${outcomeText(outcome)}`)
      assert.deepEqual(outcome.failed.afterReturn, [])
      if (fault === 'clean reboot') assert.deepEqual(outcome.failed.during, [])
    })

  describe('a site without a published port', () => privateSiteTests(cluster))
  describe('ports that follow their service', () => followingPortTests(cluster))
  describe('a site whose name comes late', () => lateSiteTests(cluster))
  describe('certificates', () => certificateTests(cluster))
  describe('status', () => statusTests(cluster))
  describe('the entry hosts', () => settingTests(cluster))
  describe('a site from the lines that up prints', () => firstSiteTests(cluster))
  describe('connections', () => connectionTests(cluster))

  // Mocha runs a suite's own tests before its nested suites.
  describe('leave.sh', () => {
    it('leaves nothing of the entry point', async () => {
      await cluster.moveAddressTo('host3', ['host1', 'host3'])
      hosts.type('host3', cluster.script('host3', 'leave.sh --yes --purge'))
      const leftovers = `docker ps -a --format '{{.Names}}'; docker network ls --format '{{.Name}}'; docker images --format '{{.Repository}}'
      nft list tables; ip rule; ls /opt/rollcall/compose`
      // The directory `entry-hooks` is part of the release, like the Compose files.
      assert.doesNotMatch(
        hosts.type('host3', leftovers),
        /rollcall[-_/](entry|traefik|floating|proxy)|blackhole|entry-hook(?!s$)|acme-ca/m,
      )
      await until('only host1 holds the address', () => `${cluster.holders(['host1', 'host3'])}` === 'host1')
    })
  })
})
