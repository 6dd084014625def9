/**
 * A period in which this process holds a project's lock and changes the project. Placement is recorded before a container is created, so
 * the next command continues in the same places if this process dies.
 */

import type { Host } from '../../engine/hosts.ts'
import { unfinishedRestore } from '../../model/backups/backup-records.ts'
import type { ContainerSummary } from '../../model/docker-shapes.ts'
import { messageOf, Refusal } from '../../model/errors.ts'
import { unitsWith } from '../../model/failover/failover-records.ts'
import { composeIdentity, projectLabel } from '../../model/labels.ts'
import { unfinishedMove } from '../../model/moves/move-record.ts'
import { dataPathsOf, namedVolumesOf, serviceRecordIn, union } from '../../model/observed-record.ts'
import type { ServicePlacement } from '../../model/placement/placement.ts'
import type { DataItem } from '../../model/placement/project-data.ts'
import { unsupportedKeys } from '../../model/placement/unsupported.ts'
import { abandonAdvice } from '../../model/placement/wording.ts'
import type { ProjectRecord } from '../../model/project-record.ts'
import { emptyProjectRecord } from '../../model/project-record.ts'
import { SerialQueues } from '../../model/serial-queues.ts'
import type { Resources } from '../../resources/resources.ts'
import { requireCurrentHosts } from '../../store/host-records.ts'
import { lockProject, type ProjectLock } from '../../store/project-lock.ts'
import { ProjectBackups } from '../backups/project-backups.ts'
import { ProjectFailover } from '../failover/project-failover.ts'
import { ProjectRevisions } from '../revisions/project-revisions.ts'
import { recoverReplacements } from '../updates/recovery.ts'
import { Adoptions } from './adoptions.ts'
import { DeployedFiles } from './deployed-files.ts'
import { History } from './history.ts'
import { type ProjectModel, ProjectPlanner } from './project-planner.ts'
import { containersOf, observeProject, type ProjectState, refreshProject } from './project-state.ts'
import { unprotectedServices } from './requested-protection.ts'

export class Deployment {
  readonly state: ProjectState
  readonly planner: ProjectPlanner
  readonly history: History
  readonly files: DeployedFiles
  readonly adoptions: Adoptions
  readonly revisions: ProjectRevisions
  readonly backups: ProjectBackups
  readonly failover: ProjectFailover
  /** The services of which a client has stopped a container. */
  readonly stoppedServices = new Set<string>()
  /** After `end`: the services that may lack their backups or their standby, unless a warning has said so. */
  unprotectedServices: string[] = []
  readonly #resources: Resources
  readonly #lock: ProjectLock | undefined
  readonly #queues = new SerialQueues()
  readonly #shownWarnings = new Set<string>()
  #savedRecord: string

  private constructor(resources: Resources, lock: ProjectLock | undefined, state: ProjectState, saved: ProjectRecord) {
    this.#resources = resources
    this.#lock = lock
    this.state = state
    this.planner = new ProjectPlanner(resources, state)
    this.history = new History(resources, state)
    this.files = new DeployedFiles(resources, this)
    this.adoptions = new Adoptions(resources, state)
    this.revisions = new ProjectRevisions(resources, this, lock?.session)
    this.backups = new ProjectBackups(resources, this)
    this.failover = new ProjectFailover(resources, this)
    // The record may include takeovers that the registry's copy lacks.
    this.#savedRecord = saved.failovers ? '' : JSON.stringify(saved)
  }

