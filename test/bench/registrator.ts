/**
 * The registrator's figures on real engines, each on a host of its own (test/docker/docker-host.ts). Needs root.
 *
 *   node test/bench/registrator.ts dns [ROUNDS]       from `docker run` and `docker kill` to DNS, in turn with a yardstick: a real
 *                                                  Consul 1.8.7 and the least that a registrator has to do (40)
 *   node test/bench/registrator.ts cluster [ROUNDS]   the same through three servers, asked of another host's agent (20)
 *   node test/bench/registrator.ts burst [CONTAINERS] containers of one service started at once, until three hosts have all of them in
 *                                                  DNS; ten rounds (100)
 *   node test/bench/registrator.ts stop [ROUNDS]      from `docker stop` to DNS, while the container still has its time (20)
 *   node test/bench/registrator.ts cycles [CYCLES]    containers that start and die, and what the registrator grows by (1,000)
 */
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type DockerHost, startDockerHosts } from '../docker/docker-host.ts'
import { until } from '../until.ts'
import { median } from './median.ts'
import type { BurstTimes } from './registrator-burst.ts'
import { registratorOfImage } from './registrator-image.ts'

const root = join(import.meta.dirname, '../..')

interface Times {
  returned: number
  answered: number
}

/** @param server address of the DNS server to query */
async function probe({ engine }: DockerHost, server: string, ...words: string[]): Promise<Times> {
  const running = engine.run(process.execPath, ['test/bench/registrator-probe.ts', server, ...words])
  if ((await running.ended) !== 0) throw new Error(running.output)
  return JSON.parse(running.output) as Times
}

class Table {
  readonly #rows = new Map<string, Times[]>()

  add(row: string, times: Times): void {
    this.#rows.set(row, [...(this.#rows.get(row) ?? []), times])
  }

  /** Prints medians and maxima. */
  say(rounds: number): void {
    console.log(`\n| ${rounds} rounds, ms | after its return | most | after its start | most |\n|---|---|---|---|---|`)
    for (const [row, times] of this.#rows) {
      const late = times.map(({ returned, answered }) => answered - returned)
      const all = times.map(({ answered }) => answered)
      const cells = [median(late), Math.max(...late), median(all), Math.max(...all)].map((value) => value.toFixed(1))
      console.log(`| ${row} | ${cells.join(' | ')} |`)
    }
  }
}

const quiet = () => new Promise((elapsed) => setTimeout(elapsed, 300))

/** Starts and kills one container. */
async function round(table: Table, who: string, host: DockerHost, server: string, at: number): Promise<void> {
  const name = `web${at}.service.consul`
  const run = ['docker', 'run', '-d', '--name', 'web', '-p', '8000:80', '-e', `SERVICE_NAME=web${at}`, 'small']
  table.add(`docker run, ${who}`, await probe(host, server, name, 'there', 'after', ...run))
  await quiet()
  table.add(`docker kill, ${who}`, await probe(host, server, name, 'gone', 'after', 'docker', 'kill', 'web'))
  host.engine.docker('rm', 'web')
  await quiet()
}

async function watching(host: DockerHost, ...words: string[]): Promise<void> {
  host.startRegistrator(...words)
  const engineId = host.engine.docker('info', '--format', '{{.ID}}')
  await until('it watches', () => host.registrator?.output.includes(engineId))
}

async function dns(rounds: number): Promise<void> {
  const consul = execFileSync(join(root, 'scripts/peer-consul.sh'), { encoding: 'utf8' }).trim().split('\n').at(-1)
  const ours = await startDockerHosts('ours', 1)
  const theirs = await startDockerHosts('theirs', 1, consul)
  const [one, other] = [ours.hosts[0] as DockerHost, theirs.hosts[0] as DockerHost]
  try {
    await watching(one)
    other.registrator = other.engine.run(process.execPath, [
      'test/bench/registrator-least.ts',
      '/run/docker.sock',
      '/run/http.sock',
    ])
    const table = new Table()
    for (let at = 0; at < rounds; at++) {
      await round(table, 'Rollcall', one, '127.0.0.1', at)
      await round(table, 'yardstick', other, '127.0.0.1', at)
    }
    table.say(rounds)
  } finally {
    await Promise.all([ours.down(), theirs.down()])
  }
}

async function cluster(rounds: number): Promise<void> {
  const { hosts, down } = await startDockerHosts('figures', 3)
  const [one, other] = hosts as [DockerHost, DockerHost]
  try {
    await watching(one)
    const table = new Table()
    for (let at = 0; at < rounds; at++) await round(table, 'on another host', one, other.engine.address, at)
    table.say(rounds)
  } finally {
    await down()
  }
}

