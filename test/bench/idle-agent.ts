/**
 * Processor time and memory of agents that have no work: a lone server, and the leader, a follower and an observer of a cluster of three
 * servers. All programs run at the same time, so they meet the same machine. Linux only; takes about three minutes.
 *
 *   node test/bench/idle-agent.ts [--consul FILE] [--settle 100] [--seconds 60] [--threads] [OTHER/registry.mjs...]
 *
 * Measures the bundle of this checkout, started as in the image, and any other bundles. `--consul none` leaves Consul out; the default is
 * that of `scripts/peer-consul.sh`. `--threads` adds the time of each thread that had any.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { peerConsul, root, secondsUntil } from './single-server.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    consul: { type: 'string' },
    settle: { type: 'string', default: '100' },
    seconds: { type: 'string', default: '60' },
    threads: { type: 'boolean', default: false },
  },
})
const [settle, seconds] = [Number(values.settle), Number(values.seconds)]
if (!(settle >= 0 && seconds > 0)) {
  throw new Error(`--settle ${values.settle} --seconds ${values.seconds}: expected numbers of seconds, such as 60`)
}

interface IdleAgent {
  program: string
  role: 'lone server' | 'server' | 'observer' | 'empty'
  host: string
  process: ChildProcess
}

const ports = { http: 21500, dns: 21600, server: 21300, 'serf-lan': 21301, 'serf-wan': 21302 }
const folder = mkdtempSync(join(tmpdir(), 'idle-agent-'))
const agents: IdleAgent[] = []

/** Starts a lone server, three servers and an observer, each on a loopback address of its own. */
function startAgents(program: string, [command = '', ...first]: string[], subnet: string): void {
  const start = (role: IdleAgent['role'], last: number, ...words: string[]) => {
    const host = `${subnet}.${last}`
    const own = [`-node=n${last}`, `-data-dir=${join(folder, host)}`, `-bind=${host}`, `-client=${host}`]
    const listen = Object.entries(ports).map(([name, port]) => `-${name}-port=${port}`)
    const quiet = ['-log-level=err', '-hcl=disable_update_check=true']
    const all = [...first, 'agent', ...own, ...listen, ...quiet, ...words]
    agents.push({ program, role, host, process: spawn(command, all, { stdio: ['ignore', 'ignore', 'inherit'] }) })
  }
  const joining = [`-retry-join=${subnet}.2:${ports['serf-lan']}`, '-retry-interval=1s']
  start('lone server', 1, '-server', '-bootstrap')
  for (const last of [2, 3, 4]) start('server', last, '-server', '-bootstrap-expect=3', ...joining)
  start('observer', 5, ...joining)
}

async function leaderOf({ host }: IdleAgent): Promise<string> {
  const response = await fetch(`http://${host}:${ports.http}/v1/status/leader`, { headers: { connection: 'close' } })
  return response.ok ? String(await response.json()) : ''
}

/** Milliseconds of processor time so far, by the name of the thread. */
function threadTimes({ process: { pid } }: IdleAgent): Map<string, number> {
  const times = new Map<string, number>()
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const read = (file: string) => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8').trim()
    const name = read('comm')
    times.set(name, (times.get(name) ?? 0) + Number.parseInt(read('schedstat'), 10) / 1e6)
  }
  return times
}

function megabytes({ process: { pid } }: IdleAgent, kind: 'Rss' | 'Pss'): number {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')
  return Math.round(Number(new RegExp(`^${kind}:\\s+(\\d+)`, 'm').exec(rollup)?.[1]) / 1024)
}

async function measure(agent: IdleAgent): Promise<string> {
  const leader = agent.role === 'server' ? await leaderOf(agent) : ''
  const role = leader === '' ? agent.role : leader.startsWith(`${agent.host}:`) ? 'leader' : 'follower'
  await pause(settle * 1000)
  const before = threadTimes(agent)
  await pause(seconds * 1000)
  const perMinute = [...threadTimes(agent)].map(([name, time]) => ({
    name,
    time: ((time - (before.get(name) ?? 0)) * 60) / seconds,
  }))
  const total = Math.round(perMinute.reduce((sum, { time }) => sum + time, 0))
  const threads = perMinute.filter(({ time }) => values.threads && time >= 0.5)
  const details = threads.map(({ name, time }) => ` ${name} ${Math.round(time)}`).join(',')
  return `| ${agent.program} | ${role} | ${total} | ${megabytes(agent, 'Rss')} | ${megabytes(agent, 'Pss')} |${details}`
}

try {
  execFileSync(process.execPath, [join(root, 'scripts/bundle.ts'), 'registry'], { stdio: 'ignore' })
  const node = (bundle: string) => [process.execPath, '--max-semi-space-size=32', bundle]
  const programs = new Map([['Rollcall', node(join(root, 'dist/registry.mjs'))]])
  for (const bundle of positionals) programs.set(bundle, node(bundle))
  if (values.consul !== 'none') programs.set('Consul', [values.consul ?? peerConsul()])
  for (const [at, [program, command]] of [...programs].entries()) startAgents(program, command, `127.43.${at}`)
  for (const agent of agents)
    await secondsUntil(`a leader at ${agent.host}`, async () => (await leaderOf(agent)) !== '')
  const empty = spawn(process.execPath, ['--eval', 'setInterval(() => {}, 100)'])
  agents.push({ program: 'Node with a timer of 100 ms', role: 'empty', host: '', process: empty })
  const rows = await Promise.all(agents.map(measure))
  console.log('| program | role | processor, ms in a minute | resident, MB | proportional, MB |\n|---|---|---|---|---|')
  for (const row of rows) console.log(row)
} finally {
  const running = agents.map((agent) => agent.process).filter((child) => child.exitCode === null)
  await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')))
  rmSync(folder, { recursive: true, force: true })
}
