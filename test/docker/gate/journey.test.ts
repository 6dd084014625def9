/**
 * The quickstart from a laptop, and the later life of its three hosts, judged by what a visitor sees. The tests build on each other.
 * CI ends after the restore, and the release check continues with the commands for hosts.
 */
import assert from 'node:assert/strict'
import { fullEffort } from '../../effort.ts'
import { assertMentions } from '../../mentions.ts'
import { psql } from '../deploy/database.ts'
import { ProxiedSite } from '../deploy/proxied-site.ts'
import { untilMirrored } from '../failover/mirror.ts'
import { type Disruption, Gallery } from '../host-loss/gallery.ts'
import { type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

/** The job stores a file and its row, like an upload. */
const digest = {
  extends: { file: 'compose.yml', service: 'worker' },
  command: ['python3', '/app.py', 'digest'],
  labels: { 'rollcall.schedule': '* * * * *' },
}

describe('the journey of a site on three hosts', () => {
  const cluster = new LaptopCluster('journey')
  const { hosts } = cluster
  const site = new Gallery(cluster)
  const onAllHosts = (words: string) => names.map((host) => hosts.type(host, words))
  skipAfterFailure()
  before(() => cluster.setUpWithAcme())
  after(() => cluster.stop())

  /** Runs the work under visitors, when the standbys are ready. */
  async function underVisitors(work: (untilServed: () => Promise<unknown>) => Promise<unknown>): Promise<Disruption> {
    await site.untilArmed()
    const disruption = await site.measure(work)
    const { requests, failed, outage, lostWrites } = disruption
    console.log(
      `      ${failed.length} of ${requests} uploads failed, and ${lostWrites} were lost. Longest outage: ${outage} s`,
    )
    return disruption
  }

  /** Waits until a visitor sees the result of a run that starts from now on. */
  async function untilJobHasRun(): Promise<void> {
    const since = Date.now()
    const isNewDigest = (name: string) => Number(/^digest-(\d+)$/.exec(name)?.[1]) > since
    await until('the job has stored a digest', () => site.inventory().rows.some(isNewDigest))
  }

  /** @returns the time of the backup */
  async function backUp(): Promise<string> {
    const output = await cluster.type('docker rollcall backup now gallery')
    return /\d{4}-\S+Z/.exec(output)?.[0] ?? assert.fail(output)
  }

  it("begins with the package that the README's command builds", async () => {
    hosts.must(['npm', 'pack', '--pack-destination', cluster.folder])
    await cluster.install()
    assertMentions(await cluster.type('docker-rollcall --help'), 'init')
  })

  it('forms a cluster with init, although the hosts cannot log in to each other', async () => {
    assertMentions(hosts.try('host1', `${cluster.folder}/bin/ssh host2 true`).output, 'Permission denied')
    const output = await cluster.operate(cluster.httpsInit)
    assertMentions(output, await cluster.type('docker rollcall backup password'))
    assertMentions(output, 'domain names to 10.0.77.50', 'reaches ports 80 and 443 of 10.0.77.50, 10.0.77.22')
    assert.equal(cluster.network.registry('host1', 'operator raft list-peers').stdout.match(/ true /g)?.length, 3)
  })

  it('serves the site and its PostgreSQL with HTTPS, and promises a recovery', async () => {
    ProxiedSite.importNginx(cluster)
    cluster.buildRedis()
    site.write('compose.override.yml', { 'x-rollcall': { failover: true }, services: { digest } })
    const output = await site.deploy(1)
    // The laptop reaches no DNS server.
    assertMentions(output, 'no answer for blog.example.com', 'must point to 10.0.77.50')
    assert.doesNotMatch(output, /Ports? .* of 10\.0\.77\.50/)
    assert.equal(cluster.visit('/').stdout, '1')
    await until('the status promises a recovery', async () => {
      assertMentions(await cluster.type('docker rollcall status'), 'Recovers from the loss of any host')
      return true
    })
  })

  it('lets the kernel name the changed blocks of its data on ext4', async () => {
    const fileSystem = hosts.type('host1', `findmnt -nfo FSTYPE -T ${hosts.disk('host1')}`)
    await until('the owner has published its method', () => {
      const method = site.ownership().mirror?.method
      assert.equal(method?.kind, fileSystem === 'ext4' ? 'tracking' : 'reading', JSON.stringify(method))
      return true
    })
  })

  it('fails no request during an update', async () => {
    site.write('.env', 'VERSION=2\n')
    const { failed, lostWrites } = await underVisitors(() => site.compose('up -d'))
    assert.deepEqual(failed, [])
    assert.equal(lostWrites, 0)
    assert.equal(cluster.visit('/').stdout, '2')
  })

  it('runs the job on its schedule', untilJobHasRun)

  it("continues on the standby after a power cut of the database's host, with writes that no backup has", async () => {
    await site.untilArmed()
    const { owner, standby } = site.roles()
    await cluster.moveAddressTo(owner)
    await cluster.untilProxiesReady()
    let savedRows: string[] = []
    const { failed, lostSeconds } = await underVisitors(async () => {
      await backUp()
      const backedUpAt = Date.now()
      savedRows = await until('an upload follows the backup', () => {
        const { rows } = site.inventory()
        return rows.some((name) => Number(name) > backedUpAt) ? rows : undefined
      })
      await untilMirrored(site, standby)
      assert.ok(site.backupOn(standby)!.at < backedUpAt, 'a scheduled backup may have the upload')
      hosts.hosts('kill', owner)
    })
    const rows = new Set(site.inventory().rows)
    assert.deepEqual(
      savedRows.filter((name) => !rows.has(name)),
      [],
    )
    assert.deepEqual(
      failed.filter(({ failure }) => failure === 'status 404'),
      [],
    )
    assert.equal(site.roles().owner, standby)
    assert.equal(cluster.visit('/').stdout, '2')
    const { loss } = site.ownership().takeovers[0]!
    assert.ok(lostSeconds <= loss / 1000, `the visitors lost ${lostSeconds} s, but Rollcall reports ${loss} ms`)
    await until('the status has the takeover, and shows the project as running', async () => {
      const { code, output } = await cluster.start('docker rollcall status').result
      assert.equal(code, 3, output)
      assertMentions(output, `${owner} is unreachable`, /^ {2}gallery +failed over to .* up to \d+ /m)
      assertMentions(output, new RegExp(`^gallery +running +${standby}`, 'm'))
      return true
    })
  })

  it('runs the job on the new host', untilJobHasRun)

  it('keeps the newer data when the former host returns', async () => {
    const former = site.ownership().takeovers[0]!.from as HostName
    const { lostWrites } = await site.measure(async () => {
      cluster.boot(former)
      await cluster.untilRecovered()
      await until('the old copies stop', () => site.containers([former]).every(({ state }) => state !== 'running'))
    })
    assert.equal(lostWrites, 0)
  })

  it('gets its deleted rows and files back from a backup', async () => {
    const savedRows = site.inventory().rows
    const time = await backUp()
    await site.compose(
      `exec -T -e PGPASSWORD=secret db sh -c '${psql} -h 127.0.0.1 -U shop postgres -c "TRUNCATE files"'`,
    )
    await site.compose(`exec -T web python3 -c 'import pathlib; pathlib.Path("/uploads/archive-0").unlink()'`)
    assert.ok(!site.inventory().rows.includes('archive-0'))
    await cluster.operate(`docker rollcall restore --yes --at ${time} gallery`)
    const { rows, missingFiles } = await until('the site responds', () => site.inventory())
    assert.deepEqual(
      savedRows.filter((name) => !rows.includes(name)),
      [],
    )
    assert.deepEqual(missingFiles, [])
  })

  fullEffort.it('keeps the containers of the hosts in a second init, which shows no secret', async () => {
    // After the restore, the standbys may still be creating their placeholders.
    const list = (label: string) =>
      `docker ps --filter label=${label} --format '{{.ID}} {{.Names}}' | grep -v rollcall-standby-`
    const containers = () => onAllHosts(`${list('com.docker.compose.project=rollcall')}; ${list('rollcall.settings')}`)
    const before = containers()
    assert.doesNotMatch(await cluster.operate(cluster.httpsInit), /Management token/)
    assert.deepEqual(containers(), before)
  })

  fullEffort.it('refuses a reboot during a deployment', async () => {
    const lock = (): string =>
      cluster.network.registry('host1', `kv get -detailed rollcall/deploy/locks/${site.name}`).stdout
    const { result } = cluster.start(site.command('up -d --force-recreate'))
    await until('the project is locked', () => /Session +\w/.test(lock()))
    assertMentions(await cluster.refused('docker rollcall host reboot --dry-run --all'), `project ${site.name}`)
    assert.equal((await result).code, 0)
  })

  fullEffort.it('loses no write when all hosts are rebooted', async () => {
    const bootTimes = () => onAllHosts('cut -d " " -f 22 /proc/1/stat')
    const before = bootTimes()
    const { lostWrites } = await underVisitors(() => cluster.operate('docker rollcall host reboot --yes --all'))
    assert.equal(lostWrites, 0)
    assert.ok(bootTimes().every((time, index) => time !== before[index]))
  })

  fullEffort.it('survives any host again after the wiped owner of the data is replaced', async () => {
    const { owner, third } = site.roles()
    await underVisitors(async () => {
      cluster.wipe(owner)
      await until(`${owner} has failed`, () => cluster.network.registry(third, 'members').stdout.includes(' failed '))
      const replace = `docker rollcall host replace --yes ${owner} root@${owner}`
      assertMentions(await cluster.refused(replace), 'management token', '--token-file')
      assertMentions(await cluster.operate(`${replace} --token-file - <token`), 'the loss of any host')
    })
    assert.ok(site.ownership().isArmed)
    await cluster.untilProxiesReady()
  })

  fullEffort.it('reboots no further host after a host that does not return', async () => {
    const { third, standby } = site.roles()
    const output = await cluster.operate(`docker rollcall host reboot --yes --timeout 20 ${third} ${standby}`, {
      status: 1,
      boots: false,
    })
    assertMentions(output, 'No further host was rebooted')
    assert.equal(hosts.hosts('status').match(/ running /g)?.length, 2)
  })
})
