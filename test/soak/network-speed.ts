/**
 * Throughput and delay between containers of two Docker hosts: through the network `rollcall`, through a network that spans hosts, and to a
 * published port, by turns. The plain tunnel, from host to host, is the baseline. The hosts are those of scripts/hosts.sh: their network is the memory of this machine, so what counts is the work for each packet.
 */
import { loadavg } from 'node:os'
import { partRequest } from '../../compose/deploy/src/resources/networks/parts.ts'
import { median } from '../bench/median.ts'
import { tcpClient, tcpServer } from '../bench/tcp-programs.ts'
import { addresses } from '../docker/hosts.ts'
import type { PrivateHosts } from '../docker/private-hosts.ts'
import { until } from '../until.ts'

const turns = 15
const port = 7000

const pair = ['host1', 'host3'] as const

/** Creates the host's part of the network `speed`, as `docker rollcall` would. */
function spanningNetworkCommand(host: string): string {
  const entry = { name: 'speed', id: 'f'.repeat(64), subnet: '10.223.248.0/21', isInternal: false, hosts: [...pair] }
  const body = JSON.stringify(partRequest({ Name: entry.name }, entry, host, 1420))
  return `curl -fsS --unix-socket /var/run/docker.sock --json '${body}' http://docker/networks/create`
}

/** @returns lines to print: the medians */
export async function compareSpeed(network: PrivateHosts): Promise<string[]> {
  const run = (name: string, options: string, program: string) =>
    `docker run ${name} ${options} -e SERVICE_IGNORE=1 rollcall/redis node -e '${program}'`
  for (const host of pair) await network.type(host, spanningNetworkCommand(host))
  await network.type('host3', run('-d --name server', `--network rollcall -p ${port}:${port}`, tcpServer(port)))
  await network.type('host3', 'docker network connect speed server')
  await network.type('host3', run('-d --name host-server', '--network host', tcpServer(port + 1)))
  const inspect = (name: string, field: string) =>
    network.type('host3', `docker inspect --format '{{.NetworkSettings.Networks.${name}.${field}}}' server`)
  const ways = [
    { way: 'plain tunnel', from: 'host', place: `${await inspect('rollcall', 'Gateway')} ${port + 1}` },
    { way: 'private network', from: 'rollcall', place: `${await inspect('rollcall', 'IPAddress')} ${port}` },
    { way: 'network that spans hosts', from: 'speed', place: `${await inspect('speed', 'IPAddress')} ${port}` },
    { way: 'published port', from: 'rollcall', place: `${addresses.host3} ${port}` },
  ].map((each) => ({ ...each, speeds: [] as number[], delays: [] as number[] }))
  for (const host of pair)
    await until(`the route on ${host}`, async () =>
      (await network.type(host, 'ip route show dev rollcall')).includes('/25'),
    )
  for (let turn = 0; turn < turns; turn++) {
    for (const { from, place, speeds, delays } of ways) {
      const output = await network.type('host1', `${run('--rm', `--network ${from}`, tcpClient)} ${place}`)
      const [speed, delay] = output.split(' ').map(Number)
      speeds.push(speed as number)
      delays.push(delay as number)
    }
  }
  const program = (await network.type('host1', 'pgrep wireguard-go || true')) === '' ? 'the kernel' : 'wireguard-go'
  await network.type('host3', 'docker rm -f server host-server')
  for (const host of pair) await network.type(host, 'docker network rm speed')
  return [
    ...ways.map(
      ({ way, speeds, delays }) => `${way}: ${median(speeds).toFixed(0)} MB/s, ${median(delays).toFixed(2)} ms`,
    ),
    `median of ${turns} turns; WireGuard is in ${program}; load ${loadavg()[0]?.toFixed(1)}`,
  ]
}
