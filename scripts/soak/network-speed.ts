/**
 * Throughput and delay between containers of two Docker hosts: through the private network, and to a published port, by turns. The hosts are
 * those of scripts/hosts.sh: their network is the memory of this machine, so what counts is the work for each packet.
 */
import { loadavg } from 'node:os'
import { addresses } from '../../test/docker/hosts.ts'
import type { PrivateHosts } from '../../test/docker/private-hosts.ts'
import { median } from '../bench/median.ts'

const turns = 5
const port = 7000

/** Sends without end to a client that says "more", and back to all others what they say. */
const server = `
  require("net").createServer((socket) => {
    const block = Buffer.alloc(65536)
    const send = () => { while (socket.writable && socket.write(block)); }
    socket.setNoDelay().on("error", () => {}).on("data", (data) => {
      if (data.toString() === "more") { socket.on("drain", send); send() } else socket.write(data)
    })
  }).listen(${port})`

/** Prints megabytes per second, and the median delay of an exchange in milliseconds. */
const client = `
  const [host, port] = process.argv.slice(1)
  const open = () => require("net").connect({ host, port }).setNoDelay()
  const echo = open(), times = []
  let sent = performance.now()
  echo.write("a")
  echo.on("data", () => {
    times.push(performance.now() - sent)
    sent = performance.now()
    if (times.length < 1000) return echo.write("a")
    echo.destroy()
    const stream = open(), since = performance.now()
    let bytes = 0
    stream.write("more")
    stream.on("data", ({ length }) => {
      bytes += length
      const took = performance.now() - since
      if (took < 3000) return
      console.log(bytes / took / 1000, times.sort((a, b) => a - b)[500])
      process.exit()
    })
  })`

/** @returns lines to print: the medians */
export async function compareSpeed(network: PrivateHosts): Promise<string[]> {
  const options = '--network rollcall -e SERVICE_IGNORE=1'
  const run = `docker run -d --name server ${options} -p ${port}:${port} rollcall/redis node -e '${server}'`
  await network.type('host3', run)
  const inside = "docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' server"
  const ways = [
    {
      way: 'private network',
      place: await network.type('host3', inside),
      speeds: [] as number[],
      delays: [] as number[],
    },
    { way: 'published port', place: addresses.host3, speeds: [] as number[], delays: [] as number[] },
  ]
  for (let turn = 0; turn < turns; turn++) {
    for (const { place, speeds, delays } of ways) {
      const ask = `docker run --rm ${options} rollcall/redis node -e '${client}' ${place} ${port}`
      const [speed, delay] = (await network.type('host1', ask)).split(' ').map(Number)
      speeds.push(speed as number)
      delays.push(delay as number)
    }
  }
  const program = (await network.type('host1', 'pgrep wireguard-go || true')) === '' ? 'the kernel' : 'wireguard-go'
  await network.type('host3', 'docker rm -f server')
  return [
    ...ways.map(
      ({ way, speeds, delays }) => `${way}: ${median(speeds).toFixed(0)} MB/s, ${median(delays).toFixed(2)} ms`,
    ),
    `median of ${turns} turns; WireGuard is in ${program}; load ${loadavg()[0]?.toFixed(1)}`,
  ]
}
