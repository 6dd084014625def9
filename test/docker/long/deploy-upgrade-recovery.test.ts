/** Today's build takes over the revisions, the backups and the standby of the previous release. The tests depend on their order. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { rollcallVersion } from 'registry/versions'
import { assertMentions } from '../../mentions.ts'
import { previousRelease } from '../../released/releases.ts'
import { DeployCluster } from '../deploy/cluster.ts'
import { RecoverableProject } from '../deploy/recoverable-project.ts'
import { ownershipOf, untilOwnership } from '../failover/worker.ts'
import { type HostName, skipAfterFailure, until } from '../hosts.ts'

describe('a project with backups and a standby that the previous release has deployed', () => {
  const cluster = new DeployCluster('upgrade-recovery')
  const project = new RecoverableProject(cluster, 'shop', '1m')
  skipAfterFailure()
  before(() => project.setUp())
  after(() => project.stop())

  async function usePlugin(build: 'released' | 'built'): Promise<void> {
    await project.usePlugin(build)
    assert.equal(
      await cluster.type('docker rollcall version'),
      build === 'built' ? rollcallVersion : previousRelease.version,
    )
  }

  function assertRuns(version: number, host: HostName): void {
    assert.deepEqual(project.layout(), { db: host, web: 'host1 host2 host3' })
    assert.deepEqual(project.run('db', 'echo $VERSION $(cat /run/secrets/password)'), [
      `${version} password ${version}`,
    ])
    assert.deepEqual(project.run('web', 'echo $VERSION $(cat /site/*)'), Array(3).fill(`${version} page ${version}`))
    project.assertRows()
    project.addRow()
  }

  /** Runs no command of the plugin, which could repair the plans. */
  async function untilScheduledBackup(): Promise<void> {
    const repositories = [cluster.pathOn('host2', '/var/lib/rollcall-backups'), project.s3.bucket]
    const counts = () => repositories.map((each) => readdirSync(`${each}/shop.db/snapshots`).length)
    const before = counts()
    await until('host2 and S3 receive a backup', () => counts().every((count, at) => count > before[at]!))
  }

  it('is deployed and backed up by the new plugin on the old hosts', async () => {
    const before = project.containers()
    await usePlugin('built')
    await project.compose('up -d --wait')
    assertMentions(await cluster.type('docker rollcall backup now shop'), 'host2', project.s3.url)
    await project.untilArmed('host3')
    assert.deepEqual(project.containers(), before)
  })

  /** Pings the database from its own host. The kernel also replies during a freeze, so only the fence can lose a packet. */
  async function withOpenFence(work: () => void): Promise<void> {
    const address = cluster.hosts.type(
      'host3',
      "docker inspect -f '{{.NetworkSettings.Networks.shop_default.IPAddress}}' shop-db-1",
    )
    const flag = '/var/local/pinging'
    const script = `open F, ">${flag}"; $p = Net::Ping->new("icmp"); while (-e "${flag}") { print $p->ping("${address}") ? "." : "x"; select undef, undef, undef, 0.2 }`
    const replies = cluster.network.type('host3', `perl -MNet::Ping -e '${script}'`)
    await until('the pings begin', () => existsSync(cluster.pathOn('host3', flag)))
    try {
      work()
      await untilScheduledBackup()
    } finally {
      rmSync(cluster.pathOn('host3', flag))
    }
    assert.match(await replies, /^\.+$/)
  }

  async function upgrade(...hosts: HostName[]): Promise<void> {
    // The upgraded hosts must find the plans as the release writes them.
    await usePlugin('released')
    await cluster.type('docker rollcall backup now shop')
    await project.untilArmed('host3')
    const [containers, { epoch }] = [project.containers(), ownershipOf(cluster, 'shop/db')]
    for (const host of hosts) {
      await withOpenFence(() => project.upgradeHost(host))
      if (host !== 'host1')
        assert.equal(
          cluster.hosts.type(host, `docker inspect --format '{{.Image}}' rollcall-recovery`),
          cluster.hosts.type(host, `docker image inspect --format '{{.Id}}' rollcall/network:built`),
        )
      await project.untilArmed('host3')
      assert.deepEqual([project.containers(), ownershipOf(cluster, 'shop/db').epoch], [containers, epoch])
      assertRuns(2, 'host3')
    }
  }

  it('keeps its containers, its standby and its schedule while the other hosts are upgraded', () =>
    upgrade('host1', 'host2'))

  it('is listed and restored by the new plugin in the mixed cluster', async () => {
    const { time, rows } = project.backups[2]!
    await usePlugin('built')
    const list = await cluster.type('docker rollcall backup ls shop')
    for (const backup of project.backups) assertMentions(list, backup.time)
    await cluster.type(`docker rollcall restore --yes --at ${time} shop`)
    project.rows = rows
    assertRuns(2, 'host3')
  })

  it('keeps its containers, its standby and its schedule while its own host is upgraded', () => upgrade('host3'))

  it('has backups of both builds that plain restic reads', async () => {
    await cluster.type('docker rollcall backup now shop')
    const program = `${cluster.hosts.must(['scripts/tools/peer-restic.sh']).trim()}/restic`
    const password = await cluster.type('docker rollcall backup password')
    const restic = `RESTIC_PASSWORD=${password} ${program} --no-cache --no-lock -r ${project.s3.bucket}/shop.db`
    const rowsIn = async (id: string) => (await cluster.type(`${restic} dump ${id} /files/data/rows`)).split('\n')
    const snapshots: { id: string; time: string }[] = JSON.parse(await cluster.type(`${restic} snapshots --json`))
    const { time, rows } = project.backups[0]!
    assert.deepEqual(await rowsIn(snapshots.find((each) => each.time === time)!.id), rows)
    assert.deepEqual(await rowsIn('latest'), project.rows)
  })

  it('is restored from a backup of the release', async () => {
    const { time, rows } = project.backups[1]!
    await usePlugin('built')
    await cluster.type(`docker rollcall restore --yes --at ${time} shop db`)
    project.rows = rows
    assertRuns(2, 'host3')
  })

  it('is rolled back to a revision of the release', async () => {
    await cluster.type('docker rollcall rollback --yes shop 1')
    assertRuns(1, 'host3')
  })

  it('fails over with its data', async () => {
    await cluster.type('docker rollcall failover --yes shop db')
    assertRuns(1, 'host2')
  })

  it('is still deployed by the released plugin, with a standby', async () => {
    await usePlugin('released')
    await project.deployVersion(3)
    assertRuns(3, 'host2')
    await project.untilArmed('host2')
  })

  it('changes from labels to x-rollcall, after which the released plugin keeps the containers', async () => {
    await usePlugin('built')
    project.write('compose.override.yml', { 'x-rollcall': { failover: true } })
    await project.compose('up -d --wait')
    await untilOwnership(cluster, 'shop/_data', { owner: 'host2', isArmed: true })
    const before = project.containers()
    await usePlugin('released')
    await project.compose('up -d --wait')
    assert.deepEqual(project.containers(), before)
    assertRuns(3, 'host2')
  })
})
