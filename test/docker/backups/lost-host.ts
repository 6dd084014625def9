/** A restore while the host is off, the return of that host, and `abandon --restore`. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Database } from '../deploy/database.ts'
import { Ledger } from '../deploy/ledger.ts'
import { type HostName, until } from '../hosts.ts'

export function lostHostTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const database = new Database(cluster, 'orders')
  const registry = (words: string) => cluster.network.registry('host1', words)
  const cutPower = async (host: HostName) => {
    hosts.hosts('kill', host)
    await until(`${host} has failed`, () => new RegExp(`${host} .* failed`).test(registry('members').stdout))
  }
  const missingRows = (rows: { row: string }[]) => {
    const present = new Set(database.query('select n from rows').split('\n'))
    return rows.filter(({ row }) => !present.has(row))
  }
  let restoredAt = 0

  it('one command brings a database back on another host', async () => {
    database.write('.env', 'ROLLCALL_BACKUP=1m\n')
    await database.start([], { ports: ['5432'] })
    const saved = database.acknowledgements()
    await cluster.type('docker rollcall backup now orders')
    // Without its recovery process, the returning host will keep the old container running.
    hosts.type('host2', 'docker update --restart no rollcall-recovery')
    await cutPower('host2')
    assertMentions(
      await cluster.type('docker rollcall restore --yes orders db --host host3'),
      ' old, ',
      'If host2 returns',
    )
    restoredAt = Date.now()
    assert.deepEqual(missingRows(saved), [])
    assert.deepEqual(
      database.containers(['host1', 'host3']).map(({ name, host }) => `${name} ${host}`),
      ['orders-db-1 host3', 'orders-writer-1 host1'],
    )
    await until('the client writes again', () => database.acknowledgements().some(({ at }) => at > restoredAt))
    const before = database.containers(['host1', 'host3'])
    await database.compose('up -d')
    assert.deepEqual(database.containers(['host1', 'host3']), before)
  })

  it('the old container of the returning host gets no traffic, and uploads no backup', async () => {
    const instances = () => registry('catalog nodes -service=orders-db').stdout.match(/^host\d/gm)
    assert.deepEqual(instances(), ['host3'])
    const backupsBefore = hosts.type('host1', 'ls /var/lib/rollcall-backups/orders.db/snapshots').split('\n')
    cluster.boot('host2')
    await cluster.untilRecovered()
    await until('the old database runs', () =>
      hosts.type('host2', "docker exec orders-db-1 sh -c '/usr/lib/postgresql/*/bin/pg_isready'"),
    )
    await until('host2 is in the private network', () => registry('network').code === 0)
    const count = database.acknowledgements().length
    await until('the client has written more rows', () => database.acknowledgements().length > count + 30)
    assert.deepEqual(
      [instances(), missingRows(database.acknowledgements().filter(({ at }) => at > restoredAt))],
      [['host3'], []],
    )

    hosts.type('host2', 'docker update --restart unless-stopped rollcall-recovery && docker start rollcall-recovery')
    await hosts.untilLogged('host2', 'rollcall-recovery', /removed orders-db-1/)
    assert.deepEqual(database.hosts, ['host3'])
    assert.match(
      hosts.type('host2', 'docker volume ls -q --filter name=orders_data'),
      /^orders_data\.rollcall-moved-\S+$/,
    )
    const restic = `RESTIC_PASSWORD=${await cluster.type('docker rollcall backup password')} ${hosts.must(['scripts/tools/peer-restic.sh']).trim()}/restic`
    const snapshots: { id: string; hostname: string }[] = JSON.parse(
      hosts.type('host1', `${restic} --no-cache -r /var/lib/rollcall-backups/orders.db snapshots --json`),
    )
    assert.deepEqual(
      snapshots.filter(({ id, hostname }) => hostname === 'host2' && !backupsBefore.includes(id)),
      [],
    )
    await database.compose('down --volumes')
    await until('status reports no problem', () => registry('status').code === 0)
  })

  it('abandon restores and recreates a project that ran only on the lost host', async () => {
    const ledger = new Ledger(cluster, 'ledger').define()
    ledger.write('.env', 'ROLLCALL_BACKUP=1h\n')
    ledger.place({ db: 'host3', web: 'host3' })
    await ledger.compose('up -d --wait')
    ledger.place({})
    await ledger.compose('up -d --wait')
    ledger.addRow()
    await cluster.type('docker rollcall backup now ledger')
    await cutPower('host3')
    assertMentions(
      await cluster.type('docker rollcall abandon --yes --restore host3 2>&1'),
      'volume ledger_rows',
      'Project ledger has all its containers',
    )
    ledger.assertRows(['host1', 'host2'])
    const before = ledger.containers(['host1', 'host2'])
    await ledger.compose('up -d --wait')
    assert.deepEqual(ledger.containers(['host1', 'host2']), before)
    await cluster.type('docker rollcall backup now ledger')
    cluster.boot('host3')
    await cluster.untilRecovered()
    await cluster.type('docker rollcall readmit --yes host3')
    await ledger.compose('down --volumes')
  })
}
