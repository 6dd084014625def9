/** Redis Cluster as one service without volumes. Its nodes look interchangeable, but must never be redirected for each other. */
import assert from 'node:assert/strict'
import { type HostName, names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

export function redisClusterTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const project = new Project(cluster, 'shards')

  it('fails over when a host is cut off, and takes its master back as a replica', async () => {
    const command =
      'redis-server --protected-mode no --dir /tmp --cluster-enabled yes --cluster-node-timeout 5000 --repl-diskless-sync-delay 0'
    project.write('compose.yml', { services: { node: { image: 'rollcall/redis', command, deploy: { replicas: 6 } } } })
    await project.compose('up -d')
    const nodesOn = (host: HostName) =>
      project.containers([host]).map(({ id }) => ({
        address: hosts.type(host, `docker inspect -f '{{.NetworkSettings.Networks.shards_default.IPAddress}}' ${id}`),
        redis: (words: string) => hosts.type(host, `docker exec ${id} redis-cli ${words}`),
      }))
    const pairs = names.map(nodesOn)
    const masters = pairs.map(([first]) => first!)
    // Each master's replica is on the next host.
    const replicas = pairs.map((_, at) => pairs[(at + 1) % 3]![1]!)
    const [witness, lost] = [masters[0]!, masters[1]!]
    witness.redis(`--cluster create ${masters.map(({ address }) => `${address}:6379`).join(' ')} --cluster-yes`)
    for (const [at, { address }] of replicas.entries()) {
      const master = masters[at]!.redis('cluster myid')
      witness.redis(
        `--cluster add-node ${address}:6379 ${witness.address}:6379 --cluster-slave --cluster-master-id ${master}`,
      )
    }
    const keys = [...'abcdef']
    const hasKeys = () => keys.every((key) => witness.redis(`-c get ${key}`) === 'kept')
    await until('the keys are written', () => keys.every((key) => witness.redis(`-c set ${key} kept`) === 'OK'))
    await until('the replicas have the keys', () =>
      replicas.every((each, at) => each.redis('dbsize') === masters[at]!.redis('dbsize')),
    )
    await until('the masters know the replicas', () =>
      masters.every((each) => each.redis('cluster nodes').match(/ slave /g)?.length === 3),
    )
    hosts.hosts('cut', 'host2')
    await until('the replica is promoted', () => replicas[1]!.redis('role').startsWith('master'))
    await until('all keys are readable', hasKeys)
    hosts.hosts('heal', 'host2')
    await until('the former master is a replica', () =>
      lost.redis('role').startsWith(`slave\n${replicas[1]!.address}\n`),
    )
    await until(
      'no node has failed or lost its address',
      () => !/fail|noaddr|disconnected/.test(witness.redis('cluster nodes')),
    )
    assert.ok(hasKeys())
    await cluster.untilRecovered()
    await project.compose('down')
  })
}
