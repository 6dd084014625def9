/**
 * 120 days of several projects on three hosts. Time passes in steps from one upload to the next, and each day may bring incidents.
 * After each step, `Rules` compares the disks and `status` with the true times. A seed always gives the same run.
 */
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { type SnapshotFacts, tagsOf } from 'rollcall-core/model/backups/snapshots'
import { repositoriesOf } from 'rollcall-recovery/host/repositories'
import { saveKeepFor } from 'rollcall-recovery/upkeep/project-retention'
import { Random } from '../../../registry/src/io/random.ts'
import { MirrorLinks } from '../mirror-links.ts'
import { ResticDouble } from '../restic-double.ts'
import { grantAllLocks } from './granted-locks.ts'
import { cluster, Host, serialTag, type World } from './host.ts'
import { incidents } from './incidents.ts'
import { Project } from './project.ts'
import { Rules } from './rules.ts'
import { day, hour, minute, timeText } from './time.ts'

const duration = 120 * day
/** The hosts run their schedules at least this often. */
const stepMax = 3 * hour
const incidentsPerDay = 0.5
const shownLogLines = 60

/** @returns how often each situation has occurred @throws Error with the seed and the last events */
export async function simulateMonths(seed: number): Promise<Record<string, number>> {
  // The hosts flush their files, which takes no time in memory.
  const directory = fs.mkdtempSync(`${fs.existsSync('/dev/shm') ? '/dev/shm' : tmpdir()}/rollcall-months-`)
  const simulation = new Simulation(seed, directory)
  const restoreLocks = grantAllLocks()
  try {
    await simulation.run()
    return simulation.counts
  } catch (cause) {
    const { message } = cause as Error
    const events = process.env.ALL_EVENTS ? simulation.events : simulation.events.slice(-shownLogLines)
    const lines = [`seed ${seed} at ${timeText(simulation.time)}: ${message}`, ...simulation.setup, ...events]
    throw new Error(lines.join('\n'), { cause })
  } finally {
    restoreLocks()
    for (const host of simulation.hosts) host.cutPower()
    fs.rmSync(directory, { recursive: true })
  }
}

export class Simulation implements World {
  time: number
  readonly directory: string
  readonly random: Random
  readonly links = new MirrorLinks()
  readonly restic: ResticDouble
  readonly hosts: Host[]
  readonly projects: Project[]
  readonly counts: Record<string, number> = {}
  readonly events: string[] = []
  readonly #rules: Rules
  #timers: { at: number; action(): unknown }[] = []
  #serial = 0
  #isUploading = false

