/** Runs the jobs for which this host has a plan, and connects each `JobRunner` to the agent and to Docker. */
import { randomBytes } from 'node:crypto'
import { abandonedCheckId } from 'registry/abandoned-hosts'
import { recoveryService } from 'registry/backup-reports'
import type { Client } from 'registry/client'
import { lockPrefix, projectRecordsPrefix } from 'registry/deployments'
import { parseJsonText } from 'registry/json-text'
import { jobHoldsPrefix, jobKey, jobText } from 'registry/scheduled-jobs'
import { messageOf } from 'rollcall-core/model/errors'
import type { JobPlan } from 'rollcall-core/model/jobs/job-plan'
import { listOf } from 'rollcall-core/model/lists'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { readJob } from 'rollcall-core/store/job-records'
import { readOwnership } from 'rollcall-core/store/ownership-records'
import type { RecoveryContext } from '../host/context.ts'
import type { WithAgent } from '../host/local-agent.ts'
import { readJobPlan } from './job-files.ts'
import { type JobHost, JobRunner } from './job-runner.ts'
import { RunContainers } from './run-containers.ts'
import { RunRequirements } from './run-requirements.ts'

interface LocalJob {
  runner?: JobRunner
  isBusy: boolean
  lastFailure: string
}

const aliveStatus = 1

export class ScheduledJobs {
  readonly #context: RecoveryContext
  readonly #withAgent: WithAgent
  /** By `PROJECT.SERVICE`. */
  readonly #jobs = new Map<string, LocalJob>()

  constructor(context: RecoveryContext, withAgent: WithAgent) {
    this.#context = context
    this.#withAgent = withAgent
  }

  /** Skips the jobs whose last step has not ended, so that a job that hangs delays no other job. @returns the steps, which never fail */
  startSteps(): Promise<void>[] {
    const names = this.#context.files.namesIn('jobs')
    for (const [name, { isBusy }] of this.#jobs) if (!isBusy && !names.includes(name)) this.#jobs.delete(name)
    return names.map(async (name) => {
      const job = this.#jobs.get(name) ?? { isBusy: false, lastFailure: '' }
      if (job.isBusy) return
      this.#jobs.set(name, Object.assign(job, { isBusy: true }))
      const failure = await this.#step(name, job).then(() => '', messageOf)
      if (failure && failure !== job.lastFailure) this.#context.log('warn', `cannot run the job ${name}: ${failure}`)
      Object.assign(job, { isBusy: false, lastFailure: failure })
    })
  }

  async #step(name: string, job: LocalJob): Promise<void> {
    const plan = readJobPlan(this.#context.files, name)
    if (job.runner?.plan.id !== plan.id) job.runner = new JobRunner(this.#hostFor(plan), plan)
    await job.runner.step()
  }

  #hostFor(plan: JobPlan): JobHost {
    const { host, now } = this.#context
    const withAgent = this.#withAgent
    return {
      name: host,
      now,
      newRunId: () => randomBytes(6).toString('hex'),
      read: () => withAgent((client) => readJob(client, plan)),
      write: (state, cas) => withAgent(({ kv }) => kv.put(jobKey(plan), jobText(state), { cas })),
      availableHosts: () => withAgent(availableHosts),
      heldHosts: () => withAgent(heldHosts),
      mayStart: () => withAgent(async (client) => !(await isChanging(client, plan)) && hasData(client, host, plan)),
      holdRequirements: (isNeeded) => this.#holdRequirements(plan, isNeeded),
      containers: new RunContainers(this.#context, plan),
    }
  }

  async #holdRequirements(plan: JobPlan, isNeeded: boolean): Promise<string | undefined> {
    if (await this.#withAgent((client) => isChanging(client, plan))) return undefined
    const requirements = new RunRequirements(this.#context, plan)
    if (!isNeeded) return requirements.release().then(() => '')
    const missing = await requirements.hold()
    if (await this.#withAgent((client) => hasData(client, this.#context.host, plan)))
      missing.push(...(await requirements.missingMounts()))
    return missing.length > 0 ? listOf(missing).slice(0, 400) : ''
  }
}

async function availableHosts({ agent, health }: Client): Promise<string[]> {
  const [members, processes] = await Promise.all([agent.members(), health.service(recoveryService)])
  const isFatal = (id: string): boolean => id === abandonedCheckId || id === `service:${recoveryService}`
  return processes.value
    .filter(({ Checks }) => !Checks.some(({ CheckID, Status }) => isFatal(CheckID) && Status === 'critical'))
    .map(({ Node }) => Node.Node)
    .filter((name) => members.value.some(({ Name, Status }) => Name === name && Status === aliveStatus))
}

async function heldHosts({ kv }: Client): Promise<string[]> {
  const { value } = await kv.list(jobHoldsPrefix, { consistent: true })
  return value.flatMap(({ Key, Session }) => (Session && Key.slice(jobHoldsPrefix.length).split('/')[0]) || [])
}

async function isChanging({ kv }: Client, { project }: JobPlan): Promise<boolean> {
  if ((await kv.get(lockPrefix + project, { consistent: true })).value?.Session) return true
  const record = await kv.text(projectRecordsPrefix + project, { consistent: true })
  const { move, restore } = parseJsonText(record ?? '{}') as Partial<ProjectRecord>
  return Boolean(move || restore)
}

async function hasData(client: Client, host: string, { project, unit }: JobPlan): Promise<boolean> {
  if (unit === undefined) return true
  const { ownership } = await readOwnership(client, project, unit)
  return ownership?.owner === host && !ownership.isStarting && !ownership.isHandingOver
}
