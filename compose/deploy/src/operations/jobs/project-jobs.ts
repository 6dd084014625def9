/** What one deployment does with its project's scheduled jobs. No run starts while the project is locked, and the end of the deployment gives the hosts their plans. */
import { randomBytes } from 'node:crypto'
import type { Millis } from 'registry/model'
import type { JobState } from 'registry/scheduled-jobs'
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { type JobPlan, jobPlaceholderOf } from 'rollcall-core/model/jobs/job-plan'
import { Schedule } from 'rollcall-core/model/jobs/schedule'
import { union } from 'rollcall-core/model/lists'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { KeptMount } from 'rollcall-core/model/revision'
import { notesIn } from 'rollcall-core/model/service-notes'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { changeJob, readJob } from 'rollcall-core/store/job-records'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { hasRecoveryProcess, planHashOf } from '../backups/host-processes.ts'
import { containersOf } from '../projects/project-state.ts'
import { modelOf } from '../relocation/container-model.ts'
import { inspectProject, type Original } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'
import { currentInput } from '../relocation/suitability.ts'
import { fingerprintOf, keepImages, namesById } from '../revisions/capture.ts'
import type { ProjectWithRevisions } from '../revisions/project-revisions.ts'
import type { JobContainers } from './job-containers.ts'
import { type JobSource, jobHostsOf, prepareJobHost, scheduleOf, unableJobHost } from './job-plans.ts'

export class ProjectJobs {
  readonly failures: string[] = []
  /** Repairs the plans that a host has lost. */
  replacesPlans = false
  /** Set by a command that stops the whole project. */
  warnsOfActiveJobs = false
  readonly #resources: Resources
  readonly #deployment: ProjectWithRevisions
  readonly #containers: JobContainers

  constructor(resources: Resources, deployment: ProjectWithRevisions, containers: JobContainers) {
    this.#containers = containers
    this.#resources = resources
    this.#deployment = deployment
  }

