/**
 * Measures what clients notice while every host of a cluster gets another build, one after the other: three servers and an observer
 * as processes on loopback addresses, with clients at each of them.
 *
 *   node scripts/bench/upgrades.ts [--from 4f57c02|today] [--rounds 10]
 *
 * --from: the build that is replaced by today's; one that was released is in test/released. A leader of 4f57c02 goes last; from today's
 * build on the order is a new one in every round. Prints a line for each round and the medians, and ends with 1 when an acknowledged
 * write was lost or two clients held a lock at once.
 */
import { rmSync } from 'node:fs'
import { loadavg } from 'node:os'
import { dirname } from 'node:path'
import { parseArgs } from 'node:util'
import type { Host } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { releasedAgent } from '../../test/released/program.ts'
import { UpgradedCluster, type UpgradeReport } from '../../test/released/rolling-upgrade.ts'
import { median } from './median.ts'

const { values: asked } = parseArgs({
  options: { from: { type: 'string', default: '4f57c02' }, rounds: { type: 'string', default: '10' } },
})
const servers = 3
const observers = 1

/** All hosts once, in the order given by `from`. */
async function* order(cluster: UpgradedCluster, bundle: string): AsyncGenerator<{ host: Host; bundle: string }> {
  const left = new Set(cluster.hosts)
  while (left.size > 0) {
    const leader = asked.from === 'today' ? undefined : await cluster.leader()
    const next = [...left].filter((host) => host !== leader || left.size === 1)
    const host = next[Math.floor(Math.random() * next.length)] as Host
    left.delete(host)
    yield { host, bundle }
  }
}

async function round(from: string, to: string): Promise<UpgradeReport> {
  const cluster = new UpgradedCluster(servers, observers)
  try {
    await cluster.begin(from)
    return await cluster.upgrade(order(cluster, to))
  } finally {
    await cluster.end()
  }
}

const total = (counts: Map<string, number>) => [...counts.values()].reduce((sum, each) => sum + each, 0)

function line(report: UpgradeReport): string {
  const { pause, pauseAt, acknowledged, lost, failed, doubleLocks, dnsQueries, dnsFailed, missedChange } = report
  return [
    `pause ${pause} ms (${pauseAt}), longest read ${report.longestRead} ms`,
    `writes ${acknowledged}, lost ${lost.length}`,
    `requests failed ${total(failed)}`,
    `double locks ${doubleLocks}`,
    `DNS ${dnsQueries}, failed ${total(dnsFailed)}`,
    ...(missedChange.length > 0 ? [`change missed at ${missedChange.join(', ')}`] : []),
    `longest stop ${report.longestStop} ms`,
    `took ${(report.took / 1000).toFixed(1)} s`,
  ].join('; ')
}

const from = asked.from === 'today' ? presentAgent : releasedAgent(asked.from)
const reports: UpgradeReport[] = []
try {
  for (let at = 1; at <= Number(asked.rounds); at++) {
    const report = await round(from, presentAgent)
    reports.push(report)
    console.log(`${at}: ${line(report)}; load ${loadavg()[0]?.toFixed(1)}`)
    for (const [what, count] of [...report.failed, ...report.dnsFailed]) console.log(`   ${count} × ${what}`)
    for (const each of report.lost.slice(0, 5)) console.log(`   lost: ${each}`)
  }
} finally {
  if (from !== presentAgent) rmSync(dirname(from), { recursive: true, force: true })
}
const pauses = reports.map(({ pause }) => pause)
console.log(
  `median of ${reports.length} from ${asked.from}: pause ${median(pauses)} ms, the longest ${Math.max(...pauses)} ms; ` +
    `requests failed ${median(reports.map(({ failed }) => total(failed)))}; took ${median(reports.map(({ took }) => took))} ms`,
)
if (reports.some(({ lost, doubleLocks }) => lost.length > 0 || doubleLocks > 0)) process.exitCode = 1
