/**
 * Times the faults of a cluster with `--tunnel`: a VPS, `nas` and `mini` in one home, and `pi` in another home.
 *
 *   node test/soak/nat-rounds.ts [--minutes 10] [--rounds 10]      as root
 *
 *   --minutes   the duration of the pings that must not lose a packet
 *   --rounds    how often each fault occurs; a round takes about 100 seconds
 *
 * Prints the median and the maximum of each figure. Exits with status 1 if a figure exceeds its limit.
 */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { median } from '../bench/median.ts'
import { TunnelCluster } from '../docker/nat/cluster.ts'
import { type DockerMachine, lanAddresses, type Machine } from '../docker/nat/internet.ts'
import { assertMentions } from '../mentions.ts'
import { until } from '../until.ts'
import { now, Pings } from './pings.ts'
import { positiveNumber } from './positive-number.ts'

const { values: options } = parseArgs({
  options: { minutes: { type: 'string', default: '10' }, rounds: { type: 'string', default: '10' } },
})
const minutes = positiveNumber('--minutes', options.minutes)
const rounds = positiveNumber('--rounds', options.rounds)
const cluster = new TunnelCluster('timings')
const figures = new Map<string, { values: number[]; limit: number }>()

function record(name: string, value: number, limit = Number.POSITIVE_INFINITY): void {
  figures.set(name, { values: [...(figures.get(name)?.values ?? []), value], limit })
  console.log(`${name}: ${Number(value.toFixed(2))}${value <= limit ? '' : `, above the limit of ${limit}`}`)
  if (!(value <= limit)) process.exitCode = 1
}

const nextReplies = async (pings: Pings[]): Promise<number> =>
  Math.max(...(await Promise.all(pings.map((each) => each.nextReply()))))

/** Calls `work` when each pair of machines exchanges pings through the tunnel. */
async function withPings(pairs: [Machine, DockerMachine][], work: (pings: Pings[]) => Promise<void>): Promise<void> {
  const pings: Pings[] = []
  try {
    for (const [from, to] of pairs) pings.push(new Pings(cluster, from, await cluster.tunnelAddress(to)))
    await nextReplies(pings)
    await work(pings)
  } finally {
    for (const each of pings) each.stop()
  }
}

async function joinWithClosedPort(): Promise<void> {
  const command = await cluster.joinCommand('nas')
  const open = await cluster.drop('vps', 'prerouting', 'udp dport 51820')
  const since = now()
  const { code, output } = await cluster.try('nas', command)
  record('seconds until a join fails with UDP 51820 closed', now() - since, 30)
  assert.notEqual(code, 0, output)
  assertMentions(output, '51820')
  await open()
}

/** Includes the commands that the process has run, but not wireguard-go. */
async function idleCost(host: DockerMachine, seconds: number): Promise<void> {
  const pid = await cluster.type(host, `docker top rollcall-network-1 -o pid,args | awk '$2 == "node" { print $1 }'`)
  const ticks = async () => Number(await cluster.type(host, `awk '{ print $14 + $15 + $16 + $17 }' /proc/${pid}/stat`))
  const filter = `udp dst port 33434 and src ${await cluster.tunnelAddress(host)}`
  await cluster.capture(host, 'rollcall', filter, async (text) => {
    const read = async () => ({ ticks: await ticks(), probes: text().split('.33434: UDP').length, at: now() })
    const before = await read()
    await pause(seconds * 1000)
    const after = await read()
    const rate = (name: 'ticks' | 'probes') => (after[name] - before[name]) / (after.at - before.at)
    record(`% of a core for the idle network process on ${host}`, rate('ticks'))
    record(`probes per second from ${host}`, rate('probes'))
  })
}

async function steadyPings(pings: Pings[]): Promise<void> {
  await pause(minutes * 60_000)
  await nextReplies(pings)
  for (const [index, { counts }] of pings.entries())
    record(`lost of ${counts.sent} pings, ${['on the LAN', 'relayed'][index]}`, counts.lost, 0)
}

/** The pings come from outside, because any packet from the home would announce the new address. */
async function newPublicAddress(pings: Pings[], address: string): Promise<void> {
  const since = now()
  await cluster.renumber('home-a', address)
  record('seconds until a home with a new public address answers', (await nextReplies(pings)) - since, 5)
}

