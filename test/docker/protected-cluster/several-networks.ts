/** Containers that are in `rollcall` and in a network whose name sorts before it, and so has their default route. Needs redis.0 on host3. */
import assert from 'node:assert/strict'
import { type HostName, until } from '../hosts.ts'
import { hosts, lookUp, network, redis } from './cluster.ts'

const recipe = JSON.stringify({
  services: { web: { image: 'rollcall/redis', healthcheck: { disable: true }, networks: ['default', 'rollcall'] } },
  networks: { rollcall: { external: true } },
})
const compose = (words: string) => network.type('host2', `docker compose -p atlas -f - ${words} <<<'${recipe}'`)
const addressOf = (host: HostName, container: string) =>
  hosts.type(host, `docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' ${container}`)

async function assertConnected(host: HostName, container: string): Promise<void> {
  const inside = (words: string) => hosts.type(host, `docker exec ${container} timeout 10 ${words}`)
  const address = addressOf(host, container)
  assert.doesNotMatch(inside('ip route show default'), / 10\.210\./)
  assert.ok(inside('redis-cli -h redis.service.consul client info').includes(` addr=${address}:`))
  await until(`host3 finds ${container}`, () => lookUp('host3', 'redis.0', container).join() === address)
  assert.ok(redis('host3', `-h ${container} client info`).includes(` laddr=${address}:6379 `))
  assert.match(hosts.type('host3', `docker exec redis.0 getent hosts ${address}`), RegExp(` ${container}\\.rollcall$`))
}

export function severalNetworkTests(): void {
  it('reach other hosts and are reached by them, also with strict reverse path filtering', async () => {
    hosts.type('host2', 'sysctl -qw net.ipv4.conf.all.rp_filter=1')
    await compose('up -d')
    await assertConnected('host2', 'atlas-web-1')
    await until('the service answers', () => redis('host1', '-h atlas-web.service.consul ping') === 'PONG')
    await compose('down -t 0')
  })

  // `join.sh --with traefik` starts Traefik in the first way.
  for (const [first, second] of [
    ['bridge', 'rollcall'],
    ['rollcall', 'bridge'],
  ]) {
    it(`do so when they start in ${first} and are connected to ${second} later`, async () => {
      const run = `docker run -d --name late --no-healthcheck -e SERVICE_IGNORE=1 --network ${first} rollcall/redis`
      hosts.type('host1', `${run} && docker network connect ${second} late`)
      await assertConnected('host1', 'late')
      hosts.type('host1', 'docker rm -f late')
    })
  }
}
