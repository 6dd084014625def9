/**
 * Measures a million keys: on one server of ours, then on the real Consul 1.8.7, each with production options and its own data
 * directory. Writes values of 100 bytes through `/v1/txn`, 64 per transaction, over 16 keep-alive connections, and prints the time,
 * memory and disk usage. Then kills the server (SIGKILL), restarts it, and measures the time until the first correct read of the last
 * key. Finally writes to our server until it has taken a snapshot of all keys, and prints how long its event loop was blocked
 * meanwhile (`stalls.ts`) and whether the leader changed.
 *
 *   node test/bench/million.ts [--keys N] [--only ours|consul] [--ours COMMAND]
 *
 * COMMAND: starts another build of our server than this directory's.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, watch } from 'node:fs'
import { globalAgent } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { send } from './load.ts'
import {
  type BenchServer,
  keyOf,
  keyTransaction,
  killServer,
  leads,
  peerConsul,
  perTransaction,
  processorSeconds,
  putAll,
  root,
  secondsUntil,
  startServer,
  textOf,
} from './single-server.ts'
import type { Stall } from './stalls.ts'

const { values: asked } = parseArgs({
  options: {
    keys: { type: 'string', default: '1000000' },
    only: { type: 'string', default: '' },
    ours: { type: 'string', default: '' },
  },
})
const keys = Number(asked.keys)

function start(server: Omit<BenchServer, 'process'>): BenchServer {
  // Consul does not use these variables.
  const env = {
    STALLS: join(server.folder, 'stalls'),
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import ${join(root, 'test/bench/stalls.ts')}`,
  }
  return startServer(server, { env })
}

/** Writes keys over all connections, until none is left or `enough` returns true. @returns seconds */
const load = (host: string, round: string, enough?: () => boolean): Promise<number> =>
  putAll(host, '/v1/txn', { end: keys, step: perTransaction }, (from) => keyTransaction(from, keys, round), enough)

function resident({ process: { pid } }: BenchServer): { now: number; most: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const megabytes = (field: string) => Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1000
  return { now: megabytes('VmRSS'), most: megabytes('VmHWM') }
}

function bytesUnder(folder: string): number {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0)
}

async function holds(host: string, at: number, round: string): Promise<boolean> {
  const { status, text } = await send(globalAgent, host, 'GET', `/v1/kv/${keyOf(at)}?raw`)
  return status === 200 && text === textOf(at, round)
}

interface Measured {
  /** When loading began, in milliseconds since 1970. */
  begun: number
  load: number
  processor: number
  resident: number
  residentMost: number
  disk: number
  restart: number
}

async function measure(server: BenchServer): Promise<{ measured: Measured; restarted: BenchServer }> {
  const { host, folder } = server
  await secondsUntil('there is a leader', () => leads(host))
  const begun = Date.now()
  const before = processorSeconds(server)
  const took = await load(host, 'a')
  const processor = processorSeconds(server) - before
  const { now, most } = resident(server)
  const disk = bytesUnder(join(folder, 'data')) / 1e6
  await killServer(server)
  const restarted = start(server)
  const restart = await secondsUntil('the last key is read', () => holds(host, keys - 1, 'a'))
  return { measured: { begun, load: took, processor, resident: now, residentMost: most, disk, restart }, restarted }
}

function stallsOf({ folder }: BenchServer, from: number, to: number): Stall[] {
  return readFileSync(join(folder, 'stalls'), 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Stall)
    .filter(({ at, millis }) => at >= from && at - millis <= to)
}

function sayStalls(what: string, stalls: readonly Stall[]): void {
  const most = (kind: Stall['kind'], size: (stall: Stall) => number) =>
    Math.max(0, ...stalls.filter((stall) => stall.kind === kind).map(size)).toFixed(0)
  console.log(
    `longest stall of the event loop ${what}: ${most('loop', ({ millis }) => millis)} ms; ` +
      `without waiting for a core: ${most('loop', ({ millis, waited }) => millis - waited)} ms; ` +
      `longest pause of the garbage collector: ${most('gc', ({ millis }) => millis)} ms`,
  )
}

