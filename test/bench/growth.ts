/**
 * How memory and time grow: with services, keys and parked blocking queries (watchers), on one server of ours and on the real Consul
 * 1.8.7, in turns; and with members of the gossip pool, which are simulated. Prints one table. Each figure is for one service, key,
 * watcher or member, so a row that stays the same from left to right grows only with what is stored.
 *
 *   node test/bench/growth.ts [--peers no] [--only services|keys|watchers|members] [--seconds 2]
 *   node test/bench/growth.ts --quick         small counts, in a few seconds
 *
 * Memory is resident memory after a garbage collection, above that of a server that has
 * answered the same requests with a hundred of each. Time is processor time of the server, which other work on the machine hardly
 * changes; only the time until a watcher is woken is measured from outside. A first read is one that nobody has asked for before.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Swarm } from '../../registry/test/gossip/swarm.ts'
import { questions, questionsOnce } from './dns-load.ts'
import { nodes, registration, serviceOf, perTransaction as servicesInOne, transaction } from './large-catalog.ts'
import { closedLoop, send } from './load.ts'
import { indexOf, memory, park, type Waiting } from './parked-queries.ts'
import {
  type BenchServer,
  keyOf,
  perTransaction as keysInOne,
  keyTransaction,
  killServer,
  leads,
  peerConsul,
  processorSeconds,
  putAll,
  root,
  secondsUntil,
  startServer,
  textOf,
} from './single-server.ts'

interface Row {
  /** The thing whose cost is measured: a service, a key … */
  kind: string
  measure: string
  program: string
  values: readonly (readonly [size: number, value: number])[]
  decimals: number
}

const { values: options } = parseArgs({
  options: {
    quick: { type: 'boolean', default: false },
    peers: { type: 'string', default: 'yes' },
    only: { type: 'string', default: '' },
    seconds: { type: 'string', default: '2' },
  },
})
const { quick } = options
const seconds = quick ? 0.2 : Number(options.seconds)
/** Time for a server to park the queries that it has received, in milliseconds. */
const settle = quick ? 200 : 1500
/** Number of each kind that is made before measuring: code is compiled by then, and buffers have their size. */
const warm = 100
const changes = quick ? 5 : 21
const clients = 32
/** Limit of different services or keys that are read at each size. */
const readMax = 1000
/** Different addresses for each run, so that parallel runs do not collide. */
const network = `127.94.${1 + (process.pid % 250)}`
const folder = mkdtempSync(join(tmpdir(), 'rollcall-growth-'))
const agent = new Agent({ keepAlive: true, maxSockets: clients })

/** Something whose number grows on a server. */
interface Kind {
  name: string
  sizes: readonly number[]
  prepare(host: string): Promise<void>
  /** Adds those from the one number to before the other. */
  grow(host: string, from: number, to: number): Promise<void>
  /** Undefined: `grow` does it one by one. */
  write?(host: string, at: number, value: string): Promise<void>
  /** Asks for each of these once. */
  readOnce(host: string, places: readonly number[]): Promise<void>
  /** Asks for any of them. @returns how many were answered */
  read(host: string, places: readonly number[]): Promise<number>
  readName: string
  /** The watched path, and what changes its answer. */
  path(at: number): string
  change(host: string, at: number, value: string): Promise<void>
}

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)

async function put(host: string, path: string, body: string): Promise<void> {
  const { status, text } = await send(agent, host, 'PUT', path, body)
  if (status !== 200) throw new Error(`PUT ${path} at ${host}: ${status} ${text}`)
}

const setKey = (host: string, at: number, value: string) => put(host, `/v1/kv/${keyOf(at)}`, textOf(at, value))
const addKeys = async (host: string, first: number, end: number) => {
  await putAll(host, '/v1/txn', { first, end, step: keysInOne }, (from) => keyTransaction(from, end, 'a'))
}