  constructor(seed: number, directory: string) {
    const random = new Random(seed)
    this.random = random
    this.directory = directory
    this.time = Date.UTC(2027, 0, 1) + random.between(0, 365 * 86_400) * 1000
    this.restic = new ResticDouble(directory, (path) => this.#hostWith(path).now())
    this.hosts = [1, 2, 3].map((number) => new Host(this, number, this.pick([10e9, 20e9, 40e9, 200e9])))
    this.projects = ['modest', 'shop', 'wiki'].slice(0, random.between(2, 3)).map((name) => this.#newProject(name))
    this.#rules = new Rules(this)
    this.restic.diskAt = (path) => {
      const host = this.#hostWith(path)
      const afterPiece = (): Promise<void> => host.receive().then(() => void this.#rules.checkDisk(host))
      // An import watches the disk with a real timer, which the double would outrun.
      const freeBytes = (): number => host.freeBytes - (this.#isUploading ? 0 : host.reserve)
      return { pieceSize: host.reserve / 4, freeBytes, afterPiece }
    }
  }

  get setup(): string[] {
    return [
      ...this.hosts.map(({ name, diskSize }) => `${name} has ${diskSize / 1e9} GB`),
      ...this.projects.map(({ settings }) => JSON.stringify({ ...settings, keepFor: `${settings.keepFor / day}d` })),
    ]
  }

  async run(): Promise<void> {
    const end = this.time + duration
    for (const host of this.hosts) {
      const { files } = host.context
      for (const { name, settings } of this.projects) {
        // The roles come as changes of this plan, as after a takeover.
        files.write(`plans/${name}.json`, { jobs: [], received: [] })
        saveKeepFor(files, name, settings.keepFor)
      }
      await this.boot(host)
    }
    fs.writeFileSync(`${this.directory}/file`, '')
    this.#planIncident()
    while (this.time < end) await this.#step()
  }

  pick<T>(items: readonly T[]): T {
    return this.random.pick(items) as T
  }

  log(text: string): void {
    this.events.push(`${timeText(this.time)} ${text}`)
  }

  count(situation: string): void {
    this.counts[situation] = (this.counts[situation] ?? 0) + 1
  }

  after(delay: number, action: () => unknown): void {
    this.#timers.push({ at: this.time + Math.ceil(delay / 1000) * 1000, action })
  }

  boot(host: Host): Promise<void> {
    return host.boot(this.projects.map((project) => project.planFor(host)))
  }

  async reloadPlans(): Promise<void> {
    for (const host of this.hosts) await host.reload(this.projects.map((project) => project.planFor(host)))
  }

  /** Takes a second, so that all arrivals have an order. */
  async upload(project: Project, facts: SnapshotFacts): Promise<void> {
    const { owner, receiver, settings, oracle } = project
    if (!owner.isUp) return
    const id = `${++this.#serial}`
    const [repository] = repositoriesOf(owner.context, project.job)
    const changed = settings.churn * project.load * (0.5 + this.random.fraction())
    this.restic.addedBytes = () => (receiver.serialsOf(project.set).length === 0 ? settings.size : changed)
    this.time += 1000
    const upload = { cwd: this.directory, paths: ['file'], excluded: [], isLive: false, host: owner.name, at: facts.at }
    this.#isUploading = true
    const failure = await this.restic
      .prepare(repository!)
      .then(() => this.restic.upload(repository!, { ...upload, tags: [...tagsOf(facts), serialTag + id] }))
      .then(
        () => '',
        (error: Error) => (error.name === 'AssertionError' ? Promise.reject(error) : error.message),
      )
    this.#isUploading = false
    project.record(failure)
    this.log(
      `${project.name} ${id} ${failure || `arrives on ${receiver.name}`}${project.isLying ? ` ${tagsOf(facts)} ${timeText(facts.at)}` : ''}`,
    )
    if (failure === '' && (!facts.cluster || facts.cluster === cluster))
      oracle.arrive({
        id,
        at: this.time,
        isClockRight: receiver.clockError === 0,
        isHonest: !project.isLying,
        isBeforeUpdate: facts.isBeforeUpdate === true,
        epoch: project.epoch,
      })
    this.#rules.checkUpload(project, failure)
    await this.#runSchedules([receiver])
  }

  async #step(): Promise<void> {
    const times = [this.time + stepMax, ...this.#timers.map(({ at }) => at), ...this.projects.map(({ dueAt }) => dueAt)]
    this.time = Math.max(this.time, Math.min(...times))
    const due = this.#timers.filter(({ at }) => at <= this.time)
    this.#timers = this.#timers.filter((each) => !due.includes(each))
    // The real process has looked at its clock just before each incident.
    if (due.length > 0) await this.#runSchedules()
    for (const { action } of due) await action()
    await this.#runSchedules()
    for (const project of this.projects.filter(({ dueAt }) => dueAt <= this.time)) {
      project.dueAt = this.time + project.interval
      await this.upload(project, project.isLying ? project.nextLie(this.random) : project.nextFacts(false))
    }
    this.#rules.check()
    this.restic.calls.length = 0
    this.count('steps')
  }

  async #runSchedules(hosts = this.hosts): Promise<void> {
    for (const host of hosts) {
      await host.runSchedules()
      for (const { kind, project, at } of host.reports()) {
        const { oracle, set } = this.projects.find(({ name }) => name === project) as Project
        if (kind !== 'verification' || at !== host.now()) continue
        const knowsOrder = host.clockError === 0 && this.time > host.confusedUntil
        oracle.verify(knowsOrder ? host.serialsOf(set) : [])
      }
    }
  }

  #planIncident(): void {
    this.after((2 * day * this.random.fraction()) / incidentsPerDay, async () => {
      const names = Object.entries(incidents).flatMap(([name, { weight }]) => Array<string>(weight).fill(name))
      const name = this.pick(names)
      if ((await incidents[name]!.begin(this)) !== false) this.count(name)
      this.#planIncident()
    })
  }

  /** All projects begin with one receiver. */
  #newProject(name: string): Project {
    const [receiver, ...others] = this.hosts as [Host, ...Host[]]
    const isModest = name === 'modest'
    const diskSize = isModest ? Math.min(...this.hosts.map((each) => each.diskSize)) : receiver.diskSize
    const settings = {
      name,
      isModest,
      keepFor: this.pick([1, 5, 14, 30, 30, 30, 45, 90]) * day,
      size: diskSize * (isModest ? 0.002 : this.pick([0.01, 0.05, 0.1])),
      churn: diskSize * (isModest ? 0.00002 : this.pick([0.001, 0.003, 0.008])),
    }
    const project = new Project(settings, this.pick(others), receiver)
    project.interval = this.pick([3 * hour, 6 * hour, 7 * hour + 10 * minute, day])
    return project
  }

  #hostWith(path: string): Host {
    return this.hosts.find(({ context }) => path.startsWith(`${context.root}/`)) as Host
  }
}