const burstRounds = 10

async function burst(containers: number): Promise<void> {
  const { hosts, down } = await startDockerHosts('figures', 3)
  const [one] = hosts as [DockerHost]
  const servers = hosts.map(({ engine }) => engine.address)
  try {
    for (const host of hosts) await watching(host)
    const table = new Table()
    for (let at = 0; at < burstRounds; at++) {
      const words = ['test/bench/registrator-burst.ts', `small-${at}`, String(containers), ...servers]
      const running = one.engine.run(process.execPath, words)
      if ((await running.ended) !== 0) throw new Error(running.output)
      const { returned, answered } = JSON.parse(running.output) as BurstTimes
      for (const [of, host] of hosts.entries()) {
        table.add(`${containers} containers, on ${host.name}`, { returned, answered: answered[of] ?? Number.NaN })
      }
      // In parallel: an engine takes half a second for each.
      await one.engine.run('bash', ['-c', 'docker ps -aq | xargs -P 8 -n 10 docker rm -f']).ended
      await registered(one, 0)
    }
    table.say(burstRounds)
  } finally {
    await down()
  }
}

async function stop(rounds: number): Promise<void> {
  const { hosts, down } = await startDockerHosts('figures', 1)
  const one = hosts[0] as DockerHost
  try {
    await watching(one)
    const table = new Table()
    for (let at = 0; at < rounds; at++) {
      const name = `web${at}.service.consul`
      one.engine.docker('run', '-d', '--name', 'web', '-p', '8000:80', '-e', `SERVICE_NAME=web${at}`, 'small')
      await probe(one, '127.0.0.1', name, 'there', 'after', 'true')
      await quiet()
      // The container's process ignores the signal, so the command returns only after that second.
      const words = ['docker', 'stop', '-t', '1', 'web']
      table.add('docker stop -t 1', await probe(one, '127.0.0.1', name, 'gone', 'during', ...words))
      one.engine.docker('rm', 'web')
    }
    table.say(rounds)
  } finally {
    await down()
  }
}

/** The registrator's resident memory in MB, and its number of open files. */
function sizeOf({ registrator }: DockerHost): { resident: number; files: number } {
  const { pid } = registrator?.child ?? {}
  const inner = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
  const resident = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${inner}/status`, 'utf8'))?.[1]
  return { resident: Number(resident) / 1024, files: readdirSync(`/proc/${inner}/fd`).length }
}

async function registered({ client }: DockerHost, count: number): Promise<void> {
  await until(`${count} are registered`, async () => {
    const services = Object.values((await client.agent.services()).value)
    return services.filter(({ Service }) => Service === 'small' || Service.startsWith('small-')).length === count
  })
}

async function cycles(count: number): Promise<void> {
  const { words, environment } = registratorOfImage()
  const { hosts, down } = await startDockerHosts('figures', 1)
  const one = hosts[0] as DockerHost
  try {
    one.registrator = one.engine.run(process.execPath, [...words, 'consul://'], environment)
    const names = ['one', 'two', 'three', 'four']
    for (const [at, name] of names.entries()) {
      one.engine.docker('run', '-d', '--name', name, '--network=host', `--expose=${8000 + at}`, 'small')
    }
    await registered(one, names.length)
    const script = 'for i in $(seq "$2"); do docker restart -t 0 "$1"; done >/dev/null'
    for (let done = 0; done <= count; done += count / 10) {
      const { resident, files } = sizeOf(one)
      console.log(`${done} cycles: ${resident.toFixed(1)} MB resident, ${files} open files`)
      if (done === count) break
      const each = String(Math.ceil(count / 10 / names.length))
      const runs = names.map((name) => one.engine.run('bash', ['-ec', script, 'cycles', name, each]))
      for (const running of runs) if ((await running.ended) !== 0) throw new Error(running.output)
    }
    await registered(one, names.length)
    one.engine.docker('kill', ...names)
    await registered(one, 0)
  } finally {
    await down()
  }
}

const parts: Record<string, [part: (count: number) => Promise<void>, count: number]> = {
  dns: [dns, 40],
  cluster: [cluster, 20],
  burst: [burst, 100],
  stop: [stop, 20],
  cycles: [cycles, 1_000],
}
const [name = '', count] = process.argv.slice(2)
const chosen = parts[name]
if (chosen === undefined) {
  console.error(`test/bench/registrator.ts: expected ${Object.keys(parts).join(', ')}, received "${name}"`)
  process.exit(2)
}
await chosen[0](Number(count ?? chosen[1]))
