/**
 * Throughput and latency between containers of hosts behind NAT, on a direct path and through a relay. The baseline is a plain WireGuard
 * network between the same hosts, in which the VPS decrypts and routes the packets between the homes.
 *
 *   node test/bench/nat-speed.ts [--rounds 15]      as root
 *
 * All hosts share this machine, so the figures show the work for each packet, not the speed of an internet connection.
 */
import { loadavg } from 'node:os'
import { parseArgs } from 'node:util'
import { TunnelCluster } from '../docker/nat/cluster.ts'
import { publicAddresses } from '../docker/nat/internet.ts'
import { positiveNumber } from '../soak/positive-number.ts'
import { until } from '../until.ts'
import { median } from './median.ts'
import { tcpClient, tcpServer } from './tcp-programs.ts'

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '15' } } })
const rounds = positiveNumber('--rounds', options.rounds)
const cluster = new TunnelCluster('speed')
const plainAddresses = { vps: '10.99.0.1', nas: '10.99.0.2', pi: '10.99.0.3' }
const plainPort = 21820
const port = 7000

type Host = keyof typeof plainAddresses
type Sample = { throughput: number; latency: number }
const hosts = Object.keys(plainAddresses) as Host[]

/** Each host has a container named after the Docker network `host` or `rollcall`, which is a server and runs the client. */
async function startContainers(host: Host): Promise<void> {
  const run = `docker run -d -e SERVICE_IGNORE=1 --entrypoint node`
  const server = `rollcall/network -e '${tcpServer(port)}'`
  await cluster.type(host, `${run} --name host --network host --cap-add NET_ADMIN --device /dev/net/tun ${server}`)
  await cluster.type(host, `${run} --name rollcall --network rollcall ${server}`)
}

/** Like Rollcall, uses the image's wireguard-go if the kernel has no WireGuard. The MTU is WireGuard's default. */
async function startPlainWireGuard(): Promise<void> {
  const shell = (host: Host, words: string) => cluster.try(host, `docker exec host sh -ec '${words}'`)
  const keys = new Map<Host, string>()
  for (const host of hosts) {
    const { code, output, stdout } = await shell(
      host,
      `ip link add plain type wireguard || wireguard-go plain >/dev/null 2>&1
       wg genkey | wg set plain private-key /dev/stdin listen-port ${plainPort}
       ip address add ${plainAddresses[host]}/24 dev plain; ip link set plain up; wg show plain public-key`,
    )
    if (code !== 0) throw new Error(`plain WireGuard did not start on ${host}: ${output}`)
    keys.set(host, stdout)
  }
  const addPeer = (host: Host, peer: Host, settings: string) =>
    cluster.type(host, `docker exec host wg set plain peer ${keys.get(peer)} ${settings}`)
  await cluster.type('vps', 'iptables -A FORWARD -i plain -o plain -j ACCEPT')
  for (const host of ['nas', 'pi'] as const) {
    await addPeer('vps', host, `allowed-ips ${plainAddresses[host]}`)
    const endpoint = `${publicAddresses.vps}:${plainPort}`
    await addPeer(host, 'vps', `allowed-ips 10.99.0.0/24 endpoint ${endpoint} persistent-keepalive 25`)
  }
  await until('plain WireGuard connects the homes', () => cluster.type('nas', `ping -c1 -W2 ${plainAddresses.pi}`))
}

async function measure(container: string, address: string): Promise<Sample> {
  const output = await cluster.type(
    'nas',
    `docker exec ${container} timeout 60 node -e '${tcpClient}' ${address} ${port}`,
  )
  const [throughput = Number.NaN, latency = Number.NaN] = output.split(' ').map(Number)
  return { throughput, latency }
}

/** A ratio is the median of the rounds' ratios, so that a change of load affects both sides. */
function row(title: string, pairs: { ours: Sample; plain: Sample }[], figure: keyof Sample): string {
  const text = (side: 'ours' | 'plain') => {
    const value = median(pairs.map((pair) => pair[side][figure]))
    return figure === 'throughput' ? `${value.toFixed(0)} MB/s` : `${value.toFixed(2)} ms`
  }
  const ratio = median(pairs.map(({ ours, plain }) => ours[figure] / plain[figure]))
  return `| ${title} | ${text('ours')} | ${text('plain')} | ${ratio.toFixed(2)} |`
}

try {
  await cluster.start('pi')
  for (const host of hosts) await startContainers(host)
  await startPlainWireGuard()
  await cluster.untilPath('nas', 'vps', 'direct')
  await cluster.untilPath('nas', 'pi', 'relay')
  const paths = []
  for (const [name, host] of [['direct', 'vps'] as const, ['relayed', 'pi'] as const]) {
    const address = await cluster.type(
      host,
      'docker inspect -f {{.NetworkSettings.Networks.rollcall.IPAddress}} rollcall',
    )
    paths.push({ name, host, address, pairs: [] as { ours: Sample; plain: Sample }[] })
  }
  for (let round = 0; round < rounds; round++)
    for (const { host, address, pairs } of paths)
      pairs.push({ ours: await measure('rollcall', address), plain: await measure('host', plainAddresses[host]) })
  console.log('| Measurement | Rollcall | Plain WireGuard | Ratio |\n|---|---|---|---|')
  for (const { name, pairs } of paths) console.log(row(`Throughput, ${name}`, pairs, 'throughput'))
  for (const { name, pairs } of paths) console.log(row(`Round-trip time, ${name}`, pairs, 'latency'))
  const program =
    (await cluster.try('nas', 'pgrep wireguard-go')).code === 0 ? 'wireguard-go' : "the kernel's WireGuard"
  console.log(`medians of ${rounds} rounds, with ${program}; load ${loadavg()[0]?.toFixed(1)}`)
} finally {
  cluster.down()
}
