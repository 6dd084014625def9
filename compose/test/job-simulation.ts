/**
 * Three hosts with the real `JobRunner`, and a registry with check-and-set, in simulated time. The hosts' steps interleave at each request.
 * A request can stall, fail, lose its response or arrive late, and the power can fail between any two requests.
 */
import assert from 'node:assert/strict'
import { currentRun, type JobState, jobText, parseJob } from 'registry/scheduled-jobs'
import { Schedule } from 'rollcall-core/model/jobs/schedule'
import { interruption, type JobHost, JobRunner, type RunOutcome } from 'rollcall-recovery/jobs/job-runner'
import { Random } from '../../registry/src/io/random.ts'

export const [minute, hour, day] = [60_000, 3_600_000, 86_400_000]

class Fault extends Error {}

class SimulatedHost {
  readonly name: string
  /** Undefined while the power is off. */
  runner: JobRunner | undefined
  isCutOff = false
  clockError = 0
  /** When each container exits. */
  readonly containers = new Map<string, number | 'created' | 'lost'>()

  constructor(name: string) {
    this.name = name
  }
}

export class JobSimulation {
  readonly hosts = ['a', 'b', 'c'].map((name) => new SimulatedHost(name)) as [
    SimulatedHost,
    SimulatedHost,
    SimulatedHost,
  ]
  readonly starts: { scheduledAt: number; at: number; host: string }[] = []
  state: JobState
  time: number
  runDuration = 0
  /** Of each kind of fault, for each request. */
  faultRate = 0
  readonly #random: Random
  readonly #busy = new Set<JobRunner>()
  readonly #errors: unknown[] = []
  readonly #scheduledTimes = new Map<string, number>()
  readonly #delayed: (() => void)[] = []
  #index = 1
  #lastId = 0

  constructor(schedule: string, timezone: string, start: string, seed = 1) {
    this.#random = new Random(seed)
    this.time = Date.parse(start)
    const [hosts, nextAt] = [this.hosts.map(({ name }) => name), new Schedule(schedule, timezone).next(this.time)]
    this.state = {
      plan: 'plan',
      schedule,
      timezone,
      hosts,
      isPaused: false,
      since: this.time,
      usedTimes: [],
      nextAt,
      requestedRun: '',
      runs: [],
    }
    this.repair()
  }

  async pass(duration: number, tick = 5 * minute): Promise<void> {
    for (const end = this.time + duration; this.time < end;) {
      this.time += tick
      const delayed = this.#delayed.splice(0)
      for (const resume of delayed)
        this.#random.chance(this.faultRate > 0 ? 0.3 : 1) ? resume() : this.#delayed.push(resume)
      for (const host of this.#random.shuffle(this.hosts)) this.#step(host)
      await new Promise(setImmediate)
      if (this.#errors.length > 0) throw this.#errors[0]
    }
  }

  disturb(): void {
    const random = this.#random
    const host = random.pick(this.hosts)!
    const error = random.pick([10_000, 7 * minute, hour, 5 * hour, 400 * day])! * (random.chance(0.5) ? 1 : -1)
    this.runDuration = random.pick([0, 0, 20 * minute, 2 * hour])!
    if (random.chance(0.25)) this.cutPower(host)
    else if (random.chance(0.3)) host.isCutOff = true
    else if (random.chance(0.4)) host.clockError = error
    else this.repair(random.chance(0.5) ? [host] : this.hosts)
  }

  cutPower(host: SimulatedHost): void {
    host.runner = undefined
    for (const [id, end] of host.containers) if (Number(end) > this.time) host.containers.set(id, 'lost')
  }

  repair(hosts: readonly SimulatedHost[] = this.hosts): void {
    for (const host of hosts) {
      Object.assign(host, { isCutOff: false, clockError: 0 })
      const runner: JobRunner = new JobRunner(
        this.#interfaceOf(host, () => host.runner === runner),
        { ...this.state, id: 'plan' },
      )
      host.runner ??= runner
    }
  }

  #step({ runner }: SimulatedHost): void {
    if (runner === undefined || this.#busy.has(runner)) return
    this.#busy.add(runner)
    runner
      .step()
      .catch((error) => error instanceof Fault || this.#errors.push(error))
      .finally(() => this.#busy.delete(runner))
  }

  #interfaceOf(host: SimulatedHost, isAlive: () => boolean): JobHost {
    const { name, containers } = host
    const hasFault = (): boolean => this.#random.chance(this.faultRate)
    const connected = (): SimulatedHost[] => this.hosts.filter(({ runner, isCutOff }) => runner && !isCutOff)
    const local = async <T>(work: () => T): Promise<T> => {
      if (hasFault()) await new Promise<void>((resume) => this.#delayed.push(resume))
      if (hasFault() && this.#random.chance(0.1) && isAlive()) this.cutPower(host)
      if (!isAlive() || hasFault()) throw new Fault()
      const result = work()
      if (hasFault()) throw new Fault()
      return result
    }
    const remote = <T>(work: () => T): Promise<T> =>
      local(() => {
        if (host.isCutOff || connected().length < 2) throw new Fault()
        if (!hasFault()) return work()
        this.#delayed.push(work)
        throw new Fault()
      })
    // Gossip can suspect a healthy host.
    const isSeen = (other: SimulatedHost): boolean => other === host || !this.#random.chance(this.faultRate * 10)
    return {
      name,
      now: () => this.time + host.clockError,
      holdRequirements: async () => '',
      heldHosts: async () => [],
      newRunId: () => `${++this.#lastId}`.padStart(12, '0'),
      read: () => remote(() => ({ state: this.state, index: this.#index })),
      write: (state, index) => remote(() => this.#write(state, index)),
      availableHosts: () => local(() => (host.isCutOff ? [host] : connected()).filter(isSeen).map((each) => each.name)),
      mayStart: () => remote(() => true),
      containers: {
        outcomes: () => local(() => new Map([...containers].map(([id, end]) => [id, this.#outcomeOf(end)]))),
        areDependenciesReady: async () => true,
        create: (id) => local(() => void containers.set(id, 'created')),
        start: (id) => local(() => this.#start(host, id)),
        remove: (id) => local(() => void containers.delete(id)),
      },
    }
  }

  #write(state: JobState, index: number): boolean {
    if (index !== this.#index) return false
    if (state.runs[0]?.id !== this.state.runs[0]?.id)
      assert.equal(currentRun(this.state), undefined, 'the previous run is known to be running')
    this.state = parseJob(jobText(state)) ?? assert.fail('the key is unreadable')
    this.#index++
    for (const { id, scheduledAt } of state.runs) this.#scheduledTimes.set(id, scheduledAt)
    return true
  }

  #start({ name, containers }: SimulatedHost, id: string): void {
    const scheduledAt = this.#scheduledTimes.get(id) ?? assert.fail('the run is not recorded')
    assert.ok(
      this.starts.every((each) => each.scheduledAt !== scheduledAt),
      `${new Date(scheduledAt).toISOString()} starts twice`,
    )
    this.starts.push({ scheduledAt, at: this.time, host: name })
    containers.set(id, this.time + this.runDuration)
  }

  #outcomeOf(end: number | string): RunOutcome {
    if (typeof end === 'string') return interruption(end)
    return end > this.time
      ? { result: 'running', reason: '', endedAt: 0 }
      : { result: 'succeeded', reason: '', endedAt: end }
  }
}
