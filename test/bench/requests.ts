/**
 * `npm run bench`: this agent beside the real Consul 1.8.7, durable, on loopback: one server of each, and three. Every case
 * runs on both in turn, several rounds; the output is the median of each and the ratio of the rates (above 1: we are
 * faster). Absolute figures move with the machine, and the load shares its cores; ratios of one run are what to read.
 * "µs each" is the processor time of the servers for one answer, which the load hardly touches.
 *
 *   node test/bench/requests.ts [--rounds 5] [--seconds 3] [--servers 1,3] [--only WORD] [--parked 10000] [--services 5000]
 *
 * `--only`: cases whose name holds the word. Parked queries need `ulimit -n` above twice their number in one shell. `--peers no`:
 * without Consul, for comparing two commits. `--peers access`: beside this agent with access control, asked with a token that may
 * do everything; run it with BENCH_TOKEN=$(uuidgen).
 *
 * The last table (`comparison.ts`) also needs etcd, from Debian's `etcd-server`. `--only comparison` prints only that table, and
 * `--only failover`, `idle`, `writes` or `command` prints a part of it. `--peers no` and `--peers access` leave the table out.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { Agent } from 'node:http'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import {
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../registry/src/certificates/certificate-authority.ts'
import {
  folder,
  killOnExit,
  type Roles,
  type Cluster as Servers,
  startAgents,
  stopClusters,
  unusedHosts,
} from './clusters.ts'
import { comparisonParts, printComparison } from './comparison.ts'
import { type DnsType, dnsGenerator, manyName, questions, registerMany, startEcho } from './dns-load.ts'
import { largeCatalog } from './large-catalog.ts'
import { gets, httpGenerator, isInstalled, type Measured, puts, secureGets, securePuts, send } from './load.ts'
import { median } from './median.ts'
import { parkedOnMany, parkedOnOne } from './parked-queries.ts'
import { peerConsul, root, secondsUntil } from './single-server.ts'
import type { Stall } from './stalls.ts'

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '3' },
    servers: { type: 'string', default: '1,3' },
    only: { type: 'string', default: '' },
    peers: { type: 'string', default: 'yes' },
    parked: { type: 'string', default: '10000' },
    services: { type: 'string', default: '5000' },
  },
})
const rounds = Number(options.rounds)
const seconds = Number(options.seconds)
if (!(Number.isInteger(rounds) && rounds > 0 && seconds > 0)) {
  throw new Error(`--rounds ${options.rounds} --seconds ${options.seconds}: expected positive numbers, such as 5 and 3`)
}
const agent = new Agent({ keepAlive: true })
const unlimited = join(folder, 'unlimited.json')
writeFileSync(unlimited, '{"limits":{"http_max_conns_per_client":0}}')
const tls = join(folder, 'tls.json')
const access = join(folder, 'access.json')
const tokens = { initial_management: process.env.BENCH_TOKEN, agent: process.env.BENCH_TOKEN }
writeFileSync(access, JSON.stringify({ acl: { enabled: true, default_policy: 'deny', tokens } }))
await writeCertificate()

/** Makes our servers report how long their event loops are blocked. */
const stalls = join(folder, 'stalls')
const watched = 'large catalog'.includes(options.only) && {
  STALLS: stalls,
  NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import ${join(root, 'test/bench/stalls.ts')}`,
}

type Cluster = Omit<Servers, 'roles'> & Roles

interface Case {
  name: string
  /** Done once, before the first round. */
  prepare?(cluster: Cluster): Promise<void>
  run(cluster: Cluster): Promise<Measured>
}

const put = (name: string, host: (cluster: Cluster) => string): Case => ({
  name,
  run: (cluster) => puts(host(cluster), seconds),
})
const get = (name: string, path: string, host = ({ leader }: Cluster) => leader): Case => ({
  name,
  run: (cluster) => gets(host(cluster), path, seconds),
})
const ask = (name: string, question: string, type: DnsType): Case => ({
  name,
  run: ({ leader }) => questions(leader, [question], type, seconds),
})
const services = Number(options.services)
const many = Array.from({ length: services }, (_, at) => manyName(at))
const unknown = Array.from({ length: 50_000 }, (_, at) => `nothing-${at}.service.consul`)

const secureGet = (name: string, path: string): Case => ({
  name: `${name} over TLS`,
  run: ({ leader }) => secureGets(leader, path, seconds),
})
const overTls: Case[] = [
  { name: 'PUT /v1/kv over TLS', run: ({ leader }) => securePuts(leader, seconds) },
  secureGet('GET /v1/kv', '/v1/kv/bench/1'),
  secureGet('GET /v1/health/service?passing, 10 instances', '/v1/health/service/web?passing'),
]

const cases: Record<number, Case[]> = {
  1: [
    put('PUT /v1/kv, 100 bytes, 1,000 keys', ({ leader }) => leader),
    get('GET /v1/kv', '/v1/kv/bench/1'),
    get('GET /v1/kv?stale', '/v1/kv/bench/1?stale'),
    get('GET /v1/health/service?passing, 10 instances', '/v1/health/service/web?passing'),
    get('GET /v1/health/service?passing, 100 instances', '/v1/health/service/wide?passing'),
    get('GET /v1/catalog/service, 10 instances', '/v1/catalog/service/web'),
    ...(isInstalled('wrk') ? overTls : []),
    ask('DNS A, 10 instances', 'web.service.consul', 'A'),
    ask('DNS SRV, 10 instances', 'web.service.consul', 'SRV'),
    {
      name: 'DNS A, unknown names at random',
      run: ({ leader }) => questions(leader, unknown, 'A', seconds),
    },
    {
      name: `DNS A, 10 instances of any of ${services} services`,
      prepare: async ({ leader }) => {
        await registerMany(leader, services)
        // Warms the cache, so that the measured questions are all repeated ones.
        await questions(leader, many, 'A', 3)
      },
      run: ({ leader }) => questions(leader, many, 'A', seconds),
    },
  ],
  3: [
    put('PUT /v1/kv to the leader', ({ leader }) => leader),
    put('PUT /v1/kv to a follower', ({ follower }) => follower),
    get('GET /v1/kv from the leader', '/v1/kv/bench/1'),
    get('GET /v1/kv from a follower', '/v1/kv/bench/1', ({ follower }) => follower),
    get('GET /v1/kv?stale from a follower', '/v1/kv/bench/1?stale', ({ follower }) => follower),
  ],
}

const echo = ask('DNS: a bare echo in Node instead of Rollcall', 'web.service.consul', 'A')

async function start(name: string, command: string, count: number): Promise<Cluster> {
  const args = [unlimited, tls, ...(name === 'guarded' ? [access] : [])].map((file) => `-config-file=${file}`)
  const servers = startAgents(name, command, count, { args, env: { ...(name === 'ours' && watched) } })
  const cluster = { ...servers, ...(await servers.roles()) }
  await prepare(cluster)
  return cluster
}

/** Registers the services and writes the keys that the cases read. */
async function prepare(cluster: Cluster): Promise<void> {
  const { hosts, name, leader } = cluster
  // The leader makes the token of `--peers access` after its election.
  const answers = async () => (await send(agent, leader, 'GET', '/v1/catalog/nodes')).status === 200
  await secondsUntil(`${name} lists its nodes`, answers)
  await register(cluster, 'node', 'web', 10)
  if (hosts.length === 1) await register(cluster, 'wide', 'wide', 100)
  await puts(cluster.leader, 1)
  // On a busy machine `puts` may not have reached the key that the cases read.
  const { status, text } = await send(agent, cluster.leader, 'PUT', '/v1/kv/bench/1', 'x'.repeat(100))
  if (status !== 200) throw new Error(`${name}: ${text}`)
}

async function register({ name, leader }: Cluster, node: string, service: string, instances: number): Promise<void> {
  for (let at = 0; at < instances; at++) {
    const body = JSON.stringify({
      Node: `${node}${at}`,
      Address: `10.1.0.${at + 1}`,
      Service: { Service: service, ID: `${service}${at}`, Port: 8000 + at },
      Check: { CheckID: 'up', Name: 'up', Status: 'passing', ServiceID: `${service}${at}` },
    })
    const { status, text } = await send(agent, leader, 'PUT', '/v1/catalog/register', body)
    if (status !== 200) throw new Error(`${name}: ${text}`)
  }
}

/** Writes a certificate for HTTPS, which both programs serve at port 8501. */
async function writeCertificate(): Promise<void> {
  const now = Date.now()
  const authority = await createCertificateAuthority({ days: 1, now })
  const key = newPrivateKey()
  const names = { commonName: 'server.dc1.consul', dnsNames: ['server.dc1.consul'], addresses: [] }
  const certificate = await issueCertificate(authority, { key, ...names, usages: ['server'], days: 1, now })
  writeFileSync(join(folder, 'cert.pem'), certificate)
  writeFileSync(join(folder, 'key.pem'), key)
  const files = { cert_file: join(folder, 'cert.pem'), key_file: join(folder, 'key.pem') }
  writeFileSync(tls, JSON.stringify({ ...files, ports: { https: 8501 } }))
}

/** A row for results that are no rates: ours, theirs, and the ratio. */
function sayRow(what: string, values: readonly number[], decimals: number): void {
  const [ours = Number.NaN, theirs] = values
  const share = theirs === undefined ? [] : [(ours / theirs).toFixed(2)]
  console.log(`| ${[what, ...values.map((value) => value.toFixed(decimals)), ...share].join(' | ')} |`)
}

function sayHead(what: string, { length }: readonly Cluster[]): void {
  const columns = length > 1 ? ['Rollcall', peer, 'part of it'] : ['Rollcall']
  console.log(`\n| ${[what, ...columns].join(' | ')} |\n|${'---|'.repeat(columns.length + 1)}`)
}

const pidOf = ({ processes }: Cluster) => processes[0]?.pid ?? 0

async function compareParked(clusters: readonly Cluster[], count: number): Promise<void> {
  sayHead(`${count} parked queries`, clusters)
  const measured = clusters.map((): Awaited<ReturnType<typeof parkedOnOne>>[] => [])
  for (let round = 0; round < rounds; round++) {
    for (const [at, each] of clusters.entries())
      measured[at]?.push(await parkedOnOne(each.leader, pidOf(each), count, round))
  }
  const row = (what: string, value: (one: Awaited<ReturnType<typeof parkedOnOne>>) => number) =>
    sayRow(
      what,
      measured.map((all) => median(all.map(value))),
      0,
    )
  row('on one service: all answered after a change, ms', ({ answered }) => answered)
  row('another request meanwhile, longest, ms', ({ meanwhile }) => meanwhile)
  row('resident with all parked, MB', ({ resident }) => resident)
  row('resident at most, MB', ({ residentMost }) => residentMost)
  const many = []
  for (const each of clusters) many.push(await parkedOnMany(each.leader, pidOf(each), count))
  sayRow(
    'on as many keys: woken by a change of one',
    many.map(({ woken }) => woken),
    0,
  )
}

async function compareCatalogs(clusters: readonly Cluster[], services: number): Promise<void> {
  sayHead(`${services} services with 20 instances each`, clusters)
  const measured: Awaited<ReturnType<typeof largeCatalog>>[] = []
  for (const each of clusters) measured.push(await largeCatalog(each.leader, pidOf(each), services, 10))
  const row = (what: string, value: (one: (typeof measured)[number]) => number, decimals = 1) =>
    sayRow(what, measured.map(value), decimals)
  row('registered in transactions of 32, s', ({ registered }) => registered)
  row('the last of them one by one, a second', ({ registeredPerSecond }) => registeredPerSecond, 0)
  row('resident before, MB', ({ empty }) => empty, 0)
  row('resident with all, MB', ({ resident }) => resident, 0)
  for (const name of measured[0]?.quiet.keys() ?? []) row(`${name}, ms`, ({ quiet }) => quiet.get(name) ?? Number.NaN)
  row('a key when nobody else asks, longest, ms', ({ alone }) => alone)
  for (const name of measured[0]?.long.keys() ?? []) {
    row(`${decodeURIComponent(name)}, ms`, ({ long }) => long.get(name)?.took ?? Number.NaN)
    row('its processor time, ms', ({ long }) => long.get(name)?.used ?? Number.NaN)
    row('another read meanwhile, longest, ms', ({ long }) => long.get(name)?.meanwhile ?? Number.NaN)
  }
  row('longest read while one changes a second, ms', ({ longest }) => longest)
  const [begun, ended] = measured[0]?.between ?? [0, 0]
  const held = readFileSync(stalls, 'utf8').split('\n').filter(Boolean)
  const used = held.flatMap((line): number[] => {
    const stall = JSON.parse(line) as Stall
    return stall.at >= begun && stall.at <= ended ? [stall.used] : []
  })
  console.log(`\nLongest turn of our loop from there on: ${Math.max(0, ...used).toFixed(0)} ms of processor time`)
  console.log(`The longest was ${measured.map(({ which }) => which).join('; Consul: ')}`)
}

/** Processor time of all threads of all servers, in seconds. */
function processorTime({ processes }: Cluster): number {
  const ticks = processes.map(({ pid }) => {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /, '').split(' ').slice(11, 13)
    return Number(user) + Number(system)
  })
  // Ticks in /proc are hundredths of a second, whatever the kernel's own are.
  return ticks.reduce((all, each) => all + each, 0) / 100
}

async function compare({ name, prepare, run }: Case, clusters: readonly Cluster[]): Promise<string> {
  const measured: (Measured & { micros: number })[][] = clusters.map(() => [])
  for (const cluster of clusters) await prepare?.(cluster)
  for (let round = 0; round < rounds; round++) {
    for (const [at, cluster] of clusters.entries()) {
      const before = processorTime(cluster)
      const each = await run(cluster)
      measured[at]?.push({ ...each, micros: ((processorTime(cluster) - before) * 1e6) / each.answers })
    }
  }
  const [ours, theirs] = measured.map((each) => {
    const middle = (value: (one: (typeof each)[number]) => number) => median(each.map(value))
    return { rate: middle(({ rate }) => rate), p99: middle(({ p99 }) => p99), micros: middle(({ micros }) => micros) }
  })
  const shown = (value = Number.NaN, decimals = 0) => (Number.isNaN(value) ? '' : value.toFixed(decimals))
  const both = (value: (one: typeof ours) => string) => (hasPeer ? [value(ours), value(theirs)] : [value(ours)])
  const cells = [
    ...both((each) => shown(each?.rate)),
    ...(hasPeer ? [shown((ours?.rate ?? 0) / (theirs?.rate ?? Number.NaN), 2)] : []),
    ...both((each) => shown(each?.p99, 1)),
    ...both((each) => shown(each?.micros, 1)),
  ]
  return `| ${name} | ${cells.join(' | ')} |`
}

/** Upper limit for the DNS rows with one thread of Node. */
async function measureEcho(): Promise<string> {
  const [host = ''] = unusedHosts(1)
  const processes = [killOnExit(await startEcho(host))]
  const cluster = { name: 'echo', hosts: [host], processes, leader: host, follower: host }
  const row = await compare(echo, [cluster])
  await stopClusters([cluster])
  return row
}

const hasPeer = options.peers !== 'no'
const isGuarded = options.peers === 'access'
if (isGuarded && process.env.BENCH_TOKEN === undefined) throw new Error('expected a UUID in BENCH_TOKEN')
const peer = isGuarded ? 'with access control' : 'Consul 1.8.7'
const ours = join(root, 'registry/bin/registry')
const counts = options.servers.split(',').map(Number)
if (!['comparison', ...Object.keys(comparisonParts)].includes(options.only))
  console.log(`${rounds} rounds of ${seconds} s, 64 connections; HTTP by ${httpGenerator}, DNS by ${dnsGenerator}`)
for (const count of counts) {
  const chosen = (cases[count] ?? []).filter(({ name }) => name.includes(options.only))
  const special = (word: string) => count === 1 && word.includes(options.only)
  const [parked, catalog] = [special('parked queries'), special('large catalog')]
  if (chosen.length === 0 && !parked && !catalog) continue
  const clusters = [await start('ours', ours, count)]
  if (hasPeer) clusters.push(await (isGuarded ? start('guarded', ours, count) : start('consul', peerConsul(), count)))
  const columns = hasPeer
    ? ['Rollcall /s', `${peer} /s`, 'ratio', 'p99 ms', `${peer} p99 ms`, 'µs each', `${peer} µs each`]
    : ['/s', 'p99 ms', 'µs each']
  const servers = count === 1 ? 'one server' : `${count} servers`
  if (chosen.length > 0) console.log(`\n| ${servers} | ${columns.join(' | ')} |\n|${'---|'.repeat(columns.length + 1)}`)
  for (const each of chosen) console.log(await compare(each, clusters))
  if (count === 1 && echo.name.includes(options.only)) console.log(await measureEcho())
  if (parked) await compareParked(clusters, Number(options.parked))
  if (catalog) await compareCatalogs(clusters, Number(options.services))
  await stopClusters(clusters)
}
agent.destroy()
const parts = Object.entries(comparisonParts)
  .filter(([part, servers]) => ['', 'comparison', part].includes(options.only) && counts.includes(servers))
  .map(([part]) => part)
if (parts.length > 0 && hasPeer && !isGuarded) await printComparison(parts, rounds, seconds)
else if (parts.length > 0 && options.only !== '') {
  throw new Error(`--only ${options.only} compares Rollcall with Consul and etcd; remove --peers ${options.peers}`)
}