async function termOf(host: string): Promise<string> {
  const { text } = await send(globalAgent, host, 'GET', '/v1/agent/self')
  const { raft } = (JSON.parse(text) as { Stats: { raft: { term: string; state: string } } }).Stats
  return `${raft.state} of term ${raft.term}`
}

/** Writes until a snapshot that began meanwhile is complete. */
async function snapshotUnderLoad(server: BenchServer): Promise<void> {
  const { host, folder } = server
  const before = await termOf(host)
  const snapshots = join(folder, 'data/raft/snapshots')
  mkdirSync(snapshots, { recursive: true })
  let begun = 0
  let ended = 0
  const watching = watch(snapshots, (_event, name) => {
    if (begun === 0 && name?.endsWith('.part')) begun = Date.now()
    if (begun > 0 && ended === 0 && name?.endsWith('.snapshot')) ended = Date.now()
  })
  for (let round = 0; ended === 0 && round < 20; round++) await load(host, `b${round}`, () => ended > 0)
  watching.close()
  // Lines are written twice a second.
  await new Promise((resolve) => setTimeout(resolve, 1500))
  if (ended === 0) throw new Error('no snapshot was taken under all that load')
  sayStalls(`in the ${((ended - begun) / 1000).toFixed(1)} s of a snapshot under load`, stallsOf(server, begun, ended))
  const after = await termOf(host)
  console.log(`leader: ${before === after ? 'no change' : 'CHANGED'} (${before} before, ${after} after)`)
}

const folder = mkdtempSync(join(tmpdir(), 'rollcall-million-'))
const contenders = [
  { name: 'ours', host: '127.0.93.1', command: () => asked.ours || join(root, 'registry/bin/registry') },
  { name: 'consul', host: '127.0.93.2', command: peerConsul },
].filter(({ name }) => asked.only === '' || asked.only === name)
const results = new Map<string, Measured>()
let running: BenchServer | undefined
try {
  for (const { name, host, command } of contenders) {
    const own = join(folder, name)
    mkdirSync(join(own, 'data'), { recursive: true })
    running = start({ name, host, folder: own, command: command() })
    const { measured, restarted } = await measure(running)
    running = restarted
    results.set(name, measured)
    if (name === 'ours') {
      const { begun, load: seconds } = measured
      sayStalls('while loading', stallsOf(running, begun, begun + seconds * 1000))
      await snapshotUnderLoad(running)
    }
    await killServer(running)
  }
  const [ours, theirs] = [results.get('ours'), results.get('consul')]
  const row = (
    what: string,
    value: (of: Measured) => number,
    decimals: number,
    ratio: (a: number, b: number) => number,
  ) => {
    const shown = (of: Measured | undefined) => (of === undefined ? '' : value(of).toFixed(decimals))
    const share = ours && theirs ? ratio(value(ours), value(theirs)).toFixed(2) : ''
    console.log(`| ${what} | ${shown(ours)} | ${shown(theirs)} | ${share} |`)
  }
  console.log(`\n| ${keys} keys of 100 bytes | Rollcall | Consul 1.8.7 | ratio |\n|---|---|---|---|`)
  const share = (a: number, b: number) => a / b
  row('written in, s', ({ load }) => load, 1, share)
  row('keys a second', ({ load }) => keys / load, 0, share)
  row('processor seconds meanwhile', ({ processor }) => processor, 1, share)
  row('resident afterwards, MB', ({ resident }) => resident, 0, share)
  row('resident at most, MB', ({ residentMost }) => residentMost, 0, share)
  row('on disk, MB', ({ disk }) => disk, 0, share)
  row('SIGKILL to the last key read, s', ({ restart }) => restart, 2, share)
} catch (error) {
  for (const { name } of contenders) {
    try {
      console.error(
        readFileSync(join(folder, name, 'log'), 'utf8')
          .split('\n')
          .slice(-20)
          .join('\n'),
      )
    } catch {}
  }
  throw error
} finally {
  if (running !== undefined) await killServer(running)
  rmSync(folder, { recursive: true, force: true })
}