async function readKey(host: string, at = 0): Promise<void> {
  const path = `/v1/kv/${keyOf(at)}`
  const { status, text } = await send(agent, host, 'GET', path)
  if (status !== 200) throw new Error(`GET ${path} at ${host}: ${status} ${text}`)
}

async function readKeys(host: string, places: readonly number[]): Promise<number> {
  const { answers } = await closedLoop(clients, seconds, (at) => readKey(host, places[at % places.length]))
  return answers
}

async function readKeysOnce(host: string, places: readonly number[]): Promise<void> {
  const left = places.values()
  const next = async () => {
    for (const at of left) await readKey(host, at)
  }
  await Promise.all(Array.from({ length: clients }, next))
}

const setService = (host: string, at: number, output: string) =>
  put(host, '/v1/catalog/register', JSON.stringify(registration(at, Number.POSITIVE_INFINITY, output)))

const dnsName = (at: number) => `${serviceOf(at)}.service.consul`
const sizes = quick ? [200, 400] : [1_000, 10_000, 100_000]

const services: Kind = {
  name: 'service',
  sizes,
  async prepare(host) {
    await putAll(host, '/v1/catalog/register', { end: Math.min(nodes, Math.max(...sizes)), step: 1 }, (at) => {
      const { Node, Address } = registration(at, Number.POSITIVE_INFINITY, '')
      return JSON.stringify({ Node, Address })
    })
  },
  async grow(host, first, end) {
    const whole = first + Math.floor((end - first) / servicesInOne) * servicesInOne
    await putAll(host, '/v1/txn', { first, end: whole, step: servicesInOne }, (from) =>
      transaction(from, Number.POSITIVE_INFINITY),
    )
    for (let at = whole; at < end; at++) await setService(host, at, '')
  },
  write: setService,
  readOnce: (host, places) => questionsOnce(host, places.map(dnsName), 'A'),
  read: async (host, places) => (await questions(host, places.map(dnsName), 'A', seconds)).answers,
  readName: 'DNS answer',
  path: (at) => `/v1/health/service/${serviceOf(at)}`,
  change: setService,
}

const keys: Kind = {
  name: 'key',
  sizes,
  prepare: async () => {},
  grow: addKeys,
  write: setKey,
  readOnce: readKeysOnce,
  read: readKeys,
  readName: 'read',
  path: (at) => `/v1/kv/${keyOf(at)}`,
  change: setKey,
}

const watcherSizes = quick ? [200, 400] : [1_000, 10_000]
/** Watchers of one server, by the number of their key. */
let parked: Waiting[] = []
/** Each waits for a key of its own. */
const watchers: Kind = {
  name: 'watcher',
  sizes: watcherSizes,
  async prepare(host) {
    await addKeys(host, 0, Math.max(...watcherSizes))
    // Compiles the code. They leave before anything is measured.
    const first = await parkAt(host, watchers, range(0, Math.min(...watcherSizes)))
    for (const { socket } of first) socket.destroy()
  },
  async grow(host, from, to) {
    parked.push(...(await parkAt(host, watchers, range(from, to))))
  },
  readOnce: readKeysOnce,
  read: readKeys,
  readName: 'key read meanwhile',
  path: keys.path,
  change: setKey,
}

/** Parks a query for each of these numbers, which waits for its next change. */
async function parkAt(host: string, { path, change }: Kind, places: readonly number[]): Promise<Waiting[]> {
  // No other index is as high as that of the latest change.
  await change(host, 0, `before ${performance.now()}`)
  const index = await indexOf(host, path(0))
  return park(host, places.length, (at) => `${path(places[at] ?? 0)}?index=${index}&wait=600s`, settle)
}

