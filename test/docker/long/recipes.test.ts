/** Follows the recipes of the manual on one cluster, and judges by the data that the application returns. The tests build on each other. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { S3Server } from '../backups/s3-server.ts'
import { siteName } from '../host-loss/entry-cluster.ts'
import { addresses, names, skipAfterFailure, until } from '../hosts.ts'
import { Recipe } from '../recipes/recipe.ts'
import {
  assertOrders,
  buy,
  change,
  cluster,
  expectedOrders,
  get,
  handOver,
  loadImages,
  providerEndpoint,
  readFile,
  responseOf,
  run,
  setUp,
  shop,
  untilProtected,
} from '../recipes/shop.ts'

const rented = new Recipe('docs/guides/rented-server.md')
const uploads = new Recipe('docs/guides/uploads.md')
const secrets = new Recipe('docs/guides/secrets.md')
const upgrade = new Recipe('docs/guides/database-upgrade.md')
const drill = new Recipe('docs/guides/recovery-drill.md')
const plain = new Recipe('docs/guides/plain-compose.md')
const { hosts } = cluster
const s3 = new S3Server(hosts)

const newestTime = (list: string): string =>
  list
    .match(/\d\S+T\S+Z/g)
    ?.sort()
    .at(-1) ?? assert.fail(list)
const exportsOf = (commands: string): string => `${commands.match(/^export .*\n/gm)?.join('')}`

describe('the recipes', () => {
  skipAfterFailure()
  before(async () => {
    await setUp()
    await s3.start()
    await cluster.type('npm install --global ./rollcall-*.tgz')
  })
  after(() => {
    s3.stop()
    cluster.stop()
  })

  describe('for a new site', newSiteTests)
  describe('for a running site', runningSiteTests)
  describe('for leaving the cluster', leavingTests)
})

function newSiteTests(): void {
  it('set up rented servers', async () => {
    shop.write('hook.env', `${rented.take('HCLOUD_TOKEN')}HCLOUD_ENDPOINT=${providerEndpoint}\n`)
    const servers = Object.fromEntries(names.map((host, index) => [`203.0.113.${index + 1}`, addresses[host]]))
    await run(
      `export ${cluster.pebble.variables}\n${rented.take('init', { ...servers, '10.0.0.0': '10.0.77.0', EMAIL: 'you@example.com' })}`,
    )
    for (const host of names) assert.match(hosts.type(host, 'cat /opt/rollcall/compose/.env'), /^NETWORK_MTU=1370$/m)
  })

  it('serve old and new uploads at the floating IP', async () => {
    shop.write('secrets.yml', secrets.take('services:'))
    shop.write('uploads.yml', uploads.take('services:'))
    await run(secrets.take('chmod') + uploads.take('old-uploads'))
    await buy('apple')
    await assertOrders()
    assert.equal(shop.layout().web, 'host1 host1')
  })

  it('get a deleted upload back, and keep later data', async () => {
    const time = newestTime(await run(uploads.take('backup ls')))
    await change('/delete/logo.png')
    await buy('bread')
    await run(uploads.take('restore', { TIME: time }))
    await assertOrders()
  })
}

function runningSiteTests(): void {
  it("change the database's password", async () => {
    await run(secrets.take('ALTER ROLE'))
    const password = readFile('secrets/db_password').trim()
    assert.notEqual(password, 'first-password')
    assert.deepEqual(await get('/secrets'), { password, apiKey: 'first-key' })
    await assertOrders()
  })

  it('change a variable with sops, and give the standby the new secrets', async () => {
    const encryption = secrets.take('age-keygen')
    await run(`${encryption}export EDITOR='sed -i s/first-key/second-key/'\n${secrets.take('sops edit')}`)
    assert.doesNotMatch(readFile('secrets.env'), /(first|second)-key/)
    assert.ok(!existsSync(`${cluster.folder}/shop/.env`))
    await handOver()
    assert.deepEqual(await get('/secrets'), { password: readFile('secrets/db_password').trim(), apiKey: 'second-key' })
    await assertOrders()
    // The other recipes do not use sops.
    await run(`${exportsOf(encryption)}sops decrypt secrets.env >.env`)
  })

  it('upgrade PostgreSQL', async () => {
    await buy('cheese')
    assert.equal(await get('/version'), 15)
    await run(upgrade.take('pg_dump'))
    shop.write('upgrade.yml', upgrade.take('services:'))
    await run(upgrade.take('pg_restore', { TIME: '*' }) + upgrade.take('up -d'))
    assert.equal(await get('/version'), 17)
    await assertOrders()
  })

  it('keep the way back to the old PostgreSQL', async () => {
    const versions = [
      [15, { services: {} }],
      [17, readFile('upgrade.yml')],
    ] as const
    for (const [version, override] of versions) {
      shop.write('upgrade.yml', override)
      await run('docker rollcall compose up -d')
      assert.equal(await get('/version'), version)
      await assertOrders()
    }
  })

  describe('with the context', () => {
    cluster.serveContext()
    it('remove the old volume', async () => {
      await run(upgrade.take('volume rm'))
      assert.doesNotMatch(shop.resources('volume').join('\n'), / shop_data$/m)
      await assertOrders()
    })
  })
}

function leavingTests(): void {
  it('gather the data on one host', async () => {
    await run(`${s3.credentials} docker rollcall backup target ${s3.url}`)
    await buy('dates')
    await untilProtected()
    await run('docker rollcall failover shop worker')
    assert.ok(!Object.values(shop.layout()).includes('host1'))
    shop.write('compose.yml', readFile('compose.yml').replace('exclusive', '"false"'))
    await run(plain.take('host remove'))
    assert.deepEqual(shop.layout(), { db: 'host1', web: 'host1 host1', worker: 'host1' })
    await assertOrders()
  })

  it('restore the site on a spare server, and leave production alone', async () => {
    cluster.wipe('host3')
    loadImages('host3')
    const setup = drill.take('init', { spare: 'host3' })
    const target = drill.take('backup target', {
      'AWS_ACCESS_KEY_ID=YOUR-KEY-ID AWS_SECRET_ACCESS_KEY=YOUR-KEY': s3.credentials,
      'YOUR-PASSWORD': await cluster.type('docker rollcall backup password'),
      's3:s3.amazonaws.com/my-backups': s3.url,
    })
    const time = newestTime(await run(setup + target))
    const [variables, backedUp] = [exportsOf(setup + target), expectedOrders()]
    await buy('eggs')
    await run(variables + drill.take('restore', { TIME: time }))
    await run(variables + drill.take('up -d'))
    const request = drill.take('curl', { spare: addresses.host3, 'shop.example.com': siteName })
    assert.deepEqual(await responseOf(() => cluster.start(request).result), backedUp)
    assert.deepEqual(
      shop.containers(['host3']).map(({ service }) => service),
      ['db', 'web', 'web'],
    )
    await run(variables + drill.take('disconnect'))
    assert.deepEqual((await cluster.type('docker rollcall hosts')).match(/^host\d/gm), ['host1'])
    await assertOrders()
  })

  it('run the site with plain Compose, also after a reboot', async () => {
    shop.write('plain.yml', plain.take('services:'))
    await run(plain.take('scp') + plain.take('leave.sh'))
    hosts.type('host1', `set -e\n${plain.take('cp -a')}`)
    hosts.type('host1', 'find /var/lib/rollcall-projects -mindepth 1 -delete')
    hosts.hosts('shut-down', 'host1')
    cluster.boot('host1')
    const orders = await responseOf(() => cluster.start(`curl -fsS http://${addresses.host1}/orders`).result)
    assert.deepEqual(orders, expectedOrders())
    await until('all containers run', () => shop.containers(['host1']).every(({ state }) => state === 'running'))
    assert.equal(
      hosts.type('host1', "docker ps -a --format '{{.Names}}' | sort"),
      'shop-db-1\nshop-web-1\nshop-worker-1',
    )
    assert.deepEqual(JSON.parse(hosts.try('host1', 'cd /opt/shop && docker compose run --rm report').stdout), orders)
  })

  it('have no untested block', () => {
    assert.deepEqual(
      [rented, uploads, secrets, upgrade, drill, plain].flatMap(({ blocks }) => blocks),
      [],
    )
  })
}
