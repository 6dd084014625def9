/** Says which scheduled jobs run in the next minute, and with what. Follows the manual, and shares no code with the plugin. */

/** `report` has no data, `dump` shares the volume of the database, and `extra` is in a profile. */
export const jobNames = ['dump', 'extra', 'report'] as const
export type JobName = (typeof jobNames)[number]

export interface Version {
  image: string
  variable: string
  secret: string
}

export type Versions = Partial<Record<JobName, Version>>

export class JobModel {
  /** What the Compose file gives each of its jobs. */
  file: Version = { image: '1', variable: '1', secret: '1' }
  declaresReport = true
  hasVolume = true
  deployed: Versions = {}
  readonly stopped = new Set<JobName>()
  /** By number. */
  readonly revisions = new Map<number, Versions>()
  /** Keeps a job that a command has removed while the file still has the job. */
  #latestRevision: Versions = {}

  /** The jobs of a command that has the file, and names no service. */
  get defaultJobs(): JobName[] {
    return this.declaresReport ? ['dump', 'report'] : ['dump']
  }

  get deployedJobs(): JobName[] {
    return jobNames.filter((name) => this.deployed[name])
  }

  get nextRuns(): Versions {
    const active = this.deployedJobs.filter((name) => !this.stopped.has(name) && (this.hasVolume || name !== 'dump'))
    return Object.fromEntries(active.map((name) => [name, this.deployed[name]]))
  }

  /** A successful `up` or `create`. */
  deploy(jobs: readonly JobName[]): void {
    for (const name of jobs) this.deployed[name] = { ...this.file }
    this.#latestRevision = { ...this.#latestRevision, ...this.deployed }
    if (!this.declaresReport) delete this.#latestRevision.report
  }

  start(jobs: readonly JobName[]): void {
    for (const name of jobs) if (this.deployed[name]) this.stopped.delete(name)
  }

  stop(jobs: readonly JobName[]): void {
    for (const name of jobs) if (this.deployed[name]) this.stopped.add(name)
  }

  remove(jobs: readonly JobName[]): void {
    for (const name of jobs) delete this.deployed[name]
  }

  rollBack(number: number): void {
    this.#latestRevision = { ...this.revisions.get(number) }
    this.deployed = { ...this.#latestRevision }
  }

  /** The plugin chooses the numbers. @param numbers those of the stored revisions, oldest first */
  nameRevisions(numbers: readonly number[]): void {
    for (const number of this.revisions.keys()) if (!numbers.includes(number)) this.revisions.delete(number)
    const latest = numbers.at(-1)
    if (latest !== undefined) return void this.revisions.set(latest, this.#latestRevision)
    this.#latestRevision = {}
    this.stopped.clear()
  }

  /** The deployed jobs that differ from the file. */
  get outdatedJobs(): JobName[] {
    return this.deployedJobs.filter((name) => JSON.stringify(this.deployed[name]) !== JSON.stringify(this.file))
  }
}
