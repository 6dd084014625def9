/**
 * Times everyday commands for ten services with mounted files: with `docker rollcall compose` on two of three hosts over ssh, and with plain
 * Compose on one of these hosts through Docker's own ssh://. The two take turns. Exits with status 1 if a ratio of the medians misses its goal.
 *
 *   node test/bench/deploy.ts [--rounds 5] [--delay 0]... [--only PATTERN] [--keep]      as root; ROLLCALL_ENGINE=system for that engine
 *
 * --delay is the round trip between the user's machine and the hosts, in milliseconds.
 * --keep leaves the cluster running, and the next run uses it.
 */
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { PrivateHosts } from '../docker/private-hosts.ts'
import { Laptop } from './laptop.ts'
import { median } from './median.ts'

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    delay: { type: 'string', multiple: true, default: ['0', '50'] },
    only: { type: 'string', default: '' },
    keep: { type: 'boolean' },
  },
})
assert.ok(Number(values.rounds) >= 1, `--rounds: expected a positive number, received "${values.rounds}"`)
for (const delay of values.delay) assert.ok(Number(delay) >= 0, `--delay: expected milliseconds, received "${delay}"`)

const image = 'node:26-bookworm-slim'
const idle = { image, command: ['sleep', 'infinity'], init: true, volumes: ['./settings:/settings:ro'] }
const on = (host: string): object => ({ ...idle, labels: { 'rollcall.host': host } })
const services = Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`s${at}`, on(`host${2 + (at % 2)}`)]))
const withData = { ...idle, volumes: [...idle.volumes, 'data:/data'] }

interface Case {
  title: string
  command: string
  file: object
  /** Without and with a delay. */
  goals: [number, number]
}

const cases: Case[] = [
  { title: 'unchanged', command: 'up -d', file: { services }, goals: [1, 0.6] },
  ...['ps', 'logs', 'exec -T s0 true'].map(
    (command): Case => ({ title: command, command, file: { services }, goals: [0.7, 0.5] }),
  ),
  {
    title: 'migration',
    command: 'up -d',
    file: {
      services: {
        ...services,
        s0: { ...on('host2'), depends_on: { s2: { condition: 'service_completed_successfully' } } },
        s2: { ...on('host2'), command: ['true'] },
      },
    },
    goals: [1.3, 1],
  },
  {
    title: 'build',
    command: 'up -d --build',
    file: { services: { ...services, s0: { ...on('host2'), image: undefined, build: 'app' } } },
    goals: [1.3, 1],
  },
  {
    title: 'unchanged, with backups and failover',
    command: 'up -d',
    file: {
      'x-rollcall': { failover: true },
      services: Object.fromEntries(Object.keys(services).map((name, at) => [name, at < 8 ? withData : idle])),
      volumes: { data: {} },
    },
    goals: [1, 0.6],
  },
]
const ways = ['docker rollcall compose -p across', 'docker -H ssh://root@host2 compose -p single']
const network = new PrivateHosts('bench-deploy')
const laptop = new Laptop(network.hosts)

function write(name: string, text: string): void {
  mkdirSync(join(laptop.folder, 'app'), { recursive: true })
  writeFileSync(join(laptop.folder, name), text)
}

function measure({ title, command, goals }: Case, delay: number): void {
  const results = ways.map((way) => ({ way, seconds: [] as number[] }))
  for (let round = 0; round < Number(values.rounds); round++)
    for (const { way, seconds } of round % 2 === 0 ? results : results.toReversed()) {
      // The two ways must not share a cached layer.
      write('app/line', `${Date.now()}`)
      seconds.push(laptop.time(`${way} ${command}`))
    }
  const [plugin = 0, plain = 0] = results.map(({ seconds }) => median(seconds))
  const [ratio, goal] = [plugin / plain, goals[delay > 0 ? 1 : 0]]
  const verdict = `${ratio.toFixed(2)} (goal ${goal}${ratio > goal ? ', missed' : ''})`
  console.log(`${title}, ${delay} ms: ${plugin.toFixed(2)} s against ${plain.toFixed(2)} s, ratio ${verdict}`)
  if (ratio > goal) process.exitCode = 1
}

try {
  if (!network.resume()) {
    network.up()
    await network.join()
  }
  laptop.start()
  write('settings', 'text')
  write('app/line', '')
  write('app/Dockerfile', `FROM ${image}\nCOPY line /line\n`)
  for (const each of cases.filter(({ title }) => title.match(values.only))) {
    write('compose.yaml', JSON.stringify(each.file))
    for (const [at, delay] of values.delay.map(Number).entries()) {
      laptop.setDelay(delay)
      for (const way of at === 0 ? ways : []) laptop.time(`${way} up -d && ${way} up -d && ${way} exec -T s9 true`)
      measure(each, delay)
    }
  }
} finally {
  if (!values.keep) {
    laptop.stop()
    network.down()
  }
}
