/**
 * The cost of a start: `kv get` from start to end, and a single server until it answers a read, with its memory two seconds later.
 * Prints medians for the program as the images have it, for Consul, and for the least Node program that sends a request.
 *
 *   node test/bench/starts.ts [--runs 7] [--consul FILE] [PROGRAM...]
 *
 * PROGRAM: another form of the registry, such as registry/bin/registry or the single executable.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { globalAgent } from 'node:http'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { programs } from '../../scripts/packages/bundling.ts'
import { bundleParts, writeProgram } from '../../scripts/packages/parts.ts'
import { send } from './load.ts'
import { killServer, peerConsul, processorSeconds, root, secondsUntil, startServer } from './single-server.ts'

const { values, positionals } = parseArgs({
  options: { runs: { type: 'string', default: '7' }, consul: { type: 'string' } },
  allowPositionals: true,
})
const runs = Number(values.runs)
if (!Number.isInteger(runs) || runs < 1) throw new Error(`--runs is a whole number from 1, received "${values.runs}"`)
const host = '127.0.43.1'
const stage = mkdtempSync(join(tmpdir(), 'rollcall-starts-'))

/** Does what compose/Dockerfile does. @returns path of the image's start script */
async function imageProgram(): Promise<string> {
  const parts = join(stage, 'parts')
  await bundleParts({ registry: programs.registry! }, parts)
  await writeProgram(join(stage, 'registry.mjs'), 'registry', parts)
  execFileSync('node', ['--max-semi-space-size=32', join(root, 'compose/image/code-cache.mjs'), parts])
  const script = readFileSync(join(root, 'compose/image/registry'), 'utf8').replace('/usr/local/lib/rollcall', stage)
  writeFileSync(join(stage, 'registry'), script, { mode: 0o755 })
  return join(stage, 'registry')
}

/** @returns milliseconds by the clock, and of processor time */
function timeCommand(words: string[]): number[] {
  const { status, stderr } = spawnSync('bash', ['-c', 'time "$@"', 'bash', ...words], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C', TIMEFORMAT: '%3R %3U %3S', CONSUL_HTTP_ADDR: `${host}:8500` },
  })
  if (status !== 0) throw new Error(`${words.join(' ')}: ${stderr}`)
  const [clock = 0, user = 0, system = 0] = stderr.split(' ').map((seconds) => Number(seconds) * 1000)
  return [clock, user + system]
}

const read = async () => (await send(globalAgent, host, 'GET', '/v1/kv/color')).status < 500

/** Starts a server with an empty data directory, and calls `use` when it answers a read. */
async function withServer<T>(command: string, use: (figures: number[], pid: number) => Promise<T>): Promise<T> {
  const folder = join(stage, 'server')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  const server = startServer({ name: 'alone', command, host, folder })
  try {
    const seconds = await secondsUntil(`${command} answers`, read)
    return await use([seconds * 1000, processorSeconds(server) * 1000], server.process.pid!)
  } finally {
    await killServer(server)
  }
}

async function residentMegabytes(pid: number): Promise<number> {
  await pause(2000)
  return Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024
}

function printMedians(name: string, rows: number[][], more = ''): void {
  const median = (column: number) => rows.map((row) => row[column]!).sort((a, b) => a - b)[rows.length >> 1]!
  const cells = [0, 1].map((column) => `${median(column).toFixed(0).padStart(6)} ms`)
  console.log(`${cells.join('')}  ${name}${more}`)
}

try {
  const image = await imageProgram()
  const consul = values.consul ?? peerConsul()
  const forms = Object.entries({ image, ...Object.fromEntries(positionals.map((p) => [p, resolve(p)])), consul })
  const request = `require('http').get('http://${host}:8500/v1/kv/color', (answer) => answer.pipe(process.stdout))`
  writeFileSync(join(stage, 'least.cjs'), request)
  const commands = forms.map(([name, path]) => ({ name, words: [path, 'kv', 'get', 'color'] }))
  commands.push({ name: 'Node, one request', words: ['node', join(stage, 'least.cjs')] })

  console.log('    clock processor  kv get')
  await withServer(image, async () => {
    await send(globalAgent, host, 'PUT', '/v1/kv/color', 'blue')
    // In turns, so that a busy moment hits all alike.
    const rounds = Array.from({ length: 3 * runs }, () => commands.map(({ words }) => timeCommand(words)))
    for (const [at, { name }] of commands.entries()) {
      printMedians(
        name,
        rounds.map((round) => round[at]!),
      )
    }
  })

  console.log('    clock processor  a server, until it answers a read')
  for (const [name, path] of forms) {
    const rows: number[][] = []
    // Consul waits for seconds before it elects itself.
    while (rows.length < (path === consul ? 0 : runs - 1)) rows.push(await withServer(path, async (row) => row))
    await withServer(path, async (row, pid) => {
      printMedians(name, [...rows, row], `, then ${(await residentMegabytes(pid)).toFixed(0)} MB`)
    })
  }
} finally {
  rmSync(stage, { recursive: true })
}
