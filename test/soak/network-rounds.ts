/**
 * Three Docker hosts whose containers are in the private network have a fault each round: one is cut off and healed, loses its power, gets another
 * address, leaves and joins again; its engine restarts, or one of its programs is killed. Afterwards every container has to reach every other one
 * by name.
 *
 *   node test/soak/network-rounds.ts [--minutes 20] [--seed N] [--fault NAME]… [--speed] [--keep]      as root
 *
 *   --fault NAME   only faults whose names contain this; several are possible
 *   --speed        first compares the speed of the network with that of a published port
 *   --keep         leaves the hosts running at the end; the next run begins with them
 *
 * Prints a line for each round: its fault, the seconds until all reached each other, and how long each part took. Every kind of fault has its
 * turn before one comes again. Ends with 1 when a round took more than ten seconds.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Random } from '../../registry/src/io/random.ts'
import { addresses, type HostName, names } from '../docker/hosts.ts'
import { PrivateHosts } from '../docker/private-hosts.ts'
import { type Reached, reachedSince, runProbe } from './network-reachability.ts'
import { compareSpeed } from './network-speed.ts'

const { values: asked } = parseArgs({
  options: {
    minutes: { type: 'string', default: '20' },
    seed: { type: 'string', default: String(Date.now() % 1e6) },
    fault: { type: 'string', multiple: true, default: [''] },
    speed: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
})
const reachedWithin = 10
const gaveUpAfter = 90
const random = new Random(Number(asked.seed))
const network = new PrivateHosts('rounds')
const { hosts } = network

/** Ends one process of a container as a crash does: its first one, with which the container ends, or the one whose command begins so. */
async function kill(host: HostName, service: string, command?: string): Promise<void> {
  const container = `$(docker ps -q --filter label=com.docker.compose.service=${service})`
  const first = `docker inspect --format '{{.State.Pid}}' ${container}`
  const other = `docker top ${container} -eo pid,args | awk '$2 ~ /(^|\\/)${command}$/ { print $1 }'`
  await network.type(host, `kill -9 $(${command === undefined ? first : other})`)
}

/** Moves a host as an administrator does: the new address first, then join.sh, which tells the cluster. */
async function move(host: HostName, from: string, to: string): Promise<void> {
  // A second address of a network goes with the first.
  const change = `ip address delete ${from}/24 dev ens160; ip address add ${to}/24 dev ens160; ip route replace default via 10.0.77.1`
  await network.type(host, `${change}; ${network.script(host, `join.sh --public-ip ${to}`)}`)
}

const otherAddress = (host: HostName) => addresses[host].replace(/\d+$/, '1$&')
const otherThan = (host: HostName) => random.pick(names.filter((name) => name !== host)) as HostName

type Fault = (host: HostName) => Promise<unknown>

/** Those in one list follow each other on the same host, each in a round of its own. */
const faults: Record<string, Fault>[] = [
  {
    async 'cut off'(host) {
      hosts.hosts('cut', host)
      await pause(random.between(5_000, 40_000))
      hosts.hosts('heal', host)
    },
  },
  {
    async 'power failure'(host) {
      hosts.hosts('kill', host)
      await pause(random.between(0, 20_000))
      hosts.hosts('start', host)
    },
  },
  { 'engine restart': async (host) => hosts.hosts('restart', host) },
  { 'network container killed': (host) => kill(host, 'network') },
  { 'network program killed': (host) => kill(host, 'network', 'node') },
  { 'tunnel program killed': (host) => kill(host, 'network', 'wireguard-go') },
  { 'registry killed': (host) => kill(host, 'registry') },
  {
    'another address': (host) => move(host, addresses[host], otherAddress(host)),
    'former address': (host) => move(host, otherAddress(host), addresses[host]),
  },
  {
    async 'left and joined'(host) {
      const member = otherThan(host)
      await network.type(host, `docker rm -f probe; ${network.script(host, 'leave.sh --yes')}`)
      await network.type(host, network.script(host, await network.joinWords(member, addresses[member])))
      await runProbe(network, host)
    },
  },
]

/** Every fault once, in another order each time. */
function* turns(): Generator<[string, Fault, HostName]> {
  const chosen = faults.filter((list) =>
    Object.keys(list).some((name) => asked.fault.some((word) => name.includes(word))),
  )
  if (chosen.length === 0) {
    throw new Error(
      `--fault: expected a part of ${faults.flatMap(Object.keys).join(', ')}, received "${asked.fault.join('", "')}"`,
    )
  }
  for (;;) {
    for (const list of random.shuffle(chosen)) {
      const host = random.pick(names) as HostName
      for (const [name, fault] of Object.entries(list)) yield [name, fault, host]
    }
  }
}

/** Waits until every container reaches every other one. */
async function reached(): Promise<Reached> {
  const since = Date.now() / 1000
  for (;;) {
    await pause(1000)
    const outcome = await reachedSince(network, since)
    if (outcome.after !== Number.POSITIVE_INFINITY || Date.now() / 1000 - since > gaveUpAfter) return outcome
  }
}

/** Seconds of its rounds, by fault. */
const results = new Map<string, number[]>()
try {
  if (!(asked.keep && network.resume())) {
    network.up()
    await network.join()
    await Promise.all(names.map((host) => runProbe(network, host)))
  }
  if (asked.speed) for (const line of await compareSpeed(network)) console.log(line)
  const first = await reached()
  console.log(`seed ${asked.seed}; all reached after ${first.after.toFixed(1)} s`)
  const end = performance.now() + Number(asked.minutes) * 60_000
  let number = 0
  for (const [name, fault, host] of turns()) {
    if (performance.now() >= end) break
    const begun = performance.now()
    await fault(host)
    const took = (performance.now() - begun) / 1000
    const { after, parts } = await reached()
    results.set(name, [...(results.get(name) ?? []), after])
    console.log(
      `${++number}: ${after.toFixed(1)} s after ${host} ${name} (${took.toFixed(0)} s)${parts && `: ${parts}`}`,
    )
    if (after === Number.POSITIVE_INFINITY) break
  }
} finally {
  if (!asked.keep) network.down()
}
for (const [name, times] of results) {
  console.log(`${name}: ${times.length} times, the longest ${Math.max(...times).toFixed(1)} s`)
}
const late = [...results.values()].flat().filter((after) => after > reachedWithin).length
console.log(`${late} rounds took more than ${reachedWithin} s`)
if (late > 0) process.exitCode = 1
