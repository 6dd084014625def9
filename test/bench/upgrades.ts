/**
 * Measures what clients notice while every host of a cluster gets another build, one after the other: three servers and an observer
 * as processes on loopback addresses, with clients at each of them.
 *
 *   node test/bench/upgrades.ts [--from previous|today] [--rounds 10]
 *
 * --from: the build that today's build replaces. Each round has a random order of hosts. Prints a line for each round and the medians,
 * and ends with 1 when an acknowledged write was lost or two clients held a lock at once.
 */
import { loadavg } from 'node:os'
import { parseArgs } from 'node:util'
import type { Host } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { previousAgent } from '../released/program.ts'
import { UpgradedCluster, type UpgradeReport } from '../released/rolling-upgrade.ts'
import { median } from './median.ts'

const { values: asked } = parseArgs({
  options: { from: { type: 'string', default: 'previous' }, rounds: { type: 'string', default: '10' } },
})
if (!['previous', 'today'].includes(asked.from))
  throw new Error(`--from: expected previous or today, received "${asked.from}"`)
const servers = 3
const observers = 1

/** All hosts once, in a random order. */
async function* order(cluster: UpgradedCluster, bundle: string): AsyncGenerator<{ host: Host; bundle: string }> {
  const left = new Set(cluster.hosts)
  while (left.size > 0) {
    const host = [...left][Math.floor(Math.random() * left.size)] as Host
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

const from = asked.from === 'today' ? presentAgent : previousAgent()
const reports: UpgradeReport[] = []
for (let at = 1; at <= Number(asked.rounds); at++) {
  const report = await round(from, presentAgent)
  reports.push(report)
  console.log(`${at}: ${line(report)}; load ${loadavg()[0]?.toFixed(1)}`)
  for (const [what, count] of [...report.failed, ...report.dnsFailed]) console.log(`   ${count} × ${what}`)
  for (const each of report.lost.slice(0, 5)) console.log(`   lost: ${each}`)
}
const pauses = reports.map(({ pause }) => pause)
console.log(
  `median of ${reports.length} from ${asked.from}: pause ${median(pauses)} ms, the longest ${Math.max(...pauses)} ms; ` +
    `requests failed ${median(reports.map(({ failed }) => total(failed)))}; took ${median(reports.map(({ took }) => took))} ms`,
)
if (reports.some(({ lost, doubleLocks }) => lost.length > 0 || doubleLocks > 0)) process.exitCode = 1
