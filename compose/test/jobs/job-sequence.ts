/** Random commands, edits, prunes and takeovers for a project with scheduled jobs. After every few steps, the next minute's runs must be those of `JobModel`. */
import assert from 'node:assert/strict'
import { Random } from '../../../registry/src/io/random.ts'
import { JobModel, type JobName, jobNames, type Version, type Versions } from './job-model.ts'

export const pruneKinds = ['container', 'image', 'network', 'volume', 'system'] as const
export type PruneKind = (typeof pruneKinds)[number]

export interface JobFile extends Version {
  declaresReport: boolean
  /** Adds the service `migrate`, which fails, and which the jobs wait for. */
  fails: boolean
}

/** The project `shop`, which has the jobs, and a service `db` with failover. */
export interface JobDriver {
  write(file: JobFile): void
  /** Checks the exit status. @param caller whether Compose has the file, or only the project's name @returns the output */
  compose(line: string, caller: 'file' | 'name', status?: number): Promise<string>
  /** Another command of the plugin, which must succeed. */
  plugin(line: string): Promise<unknown>
  /** With `--all`, on each host. */
  prune(kind: PruneKind): Promise<void>
  /** Cuts the power of the database's host, and runs the work after the takeover. Then starts the host again. */
  duringTakeover(work: () => Promise<void>): Promise<void>
  observe(): Promise<{ isDatabaseRunning: boolean; hasDatabase: boolean; hasVolume: boolean; revisions: number[] }>
  /** The successful runs of the next minute. Fails if a job runs twice. @param expected only tells how long to wait */
  nextMinute(expected: readonly JobName[]): Promise<Versions>
}

/** @returns how often each step was taken */
export async function runJobSequence(driver: JobDriver, seed: number, rounds = 8): Promise<Record<string, number>> {
  const sequence = new JobSequence(driver, new Random(seed))
  try {
    await sequence.run(rounds)
  } catch (error) {
    const [first, ...rest] = (error as Error).message.split('\n')
    throw new Error([`seed ${seed}: ${first}`, ...rest, 'Steps:', ...sequence.log].join('\n'), { cause: error })
  }
  return sequence.counts
}

/** Returns false if the step does not apply. */
type Step = () => Promise<unknown>

class JobSequence {
  readonly log: string[] = []
  readonly counts: Record<string, number> = {}
  readonly #driver: JobDriver
  readonly #random: Random
  readonly #model = new JobModel()
  #facts = { isDatabaseRunning: false, hasDatabase: false }
  #edits = 1

  constructor(driver: JobDriver, random: Random) {
    this.#driver = driver
    this.#random = random
  }

