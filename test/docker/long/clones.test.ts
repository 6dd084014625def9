/** Types the guides' commands for clones on three hosts, beside a shop that keeps serving. The tests of each suite build on each other. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { assertIsolated, assertReachesMailServer, startMailServers } from '../clones/isolation.ts'
import {
  backUp,
  buy,
  cluster,
  deployShop,
  inProject,
  type Orders,
  ordersAt,
  ordersInside,
  productionHost,
  run,
  shop,
  stagingSite,
  startCluster,
  stopCluster,
  visit,
} from '../clones/shop.ts'
import { Project } from '../deploy/project.ts'
import { names, until } from '../hosts.ts'
import { Recipe } from '../recipes/recipe.ts'

const guide = new Recipe('docs/guides/clones.md')
const deployGuide = new Recipe('docs/guides/deploy.md')
const failoverGuide = new Recipe('docs/guides/failover.md')
const { hosts } = cluster
const guideTime = '2027-03-02 09:00'

const onAllHosts = (command: string): string[] => names.map((host) => hosts.type(host, command))

function assertNothingLeft(clone: string): void {
  const lists = `docker ps --all --format '{{.Names}}'; docker volume ls -q; docker network ls --format '{{.Name}}'
    docker image ls --format '{{.Repository}}:{{.Tag}}'; find /var/lib/rollcall-projects /var/lib/rollcall-backups -maxdepth 3`
  const keys = cluster.network.registry('host1', 'kv get -keys -separator= rollcall/').stdout
  assertMentions(keys, 'shop')
  const lines = [...onAllHosts(lists), keys].join('\n').split('\n')
  assert.deepEqual(
    lines.filter((line) => line.includes(clone)),
    [],
  )
}

const untilNoProblem = (): Promise<string> => until('the status has no problem', () => run('docker rollcall status'))

describe('clones', () => {
  let production: ReturnType<Project['containers']>
  before(async () => {
    const override = guide.take('services:')
    if (await startCluster()) {
      startMailServers()
      await deployShop(override)
    }
    await buy('apple')
    production = shop.containers()
  })
  after(stopCluster)

  describe('of an earlier time', earlierTimeTests)
  describe('as staging', stagingTests)
  describe('in a backup test', backupTestTests)
  describe('in the end', () => {
    it("have not restarted production's containers", () => assert.deepEqual(shop.containers(), production))
  })
  describe('for lost data', lostDataTests)
  describe('in the guide', () => {
    it('have no untested block', () => assert.deepEqual(guide.blocks, []))
  })
})

function earlierTimeTests(): void {
  let earlier: Orders
  let present: Orders

  it('have the rows and files of that time, without a Compose file', async () => {
    earlier = await ordersAt()
    const time = await backUp()
    present = await buy('bread')
    await backUp()
    await run(guide.take('clone --at', { [guideTime]: time }))
    assert.deepEqual(await ordersInside('tuesday'), earlier)
    const rows = await run(`echo 'COPY (SELECT item FROM orders ORDER BY item) TO STDOUT' | ${guide.take('psql')}`)
    assert.deepEqual(rows.split('\n'), earlier.rows)
  })

  it("reach no mail server, no port of their host, and not production's database", () => assertIsolated('tuesday'))

  it('get no visitor, and cause no problem', async () => {
    for (let count = 0; count < 20; count++) assert.deepEqual(visit('/orders'), present)
    assertMentions(await untilNoProblem(), 'tuesday')
  })

  it("forward a port to the user's machine, and keep their writes to themselves", async () => {
    const forward = await cluster.background(guide.take('--publish').trim())
    try {
      const address = await until('the port is forwarded', () => /127\.0\.0\.1:\d+/.exec(forward.output())?.[0])
      const request = (path: string): Promise<string> => run(`curl -fsS --noproxy '*' http://${address}${path}`)
      assert.deepEqual(JSON.parse(await request('/orders')), earlier)
      await request('/buy/nothing')
      assert.deepEqual((await ordersInside('tuesday')).exports, [...earlier.exports, 'nothing'].sort())
      assert.deepEqual(await ordersAt(), present)
    } finally {
      await forward.stop()
    }
  })

  it('leave nothing after down -v', async () => {
    await run(guide.take('down -v'))
    assertNothingLeft('tuesday')
  })
}

function stagingTests(): void {
  const staging = new Project(cluster, 'shop-staging')
  const take = (text: string): string => deployGuide.take(text, { counter: 'shop' })

  it("refuse up, and are also isolated on production's host", async () => {
    await run(`docker rollcall clone --host ${productionHost} shop neighbour`)
    assertMentions(await shop.refused('-p neighbour --env-file staging.env up -d'), '--end-isolation')
    await assertIsolated('neighbour')
    await shop.compose('-p neighbour down -v')
    assertNothingLeft('neighbour')
  })

  it("serve production's data with the checkout's settings after three commands", async () => {
    const present = await buy('cheese')
    await inProject(take('--end-isolation'))
    assert.deepEqual(await ordersAt(stagingSite), present)
    assert.deepEqual(visit('/secrets', stagingSite), { password: 'secret', apiKey: 'test-key' })
    await assertReachesMailServer(staging.name)
    await buy('sample', stagingSite)
    assert.deepEqual(await ordersAt(), present)
    await untilNoProblem()
  })

  it('get new data with --replace, and keep their settings', async () => {
    const present = await buy('dates')
    await run(take('--replace'))
    assert.deepEqual(await ordersAt(stagingSite), present)
    assert.deepEqual(visit('/secrets', stagingSite), { password: 'secret', apiKey: 'test-key' })
    assertMentions(onAllHosts('docker volume ls -q'), 'shop-staging_data.rollcall-moved-')
  })

  it('are removed like any project', async () => {
    await shop.compose('-p shop-staging --env-file staging.env down -v')
    assert.deepEqual(staging.containers(), [])
    assert.deepEqual(staging.resources('network'), [])
  })
}

function backupTestTests(): void {
  const test = guide.take('backup test')
  const inDatabase = (command: string): string =>
    hosts.type(productionHost, `docker exec -w /var/lib/postgresql/data shop-db-1 sh -c '${command}'`)

  it('fail for a database that cannot start', async () => {
    // The running database has read its configuration already.
    inDatabase('cp postgresql.conf /tmp && echo no_such_setting = 1 >>postgresql.conf')
    await backUp().finally(() => inDatabase('cp /tmp/postgresql.conf .'))
    assertMentions(await cluster.refused(test), 'failed its test', 'no_such_setting')
    assertNothingLeft('shop-backup-test')
    await until('the status has the problem', async () => /test/.test(await cluster.refused('docker rollcall status')))
  })

  it('fail for a damaged repository', async () => {
    await backUp()
    const inRepositories = (command: string): string[] =>
      onAllHosts(`cd /var/lib/rollcall-backups; if [ -d shop.db ]; then ${command}; fi`)
    const largestPack = '$(ls -S shop.db/data/*/* | head -n 1)'
    inRepositories(`cp ${largestPack} /var/local/pack && shred --exact --iterations 1 ${largestPack}`)
    const output = await cluster.refused(test).finally(() => inRepositories(`cp /var/local/pack ${largestPack}`))
    assertMentions(output, 'failed its test', 'ciphertext verification failed')
    assertNothingLeft('shop-backup-test')
  })

  it("pass with the label's command, which ends the problem", async () => {
    assertMentions(await run(test), 'passed its test', 'the test command of db', 'the health check of db')
    assertNothingLeft('shop-backup-test')
    await untilNoProblem()
  })
}

function lostDataTests(): void {
  const query = (sql: string): Promise<string> => shop.compose(`exec -T db psql -U shop -Atc '${sql}'`)

  it('get a dropped table back with three commands', async () => {
    const orders = await ordersAt()
    const time = await backUp()
    await query('DROP TABLE orders')
    await run(guide.take('pg_dump', { [guideTime]: time }))
    assert.deepEqual(await ordersAt(), orders)
  })

  it('rescue the rows that a restore has set aside with three commands', async () => {
    const time = await backUp()
    const lastId = await query('SELECT max(id) FROM orders')
    const { rows } = await buy('eggs')
    await run(`docker rollcall restore --yes --at ${time} shop`)
    assert.equal((await ordersAt()).rows.length, rows.length - 1)
    await run(failoverGuide.take('FROM STDIN', { 1041: lastId }))
    assert.deepEqual((await ordersAt()).rows, rows)
    assertNothingLeft('rescue')
    assertMentions(onAllHosts('docker volume ls -q'), 'shop_data.rollcall-moved-')
  })
}
