/** The ways in which a deployment could start a second, empty database. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { names, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import type { DeployCluster } from './cluster.ts'
import { Ledger } from './ledger.ts'

export function emptyDatabaseTests(cluster: DeployCluster): void {
  const { hosts } = cluster

  it('lets only one of two simultaneous deployments with different labels create the database', async () => {
    const ledger = new Ledger(cluster, 'two-users').define()
    const ups = (['host2', 'host3'] as const).map(async (host) => {
      ledger.write(`${host}.yml`, { services: { db: { labels: { 'rollcall.host': host } } } })
      return { host, ...(await cluster.start(ledger.command(`-f compose.yml -f ${host}.yml up -d`)).result) }
    })
    const results = await Promise.all(ups)
    const [winner, loser] = [results.find(({ code }) => code === 0), results.find(({ code }) => code !== 0)]
    assert.ok(winner && loser, JSON.stringify(results))
    assertMentions(loser.output, 'two-users_rows', winner.host)
    assert.deepEqual(ledger.layout(), { db: winner.host, web: 'host1' })
    assert.deepEqual(ledger.resources('volume'), [`${winner.host} two-users_rows`])
    await ledger.compose('down --volumes')
  })

  it('refuses to deploy with a list of hosts that lacks the host of the database', async () => {
    const ledger = new Ledger(cluster, 'old_list').define()
    await ledger.startOn('host2')
    await ledger.compose('down')
    const variables = `ROLLCALL_ENGINES=host1=unix:///run/docker.sock,host3=ssh://host3 CONSUL_HTTP_ADDR=127.0.0.1:8500 CONSUL_HTTP_TOKEN=${cluster.network.managementToken}`
    assertMentions(await ledger.refused('up -d', variables), 'host2', 'ROLLCALL_ENGINES')
    assert.deepEqual([ledger.containers(), ledger.resources('volume')], [[], ['host2 old_list_rows']])
    await ledger.compose('up -d --wait', variables.replace(',', ',host2=ssh://host2,'))
    ledger.assertRows()
    await ledger.compose('down --volumes')
  })

  for (const [name, source] of [
    ['absolute-path', '/var/local/absolute-rows'],
    ['relative-path', './rows'],
  ] as const)
    it(`returns to the data in ${source} after down`, async () => {
      const ledger = new Ledger(cluster, name).define({ source })
      await ledger.startOn('host3')
      await ledger.compose('down')
      ledger.place({ db: 'host2' })
      assertMentions(await ledger.refused('up -d'), source, 'host3')
      ledger.place({})
      await ledger.compose('up -d --wait')
      assert.deepEqual(ledger.layout(), { db: 'host3', web: 'host1' })
      ledger.assertRows()
      await ledger.compose('down')
    })

  it('asks for a label if several hosts have the path of a new project', async () => {
    const ledger = new Ledger(cluster, 'two-copies').define({ source: '/var/local/copied-rows' })
    for (const host of ['host2', 'host3'] as const)
      hosts.type(host, 'mkdir -p /var/local/copied-rows; echo 1 >/var/local/copied-rows/row')
    assertMentions(await ledger.refused('up -d'), 'host2', 'host3', 'rollcall.host')
    assert.deepEqual([ledger.containers(), ledger.resources('network')], [[], []])
  })

  it('replaces a volume that has vanished only after forget', async () => {
    const ledger = new Ledger(cluster, 'vanished').define()
    await ledger.startOn('host2')
    await ledger.compose('down')
    hosts.type('host2', 'docker volume rm vanished_rows')
    assertMentions(await ledger.refused('up -d'), 'vanished_rows', 'docker rollcall forget')
    assert.deepEqual([ledger.containers(), ledger.resources('volume')], [[], []])
    await cluster.type('docker rollcall forget vanished db')
    await ledger.compose('up -d --wait')
    assert.deepEqual(ledger.layout(), { db: 'host1', web: 'host1' })
    await ledger.compose('down --volumes')
  })

  describe('while hosts are down', () => {
    const [running, stopped, local] = ['running', 'stopped', 'local'].map((name) => new Ledger(cluster, name)) as [
      Ledger,
      Ledger,
      Ledger,
    ]

    before(async () => {
      await running.define().startOn('host2')
      await stopped.define().startOn('host2')
      await local.define().startOn('host1')
      await stopped.compose('down')
      hosts.hosts('kill', 'host2')
      await until('host1 and host3 have a leader', () => cluster.network.registry('host1', 'kv put probe 1').code === 0)
    })

    it('refuses up and down without the host of the database, and changes nothing', async () => {
      const others = names.filter((host) => host !== 'host2')
      const state = () =>
        [running, stopped].map((each) => [
          each.containers(others),
          each.resources('volume', others),
          each.resources('network', others),
        ])
      const before = state()
      assertMentions(await running.refused('up -d', 'VERSION=2'), 'host2', 'db')
      assertMentions(await running.refused('down'), 'host2')
      assertMentions(await stopped.refused('up -d'), 'host2', 'db')
      assert.deepEqual(state(), before)
    })

    it('marks the database as unknown, and still shows logs', async () => {
      const listed = await running.compose('ps -a')
      assert.equal(linesMentioning(listed, 'running-db-1', /unknown/i).length, 1, listed)
      assert.equal(linesMentioning(listed, 'running-web-1', 'Up').length, 1, listed)
      hosts.type('host1', `docker exec running-web-1 sh -c 'echo still here >/proc/1/fd/1'`)
      assertMentions(await running.compose('logs'), 'still here')
    })

    it('deploys a project that does not need the host', async () => {
      await local.compose('up -d --wait', 'VERSION=2')
      assert.equal(hosts.type('host1', 'docker exec local-db-1 printenv VERSION'), '2')
      local.assertRows(['host1'])
    })

    it('refuses changes without a quorum, and still lists containers', async () => {
      hosts.must(['scripts/hosts.sh', 'cut', 'host3'])
      const before = local.containers(['host1'])
      assertMentions(await local.refused('up -d', 'VERSION=3'), 'quorum')
      assert.deepEqual(local.containers(['host1']), before)
      assertMentions(await local.compose('ps'), 'local-db-1', 'local-web-1')
    })

    it('finds all rows when the hosts are back', async () => {
      hosts.hosts('heal', 'host3')
      cluster.boot('host2')
      await cluster.untilRecovered()
      for (const ledger of [running, stopped, local]) {
        await ledger.compose('up -d --wait', 'VERSION=3')
        ledger.assertRows()
        await ledger.compose('down --volumes')
      }
    })
  })
}
