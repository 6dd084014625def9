/**
 * Checks that fully loaded cores cause no more false alarms in this build than in the previous release. Three servers of each build run on
 * loopback at the same time, with the simulator's sessions, services and DNS queries, while two busy loops run for each core.
 *
 *   node test/soak/busy-cores.ts [seconds, default 600]
 *
 * Exits with status 1 if this build has more elections, lost sessions or empty DNS responses than the release.
 */
import { Resolver } from 'node:dns/promises'
import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { Cluster, type Host, until } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { type Alarms, renewalInterval, Workload } from '../../registry/test/sim/false-alarm-workload.ts'
import { previousAgent } from '../released/program.ts'
import { previousRelease } from '../released/releases.ts'
import { positiveNumber } from './positive-number.ts'

/** Each agent resolves every service at this interval, in milliseconds. */
const queryInterval = 100

/** Three servers of one build, and their clients. */
class Subject {
  readonly cluster = new Cluster(3)
  readonly #workload: Workload
  readonly #resolvers = new Map<Host, Resolver>()
  #firstTerm = 0
  #failedQueries = 0

  constructor(bundle: string) {
    const { hosts } = this.cluster
    for (const host of hosts) {
      host.bundle = bundle
      const resolver = new Resolver({ timeout: 5000, tries: 1 })
      resolver.setServers([`${host.address}:8600`])
      this.#resolvers.set(host, resolver)
    }
    this.#workload = new Workload(
      hosts.map(({ name }) => name),
      (name, ...request) =>
        hosts
          .find((host) => host.name === name)!
          .http(...request)
          .then((response) => response.text())
          .catch(() => undefined),
    )
  }

  async begin(): Promise<void> {
    await this.#workload.begin()
    for (const host of this.cluster.hosts) {
      for (const [service, { length }] of this.#workload.services) {
        await until(`${service} in DNS of ${host.name}`, async () => (await this.#instances(host, service)) === length)
      }
    }
    this.#firstTerm = await this.#term()
    this.#failedQueries = 0
  }

  /** Renews the sessions and queries DNS for `seconds`. */
  async run(seconds: number): Promise<void> {
    const end = performance.now() + seconds * 1000
    const repeat = async (interval: number, act: () => Promise<void>) => {
      while (performance.now() < end) await Promise.all([act(), sleep(interval)])
    }
    const query = async (host: Host, service: string) => {
      const instances = await this.#instances(host, service)
      if (instances === undefined) this.#failedQueries++
      else this.#workload.countResponse(service, instances)
    }
    await Promise.all(
      this.cluster.hosts.flatMap((host) => [
        repeat(renewalInterval, () => this.#workload.renew(host.name)),
        ...[...this.#workload.services.keys()].map((service) => repeat(queryInterval, () => query(host, service))),
      ]),
    )
  }

  /** Prints the counts and returns them. */
  async report(build: string): Promise<Alarms> {
    const { responses, emptyResponses, incompleteResponses } = this.#workload
    if (responses === 0) throw new Error(`${build} answered no DNS query`)
    const elections = (await this.#term()) - this.#firstTerm
    const lostSessions = await this.#workload.lostSessions((await this.cluster.settled()).name)
    const share = ((100 * incompleteResponses) / responses).toFixed(3)
    console.log(
      `${build}: ${elections} elections, ${lostSessions} lost sessions, ${emptyResponses} empty DNS responses; ` +
        `${share} % of ${responses} responses lacked a healthy instance, and ${this.#failedQueries} queries timed out`,
    )
    return { elections, lostSessions, emptyResponses }
  }

  /** Undefined: the query timed out. An error response has no instances. */
  #instances(host: Host, service: string): Promise<number | undefined> {
    return this.#resolvers
      .get(host)!
      .resolve4(`${service}.service.consul`)
      .then(
        ({ length }) => length,
        ({ code }: NodeJS.ErrnoException) => (code === 'ETIMEOUT' ? undefined : 0),
      )
  }

  async #term(): Promise<number> {
    const agents = this.cluster.hosts.map((host) => host.json<{ Stats: { raft: { term: string } } }>('/v1/agent/self'))
    return Math.max(...(await Promise.all(agents)).map(({ Stats }) => Number(Stats.raft.term)))
  }
}

const seconds = positiveNumber('SECONDS', process.argv[2] ?? '600')
const release = `release ${previousRelease.version}`
const subjects = [new Subject(presentAgent), new Subject(previousAgent())] as const
const busyLoops: Worker[] = []
const stopLoad = () => Promise.all(busyLoops.map((worker) => worker.terminate()))
try {
  // The sessions come last, because a session expires if the other cluster takes long to start.
  for (const { cluster } of subjects) await cluster.begin()
  await Promise.all(subjects.map((subject) => subject.begin()))
  // Threads end with this process, so an interrupted run leaves no load behind.
  while (busyLoops.length < 2 * availableParallelism()) busyLoops.push(new Worker('for (;;);', { eval: true }))
  await Promise.all(subjects.map((subject) => subject.run(seconds)))
  await stopLoad()
  console.log(`${seconds} s with ${busyLoops.length} busy loops on ${availableParallelism()} cores`)
  const present = await subjects[0].report('this build')
  const released = await subjects[1].report(release)
  const worse = (Object.keys(present) as (keyof Alarms)[]).filter((count) => present[count] > released[count])
  if (worse.length > 0) {
    console.error(`This build has more false alarms than ${release}: ${worse.join(', ')}`)
    process.exitCode = 1
  }
} finally {
  await stopLoad()
  for (const { cluster } of subjects) await cluster.end()
}
