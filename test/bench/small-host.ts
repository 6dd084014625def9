/**
 * The demo on three Docker hosts, of which host1 has 512 MB of memory, no swap and one core for its engine and all its containers. Prints
 * the client's report, and what each program of host1 costs in an idle minute. Fails if the kernel has killed one for lack of memory.
 *
 *   node test/bench/small-host.ts      as root
 */
import { setTimeout as pause } from 'node:timers/promises'
import { assertReport, until } from '../docker/hosts.ts'
import { MemoryLimit } from '../docker/memory-limit.ts'
import { PrivateHosts } from '../docker/private-hosts.ts'

const network = new PrivateHosts('small')
const { hosts } = network
const onHost = (words: string): string => hosts.type('host1', words)

const limit = new MemoryLimit(hosts, 'host1')

/** Processor time in ms with that of ended children, and memory in MB, by container or by program of the engine. */
function usage(): Map<string, number[]> {
  const containers = onHost("docker ps --no-trunc --format '{{.ID}} {{.Names}}'").split('\n')
  const lines = onHost(`for each in $(grep -ls ${hosts.set}-host1 /proc/[0-9]*/cgroup); do
    echo $(cat \${each%/*}/{stat,smaps_rollup,cgroup} 2>/dev/null); done`)
  const sums = new Map<string, number[]>()
  for (const line of lines.split('\n')) {
    const [, program = '', rest = ''] = /^\d+ \((.*?)\) (.*)/.exec(line) ?? []
    const container = containers.find((each) => line.includes(each.slice(0, 64)))?.slice(65)
    // The kernel's WireGuard needs no process.
    const name = program === 'wireguard-go' ? program : (container ?? program)
    const ticks = rest
      .split(' ')
      .slice(11, 15)
      .reduce((sum, each) => sum + Number(each), 0)
    const sizes = ['Rss', 'Pss', 'Anonymous'].map(
      (key) => Number(new RegExp(` ${key}: (\\d+)`).exec(rest)?.[1] ?? 0) / 1024,
    )
    const sum = sums.get(name)
    sums.set(
      name,
      [ticks * 10, ...sizes].map((value, at) => value + (sum?.[at] ?? 0)),
    )
  }
  return sums
}

try {
  network.up()
  limit.apply(512)
  await network.join()
  await network.type('host2', network.script('host2', 'join.sh --with app'))
  await network.type('host1', network.script('host1', 'join.sh --with app --with client'))
  const report = () => onHost('docker logs --tail 12 rollcall-distributed_client-1')
  await until('the client finds all four instances', () => assertReport(report()) ?? true)
  console.log(report())
  // The programs have ended their starts by then.
  await pause(30_000)
  const before = usage()
  await pause(60_000)
  const rows = [...usage()].map(([name, [time = 0, ...sizes]]) => {
    const [resident, proportional, own] = sizes.map(Math.round)
    const figures = { 'resident MB': resident, 'proportional MB': proportional, 'private MB': own }
    return [name, { 'ms a minute': time - (before.get(name)?.[0] ?? 0), ...figures }]
  })
  console.table(Object.fromEntries(rows))
  const { peak, kills } = limit
  console.log(`containerd-shim includes the health checks. Peak with the page cache: ${peak} MB; OOM kills: ${kills}`)
  if (kills !== 0) process.exitCode = 1
} finally {
  network.down()
}
