/** Plain Docker and plain Compose in the context `rollcall`. The tests depend on their order. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Ledger } from './ledger.ts'

export function contextTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const ledger = new Ledger(cluster, 'in_the-context')
  const docker = (words: string) => cluster.type(`cd ${ledger.directory} && docker ${words}`)
  const redis = (network: string, words: string) =>
    `docker run --rm --network ${network} -l rollcall.host=host3 rollcall/redis timeout 5 redis-cli ${words}`

  cluster.serveContext()
  before(() => cluster.type('docker context use rollcall'))
  after(() => cluster.type('docker context use default'))

  it('deploys on all hosts with docker compose up, and changes nothing the second time', async () => {
    ledger.define({ replicas: 3 }).place({ db: 'host2' })
    await docker('compose up -d --wait')
    assert.deepEqual(ledger.layout(), { db: 'host2', web: 'host1 host2 host3' })
    ledger.addRow()
    ledger.assertRows()
    const before = ledger.containers()
    await docker('compose up -d')
    assert.deepEqual(ledger.containers(), before)
    assertMentions(await docker('ps'), `${ledger.name}-db-1`, `${ledger.name}-web-3`)
  })

  it('is open only to its user', async () => {
    const socket = await docker(`context inspect --format '{{.Endpoints.docker.Host}}' rollcall`)
    assert.equal(await cluster.type(`stat -c %a ${socket.replace('unix://', '')}`), '600')
  })

  it('creates an internal network that spans hosts, and that is isolated from the project', async () => {
    await docker('network create --internal shared')
    await docker('run -d --name cache --network shared -l rollcall.host=host2 rollcall/redis')
    await until('the cache listens', () => hosts.type('host2', 'docker exec cache redis-cli ping'))
    assert.equal(await cluster.type(redis('shared', '-h cache ping')), 'PONG')
    const address = hosts.type(
      'host2',
      `docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${ledger.name}-db-1`,
    )
    assert.equal(await cluster.type(redis(`${ledger.name}_default`, `-h ${address} ping`)), 'PONG')
    const attempt = await cluster.start(redis('shared', `-h ${address} ping`)).result
    assert.ok(attempt.code === 124 || attempt.output.includes('Could not connect to Redis'), attempt.output)
    await docker('rm -f cache')
    await docker('network rm shared')
  })

  it('resolves replicas on other hosts, and no outside names, for a service whose networks are all internal', async () => {
    const image = 'rollcall/redis'
    const file = JSON.stringify({
      name: 'sealed',
      services: {
        client: { image, networks: ['back', 'vault'], labels: { 'rollcall.host': 'host3' } },
        cache: { image, networks: ['vault'], deploy: { replicas: 3 } },
      },
      networks: { back: { internal: true }, vault: { internal: true } },
    })
    const compose = 'cd /var/local/sealed && docker compose'
    await cluster.type(`mkdir -p sealed && echo '${file}' >sealed/compose.yml && ${compose} up -d`)
    const lookUp = (name: string) => `${compose} exec -T client getent ahostsv4 ${name} </dev/null`
    await until(
      'all replicas resolve',
      async () => (await cluster.type(lookUp('cache'))).match(/STREAM/g)?.length === 3,
    )
    assert.equal((await cluster.start(lookUp('host1.node.consul')).result).code, 2)
    await cluster.type(`${compose} down`)
  })

  it("does not let Rollcall's own containers be removed", async () => {
    await docker('compose stop')
    const own = () =>
      names.map((host) => hosts.type(host, 'docker ps -q --filter label=com.docker.compose.project=rollcall'))
    const before = own()
    await cluster.refused(`docker rm -f ${before[1]?.split('\n')[0]}`)
    await docker('rm -f $(docker ps -aq)')
    assert.deepEqual(ledger.containers(), [])
    assert.deepEqual(own(), before)
  })

  it('brings the project back with its data', async () => {
    ledger.place({})
    await docker('compose up -d --wait')
    ledger.assertRows()
    await docker('compose down --volumes')
    assert.deepEqual([ledger.containers(), ledger.resources('volume'), ledger.resources('network')], [[], [], []])
  })
}