  /** Call after the standbys have their plans. Never fails. */
  async conclude(): Promise<void> {
    const { state } = this.#deployment
    if (state.record.move || state.record.restore) return
    const scheduled = containersOf(state).flatMap(({ container }) =>
      isJobTemplate(container.Labels) ? serviceOf(container) : [],
    )
    let originals: Original[] | undefined
    for (const service of union(scheduled, Object.keys(state.record.scheduledJobs ?? {})))
      try {
        originals ??= await inspectProject(this.#resources, state)
        if (scheduled.includes(service)) await this.#arrange(service, originals)
        else if (await this.#hasEnded(service)) await this.#withdraw(service)
        else await this.#followStops(service)
        this.#report(service)
      } catch (error) {
        this.#fail(`cannot update the schedule of ${service}: ${messageOf(error)}`)
      }
    if (Object.keys(state.record.scheduledJobs ?? {}).length === 0) delete state.record.scheduledJobs
  }

  async #arrange(service: string, originals: readonly Original[]): Promise<void> {
    const deployment = this.#deployment
    const { state } = deployment
    const template = originals.find(
      ({ identity, summary }) => identity.service === service && isJobTemplate(summary.Labels),
    ) as Original
    const job = await this.#followStops(service)
    const { hasChanged, isStopped = false } = state.record.services[service] ?? {}
    const entry = (await readRevisions(this.#resources.registry, state.name)).revisions.at(-1)?.services[service]
    const isUndeployed =
      hasChanged &&
      (entry?.fingerprint !== fingerprintOf(containersOf(state, service)) ||
        (await this.#containers.hasOtherSecrets(service)))
    // A job that has moved must not run on its previous host.
    const mayKeepPlans = job?.hosts.includes(template.host.name) ?? true
    const keepPlans = (): void =>
      deployment.warn(
        `the job ${service} ${job ? 'keeps its previous version' : 'has no schedule'} until "up" succeeds.`,
      )
    if (isUndeployed && mayKeepPlans) return keepPlans()
    const names = await jobHostsOf(deployment, await currentInput(deployment, modelOf(state, originals)), template)
    const hosts = this.#observed(names)
    const unit = unitsWith(state.record, service)[0]?.[0]
    const hash = planHashOf([entry?.hash, template.summary.Id, unit, names.toSorted(), isStopped])
    const isCurrent =
      hash === state.record.scheduledJobs?.[service]?.hash &&
      job?.missing === undefined &&
      hosts.every((host) => job?.hosts.includes(host.name) && this.#isPrepared(host, service))
    if (isCurrent && !this.replacesPlans) return this.#release(service, job)
    for (const name of names.filter((each) => state.unobservedHosts.includes(each)))
      deployment.warn(
        `${name} is unreachable, and cannot run the job ${service}. When ${name} is back, run "docker rollcall protect ${state.name}".`,
      )
    const source = await this.#sourceOf(template, originals)
    if (lacksSecrets(source) && !isStopped && mayKeepPlans) return keepPlans()
    const former = state.record.scheduledJobs?.[service]?.hosts
    const assignment = {
      hosts: union(
        former,
        hosts.map(({ name }) => name),
      ),
      hash: '',
      mounts: source.specification.projectMounts,
    }
    // `down` must find the plans, even if this process dies.
    state.record.scheduledJobs = { ...state.record.scheduledJobs, [service]: assignment }
    await deployment.save()
    const updated = await this.#replacePlans(source, hosts, unit, isStopped)
    assignment.hash = hash
    await this.#release(service, updated)
  }

  /** Without its placeholder, a host may have lost the images and networks. */
  #isPrepared(host: Host, service: string): boolean {
    const { state } = this.#deployment
    const name = `/${jobPlaceholderOf({ project: state.name, service })}`
    const hasPlaceholder = state.otherContainers.some(
      (each) => each.host === host && each.value.Names.includes(name) && each.value.State === 'running',
    )
    return hasPlaceholder && hasRecoveryProcess(state, host)
  }

  /** Pauses or resumes the schedule, whichever plans the hosts have. Only a start resumes a schedule. */
  async #followStops(service: string): Promise<JobState | undefined> {
    const { isStopped = false } = this.#deployment.state.record.services[service] ?? {}
    const job = await this.#change(service, (former) =>
      former && isStopped && !former.isPaused ? { ...former, isPaused: true } : former,
    )
    if (!job?.isPaused) return job
    if (isStopped || !this.#containers.isStarted(service)) {
      serviceRecordIn(this.#deployment.state.record, service).isStopped = true
      return job
    }
    const now = await this.#timeOf(this.#observed(job.hosts))
    return this.#change(
      service,
      (former) => former && { ...former, ...withPlan(former, { ...former, id: former.plan }, now), isPaused: false },
    )
  }

  /** The hosts follow their own clocks. With the median, one wrong clock neither delays the first run nor starts a run now. */
  async #timeOf(hosts: readonly Host[]): Promise<Millis> {
    const clocks = await Promise.all(hosts.map((host) => this.#deployment.recovery.call(host, 'now')))
    // This machine's clock only breaks a tie.
    if (clocks.length % 2 === 0) clocks.push(Date.now())
    return clocks.sort((a, b) => a - b)[Math.floor(clocks.length / 2)] as Millis
  }

  #report(service: string): void {
    const { record } = this.#deployment.state
    if (record.scheduledJobs?.[service] === undefined || this.#containers.isRemoved(service)) return
    const fault = this.#containers.faults.get(service)
    if (record.services[service]?.isStopped) return
    if (fault) this.#fail(`cannot update the job ${service}: ${fault.replace(/\.$/, '')}.`)
    if (this.warnsOfActiveJobs)
      this.#deployment.warn(
        `the job ${service} keeps its schedule, because Compose has left the service out. To pause the job, run "docker rollcall compose stop ${service}".`,
      )
  }

  async #sourceOf(template: Original, originals: readonly Original[]): Promise<JobSource> {
    const mounts: KeptMount[] = []
    await keepImages([template])
    for (const mount of template.projectMounts.filter(({ isData }) => !isData))
      mounts.push(await this.#deployment.revisionFiles.keepMount(template.host, mount))
    return { template, mounts, specification: await specificationOf(template, namesById(originals)) }
  }

  async #replacePlans(
    source: JobSource,
    hosts: readonly Host[],
    unit: string | undefined,
    isPaused: boolean,
  ): Promise<JobState | undefined> {
    const deployment = this.#deployment
    const { recovery } = deployment
    const { template, specification } = source
    const { project, service } = template.identity
    const plan = { id: randomBytes(8).toString('hex'), project, service, unit, ...scheduleOf(template) }
    const secrets = { injectedFiles: specification.injectedFiles, lacksSecrets: isPaused && lacksSecrets(source) }
    const prepared: Host[] = []
    for (const host of hosts)
      try {
        if (!(await recovery.capable()).includes(host)) throw new Refusal(unableJobHost(service, host.name))
        const request = await prepareJobHost(this.#resources, deployment, source, host)
        await recovery.call(host, 'applyJob', { ...plan, ...secrets, request })
        prepared.push(host)
      } catch (error) {
        const message = `${host.name} cannot run the job ${service}: ${messageOf(error)}`
        if (host === template.host || unit) this.#fail(message)
        else deployment.warn(message)
      }
    const now = await this.#timeOf(prepared)
    const changes = { hosts: prepared.map(({ name }) => name), isPaused, missing: undefined }
    await deployment.confirmLock()
    return this.#change(service, (former) => ({ ...withPlan(former, plan, now), ...changes }))
  }

  /** For a job without a container. A job outlasts a prune, an unreachable or abandoned host, and a takeover. */
  async #hasEnded(service: string): Promise<boolean> {
    const { state } = this.#deployment
    if (containersOf(state, service).length > 0) return true
    if (state.record.containers.some((each) => serviceOf(each) === service)) return false
    if (this.#containers.isRemoved(service)) return true
    const { registry } = this.#resources
    const { state: job } = await inRegistry(() => readJob(registry, { project: state.name, service }))
    return !job || (await readRevisions(registry, state.name)).revisions.at(-1)?.services[service] === undefined
  }

  async #withdraw(service: string): Promise<void> {
    const { containers } = this.#deployment.state.record
    await this.#change(service, (former) => {
      if (former && containers.length > 0)
        this.#deployment.warn(
          `the schedule of ${service} has ended, because the service has no container with a schedule. If that is a mistake, check the label rollcall.schedule, and run "up" again.`,
        )
      return undefined
    })
    await this.#release(service, undefined)
  }

  /** Removes the plans from the other hosts. A host keeps its plan to finish a run. */
  async #release(service: string, job: JobState | undefined): Promise<void> {
    const { state, recovery } = this.#deployment
    const { name: project, record, unobservedHosts } = state
    const assignment = record.scheduledJobs?.[service]
    if (assignment === undefined) return
    const kept = union(
      job?.hosts,
      unobservedHosts,
      job?.runs.flatMap(({ host, result }) => (result === 'running' ? host : [])),
    )
    for (const host of await recovery.capable())
      if (assignment.hosts.includes(host.name) && !kept.includes(host.name))
        await recovery.call(host, 'removeJob', { project, service })
    assignment.hosts = assignment.hosts.filter((name) => kept.includes(name))
    if (job === undefined && assignment.hosts.length === 0) delete record.scheduledJobs?.[service]
  }

  #change(service: string, change: Parameters<typeof changeJob>[2]): Promise<JobState | undefined> {
    return changeJob(this.#resources.registry, { project: this.#deployment.state.name, service }, change)
  }

  /** In the order of the names. */
  #observed(names: readonly string[]): Host[] {
    const { unobservedHosts } = this.#deployment.state
    return names.flatMap((name) =>
      this.#resources.hosts.all.filter((host) => host.name === name && !unobservedHosts.includes(name)),
    )
  }

  #fail(message: string): void {
    this.failures.push(message)
    this.#deployment.warn(message)
  }
}

/** Newer releases of Compose write the secrets only when they start the container. */
const lacksSecrets = ({ template, specification }: JobSource): boolean =>
  specification.injectedFiles.length < (notesIn(template.summary.Labels)?.injectedPaths?.length ?? 0)

/** A time that has passed during the deployment stays due, unless the schedule is new or was paused. */
function withPlan(
  former: JobState | undefined,
  { id, schedule, timezone }: Pick<JobPlan, 'id' | 'schedule' | 'timezone'>,
  now: Millis,
): Omit<JobState, 'hosts' | 'isPaused'> {
  if (former?.schedule === schedule && former.timezone === timezone && !former.isPaused) return { ...former, plan: id }
  const { usedTimes = [], runs = [], requestedRun = '' } = former ?? {}
  const nextAt = new Schedule(schedule, timezone).next(now, usedTimes)
  return { plan: id, schedule, timezone, since: now, nextAt, usedTimes, runs, requestedRun }
}
