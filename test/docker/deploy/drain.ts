/** A host is drained, used again, lost for good, and comes back. The tests depend on their order. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { type HostName, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

export function drainTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const shop = new Project(cluster, 'shop')
  const survivors = ['host1', 'host3'] as const
  const up = (words = '') => shop.compose(`up -d ${words}`, 'PASSWORD=hunter2')
  const inContainer = (host: HostName, service: string, words: string) =>
    hosts.type(host, `docker exec shop-${service}-1 sh -c '${words}'`)
  const servers = () => shop.containers().filter(({ service }) => service !== 'migrate')
  const registeredOn = (host: HostName) =>
    cluster.network.registry('host1', `catalog services -node=${host}`).stdout.trim().split('\n')

  before(async () => {
    hosts.type('host2', 'docker tag rollcall/redis app')
    const common = { restart: 'unless-stopped', init: true, labels: { 'rollcall.host': 'host2,host3' } }
    const redis = 'redis-server --protected-mode no'
    const services = {
      db: {
        ...{ ...common, image: 'rollcall/redis', user: 'root', volumes: ['rows:/data'], networks: ['back'] },
        command: `${redis} --dir /data --appendonly yes --appendfsync always`,
      },
      migrate: {
        ...{ ...common, image: 'rollcall/redis', restart: 'no', networks: ['back'] },
        ...{ command: 'redis-cli -h db incr migrations', depends_on: { db: { condition: 'service_healthy' } } },
      },
      web: {
        ...{ ...common, image: 'app', command: redis, networks: ['default', 'back'] },
        ...{
          volumes: ['./motd:/motd:ro'],
          secrets: ['password'],
          configs: [{ source: 'site', target: '/etc/shop/site' }],
        },
        depends_on: { migrate: { condition: 'service_completed_successfully' } },
      },
      client: { ...common, image: 'rollcall/redis', command: redis, labels: {}, networks: ['default', 'back'] },
    }
    const [secrets, configs] = [{ password: { environment: 'PASSWORD' } }, { site: { content: 'example' } }]
    shop.write('compose.yml', { services, secrets, configs, volumes: { rows: {} }, networks: { back: {} } })
    shop.write('motd', 'welcome')
    shop.write('spread.yml', { services: { probe: { image: 'rollcall/redis', deploy: { replicas: 3 } } } })
    await until('all hosts can join networks', async () =>
      /host1, host2, host3/.test(await cluster.type('cd shop && docker rollcall plan -f spread.yml')),
    )
    await cluster.type('docker rollcall drain host3')
    await up('--wait client web')
    await cluster.type('docker rollcall undrain host3')
    assert.deepEqual(shop.layout(), { client: 'host1', db: 'host2', web: 'host2' })
  })

  it('suggests a drain in what-if', () =>
    until('the host has announced its project', () =>
      cluster.network.registry('host1', 'what-if host2').stdout.replace(/\s+/g, ' ').includes('rollcall drain host2'),
    ))

  it('drains a host without the project directory, and lists the database', async () => {
    const address = inContainer('host1', 'client', 'getent hosts web').split(' ')[0]
    const image = shop.containers().find(({ service }) => service === 'web')?.image
    hosts.type('host2', 'tar -c --files-from /dev/null | docker import - app')
    await cluster.type('mv shop elsewhere')
    const { code, output } = await cluster.start('docker rollcall drain host2').result
    await cluster.type('mv elsewhere shop')
    assert.equal(code, 3, output)
    assertMentions(output, 'shop_rows', 'docker rollcall move shop db HOST')
    assert.deepEqual(
      shop.containers().map(({ name, host, state }) => `${name} ${host} ${state}`),
      [
        'shop-client-1 host1 running',
        'shop-db-1 host2 running',
        'shop-migrate-1 host3 created',
        'shop-web-1 host3 running',
      ],
    )
    const web = shop.containers().find(({ service }) => service === 'web')
    assert.equal(web?.image, image)
    assert.equal(inContainer('host3', 'web', 'cat /motd /run/secrets/password /etc/shop/site'), 'welcomehunter2example')
    assert.equal(inContainer('host3', 'web', 'cat /etc/hostname'), web?.id.slice(0, 12))
    assert.equal(inContainer('host3', 'web', 'redis-cli -h db get migrations'), '1')
    for (const name of ['web', address])
      assert.equal(inContainer('host1', 'client', `redis-cli -h ${name} ping`), 'PONG')
    const { code: found, output: files } = hosts.try('host2', 'grep -rl welcome /var/lib/rollcall-projects')
    assert.equal(found, 1, files)
  })

  it('changes nothing with the next up', async () => {
    hosts.type('host2', 'docker tag rollcall/redis app')
    const before = servers()
    await up()
    assert.deepEqual(servers(), before)
    const plan = await cluster.type('cd shop && PASSWORD=x docker rollcall plan')
    assert.equal(linesMentioning(plan, /^db\b/, 'shop_rows', 'drained').length, 1, plan)
  })

  it('places replicas on the host only after undrain', async () => {
    const hostsOfClient = () => shop.layout().client
    await up('--scale client=3 client')
    assert.equal(hostsOfClient(), 'host1 host1 host3')
    assert.equal(linesMentioning(await cluster.type('docker rollcall hosts'), 'host2', 'drained').length, 1)
    await cluster.type('docker rollcall undrain host2')
    await up('--scale client=4 client')
    assert.equal(hostsOfClient(), 'host1 host1 host2 host3')
    await up('client')
  })

  it('gives up a dead host after naming its data, and starts the database elsewhere', async () => {
    inContainer('host2', 'db', 'redis-cli set owner old')
    assertMentions(await cluster.refused('docker rollcall abandon --yes host2'), 'docker rollcall drain host2')
    hosts.hosts('kill', 'host2')
    await until('host2 has failed', () => /host2 .* failed /.test(cluster.network.registry('host1', 'members').stdout))
    assertMentions(await shop.refused('up -d', 'PASSWORD=hunter2'), 'docker rollcall abandon host2')
    assertMentions(await cluster.refused('docker rollcall abandon host2'), 'shop_rows', '--yes')
    assert.doesNotMatch(await cluster.type('docker rollcall abandon --yes host2 2>&1'), /Warning/)
    await up('--wait db')
    assert.deepEqual(shop.resources('volume', survivors), ['host3 shop_rows'])
    assert.equal(inContainer('host1', 'client', 'redis-cli -h db setnx owner new'), '1')
  })

  it('keeps the old database out when its host returns', async () => {
    cluster.boot('host2')
    await cluster.untilRecovered()
    await until('the old database runs', () => inContainer('host2', 'db', 'redis-cli get owner') === 'old')
    const request = `curl -fsS --noproxy '*' -H 'X-Consul-Token: ${cluster.network.managementToken}' 127.0.0.1:8400/v1/agent/services`
    await until('the agent of host2 has its entry for the private network', () =>
      hosts.type('host2', request).includes('rollcall-network'),
    )
    assert.deepEqual(registeredOn('host2'), ['consul'])
    assert.equal(inContainer('host1', 'client', 'getent hosts db').split('\n').length, 1)
    assert.equal(inContainer('host1', 'client', 'redis-cli -h db get owner'), 'new')
    assertMentions(
      cluster.network.registry('host1', 'status').output.replace(/\s+/g, ' '),
      'docker rollcall readmit host2',
    )
    const before = servers()
    await up('db')
    assert.deepEqual(servers(), before)
  })

  it('readmits the host without its old containers, and keeps the new data', async () => {
    assertMentions(await cluster.type('docker rollcall readmit --yes host2 2>&1'), 'shop-db-1', 'shop_rows')
    assert.deepEqual(shop.containers(['host2']), [])
    await until('host2 is in the private network', () => registeredOn('host2').includes('rollcall-network'))
    await up('--wait --force-recreate --scale client=4 db client')
    assert.deepEqual(shop.layout(), { client: 'host1 host1 host2 host3', db: 'host3', web: 'host3' })
    const [{ id } = assert.fail()] = shop.containers(['host2'])
    assert.equal(hosts.type('host2', `docker exec ${id} redis-cli -h db get owner`), 'new')
  })
}