/** Asks WireGuard on both hosts, because the reported path may lag behind. */
async function usesLan(): Promise<boolean> {
  const endpoints = (host: DockerMachine) =>
    cluster.type(host, 'docker exec rollcall-network-1 wg show rollcall endpoints')
  const [ofNas, ofMini] = await Promise.all([endpoints('nas'), endpoints('mini')])
  return ofNas.includes(`${lanAddresses.mini}:`) && ofMini.includes(`${lanAddresses.nas}:`)
}

async function lanFailure(pings: Pings[]): Promise<void> {
  await until('the home uses its LAN', usesLan)
  const failedAt = now()
  const restore = await cluster.drop('mini', 'prerouting', `ip saddr ${lanAddresses.nas}`)
  record('seconds until the relay replaces a failed LAN path', (await nextReplies(pings)) - failedAt, 10)
  await cluster.untilPath('nas', 'mini', 'relay')
  const restoredAt = now()
  await restore()
  while (!(await usesLan())) {
    assert.ok(now() - restoredAt < 330, 'the home did not return to its LAN')
    await pause(500)
  }
  const returnedAt = now()
  record('seconds until the return to the LAN', returnedAt - restoredAt)
  // After a minute, the path counts as stable, and the next round starts with the shortest pause between trials.
  let relapses = 0
  for (; now() - returnedAt < 65; await pause(2000)) if (!(await usesLan())) relapses++
  record('readings without the LAN in the minute after the return', relapses, 0)
  record('seconds of the longest gap during the return', Math.max(...pings.map((each) => each.longestGap(restoredAt))))
}

async function deviceRemoval(): Promise<void> {
  // The laptop shares this machine's /run and /etc/resolv.conf.
  const file = `${cluster.folder}/rc-soak-${cluster.hosts.set.slice(-6)}.conf`
  const configuration = await cluster.registry('vps', 'network add-device laptop')
  writeFileSync(file, `${configuration.replace(/^DNS.*/m, '')}\n`, { mode: 0o600 })
  await cluster.type('laptop', `wg-quick up ${file} >${file}.log 2>&1 || ! cat ${file}.log`)
  try {
    await withPings([['laptop', 'pi']], async ([pings]) => {
      const since = now()
      await cluster.registry('nas', 'network remove-device laptop')
      const lastReply = () => pings?.lastReply ?? Number.NaN
      await until('the laptop gets no replies', () => now() - lastReply() > 6)
      record('seconds until a removed device is disconnected', lastReply() - since, 5)
    })
  } finally {
    await cluster.try('laptop', `wg-quick down ${file}`)
  }
}

try {
  await cluster.up('pi', 'mini')
  await cluster.found()
  await joinWithClosedPort()
  await Promise.all((['nas', 'pi', 'mini'] as const).map((host) => cluster.join(host)))
  await cluster.untilConnected()
  await cluster.untilPath('nas', 'mini', 'lan')
  await cluster.untilPath('nas', 'pi', 'relay')
  const from = (machine: Machine, ...hosts: DockerMachine[]) =>
    hosts.map((to): [Machine, DockerMachine] => [machine, to])
  await withPings(from('nas', 'mini', 'pi'), steadyPings)
  await Promise.all((['vps', 'nas'] as const).map((host) => idleCost(host, Math.min(minutes, 1) * 60)))
  for (let round = 0; round < rounds; round++) {
    const address = `203.0.113.${100 + (round % 100)}`
    await withPings([...from('vps', 'nas', 'mini'), ...from('pi', 'nas', 'mini')], (pings) =>
      newPublicAddress(pings, address),
    )
    await withPings([...from('nas', 'mini'), ...from('mini', 'nas')], lanFailure)
    await deviceRemoval()
  }
} finally {
  cluster.down()
  console.log(`\nload ${loadavg()[0]?.toFixed(1)}\n| Figure | Median | Maximum | Limit |\n|---|---|---|---|`)
  for (const [name, { values, limit }] of figures) {
    const cells = [median(values), Math.max(...values), limit].map((each) =>
      each === Infinity ? '' : Number(each.toFixed(2)),
    )
    console.log(`| ${name} | ${cells.join(' | ')} |`)
  }
}
