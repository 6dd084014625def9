/** Resource use on real engines: host3 samples a container, and host1 shows it. */
import assert from 'node:assert/strict'
import type { HostResources } from '../../registry/src/api/resources.ts'
import type { ClusterStatusShape } from '../../registry/src/api/shapes.ts'
import { assertMentions } from '../mentions.ts'
import { type HostName, until } from './hosts.ts'
import type { PrivateHosts } from './private-hosts.ts'

const read = ({ hosts, managementToken }: PrivateHosts, at: HostName, path: string): string =>
  hosts.type(at, `curl -fsS --noproxy '*' -H 'X-Consul-Token: ${managementToken}' http://127.0.0.1:8500${path}`)

export const resourcesOf = (network: PrivateHosts, host: HostName, at: HostName): HostResources =>
  JSON.parse(read(network, at, `/v1/rollcall/resources/${host}`))

export function resourceTests(network: PrivateHosts): void {
  const { hosts } = network
  const memoryProblem = () =>
    (JSON.parse(read(network, 'host1', '/v1/rollcall/status')) as ClusterStatusShape).Problems.find(
      ({ ID }) => ID === 'memory/hosts/host3:hungry',
    )

  it("another host shows a container's readings, its volume's size, and a process that was killed for memory", async () => {
    const run = 'docker run --network none --no-healthcheck -e SERVICE_IGNORE=1 -u 0 -v hungry:/private --entrypoint sh'
    // tail keeps an endless line in memory.
    const script = 'chmod 700 /private; head -c 3000000 /dev/urandom >/private/file; tail /dev/zero; sleep 1d'
    hosts.type('host3', `${run} -d --name hungry --memory 32m --memory-swap 32m rollcall/redis -c '${script}'`)
    assertMentions((await until('the problem', memoryProblem)).Detail, '32 MiB')
    await until('all readings', () => {
      const { Containers, Volumes } = resourcesOf(network, 'host3', 'host1')
      const { CPU, Memory, MemoryLimit, Disk } = Containers.find(({ Name }) => Name === 'hungry') ?? assert.fail()
      const size = Volumes.find(({ Name }) => Name === 'hungry')?.Size ?? 0
      assert.deepEqual([CPU, MemoryLimit, Math.round(size / 1e6)], [0, 2 ** 25, 3])
      return Number(Memory) > 0 && Number(Memory) < 2 ** 25 && Number(Disk) > size
    })
    assert.match(read(network, 'host3', '/metrics'), /^rollcall_container_memory_limit_bytes.*"hungry"} 33554432$/m)
    hosts.type('host3', 'docker rm -fv hungry && docker volume rm hungry')
    await until('the problem has ended', () => memoryProblem() === undefined)
  })
}
