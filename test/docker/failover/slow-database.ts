/**
 * MariaDB with asynchronous direct writes, under an I/O limit. InnoDB submits all pages of the table at once, and they take about ten seconds
 * to arrive. Rounds and backups run in that time, and nothing changes the table's ctime afterwards.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, root, until } from '../hosts.ts'
import { untilMirrored } from './mirror.ts'
import { untilOwnership } from './worker.ts'

const client = 'mariadb --no-defaults -S /dev/shm/mariadb.sock -u root -N'
const rowCount = 7000
const writesPerSecond = 10
const dataHosts = ['host2', 'host3'] as const

/** Each host needs a disk of its own. */
export function slowDatabaseTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const shop = new Project(cluster, 'shop')
  const query = (host: HostName, sql: string) => hosts.type(host, `docker exec shop-db-1 ${client} -e "${sql}"`)
  const untilArmed = (owner: HostName) => untilOwnership(cluster, 'shop/_data', { owner, isArmed: true })

  function define(settings: object): void {
    const db = {
      ...{ image: 'mariadb', command: 'sh /mariadb.sh', user: 'nobody', init: true, restart: 'unless-stopped' },
      volumes: ['data:/tmp', './mariadb.sh:/mariadb.sh:ro'],
      healthcheck: { test: `${client} -e "select 1"`, interval: '3s', retries: 60 },
      labels: { 'rollcall.host': dataHosts.join(), 'rollcall.backup.max-pause': '1m' },
      stop_grace_period: '2m',
      // Docker's default profile refuses io_uring.
      security_opt: ['seccomp=unconfined'],
      ...settings,
    }
    const rollcall = { failover: true, 'mirror-interval': '2s', 'takeover-after': '20s' }
    shop.write('compose.yml', { services: { db }, volumes: { data: {} }, 'x-rollcall': rollcall })
  }

  /** Writes all changed pages, as a checkpoint does. @param meanwhile runs again and again until the pages have arrived */
  async function flush(host: HostName, meanwhile: () => unknown = () => {}): Promise<void> {
    query(host, 'set global innodb_max_purge_lag_wait = 0; set global innodb_max_dirty_pages_pct = 0')
    await until('MariaDB has written its pages', async () => {
      await meanwhile()
      return query(host, "show status like 'Innodb_buffer_pool_pages_dirty'").endsWith('\t0')
    })
    query(host, 'set global innodb_max_dirty_pages_pct = 90')
  }

  async function assertIntact(host: HostName, state: string): Promise<void> {
    await until(`MariaDB runs on ${host}`, () => query(host, 'select 1'))
    assert.match(query(host, 'check table test.orders extended'), /status\tOK$/)
    assert.equal(query(host, 'select state, count(*) from test.orders group by state'), `${state}\t${rowCount}`)
  }

  before(async () => {
    const archive = hosts.must(['test/docker/debian-image.sh', 'mariadb-server', 'dash', 'coreutils', 'sed', 'grep'])
    for (const host of dataHosts) hosts.type(host, `docker import - mariadb <${archive.trim()}`)
    shop.write('mariadb.sh', readFileSync(`${root}/test/docker/backups/mariadb.sh`, 'utf8'))
    // The first start would take minutes under the limit.
    define({})
    await shop.compose('up -d --wait')
    query('host2', 'create table test.orders (id int primary key, state char(8), note char(200))')
    query('host2', `insert into test.orders select seq, 'new', md5(seq) from test.seq_1_to_${rowCount}`)
    await flush('host2')
    const disks = dataHosts.map((host) => hosts.must(['findmnt', '--noheadings', '--output=SOURCE', hosts.disk(host)]))
    define({ blkio_config: { device_write_iops: disks.map((disk) => ({ path: disk.trim(), rate: writesPerSecond })) } })
    await shop.compose('up -d --wait')
    assert.equal(query('host2', 'select @@innodb_use_native_aio, @@innodb_flush_method'), '1\tO_DIRECT')
  })

  it('keeps every committed row through a handover', async () => {
    await untilArmed('host2')
    query('host2', "update test.orders set state = 'paid'")
    await flush('host2')
    assertMentions(await cluster.type('docker rollcall failover --yes shop'), 'No data was lost')
    await assertIntact('host3', 'paid')
  })

  it('passes its own check after a restore', async () => {
    const backUp = () => cluster.type('docker rollcall backup now shop')
    await untilArmed('host3')
    await until('a backup succeeds', backUp)
    query('host3', "update test.orders set state = 'packed'")
    await flush('host3', backUp)
    const output = await backUp()
    query('host3', 'delete from test.orders where id = 1')
    await cluster.type(`docker rollcall restore --yes shop --at ${/\d{4}-\S+Z/.exec(output)?.[0]}`)
    await assertIntact('host3', 'packed')
  })

  it('passes its own check after a takeover', async () => {
    await untilArmed('host3')
    await untilMirrored(shop, 'host2')
    query('host3', "update test.orders set state = 'shipped'")
    await flush('host3')
    await untilMirrored(shop, 'host2')
    hosts.hosts('kill', 'host3')
    await untilOwnership(cluster, 'shop/_data', { owner: 'host2' })
    await assertIntact('host2', 'shipped')
  })
}
