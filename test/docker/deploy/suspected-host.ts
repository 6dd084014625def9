/**
 * The agent of host3 loses its Raft traffic and keeps its gossip. So the host stays suspected and is never declared failed, however slow
 * the machine is.
 */
import assert from 'node:assert/strict'
import { type HostName, names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

export function suspectedHostTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const project = new Project(cluster, 'suspicion')
  const clients = ['host1', 'host2'] as const
  const containerOf = (service: string) => `$(docker ps -q --filter label=com.docker.compose.service=${service})`
  const addressOf = (host: HostName, service: string) =>
    hosts.type(
      host,
      `docker inspect -f '{{.NetworkSettings.Networks.suspicion_default.IPAddress}}' ${containerOf(service)}`,
    )

  function lookUp(host: HostName, name: string): string[] {
    const output = hosts.type(host, `docker exec ${containerOf('worker')} getent ahostsv4 ${name}`)
    return [...output.matchAll(/^(\S+) +STREAM/gm)].map(([, address]) => address as string).sort()
  }

  function changeRaftFilter(action: '--insert' | '--delete'): void {
    const inAgent = `nsenter -n -t $(docker inspect -f '{{.State.Pid}}' ${containerOf('registry')})`
    for (const port of ['--dport', '--sport'])
      hosts.type('host3', `${inAgent} iptables -w ${action} INPUT -p tcp ${port} 8300 -j DROP`)
  }

  it('is left out of the name of a service with replicas, but not of a service with one container', async () => {
    const service = { image: 'node:26-bookworm-slim', init: true, command: ['sleep', 'infinity'] }
    const worker = { ...service, deploy: { replicas: 3, placement: { max_replicas_per_node: 1 } } }
    project.write('compose.yml', { services: { worker, queue: { ...service, labels: { 'rollcall.host': 'host3' } } } })
    await project.compose('up -d')
    const queue = addressOf('host3', 'queue')

    async function untilWorkersAre(expected: readonly HostName[]): Promise<void> {
      const addresses = expected.map((host) => addressOf(host, 'worker')).sort()
      for (const host of clients)
        await until(`${host} finds the workers of ${expected} and the queue, and all hosts are alive`, () => {
          assert.deepEqual([lookUp(host, 'worker'), lookUp(host, 'queue')], [addresses, [queue]])
          return cluster.network.registry(host, 'members').stdout.match(/ alive /g)?.length === 3
        })
    }

    await untilWorkersAre(names)
    changeRaftFilter('--insert')
    await untilWorkersAre(clients)
    changeRaftFilter('--delete')
    await untilWorkersAre(names)
  })
}