  /** Takes the lock, and records the containers and data that the project has already. */
  static async begin(
    resources: Resources,
    name: string,
    { resumesMove = false, resumesRestore = false } = {},
  ): Promise<Deployment> {
    for (const host of await resources.hosts.reachable()) {
      if (await resources.inventory.isOwn(host, { Labels: { [projectLabel]: name } })) {
        throw new Refusal(
          `Rollcall itself runs as project ${name} on ${host.name}. Choose another project name with -p.`,
        )
      }
    }
    const lock = name === '' ? undefined : await lockProject(resources, name)
    try {
      if (lock) await requireCurrentHosts(resources)
      const saved = lock ? await resources.records.project(name) : emptyProjectRecord()
      if (saved.move && !resumesMove) throw unfinishedMove(name, saved.move)
      if (saved.restore && !resumesRestore) throw unfinishedRestore(name, saved.restore)
      const state = await observeProject(resources, name, structuredClone(saved))
      if (saved.move) return new Deployment(resources, lock, state, saved)
      if (lock && (await recoverReplacements(resources, state))) await refreshProject(resources, state)
      const deployment = new Deployment(resources, lock, state, saved)
      await Promise.all([deployment.save(), deployment.#adoptVolumes(), resources.images.versions.recordProject(name)])
      return deployment
    } catch (error) {
      await lock?.release()
      throw error
    }
  }

  async confirmLock(): Promise<void> {
    await this.#lock?.confirm()
  }

  /** Writes the record if it has changed. */
  save(): Promise<void> {
    return this.#queues.run('record', async () => {
      const text = JSON.stringify(this.state.record)
      if (this.#lock === undefined || text === this.#savedRecord) return
      await this.#resources.records.saveProject(this.state.name, this.state.record, this.#lock.session)
      this.#savedRecord = text
    })
  }

  /**
   * @param services the services to change; undefined for all
   * @param advice replaces the last sentence of the message
   * @throws Refusal if a container or data of the services is on an unreachable host
   */
  async requireHostsOf(services: readonly string[] | undefined, advice?: string): Promise<void> {
    const { hosts, records } = this.#resources
    if (hosts.all.every((host) => hosts.failureOf(host) === undefined)) return
    const { record } = this.state
    const volumes = await records.volumes('stale')
    for (const [name, service] of Object.entries(record.services)) {
      if (services !== undefined && !services.includes(name)) continue
      const containers = record.containers.filter(({ Labels }) => composeIdentity(Labels)?.service === name)
      const used = union(
        containers.map(({ host }) => host),
        unitsWith(record, name).map(([, { owner }]) => owner),
        ...Object.values(service.paths),
        ...service.volumes.map((volume) => Object.keys(volumes.get(volume)?.hosts ?? {})),
      )
      for (const host of used) if (hosts.all.some((each) => each.name === host)) this.reachableHost(host, name, advice)
    }
  }

  /** @param services undefined for all. @throws Refusal if a container of the services may belong to a separate installation */
  requireUnambiguous(services: readonly string[] | undefined): void {
    const conflicts = this.planner
      .ambiguities()
      .filter((each) => each.services.some((name) => services?.includes(name) ?? true))
    if (conflicts.length > 0) throw new Refusal(conflicts.map(({ message }) => message).join('\n'))
  }

  /** @throws Refusal that names the service */
  reachableHost(name: string, service: string, advice?: string): Host {
    const { hosts } = this.#resources
    const host = hosts.all.find((each) => each.name === name)
    const failure = host === undefined ? `${name} is not in the cluster` : hosts.failureOf(host)?.message
    if (host !== undefined && failure === undefined) {
      if (!this.state.unobservedHosts.includes(name)) return host
      throw new Refusal(
        `cannot change service ${service} on ${name}, which was unreachable a moment ago. Run the command again.`,
      )
    }
    const next = advice ?? `Try again when ${name} is back, or name only other services and add --no-deps.`
    throw new Refusal(
      `cannot change service ${service} on ${name}: ${failure?.replace(/\.$/, '')}. ${next} ${abandonAdvice(name)}`,
    )
  }

  /** Places the whole project. @throws Refusal if one of `services` is unsupported, has a conflict or needs an unreachable host */
  place(model: ProjectModel, services: readonly string[]): Promise<Record<string, ServicePlacement>> {
    return this.#queues.run('placement', async () => {
      const selected = Object.entries(model.project.services).filter(([name]) => services.includes(name))
      const unsupported = unsupportedKeys({ ...model.project, services: Object.fromEntries(selected) })
      if (unsupported.length > 0) throw new Refusal(unsupported.join('\n'))
      const placement = await this.planner.place(model)
      const conflicts = placement.conflicts.filter((conflict) =>
        conflict.services.some((name) => services.includes(name)),
      )
      if (conflicts.length > 0) throw new Refusal(conflicts.map(({ message }) => message).join('\n'))
      for (const name of services) {
        for (const host of Object.values(placement.services[name]?.replicas ?? {})) this.reachableHost(host, name)
      }
      for (const warning of placement.warnings) this.warn(warning)
      return placement.services
    })
  }

  /** Docker replaces a missing directory with an empty directory when a container starts. @throws Refusal if recorded data has vanished */
  requireDataOf(isWanted: (container: ContainerSummary) => boolean): Promise<void> {
    return this.#queues.run('placement', async () => {
      const { containers, record } = this.state
      const items = containers.flatMap(({ host, container }) => {
        const { service = '', directory = '' } = composeIdentity(container.Labels) ?? {}
        return (isWanted(container) ? dataPathsOf(container, directory) : [])
          .filter((key) => record.services[service]?.paths[key]?.includes(host))
          .map((key): DataItem => {
            const [kind, name = ''] = key.split(/:(.*)/s)
            return { key, kind: kind as DataItem['kind'], name, services: [service] }
          })
      })
      // Only the search for data without a record needs the directory.
      const faults = (await this.planner.locate(items, '')).flatMap(({ fault }) => fault ?? [])
      if (faults.length > 0) throw new Refusal(union(faults).join('\n'))
    })
  }

  warn(warning: string): void {
    if (!this.#shownWarnings.has(warning)) this.#resources.log(`Warning: ${warning}`)
    this.#shownWarnings.add(warning)
  }

  /** Reads the containers again and records them. */
  async observe(): Promise<void> {
    await this.#queues.run('observation', () => refreshProject(this.#resources, this.state))
    await this.save()
  }

  /** Records the result, removes the copies that no container needs any more, and releases the lock. Never fails. */
  async end(): Promise<void> {
    if (this.#lock === undefined) return
    const containers = containersOf(this.state)
    let isSetUp = false
    try {
      await this.observe()
      this.#recordStops()
      await this.revisions.conclude(this.history.hasFailed())
      await this.failover.choose()
      await this.backups.conclude()
      await this.failover.conclude()
      isSetUp = true
      const observed = (await this.#resources.hosts.reachable()).filter(
        ({ name }) => !this.state.unobservedHosts.includes(name),
      )
      await Promise.all(observed.flatMap((host) => [this.adoptions.leaveMarker(host), this.files.removeUnused(host)]))
      await this.save()
    } catch (error) {
      this.warn(`cannot update the record of project ${this.state.name}: ${messageOf(error)}`)
    }
    if (!this.lacksProtection)
      this.unprotectedServices = unprotectedServices(this.state, containers, isSetUp, this.failover.awaitsHosts)
    await this.release()
  }

  /** Ends a deployment that has changed no container. Never fails. */
  async release(): Promise<void> {
    await Promise.all([this.history.save(), this.revisions.close(), this.backups.recovery.close()])
    await this.#lock?.release()
  }

  /** Whether a service lacks the backups or the standby that it asks for. Call after `end`. */
  get lacksProtection(): boolean {
    return this.backups.failures.length + this.failover.failures.length + this.unprotectedServices.length > 0
  }

  /** Compose also stops the containers that it replaces, and their dependents. */
  #recordStops(): void {
    for (const service of this.history.hasAttempts ? [] : this.stoppedServices) {
      const own = containersOf(this.state, service)
      if (own.length > 0 && own.every(({ container }) => container.State !== 'running'))
        serviceRecordIn(this.state.record, service).isStopped = true
    }
  }

  async #adoptVolumes(): Promise<void> {
    const { hosts, records, volumes } = this.#resources
    const mounted = this.state.containers.flatMap(({ host, container }) =>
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
}
