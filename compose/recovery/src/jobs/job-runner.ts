/**
 * One host's part in one scheduled job. A host starts a container only right after its check-and-set has recorded the run, and never
 * retries that start, so no time starts twice. All I/O goes through `JobHost`, which the simulation replaces.
 */
import type { Index, Millis } from 'registry/model'
import { currentRun, type JobRun, type JobState } from 'registry/scheduled-jobs'
import { messageOf } from 'rollcall-core/model/errors'
import type { JobPlan } from 'rollcall-core/model/jobs/job-plan'
import { Schedule, withUsedTime } from 'rollcall-core/model/jobs/schedule'
import type { StoredJob } from 'rollcall-core/store/job-records'

export type RunOutcome = Pick<JobRun, 'result' | 'reason' | 'endedAt'>

export interface JobHost {
  name: string
  /** The wall clock. */
  now(): Millis
  newRunId(): string
  /** A consistent read. */
  read(): Promise<StoredJob>
  /** @returns false if another write was faster */
  write(state: JobState, index: Index): Promise<boolean>
  /** The hosts whose agent and recovery process run. */
  availableHosts(): Promise<string[]>
  /** The hosts on which no run may begin, because they are about to reboot. */
  heldHosts(): Promise<string[]>
  /** False while a command changes the project, or while another host has the job's data. */
  mayStart(): Promise<boolean>
  /**
   * Keeps the images and networks of the runs from a prune, or else releases them.
   * @returns what a run lacks, or ''. Undefined while a command changes the project
   */
  holdRequirements(isNeeded: boolean): Promise<string | undefined>
  /** Runs are named by their IDs. */
  containers: {
    outcomes(): Promise<Map<string, RunOutcome>>
    areDependenciesReady(): Promise<boolean>
    create(run: string): Promise<void>
    start(run: string): Promise<void>
    /** Saves the output first. @param keptRuns the runs whose output stays */
    remove(run: string, keptRuns: readonly string[]): Promise<void>
  }
}

const keptRunsMax = 10
/** A host is also away for a moment while its agent restarts. */
const absenceTimeout: Millis = 30_000
const dependencyTimeout: Millis = 120_000
const requirementsInterval: Millis = 30_000

export const interruption = (reason: string): RunOutcome => ({ result: 'interrupted', reason, endedAt: 0 })

export class JobRunner {
  readonly plan: Pick<JobPlan, 'id' | 'schedule' | 'timezone' | 'unit'>
  readonly #host: JobHost
  readonly #schedule: Schedule
  /** When each wait began. */
  readonly #waits = new Map<string, Millis>()
  /** Spares Docker the requests between runs. */
  #mayHaveContainers = true
  #requirementsCheckedAt: Millis = -Infinity

  constructor(host: JobHost, plan: JobRunner['plan']) {
    this.plan = plan
    this.#host = host
    this.#schedule = new Schedule(plan.schedule, plan.timezone)
  }

  /** Calls must not overlap. */
  async step(): Promise<void> {
    const host = this.#host
    const { state, index } = await host.read()
    const hasReported = await this.#checkRequirements({ state, index })
    if (state === undefined || hasReported) return
    const current = currentRun(state)
    const outcomes = this.#mayHaveContainers ? await host.containers.outcomes() : new Map<string, RunOutcome>()
    const runs = await Promise.all(state.runs.map((run) => this.#observed(run, outcomes.get(run.id))))
    if (runs.some((run, at) => run !== state.runs[at])) return void (await host.write({ ...state, runs }, index))
    const ownRuns = runs.flatMap((run) => (run.host === host.name ? run.id : []))
    for (const [id, { result }] of outcomes) if (result !== 'running') await host.containers.remove(id, ownRuns)
    this.#mayHaveContainers = [...outcomes.values()].some(({ result }) => result === 'running')
    if (current || this.#mayHaveContainers || state.plan !== this.plan.id) return
    const scheduledAt = this.#schedule.dueTime(state, host.now())
    const isDue = scheduledAt !== undefined || state.requestedRun !== ''
    if (!isDue || !(await this.#isResponsible(state)) || !(await host.mayStart())) return this.#waits.clear()
    if ((await host.containers.areDependenciesReady()) || this.#hasWaited('dependencies', dependencyTimeout))
      await this.#start(state, index, scheduledAt)
  }

  /** A host that returns corrects what the other hosts have assumed about its run. */
  async #observed(run: JobRun, outcome: RunOutcome | undefined): Promise<JobRun> {
    const host = this.#host
    if (run.host === host.name && outcome)
      return outcome.result === run.result || run.endedAt > 0 ? run : { ...run, ...outcome }
    if (run.result !== 'running') return run
    if (run.host === host.name) return { ...run, ...interruption('the container was removed') }
    if ((await host.availableHosts()).includes(run.host)) this.#waits.delete(run.id)
    else if (this.#hasWaited(run.id, absenceTimeout)) return { ...run, ...interruption('the host became unreachable') }
    return run
  }

  /** A host that has missed a deployment has an outdated plan. @returns whether this host has tried to change the state */
  async #checkRequirements({ state, index }: StoredJob): Promise<boolean> {
    const host = this.#host
    if (Math.abs(host.now() - this.#requirementsCheckedAt) < requirementsInterval) return false
    const lack = await host.holdRequirements(state?.plan === this.plan.id)
    if (lack === undefined) return false
    const { [host.name]: reported = '', ...others } = state?.missing ?? {}
    const missing = lack ? { ...others, [host.name]: lack } : others
    const changed = state &&
      lack !== reported && { ...state, missing: Object.keys(missing).length > 0 ? missing : undefined }
    if (!changed || (await host.write(changed, index))) this.#requirementsCheckedAt = host.now()
    return Boolean(changed)
  }

  /** Only the clock of one host counts at a time. */
  async #isResponsible({ hosts }: JobState): Promise<boolean> {
    const { name } = this.#host
    const [available, held] = await Promise.all([this.#host.availableHosts(), this.#host.heldHosts()])
    return (this.plan.unit ? [name] : hosts).find((each) => available.includes(each) && !held.includes(each)) === name
  }

  async #start(state: JobState, index: Index, scheduledAt = 0): Promise<void> {
    const host = this.#host
    const id = state.requestedRun || host.newRunId()
    this.#mayHaveContainers = true
    const failure = await host.containers.create(id).then(() => '', messageOf)
    // A move or a reboot that begins after this check finds the container.
    if (!(await host.mayStart()) || (await host.heldHosts()).includes(host.name)) return
    const now = host.now()
    const outcome: RunOutcome = failure
      ? { result: 'failed', reason: `cannot create the container: ${failure}`.slice(0, 400), endedAt: now }
      : { result: 'running', reason: '', endedAt: 0 }
    const runs = [{ id, host: host.name, scheduledAt, startedAt: now, ...outcome }, ...state.runs].slice(0, keptRunsMax)
    const usedTimes = scheduledAt ? withUsedTime(state.usedTimes, scheduledAt) : state.usedTimes
    const nextAt = this.#schedule.next(scheduledAt || now, usedTimes)
    this.#waits.clear()
    const isRecorded = await host.write({ ...state, runs, usedTimes, nextAt, requestedRun: '' }, index)
    if (isRecorded && !failure) await host.containers.start(id)
  }

  /** A clock that jumps only ends the wait early. */
  #hasWaited(subject: string, duration: Millis): boolean {
    const now = this.#host.now()
    const start = this.#waits.getOrInsert(subject, now)
    return Math.abs(now - start) >= duration
  }
}
