/** The containers of one job's runs on this host. */
import { PassThrough } from 'node:stream'
import { finishedLabel } from 'registry/container-reports'
import type { JobName } from 'registry/scheduled-jobs'
import { createWithNetworks, injectFiles } from 'rollcall-core/engine/container-creation'
import type { Engine } from 'rollcall-core/engine/engine'
import type { ContainerDetails, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { alwaysRestarts } from 'rollcall-core/model/jobs/finished-jobs'
import { runLabel } from 'rollcall-core/model/jobs/job-labels'
import type { JobPlan } from 'rollcall-core/model/jobs/job-plan'
import { composeIdentity, projectLabel, takeoverLabel } from 'rollcall-core/model/labels'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import type { RecoveryContext } from '../host/context.ts'
import { saveOutput } from './job-files.ts'
import { interruption, type RunOutcome } from './job-runner.ts'
import { RunRequirements } from './run-requirements.ts'

const outputLimits = { lines: 1000, bytes: 256_000 }
/** Docker gives this status to the containers that ran when the host lost its power. */
const lostStatus = 255

const containerNameOf = ({ project, service }: JobName, run: string): string => `${project}-${service}-run-${run}`

export class RunContainers {
  readonly #context: RecoveryContext
  readonly #plan: JobPlan
  readonly #requirements: RunRequirements
  /** The last run that is known to have run since the host's boot. */
  #liveRun = ''

  constructor(context: RecoveryContext, plan: JobPlan) {
    this.#context = context
    this.#plan = plan
    this.#requirements = new RunRequirements(context, plan)
  }

  async outcomes(): Promise<Map<string, RunOutcome>> {
    const { engine } = this.#context
    const outcomes = new Map<string, RunOutcome>()
    for (const { Id, Labels } of await runContainersOf(engine, this.#plan)) {
      const run = Labels[runLabel] ?? ''
      const details = await engine.containers.find(Id)
      if (details?.State.Running) this.#liveRun = run
      if (details) outcomes.set(run, this.#outcomeOf(run, details))
    }
    return outcomes
  }

  /** Covers the dependencies on this host, which start at the same time as a missed run after a reboot or a takeover. */
  async areDependenciesReady(): Promise<boolean> {
    const { containers } = this.#context.engine
    const { project, request } = this.#plan
    const entries = request.Labels['com.docker.compose.depends_on']?.split(',') ?? []
    const conditions = new Map(entries.map((entry) => entry.split(':', 2) as [string, string]))
    for (const { Id, Labels } of await containers.list({ label: [`${projectLabel}=${project}`] })) {
      const { service = '', isOneOff } = composeIdentity(Labels) ?? {}
      const condition = isOneOff ? undefined : conditions.get(service)
      const details = condition && (await containers.find(Id))
      if (details && !meetsCondition(details, condition)) return false
    }
    return true
  }

  async create(run: string): Promise<void> {
    const { engine } = this.#context
    const { request, injectedFiles, lacksSecrets } = structuredClone(this.#plan)
    if (lacksSecrets)
      throw new Error('the job has no secrets before its first start. Run "docker rollcall compose up -d"')
    const [missing] = await this.#requirements.missingMounts()
    if (missing) throw new Error(`${missing} is missing`)
    await this.#requirements.restoreTags()
    Object.assign(request.Labels, { [runLabel]: run, 'com.docker.compose.slug': run })
    const { Id } = await createWithNetworks(
      engine,
      `/containers/create?name=${containerNameOf(this.#plan, run)}`,
      request,
    )
    await injectFiles(engine, Id, injectedFiles)
  }

  start(run: string): Promise<void> {
    this.#liveRun = run
    return this.#context.engine.containers.start(containerNameOf(this.#plan, run))
  }

  async remove(run: string, keptRuns: readonly string[]): Promise<void> {
    const { engine, files, log } = this.#context
    const name = containerNameOf(this.#plan, run)
    // Neither a logging driver without logs nor a full disk may block the next run.
    await containerOutput(engine, this.#plan, run)
      .then((output = '') => saveOutput(files, this.#plan, run, output, keptRuns))
      .catch((error) => log('warn', `cannot save the output of ${name}: ${messageOf(error)}`))
    await engine.containers.discard(name)
  }

  #outcomeOf(run: string, { State }: ContainerDetails): RunOutcome {
    const { Status, Running, ExitCode, OOMKilled, Error: error, FinishedAt = '' } = State
    if (Running) return { result: 'running', reason: '', endedAt: 0 }
    if (Status === 'created' && !error) return interruption('the container was not started')
    if (ExitCode === lostStatus && run !== this.#liveRun) return interruption('the host or Docker has restarted')
    const endedAt = Date.parse(FinishedAt) > 0 ? Date.parse(FinishedAt) : this.#context.now()
    if (ExitCode === 0 && !error) return { result: 'succeeded', reason: '', endedAt }
    return {
      result: 'failed',
      reason: error?.slice(0, 400) || (OOMKilled ? 'out of memory' : `exit status ${ExitCode}`),
      endedAt,
    }
  }
}

/** @param condition from `depends_on` */
function meetsCondition({ State, Config, HostConfig }: ContainerDetails, condition: string): boolean {
  if (condition === 'service_completed_successfully') return !State.Running
  if (State.Status === 'running')
    return condition !== 'service_healthy' || (State.Health?.Status ?? 'healthy') === 'healthy'
  if (condition === 'service_healthy' || alwaysRestarts(HostConfig) || State.Error) return false
  // A move, a restore and a takeover do not start a container that has done its work.
  if (State.Status === 'created') return [finishedLabel, takeoverLabel].some((label) => label in (Config.Labels ?? {}))
  return State.Status === 'exited' && State.ExitCode === 0
}

export const runContainersOf = ({ containers }: Engine, { project, service }: JobName): Promise<ContainerSummary[]> =>
  containers.list({ label: [runLabel, `${projectLabel}=${project}`, `com.docker.compose.service=${service}`] })

/** The end of both output streams. Undefined if the run has no container. */
export async function containerOutput(engine: Engine, name: JobName, run: string): Promise<string | undefined> {
  const container = await engine.containers.find(containerNameOf(name, run))
  if (container === undefined) return undefined
  const path = `/containers/${container.Id}/logs?stdout=1&stderr=1&tail=${outputLimits.lines}`
  const frames = new Channel(await engine.stream({ method: 'GET', path }), new PassThrough())
  let output = Buffer.alloc(0)
  try {
    for (;;) {
      const frame = await frames.read((await frames.read(8)).readUInt32BE(4))
      output = Buffer.concat([output, frame]).subarray(-outputLimits.bytes)
    }
  } catch (error) {
    if (!(error instanceof ChannelClosed)) throw error
  }
  return output.toString()
}