/** @returns the median time in ms from a change until its watcher has the answer */
async function wakeMillis(host: string, kind: Kind, size: number): Promise<number> {
  // The last ones: watchers of the others may have been woken at a smaller size.
  const places = range(size - changes, size)
  const waiting = kind === watchers ? parked.slice(-changes) : await parkAt(host, kind, places)
  const took: number[] = []
  for (const [at, { answer }] of waiting.entries()) {
    const begun = performance.now()
    const changed = kind.change(host, places[at] ?? 0, `wake ${begun}`)
    const line = await answer
    took.push(performance.now() - begun)
    if (!line.startsWith('HTTP/1.1 200')) throw new Error(`a watcher at ${host} was answered with ${line}`)
    await changed
    await pause(5)
  }
  if (kind !== watchers) for (const { socket } of waiting) socket.destroy()
  return took.toSorted((a, b) => a - b)[Math.floor(took.length / 2)] ?? Number.NaN
}

/** Waits until the server has ended what it does on its own after many writes: a snapshot, a collection of garbage. */
async function untilIdle(server: BenchServer): Promise<void> {
  const span = quick ? 0.05 : 0.3
  await secondsUntil(`${server.name} is idle`, async () => {
    const before = processorSeconds(server)
    await pause(span * 1000)
    return processorSeconds(server) - before < 0.1 * span
  })
}

/** Microseconds of the server's processor time for each thing done. @param work returns their number */
async function microsEach(server: BenchServer, work: () => Promise<number>): Promise<number> {
  const before = processorSeconds(server)
  const count = await work()
  return ((processorSeconds(server) - before) * 1e6) / count
}

async function writes(server: BenchServer, { write }: Kind, size: number): Promise<number> {
  const { answers } = await closedLoop(clients, seconds, async (at) => {
    await write?.(server.host, at % size, `written ${at}`)
  })
  return answers
}

async function residentBytes({ name, host, process: { pid = 0 } }: BenchServer): Promise<number> {
  if (name === 'Consul') await (await fetch(`http://${host}:8500/debug/pprof/heap?gc=1`)).arrayBuffer()
  else process.kill(pid, 'SIGWINCH')
  await pause(settle)
  return memory(pid, 'VmRSS') * 1e6
}

/** Fills the server step by step. @returns for each size what one costs */
async function measureKind(server: BenchServer, kind: Kind): Promise<Costs[]> {
  const { host } = server
  await secondsUntil(`${server.name} leads`, () => leads(host))
  await kind.prepare(host)
  await kind.grow(host, 0, warm)
  if (kind.write) await writes(server, kind, warm)
  await kind.readOnce(host, range(0, warm))
  await kind.read(host, range(0, warm))
  const empty = await residentBytes(server)
  const all: Costs[] = []
  let from = warm
  for (const size of kind.sizes) {
    await untilIdle(server)
    const growing = await microsEach(server, async () => {
      await kind.grow(host, from, size)
      return size - from
    })
    const bytes = ((await residentBytes(server)) - empty) / (size - warm)
    // A server that has just collected all garbage does so again soon, which would count as time of the first writes.
    if (kind.write) await writes(server, kind, size)
    const write = kind.write ? await microsEach(server, () => writes(server, kind, size)) : growing
    await untilIdle(server)
    const step = Math.max(1, Math.floor((size - from) / readMax))
    const places = range(from, size).filter((at) => (at - from) % step === 0)
    const first = await microsEach(server, async () => {
      await kind.readOnce(host, places)
      return places.length
    })
    const read = await microsEach(server, () => kind.read(host, places))
    all.push({ bytes, write, first, read, wake: await wakeMillis(host, kind, size) })
    from = size
  }
  return all
}

interface Costs {
  bytes: number
  write: number
  first: number
  read: number
  wake: number
}