  async run(rounds: number): Promise<void> {
    const steps: [name: string, weight: number, Step][] = [
      ['up', 4, () => this.#up(this.#pick([[], [], ['extra'], this.#model.defaultJobs.slice(-1)]))],
      ['edit and up', 4, () => this.#edit().then(() => this.#up([]))],
      ['edit', 1, () => this.#edit()],
      ['add or remove a job', 1, () => this.#toggleReport()],
      ['failed up', 1, () => this.#failUp()],
      ['create and start', 1, () => this.#createAndStart()],
      ['stop or kill', 3, () => this.#stop()],
      ['start or restart', 3, () => this.#start()],
      ['down or rm', 2, () => this.#remove()],
      ['prune', 6, () => this.#prune()],
      ['protect', 1, () => this.#protect()],
      ['rollback', 3, () => this.#rollBack()],
      ['takeover', 1, () => this.#takeOver()],
    ]
    const weighted = steps.flatMap((step) => Array<typeof step>(step[1]).fill(step))
    this.#write()
    await this.#up([])
    for (let round = 0; round < rounds; round++) {
      for (let remaining = this.#pick([1, 2, 3, 4]); remaining > 0;) {
        const [name, , step] = this.#pick(weighted)
        if ((await step()) === false) continue
        this.counts[name] = (this.counts[name] ?? 0) + 1
        remaining--
      }
      await this.#check()
    }
  }

  async #check(): Promise<void> {
    const expected = this.#model.nextRuns
    this.log.push(`expect ${JSON.stringify(expected)}`)
    const actual = await this.#driver.nextMinute(jobNames.filter((name) => expected[name]))
    assert.deepEqual(actual, expected, `the next minute has other runs than the model\n${JSON.stringify(actual)}`)
  }

  async #edit(key: keyof Version = this.#pick(['image', 'variable', 'secret'] as const)): Promise<void> {
    const { file } = this.#model
    file[key] = key === 'image' ? `${(Number(file.image) % 3) + 1}` : `${++this.#edits}`
    this.log.push(`edit ${key}: ${file[key]}`)
    this.#write()
  }

  async #up(named: readonly JobName[]): Promise<void> {
    const model = this.#model
    const output = await this.#compose(['up -d --remove-orphans', ...named].join(' '))
    const jobs = named.length > 0 ? named : model.defaultJobs
    if (!model.declaresReport) model.remove(['report'])
    model.deploy(jobs)
    model.start(jobs)
    for (const name of model.outdatedJobs)
      assert.ok(output.includes(`job ${name} differs`), `up does not name ${name}\n${output}`)
    await this.#observe()
  }

  #toggleReport(): Promise<void> {
    this.#model.declaresReport = !this.#model.declaresReport
    this.log.push(`${this.#model.declaresReport ? 'add' : 'remove'} report`)
    this.#write()
    return this.#up([])
  }

  /** Changes no job. The edit is undone afterwards. */
  async #failUp(): Promise<unknown> {
    const model = this.#model
    if (!this.#facts.isDatabaseRunning || model.defaultJobs.some((name) => !model.deployed[name])) return false
    this.#write({ fails: true, variable: `${++this.#edits}` })
    await this.#compose('up -d', 'file', 1)
    await this.#compose('rm --force migrate')
    this.#write()
    return this.#observe()
  }

  async #createAndStart(): Promise<void> {
    const model = this.#model
    await this.#edit('variable')
    await this.#compose(this.#pick(['create', 'up --no-start']))
    model.deploy(model.defaultJobs)
    model.stop(model.defaultJobs)
    await this.#check()
    await this.#compose('start')
    model.start(model.defaultJobs)
    await this.#observe()
  }

  async #stop(): Promise<unknown> {
    const { caller, words, jobs } = this.#selection()
    // Compose refuses to kill if nothing runs, and needs a container to find a project by its name.
    if (jobs.every((name) => this.#model.stopped.has(name))) return false
    await this.#compose(`${this.#pick(['stop', 'kill'])}${words}`, caller)
    this.#model.stop(jobs)
    return this.#observe()
  }

  async #start(): Promise<unknown> {
    const model = this.#model
    const { caller, words, jobs } = this.#selection()
    const lacksContainer = !this.#facts.hasDatabase || model.defaultJobs.some((name) => !model.deployed[name])
    if (jobs.length === 0 || (words === '' && lacksContainer)) return false
    // Whether `start` writes the file's secrets into a container depends on the release of Compose.
    const hasOldSecret = jobs.some((name) => model.deployed[name]?.secret !== model.file.secret)
    await this.#compose(`${hasOldSecret ? 'restart' : this.#pick(['start', 'restart'])}${words}`, caller)
    model.start(jobs)
    return this.#observe()
  }

  async #remove(): Promise<unknown> {
    const { caller, words, jobs } = this.#selection()
    if (jobs.length === 0) return false
    const command = this.#pick(['down', 'rm --force'])
    await this.#compose(command + words, caller)
    const isCleanup = command !== 'down' && words === ''
    this.#model.remove(jobs.filter((name) => !isCleanup || this.#model.stopped.has(name)))
    return this.#observe()
  }

  async #prune(): Promise<void> {
    const kind = this.#pick(pruneKinds)
    this.log.push(`docker ${kind} prune`)
    await this.#driver.prune(kind)
    await this.#observe()
    if (this.#model.hasVolume) return
    this.counts['lost volume'] = (this.counts['lost volume'] ?? 0) + 1
    await this.#check()
    await this.#compose('down', 'name')
    this.#model.remove(jobNames)
    await this.#plugin('forget shop')
    await this.#observe()
    await this.#up([])
  }

  async #protect(): Promise<unknown> {
    return this.#facts.isDatabaseRunning && this.#plugin('protect shop')
  }

  async #rollBack(): Promise<unknown> {
    const model = this.#model
    // A rollback creates no network, and only `extra` may use its network.
    const numbers = [...model.revisions].flatMap(([number, { extra }]) =>
      extra && !model.deployed.extra ? [] : number,
    )
    if (!this.#facts.isDatabaseRunning || numbers.length < 2) return false
    const number = this.#pick(numbers.slice(0, -1))
    await this.#plugin(`rollback --yes shop ${number}`)
    model.rollBack(number)
    return this.#observe()
  }

  async #takeOver(): Promise<unknown> {
    if (!this.#facts.isDatabaseRunning) return false
    this.log.push('takeover')
    await this.#driver.duringTakeover(() => this.#check())
    return this.#observe()
  }

  /** One deployed job, or the whole project. Without the file, Compose knows no profiles. */
  #selection(): { caller: 'file' | 'name'; words: string; jobs: JobName[] } {
    const { deployedJobs, defaultJobs } = this.#model
    const caller = this.#pick(['file', 'name'] as const)
    if (deployedJobs.length > 0 && this.#random.chance(0.6)) {
      const name = this.#pick(deployedJobs)
      // A rollback can bring back a job that the file lacks.
      const isDeclared = name !== 'report' || this.#model.declaresReport
      return { caller: isDeclared ? caller : 'name', words: ` ${name}`, jobs: [name] }
    }
    return { caller, words: '', jobs: deployedJobs.filter((name) => caller === 'name' || defaultJobs.includes(name)) }
  }

  async #observe(): Promise<void> {
    const { revisions, hasVolume, ...facts } = await this.#driver.observe()
    this.#facts = facts
    this.#model.hasVolume = hasVolume
    this.#model.nameRevisions(revisions)
  }

  #write(changes: Partial<JobFile> = {}): void {
    const { file, declaresReport } = this.#model
    this.#driver.write({ ...file, declaresReport, fails: false, ...changes })
  }

  #compose(line: string, caller: 'file' | 'name' = 'file', status = 0): Promise<string> {
    this.log.push(`compose ${caller === 'name' ? '-p shop ' : ''}${line}`)
    return this.#driver.compose(line, caller, status)
  }

  #plugin(line: string): Promise<unknown> {
    this.log.push(line)
    return this.#driver.plugin(line)
  }

  #pick<T>(items: readonly T[]): T {
    return this.#random.pick(items) as T
  }
}
