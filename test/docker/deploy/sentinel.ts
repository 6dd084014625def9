/** Redis Sentinel, whose members tell each other their own addresses. Each host has one Redis and one Sentinel. */
import assert from 'node:assert/strict'
import { type HostName, names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

const settings = [
  'resolve-hostnames yes',
  'monitor main host1-redis 6379 2',
  'down-after-milliseconds main 6000',
  'failover-timeout main 15000',
]

export function sentinelTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const project = new Project(cluster, 'redis_high-availability')
  const redis = (host: HostName, words: string) =>
    hosts.type(host, `docker exec ${project.name}-${host}-redis-1 redis-cli ${words}`)
  const sentinel = (host: HostName, words: string) =>
    hosts.type(
      host,
      `docker exec $(docker ps -q --filter name=${project.name}-sentinel) redis-cli -p 26379 sentinel ${words}`,
    )
  const masters = (among = names) => among.filter((host) => redis(host, 'role').startsWith('master'))

  /** Waits until one Redis is the master of the others, and each Sentinel leads to that master and knows all members. */
  const untilOneMaster = () =>
    until('there is one master', () => {
      const [master, ...others] = masters()
      assert.ok(master && others.length === 0, `the masters are ${master} ${others}`)
      assert.equal(redis(master, 'info replication').match(/state=online/g)?.length, 2)
      const id = /run_id:(\w+)/.exec(redis(master, 'info server'))?.[1]
      const view = new RegExp(`runid\n${id}\nflags\nmaster\n.*num-slaves\n[2-9]\nnum-other-sentinels\n2\n`, 's')
      for (const host of names) assert.match(sentinel(host, 'master main'), view)
      return master
    })

  before(async () => {
    const servers = names.map((host) => [
      `${host}-redis`,
      {
        image: 'rollcall/redis',
        command: `redis-server --protected-mode no ${host === 'host1' ? '' : '--replicaof host1-redis 6379'}`,
        labels: { 'rollcall.host': host },
      },
    ])
    const sentinels = {
      image: 'rollcall/redis',
      command: ['sh', '-c', 'cp /sentinel.conf . && exec redis-server sentinel.conf --sentinel --protected-mode no'],
      healthcheck: { disable: true },
      volumes: ['./sentinel.conf:/sentinel.conf:ro'],
      deploy: { replicas: 3 },
      depends_on: ['host1-redis'],
    }
    project.write('sentinel.conf', settings.map((line) => `sentinel ${line}\n`).join(''))
    project.write('compose.yml', { services: { ...Object.fromEntries(servers), sentinel: sentinels } })
    await project.compose('up -d')
  })

  it('promotes no replica while all hosts are cut apart', async () => {
    const master = await untilOneMaster()
    hosts.hosts('cut', 'host2', 'host3')
    for (const host of names.filter((host) => host !== master))
      await until(
        `the Sentinel on ${host} has lost the master and its quorum`,
        () => sentinel(host, 'master main').includes('s_down') && sentinel(host, 'ckquorum main').includes('NOQUORUM'),
      )
    assert.deepEqual(masters(), [master])
    for (const host of names) hosts.hosts('heal', host)
    await cluster.untilRecovered()
  })

  it('fails over when the master is cut off, and has one master afterwards', async () => {
    const former = await untilOneMaster()
    const others = names.filter((host) => host !== former)
    redis(former, 'set before kept')
    await until('the replicas have the key', () => others.every((host) => redis(host, 'get before') === 'kept'))
    hosts.hosts('cut', former)
    const promoted = await until('a replica is promoted', () => masters(others)[0])
    assert.equal(redis(promoted, 'set after kept'), 'OK')
    hosts.hosts('heal', former)
    assert.equal(await untilOneMaster(), promoted)
    await until('each Redis has both keys', () =>
      names.every((host) => redis(host, 'mget before after') === 'kept\nkept'),
    )
    await cluster.untilRecovered()
    await project.compose('down')
  })
}