async function compareKind(kind: Kind): Promise<Row[]> {
  const file = join(folder, 'agent.json')
  writeFileSync(file, '{"limits":{"http_max_conns_per_client":0},"enable_debug":true}')
  const collecting = `${process.env.NODE_OPTIONS ?? ''} --import ${join(root, 'test/bench/collect-garbage.ts')}`
  // Go returns memory to Linux at once with this, and not only when another program needs it.
  const env = { NODE_OPTIONS: collecting, GODEBUG: 'madvdontneed=1' }
  const ours = { name: 'Rollcall', host: `${network}.1`, command: join(root, 'registry/bin/registry') }
  const programs =
    options.peers === 'no' ? [ours] : [ours, { name: 'Consul', host: `${network}.2`, command: peerConsul() }]
  const measured = new Map<string, Costs[]>()
  for (const program of programs) {
    const own = join(folder, `${program.name}-${kind.name}`)
    mkdirSync(own)
    const server = startServer({ ...program, folder: own }, { words: [`-config-file=${file}`], env })
    try {
      measured.set(program.name, await measureKind(server, kind))
    } finally {
      for (const { socket } of parked) socket.destroy()
      parked = []
      await killServer(server)
    }
  }
  const rows = (measure: string, cost: keyof Costs, decimals: number): Row[] =>
    [...measured].map(([program, costs]) => {
      const values = costs.map((each, at): [number, number] => [kind.sizes[at] ?? 0, each[cost]])
      return { kind: kind.name, measure, program, values, decimals }
    })
  return [
    ...rows('memory, bytes', 'bytes', 0),
    ...rows(kind === watchers ? 'parking, µs' : 'write, µs', 'write', 0),
    ...(kind === watchers ? [] : rows(`first ${kind.readName}, µs`, 'first', 0)),
    ...rows(`${kind.readName}, µs`, 'read', 0),
    ...rows('change until its watcher is woken, ms', 'wake', 2),
  ]
}

/** A simulated pool without losses, for a minute after its members have met. */
function measureMembers(): Row[] {
  // Compiles the code.
  new Swarm({ nodes: 100, seed: 1 }).run(quick ? 1_000 : 30_000)
  const costs = (quick ? [10, 30] : [10, 100, 1_000]).map((size) => {
    const swarm = new Swarm({ nodes: size, seed: 1 })
    swarm.run(20_000)
    const before = { ...swarm.traffic }
    const started = process.cpuUsage()
    const minute = 60
    swarm.run(minute * 1000)
    const { user, system } = process.cpuUsage(started)
    const each = (all: number) => all / (size * minute)
    const { datagrams, datagramBytes } = swarm.traffic
    return {
      size,
      packets: each(datagrams - before.datagrams),
      bytes: each(datagramBytes - before.datagramBytes),
      micros: each(user + system),
    }
  })
  const row = (measure: string, cost: 'packets' | 'bytes' | 'micros', decimals: number): Row => {
    const values = costs.map((each): [number, number] => [each.size, each[cost]])
    return { kind: 'member', measure, program: 'Rollcall', values, decimals }
  }
  return [
    row('packets a second', 'packets', 2),
    row('bytes a second', 'bytes', 0),
    row('processor time a second, µs', 'micros', 0),
  ]
}

function sayTable(rows: readonly Row[]): void {
  const columns = [...new Set(rows.flatMap(({ values }) => values.map(([size]) => size)))].toSorted((a, b) => a - b)
  console.log(`| for each | | ${columns.map((size) => size.toLocaleString('en')).join(' | ')} |`)
  console.log(`|---|---|${'---|'.repeat(columns.length)}`)
  for (const { kind, measure, program, values, decimals } of rows) {
    const cells = columns.map((size) => values.find(([of]) => of === size)?.[1].toFixed(decimals) ?? '')
    console.log(`| ${kind}: ${measure} | ${program} | ${cells.join(' | ')} |`)
  }
}

const rows: Row[] = []
try {
  for (const kind of [services, keys, watchers]) {
    if (`${kind.name}s`.startsWith(options.only)) rows.push(...(await compareKind(kind)))
  }
  if ('members'.startsWith(options.only)) rows.push(...measureMembers())
  sayTable(rows)
} finally {
  agent.destroy()
  rmSync(folder, { recursive: true, force: true })
}
