/**
 * Measures the registrator with more containers than this machine could run: a scripted engine
 * (registrator/test/many-containers-double.ts), our agent, and the registrator as in its image, all as processes on this machine.
 *
 *   node test/bench/registrator-many.ts [--containers 500] [--burst 100] [--idle 60] [--cycles 10000]
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { connect } from 'registry/connect'
import { ManyContainersDouble } from '../../registrator/test/many-containers-double.ts'
import { until } from '../until.ts'
import { registratorOfImage } from './registrator-image.ts'

const { values: asked } = parseArgs({
  options: {
    containers: { type: 'string', default: '500' },
    burst: { type: 'string', default: '100' },
    idle: { type: 'string', default: '60' },
    cycles: { type: 'string', default: '10000' },
  },
})
const [containers, burst, idle, cycles] = [asked.containers, asked.burst, asked.idle, asked.cycles].map(Number) as [
  number,
  number,
  number,
  number,
]
const root = join(import.meta.dirname, '../..')
const folder = mkdtempSync(join(tmpdir(), 'rollcall-many-'))
const address = '127.0.81.1'
const client = connect({ address: `${address}:8500` }, {})
const docker = new ManyContainersDouble()
const range = (count: number, first = 0) => Array.from({ length: count }, (_, at) => first + at)
/** Times of the registrator's log messages, by `register c5` or `deregister c5`. */
const said = new Map<string, number>()
let lines = 0

function statusOf({ pid }: ChildProcess): string {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const megabytes = (name: string) => Math.round(Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]) / 1024)
  const times = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ')
  const processor = (Number(times[11]) + Number(times[12])) / 100
  const files = readdirSync(`/proc/${pid}/fd`).length
  return `${megabytes('VmRSS')} MB resident (${megabytes('VmHWM')} at most; ${megabytes('RssAnon')} its own), ${files} open files, ${processor.toFixed(1)} s of processor time`
}

async function expectRegistered(count: number): Promise<void> {
  const services = Object.values((await client.agent.services()).value).filter(({ Service }) => Service === 'small')
  if (services.length !== count) throw new Error(`${services.length} are registered instead of ${count}`)
}

async function writes(): Promise<number> {
  const page = await (await fetch(`http://${address}:9000/metrics`)).text()
  const counts = page.split('\n').filter((line) => line.startsWith('registrator_registry_writes_total'))
  return counts.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}

const image = registratorOfImage()
await docker.start()
for (const at of range(containers)) docker.begin(at)
const place = [`-bind=${address}`, `-client=${address}`, `-data-dir=${folder}/data`]
const agent = spawn(join(root, 'registry/bin/registry'), ['agent', '-server', '-bootstrap', '-node=host', ...place], {
  stdio: 'ignore',
})
let registrator: ChildProcess | undefined
try {
  await until('the agent leads', async () => (await client.status.leader()).value !== '', 60_000)
  const begun = performance.now()
  const words = [...image.words, '-hostname=host', `-listen=${address}:9000`, `consul://${address}:8500`]
  const running = spawn(process.execPath, words, {
    env: { ...process.env, ...image.environment, DOCKER_HOST: `unix://${docker.socket}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  registrator = running
  createInterface(running.stdout).on('line', (line) => {
    lines++
    const [, what, name] = / (register|deregister) host:(c\d+):80 /.exec(line) ?? []
    if (what !== undefined) said.set(`${what} ${name}`, performance.now())
  })
  await until('all are registered', () => said.size === containers, 120_000)
  console.log(
    `${containers} containers at boot: registered ${Math.round(performance.now() - begun)} ms after its start`,
  )
  await expectRegistered(containers)
  console.log(statusOf(running))

  const started = performance.now()
  for (const at of range(burst, containers)) docker.begin(at)
  await until('the burst is registered', () => said.size === containers + burst, 120_000)
  await expectRegistered(containers + burst)
  const late = range(burst, containers).map((at) => (said.get(`register c${at}`) ?? Number.NaN) - started)
  late.sort((a, b) => a - b)
  const at = (part: number) => Math.round(late[Math.ceil(late.length * part) - 1] ?? Number.NaN)
  console.log(`${burst} starts at once, event to registered: median ${at(0.5)} ms, p99 ${at(0.99)} ms`)

  if (idle > 0) {
    const before = [await writes(), lines]
    await new Promise((elapsed) => setTimeout(elapsed, idle * 1000))
    console.log(`${idle} idle seconds: ${(await writes()) - before[0]!} writes, ${lines - before[1]!} lines logged`)
    console.log(statusOf(running))
  }

  // A new container each time, as with deployments; about twenty exist at a time.
  const first = containers + burst
  for (let done = 0; done < cycles; done += 20) {
    const some = range(20, first + done)
    for (const each of some) docker.begin(each)
    await until('they are registered', () => some.every((each) => said.has(`register c${each}`)))
    for (const each of some) docker.end(each)
    await until('they are gone', () => some.every((each) => said.has(`deregister c${each}`)))
    said.clear()
    if ((done + 20) % (cycles / 10) < 20) console.log(`${done + 20} cycles: ${statusOf(running)}`)
  }
  await expectRegistered(first)
} finally {
  registrator?.kill('SIGKILL')
  agent.kill('SIGKILL')
  await docker.stop()
  rmSync(folder, { recursive: true, force: true })
}
