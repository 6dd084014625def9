/** The containers of one job's runs on this host. */
import fs from 'node:fs'
import { PassThrough } from 'node:stream'
import { isNeverData } from 'registry/data-paths'
import type { JobName } from 'registry/scheduled-jobs'
import { createWithNetworks, injectFiles } from '../../engine/container-creation.ts'
import type { Engine } from '../../engine/engine.ts'
import { Channel, ChannelClosed } from '../../helper/channel.ts'
import { MountTable } from '../../helper/files/mount-table.ts'
import type { ContainerDetails, ContainerSummary } from '../../model/docker-shapes.ts'
import { messageOf } from '../../model/errors.ts'
import { projectsDirectory } from '../../model/host-paths.ts'
import { runLabel } from '../../model/jobs/job-labels.ts'
import type { JobPlan } from '../../model/jobs/job-plan.ts'
import { composeIdentity, projectLabel } from '../../model/labels.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import type { RecoveryContext } from '../context.ts'
import { pathBelow } from '../recovery-files.ts'
import { saveOutput } from './job-files.ts'
import { interruption, type RunOutcome } from './job-runner.ts'

const outputLimits = { lines: 1000, bytes: 256_000 }
/** Docker gives this status to the containers that ran when the host lost its power. */
const lostStatus = 255

const containerNameOf = ({ project, service }: JobName, run: string): string => `${project}-${service}-run-${run}`

export class RunContainers {
  readonly #context: RecoveryContext
  readonly #plan: JobPlan
  /** The last run that is known to have run since the host's boot. */
  #liveRun = ''

  constructor(context: RecoveryContext, plan: JobPlan) {
    this.#context = context
    this.#plan = plan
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
    const { project, request } = this.#plan
    const entries = request.Labels['com.docker.compose.depends_on']?.split(',') ?? []
    const services = entries.flatMap((entry) => /^(.+):service_(started|healthy)/.exec(entry)?.[1] ?? [])
    const containers = await this.#context.engine.containers.list({ label: [`${projectLabel}=${project}`] })
    return containers.every(({ Labels, State, Status }) => {
      const { service = '', isOneOff } = composeIdentity(Labels) ?? {}
      return isOneOff || !services.includes(service) || (State === 'running' && !/starting|unhealthy/.test(Status))
    })
  }

  async create(run: string): Promise<void> {
    const { engine } = this.#context
    const { request, injectedFiles } = structuredClone(this.#plan)
    await this.#requireMounts()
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

  /** Docker would create an empty replacement. */
  async #requireMounts(): Promise<void> {
    const { engine, root } = this.#context
    const table = new MountTable(root)
    const isPerHost = this.#plan.request.Labels['rollcall.data'] === 'per-host'
    for (const { type, source, read_only } of requestedMounts(this.#plan.request)) {
      if (type === 'volume' && source && !(await engine.volumes.find(source)))
        throw new Error(`the volume ${source} is missing`)
      const mustExist = read_only ? source.startsWith(`${projectsDirectory}/`) : !isPerHost && !isNeverData(source)
      if (type !== 'bind' || !mustExist || table.isOnNetwork(table.resolve(source))) continue
      if (!fs.existsSync(pathBelow(root, source))) throw new Error(`${source} is missing`)
    }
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
