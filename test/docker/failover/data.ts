/** PostgreSQL with `rollcall.max-data-loss`. The client on host1 is never restarted. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Database } from '../deploy/database.ts'
import { until } from '../hosts.ts'
import { untilOwnership } from './worker.ts'

export function dataTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const shop = new Database(cluster, 'shop')
  const exclusive = { 'rollcall.host': 'host2,host3', 'rollcall.failover': 'exclusive', 'rollcall.backup': '5m' }
  const label = (labels: object) => shop.write('compose.override.yml', { services: { db: { labels } } })
  const backUpAndArm = async (owner: string) => {
    await until('a backup succeeds', () => cluster.type('docker rollcall backup now shop'))
    await untilOwnership(cluster, 'shop/db', { owner, isArmed: true })
  }

  it('is refused unless the user accepts the loss', async () => {
    await shop.start()
    const before = shop.containers()
    label(exclusive)
    assertMentions(await shop.refused('up -d'), 'has data in the volume shop_data', 'rollcall.max-data-loss')
    assert.deepEqual(shop.containers(), before)
    label({ ...exclusive, 'rollcall.max-data-loss': '15m' })
    await shop.compose('up -d --wait')
    await untilOwnership(cluster, 'shop/db', { isArmed: false, reason: 'host3 has not received a backup yet' })
    await backUpAndArm('host2')
  })

  it('is in the answers of status, with its standby and its backup', () =>
    until('status counts on the standby', () => {
      const output = cluster.network.registry('host1', 'status').output.replace(/\s+/g, ' ')
      assertMentions(output, 'Without host2, shop-db will restart on host3', /shop-db: \d+ \w+ ago, stored on host3/)
      return true
    }))

  it('loses no row in a rehearsal, in either direction', async () => {
    for (const host of ['host3', 'host2']) {
      assertMentions(
        await cluster.type('docker rollcall failover --yes shop db'),
        `db runs on ${host}. No data was lost`,
      )
      await shop.assertNoRowLost()
      await untilOwnership(cluster, 'shop/db', {
        owner: host,
        reason: `${host === 'host3' ? 'host2' : 'host3'} has not received a backup yet`,
      })
    }
    await backUpAndArm('host2')
  })

  it('returns without any command after the loss of its host, with every row up to its last backup', async () => {
    const saved = shop.acknowledgements()
    await backUpAndArm('host2')
    const start = Date.now()
    hosts.hosts('kill', 'host2')
    const { at } = await until('the client writes again', () =>
      shop.acknowledgements().find((each) => each.at > start + 10_000),
    )
    console.log(`      the client wrote again after ${(at - start) / 1000} s`)
    const rows = new Set(shop.query('select n from rows').split('\n'))
    assert.deepEqual(
      saved.filter(({ row }) => !rows.has(row)),
      [],
    )
    assertMentions(
      cluster.network.registry('host1', 'status').output,
      'host2 is unreachable',
      /shop +failed over to host3 +up to \d+ seconds/,
    )
    const before = shop.containers(['host1', 'host3'])
    assertMentions(await shop.refused('up -d'), 'no standby until host2 is back')
    assert.deepEqual(shop.containers(['host1', 'host3']), before)
  })

  it('keeps the data of the returning host aside, and backs up to that host', async () => {
    const oldVolumes = `ls -d ${hosts.disk('host2')}/data/volumes/shop_data.rollcall-moved-* | wc -l`
    const count = Number(hosts.type('host1', oldVolumes))
    cluster.boot('host2')
    await cluster.untilRecovered()
    await backUpAndArm('host3')
    assert.deepEqual([shop.hosts, Number(hosts.type('host1', oldVolumes))], [['host3'], count + 1])
    await shop.compose('down --volumes')
  })
}
