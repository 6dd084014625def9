/**
 * Checks that Raft and gossip work while DNS is saturated: three servers as processes on loopback, each with as many queries from
 * dnsperf as it can answer. Meanwhile health changes at one of them, and each DNS reply about it is compared with what HTTP showed.
 *
 *   node test/soak/dns-saturation.ts [seconds, default 600]
 *
 * Fails when the leader changed, a member was suspected, a write failed, or a reply was stale.
 */
import { Cluster } from '../../registry/test/processes/cluster.ts'
import { DnsChanges } from '../../registry/test/processes/dns-changes.ts'
import { Page } from '../../registry/test/prometheus.ts'
import { dnsGenerator, questions, registerMany } from '../bench/dns-load.ts'

const seconds = Number(process.argv[2] ?? 600)
/** Metrics that must not change. */
const quiet = [
  'consul_raft_state_candidate',
  'consul_raft_state_leader',
  'consul_raft_transition_heartbeat_timeout',
  'consul_memberlist_msg_suspect',
  'consul_serf_member_failed',
]

const cluster = new Cluster(3)
const { hosts } = cluster
const counts = async () => {
  const pages = hosts.map(
    async (host) => new Page(await (await host.http('GET', '/v1/agent/metrics?format=prometheus')).text()),
  )
  const read = await Promise.all(pages)
  return Object.fromEntries(quiet.map((name) => [name, read.reduce((all, page) => all + page.value(name), 0)]))
}

try {
  for (const host of hosts) host.words = ['-hcl=telemetry { prometheus_retention_time = "1h" disable_hostname = true }']
  await cluster.begin()
  const first = cluster.host(1)
  for (let at = 0; at < 10; at++) {
    const body = { Node: `node${at}`, Address: `10.1.0.${at + 1}` }
    await first.http('PUT', '/v1/catalog/register', JSON.stringify(body))
  }
  await registerMany(first.address, 1)
  const changes = new DnsChanges(first)
  await changes.register()
  const leader = await first.leader()
  const before = await counts()

  const load = Promise.all(hosts.map(({ address }) => questions(address, ['many-0.service.consul'], 'A', seconds)))
  let isOver = false
  const measured = load.finally(() => {
    isOver = true
  })
  changes.ask(20)
  const took: number[] = []
  while (!isOver) {
    const begun = performance.now()
    await changes.change()
    took.push(performance.now() - begun)
    const now = await first.leader()
    if (now !== leader) throw new Error(`the leader was ${leader} and is ${now}`)
  }
  const rates = (await measured).map(({ rate }) => Math.round(rate))
  changes.close()
  took.sort((a, b) => a - b)
  const after = await counts()
  const moved = quiet.filter((name) => after[name] !== before[name])
  console.log(`${seconds} s, ${dnsGenerator}: ${rates.join(', ')} answers a second from the three servers`)
  console.log(
    `${took.length} changes of health, each with a read: median ${took[took.length >> 1]?.toFixed(0)} ms, longest ${took.at(-1)?.toFixed(0)} ms; ` +
      `${changes.answers} answers compared, ${changes.stale.length} too old`,
  )
  for (const name of quiet) console.log(`${name}: ${before[name]}, then ${after[name]}`)
  if (moved.length > 0 || changes.stale.length > 0) process.exitCode = 1
} finally {
  await cluster.end()
}
