/** A period in which this process changes a locked project, together with its files, revisions, backups and standbys. */

import { during } from 'rollcall-core/engine/activities'
import { unfinishedRestore } from 'rollcall-core/model/backups/backup-records'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { projectLabel } from 'rollcall-core/model/labels'
import { unfinishedMove } from 'rollcall-core/model/moves/move-record'
import { namedVolumesOf, serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { emptyProjectRecord } from 'rollcall-core/model/project-record'
import type { Completed } from '../../model/completed-step.ts'
import type { Resources } from '../../resources/resources.ts'
import { requireCurrentHosts } from '../../store/host-records.ts'
import { lockProject, type ProjectLock } from '../../store/project-lock.ts'
import { ProjectBackups } from '../backups/project-backups.ts'
import { cleanUpAfterUp } from '../cleanup/after-up.ts'
import { removeClone, removeUnusedNetwork } from '../clones/clone-removal.ts'
import { ProjectFailover } from '../failover/project-failover.ts'
import { JobContainers } from '../jobs/job-containers.ts'
import { ProjectJobs } from '../jobs/project-jobs.ts'
import { ProjectRevisions } from '../revisions/project-revisions.ts'
import { recoverReplacements } from '../updates/recovery.ts'
import { DeployedFiles } from './deployed-files.ts'
import { LockedProject } from './locked-project.ts'
import { containersOf, observeProject, type ProjectState, refreshProject } from './project-state.ts'
import { RecordedModes } from './recorded-modes.ts'
import { RecordedRetention } from './recorded-retention.ts'
import { unprotectedServices } from './requested-protection.ts'

/** Takes the lock, and records the containers and data that the project has already. */
export async function beginDeployment(
  resources: Resources,
  name: string,
  { resumesMove = false, resumesRestore = false, areImagesRecorded = false } = {},
): Promise<Deployment> {
  await requireFreeName(resources, name)
  const lock =
    name === ''
      ? undefined
      : await during(`Waiting for the lock of project ${name}`, () => lockProject(resources, name))
  let deployment: Deployment | undefined
  try {
    const [saved] = lock
      ? await Promise.all([resources.records.project(name), requireCurrentHosts(resources)])
      : [emptyProjectRecord()]
    if (saved.move && !resumesMove) throw unfinishedMove(name, saved.move)
    if (saved.restore && !resumesRestore) throw unfinishedRestore(name, saved.restore)
    const state = await observeProject(resources, name, structuredClone(saved))
    if (saved.move) return new Deployment(resources, lock, state, saved)
    if (lock && (await recoverReplacements(resources, state))) await refreshProject(resources, state)
    deployment = new Deployment(resources, lock, state, saved)
    await Promise.all([
      deployment.save(),
      adoptVolumes(resources, state),
      areImagesRecorded || resources.images.versions.recordProject(name),
    ])
    return deployment
  } catch (error) {
    await (deployment ?? lock)?.release()
    throw error
  }
}

/** What a command knows about its work, beyond what the containers show. */
export interface DeploymentResult {
  /** The project of a successful `up` that has changed something. */
  deployedProject?: ComposeProject | undefined
}

export interface DeploymentOutcome {
  /** Whether the steps for the revision, the backups, the standbys and the schedules have all run. */
  isSetUp: boolean
  /** Whether a service lacks the backups, the standby or the schedule that it asks for. */
  lacksProtection: boolean
  /** The services that may lack their backups or their standby, unless a warning has said so. */
  unprotectedServices: string[]
}

/** Each feature uses only the features above it. */
export class Deployment extends LockedProject {
  readonly files: DeployedFiles
  readonly revisions: ProjectRevisions
  readonly failover: ProjectFailover
  readonly backups: ProjectBackups
  readonly jobContainers: JobContainers
  readonly jobs: ProjectJobs
  readonly modes: RecordedModes
  readonly retention: RecordedRetention
  /** The services of which a client has stopped a container. */
  readonly stoppedServices = new Set<string>()
  readonly #resources: Resources

  constructor(resources: Resources, lock: ProjectLock | undefined, state: ProjectState, saved: ProjectRecord) {
    super(resources, lock, state, saved)
    this.#resources = resources
    this.files = new DeployedFiles(resources, this, (service) => {
      this.revisions.noteChangedFiles(service)
      return this.failover.suspend(service)
    })
    this.revisions = new ProjectRevisions(resources, this, lock?.session)
    this.failover = new ProjectFailover(resources, this)
    this.backups = new ProjectBackups(resources, this)
    this.jobContainers = new JobContainers(resources, this)
    this.jobs = new ProjectJobs(resources, this, this.jobContainers)
    this.modes = new RecordedModes(resources, this)
    this.retention = new RecordedRetention(this)
  }

  /** Finishes the deployment, and releases the lock. Never fails. */
  async end(): Promise<DeploymentOutcome> {
    if (this.state.name === '') return { isSetUp: true, lacksProtection: false, unprotectedServices: [] }
    const outcome = await this.finish({})
    await this.release()
    return outcome
  }

  /** Records the result, protects the project, and removes the copies that no container needs any more. Keeps the lock. Never fails. */
  async finish(result: DeploymentResult): Promise<DeploymentOutcome> {
    const containers = containersOf(this.state)
    const warn = (error: unknown): undefined => void this.warn(messageOf(error))
    if (this.state.record.clone?.isIsolated) {
      await this.#finishClone().catch(warn)
      return { isSetUp: true, lacksProtection: false, unprotectedServices: [] }
    }
    const setUp = await this.#setUp().catch(warn)
    if (setUp) await this.#cleanUp(setUp.observation, result).catch(warn)

    const isSetUp = setUp !== undefined
    const hasWarned = [this.backups, this.failover, this.jobs].some(({ failures }) => failures.length > 0)
    const unprotected = hasWarned
      ? []
      : unprotectedServices(this.state, containers, isSetUp, setUp?.awaitsHosts ?? false)
    return { isSetUp, lacksProtection: hasWarned || unprotected.length > 0, unprotectedServices: unprotected }
  }

  async #finishClone(): Promise<void> {
    await this.#step('update the record', () => this.observe())
    const { clone, containers } = this.state.record
    if (clone?.at === undefined && containers.length === 0)
      await this.#step('delete the remains', () => removeClone(this.#resources, this))
  }

  async #setUp(): Promise<{ observation: Completed<'observation'>; awaitsHosts: boolean }> {
    const observation = await this.#step('update the record', () => this.observe())
    await this.#step('update the containers of the jobs', () => this.jobContainers.conclude(this.#recordStops()))
    const revision = await this.#step('store a revision', () => this.revisions.conclude(observation))
    const standbys = await this.#step('choose the standbys', () => this.failover.choose(revision))
    const backups = await this.#step('set up the backups', () =>
      during('Updating the backup schedules', () => this.backups.conclude(standbys)),
    )
    await this.#step('set up the standbys', () =>
      during('Updating the standbys', () => this.failover.conclude(backups)),
    )
    await this.#step('schedule the jobs', () => during('Updating the scheduled jobs', () => this.jobs.conclude()))
    this.retention.conclude()
    return { observation, awaitsHosts: standbys.awaitsHosts }
  }

  async #cleanUp(observation: Completed<'observation'>, { deployedProject }: DeploymentResult): Promise<void> {
    await this.#step('clean up the files', () => this.#cleanUpFiles(observation))
    await this.#step('update the record', () => this.save())
    if (deployedProject === undefined) return
    await this.#step('remove the isolated network', () => removeUnusedNetwork(this.#resources, this))
    await cleanUpAfterUp(this.#resources, this, deployedProject)
  }

  async #cleanUpFiles(observation: Completed<'observation'>): Promise<void> {
    const reachable = await this.#resources.hosts.reachable()
    const observed = reachable.filter(({ name }) => !this.state.unobservedHosts.includes(name))
    await Promise.all(
      observed.flatMap((host) => [this.adoptions.leaveMarker(host), this.files.removeUnused(host, observation)]),
    )
  }

  /** @throws Error that names the step */
  async #step<T>(purpose: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work()
    } catch (cause) {
      throw new Error(`cannot ${purpose} of project ${this.state.name}: ${messageOf(cause)}`, { cause })
    }
  }

  /** Compose also stops the containers that it replaces, and their dependents. @returns the services that a user has stopped */
  #recordStops(): string[] {
    const stopped = [...(this.history.hasAttempts ? [] : this.stoppedServices)].filter((service) => {
      const own = containersOf(this.state, service)
      return own.length > 0 && own.every(({ container }) => container.State !== 'running')
    })
    for (const service of stopped) serviceRecordIn(this.state.record, service).isStopped = true
    return stopped
  }
}

async function requireFreeName({ hosts, inventory }: Resources, name: string): Promise<void> {
  const reachable = await hosts.reachable()
  const isTaken = await Promise.all(
    reachable.map((host) => inventory.isOwn(host, { Labels: { [projectLabel]: name } })),
  )
  const host = reachable[isTaken.indexOf(true)]
  if (host)
    throw new Refusal(`Rollcall itself runs as project ${name} on ${host.name}. Choose another project name with -p.`)
}

async function adoptVolumes({ hosts, records, volumes }: Resources, state: ProjectState): Promise<void> {
  const mounted = state.containers.flatMap(({ host, container }) =>
    namedVolumesOf(container).map((name) => ({ host, name })),
  )
  if (mounted.length === 0) return
  const recorded = await records.volumes('consistent')
  for (const { host, name } of mounted) {
    if (recorded.get(name)?.hosts[host] === 'created') continue
    const volume = await hosts.all.find((each) => each.name === host)?.engine.volumes.find(name)
    if (volume !== undefined) await volumes.adopt(host, volume)
  }
}
