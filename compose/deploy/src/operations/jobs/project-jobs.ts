/** What one deployment does with its project's scheduled jobs. No run starts while the project is locked, and the end of the deployment gives the hosts their plans. */
import { randomBytes } from 'node:crypto'
import type { Millis } from 'registry/model'
import type { JobState } from 'registry/scheduled-jobs'
import type { Host } from '../../engine/hosts.ts'
import { messageOf, Refusal } from '../../model/errors.ts'
import { unitsWith } from '../../model/failover/failover-records.ts'
import { hasSchedule, isJobTemplate, runLabel } from '../../model/jobs/job-labels.ts'
import type { JobPlan } from '../../model/jobs/job-plan.ts'
import { Schedule } from '../../model/jobs/schedule.ts'
import { union } from '../../model/lists.ts'
import type { ComposeProject } from '../../model/placement/compose-project.ts'
import type { KeptMount } from '../../model/revision.ts'
import type { Resources } from '../../resources/resources.ts'
import { changeJob } from '../../store/job-records.ts'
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
import { type JobSource, jobHostsOf, prepareJobHost, scheduleOf, unableJobHost } from './job-plans.ts'

export class ProjectJobs {
  readonly failures: string[] = []
  /** Repairs the plans, images and networks that a host has lost. */
  replacesPlans = false
  readonly #resources: Resources
  readonly #deployment: ProjectWithRevisions

  constructor(resources: Resources, deployment: ProjectWithRevisions) {
    this.#resources = resources
    this.#deployment = deployment
  }

  /** Compose leaves one-off containers running. @param removes frees the networks and volumes at once, and loses the output */
  async stopRuns(services: readonly string[], removes: boolean): Promise<void> {
    for (const { host, container } of this.#deployment.state.containers) {
      if (!(runLabel in container.Labels) || !services.includes(serviceOf(container))) continue
      const { containers } = this.#deployment.reachableHost(host, serviceOf(container)).engine
      if (removes) await containers.stopAndDiscard(container.Id)
      else await containers.stop(container.Id).catch((error) => error.status === 404 || Promise.reject(error))
    }
  }

  /** A service for `compose run` often has a profile, which keeps `up` from creating its container. */
  warnOfInactiveProfiles({ services }: ComposeProject): void {
    const { state } = this.#deployment
    for (const [name, { labels, profiles: [profile] = [] }] of Object.entries(services)) {
      const isDeployed = state.record.scheduledJobs?.[name] !== undefined || containersOf(state, name).length > 0
      if (profile !== undefined && hasSchedule(labels) && !isDeployed)
        this.#deployment.warnEachTime(
          `the job ${name} is in the profile ${profile}, and is not deployed. To schedule the job, remove the profile, or run "docker rollcall compose up -d ${name}".`,
        )
    }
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
        await (scheduled.includes(service) ? this.#arrange(service, originals) : this.#withdraw(service))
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
    const { hasChanged, isStopped = false } = state.record.services[service] ?? {}
    const job = await this.#change(service, (former) => (former && isStopped ? { ...former, isPaused: true } : former))
    const entry = (await readRevisions(this.#resources.registry, state.name)).revisions.at(-1)?.services[service]
    const isUndeployed = hasChanged && entry?.fingerprint !== fingerprintOf(containersOf(state, service))
    // A job that has moved must not run on its previous host.
    if (isUndeployed && (job?.hosts.includes(template.host.name) ?? true))
      return deployment.warn(
        `the job ${service} ${job ? 'keeps its previous version' : 'has no schedule'} until "up" succeeds.`,
      )
    const names = await jobHostsOf(deployment, await currentInput(deployment, modelOf(state, originals)), template)
    const hosts = this.#observed(names)
    const unit = unitsWith(state.record, service)[0]?.[0]
    const hash = planHashOf([entry?.hash, template.summary.Id, unit, names.toSorted(), isStopped])
    const isCurrent =
      hash === state.record.scheduledJobs?.[service]?.hash &&
      hosts.every((host) => job?.hosts.includes(host.name) && hasRecoveryProcess(state, host))
    if (isCurrent && !this.replacesPlans) return this.#release(service, job)
    for (const name of names.filter((each) => state.unobservedHosts.includes(each)))
      deployment.warn(
        `${name} is unreachable, and cannot run the job ${service}. When ${name} is back, run "docker rollcall protect ${state.name}".`,
      )
    const source = await this.#sourceOf(template, originals)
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
    const prepared: string[] = []
    const clocks = [Date.now()]
    for (const host of hosts)
      try {
        if (!(await recovery.knowingJobs()).includes(host)) throw new Refusal(unableJobHost(service, host.name))
        const request = await prepareJobHost(this.#resources, deployment, source, host)
        await recovery.call(host, 'applyJob', { ...plan, request, injectedFiles: specification.injectedFiles })
        clocks.push(await recovery.call(host, 'now'))
        prepared.push(host.name)
      } catch (error) {
        const message = `${host.name} cannot run the job ${service}: ${messageOf(error)}`
        if (host === template.host || unit) this.#fail(message)
        else deployment.warn(message)
      }
    // With the median, one wrong clock neither delays the first run nor starts a run now.
    const now = clocks.sort((a, b) => a - b)[Math.floor(clocks.length / 2)] as Millis
    await deployment.confirmLock()
    return this.#change(service, (former) => ({ ...withPlan(former, plan, now), hosts: prepared, isPaused }))
  }

  async #withdraw(service: string): Promise<void> {
    const { state } = this.#deployment
    const { containers } = state.record
    // The container is on an unreachable host, or a takeover is creating the container.
    const mayExist =
      containers.some((each) => serviceOf(each) === service) || unitsWith(state.record, service).length > 0
    if (mayExist && containersOf(state, service).length === 0) return
    // The usual host was abandoned. The other hosts keep running the job until the container is recreated.
    const isLost = state.record.services[service] && Object.keys(state.record.services[service].replicas).length === 0
    if (isLost && (await readRevisions(this.#resources.registry, state.name)).revisions.at(-1)?.services[service])
      return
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
    for (const host of await recovery.knowingJobs())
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
