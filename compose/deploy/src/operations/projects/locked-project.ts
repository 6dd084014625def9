/**
 * A project whose lock this process holds. Placement is recorded before a container is created, so the next command continues in the same
 * places if this process dies. Knows nothing of files, revisions, backups and failover.
 */
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { dataPathsOf } from 'rollcall-core/model/observed-record'
import type { ServicePlacement } from 'rollcall-core/model/placement/placement-shapes'
import type { DataItem } from 'rollcall-core/model/placement/project-data'
import { abandonAdvice } from 'rollcall-core/model/placement/wording'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Completed } from '../../model/completed-step.ts'
import { dataSettingsOf } from '../../model/data-settings.ts'
import { unsupportedKeys } from '../../model/placement/unsupported.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { RevisionFiles } from '../../resources/revisions/revision-files.ts'
import type { ProjectLock } from '../../store/project-lock.ts'
import { Adoptions } from './adoptions.ts'
import { History } from './history.ts'
import { ProjectClaims } from './project-claims.ts'
import { type ProjectModel, ProjectPlanner } from './project-planner.ts'
import { type ProjectState, refreshProject } from './project-state.ts'

/** What reading the backups and the revisions of a project needs. */
export type ProjectReader = Pick<LockedProject, 'state' | 'recovery' | 'revisionFiles' | 'warn'>

export class LockedProject {
  readonly state: ProjectState
  readonly planner: ProjectPlanner
  readonly history: History
  readonly adoptions: Adoptions
  readonly claims: ProjectClaims
  /** Like `recovery`, keeps one helper container on each host that it uses. */
  readonly revisionFiles: RevisionFiles
  readonly recovery: RecoveryHosts
  /** The warnings that the next `up` would repeat. */
  readonly lastingWarnings = new Set<string>()
  readonly #resources: Resources
  readonly #lock: ProjectLock | undefined
  readonly #queues = new SerialQueues()
  readonly #shownWarnings = new Set<string>()
  #closeFileHelpers: (() => Promise<void>) | undefined
  #savedRecord: string

  /** @param lock undefined for containers that belong to no project */
  constructor(resources: Resources, lock: ProjectLock | undefined, state: ProjectState, saved: ProjectRecord) {
    this.#resources = resources
    this.#lock = lock
    this.state = state
    this.planner = new ProjectPlanner(resources, state)
    this.history = new History(resources, state)
    this.adoptions = new Adoptions(resources, state)
    this.claims = new ProjectClaims(resources, state, lock?.session)
    this.revisionFiles = new RevisionFiles(resources, state.name, (host) =>
      resources.openDisk(host, `rollcall-revisions-${state.name}`),
    )
    this.recovery = new RecoveryHosts(resources, state.name)
    this.#closeFileHelpers = lock && resources.files.helpers.keep(state.name)
    // The record may include takeovers that the registry's copy lacks.
    this.#savedRecord = saved.failovers ? '' : JSON.stringify(saved)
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

  /**
   * Places the whole project.
   * @param declared the project as its file has it, if `model` has the mounts of a request
   * @throws Refusal if one of `services` is unsupported, has a conflict or needs an unreachable host
   */
  place(
    model: ProjectModel,
    services: readonly string[],
    declared: ProjectModel = model,
  ): Promise<Record<string, ServicePlacement>> {
    return this.#queues.run('placement', async () => {
      const selected = Object.entries(model.project.services).filter(([name]) => services.includes(name))
      const unsupported = unsupportedKeys({ ...model.project, services: Object.fromEntries(selected) })
      unsupported.push(...dataSettingsOf(declared.project, declared.directory).faults)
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

  /** Warns of a condition that follows from the project, and that another `up` would not change. */
  warnEachTime(warning: string): void {
    this.lastingWarnings.add(warning)
    this.warn(warning)
  }

  /** Reads the containers again and records them. */
  async observe(): Promise<Completed<'observation'>> {
    await this.#queues.run('observation', () => refreshProject(this.#resources, this.state))
    await this.save()
    return { step: 'observation' }
  }

  /** Releases the lock without recording a result. Never fails. @param lastWork must end under the lock */
  async release(lastWork?: Promise<void>): Promise<void> {
    const fileHelpers = this.#closeFileHelpers?.()
    this.#closeFileHelpers = undefined
    await Promise.allSettled([
      lastWork,
      fileHelpers,
      this.history.save(),
      this.revisionFiles.close(),
      this.recovery.close(),
    ])
    await this.#lock?.release()
  }
}
