/** Prepares `rollback --with-data` before the first change of an `up`: makes a backup if an image changes, and records the hosts' counters. */

import type { Host } from 'rollcall-core/engine/hosts'
import type { UpdateMark } from 'rollcall-core/model/backups/backup-records'
import { messageOf } from 'rollcall-core/model/errors'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import { highestEpochOf } from 'rollcall-core/model/project-record'
import { isJob, keptRevisionsMax, type Revision } from 'rollcall-core/model/revision'
import { imagesOfService } from '../../resources/images/project-images.ts'
import { chooseVersion } from '../../resources/images/version-choice.ts'
import { isSameVersion } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf } from '../projects/project-state.ts'
import { fingerprintOf } from '../revisions/capture.ts'
import { serviceOf } from './backed-up-data.ts'
import { hasRecoveryProcess } from './host-processes.ts'

export class UpdateMarks {
  /** The hosts that this deployment has asked for a backup. */
  readonly copyingHosts: Host[] = []
  readonly #resources: Resources
  readonly #deployment: LockedProject
  #marking: Promise<void> | undefined

  constructor(resources: Resources, deployment: LockedProject) {
    this.#resources = resources
    this.#deployment = deployment
  }

  /** Call when Compose has built and pulled the images. Does nothing unless an image changes. Never fails. */
  async beforeUp(model: ProjectModel): Promise<void> {
    if (this.#deployment.state.record.backups && (await this.#changesImage(model))) await this.beforeChange(undefined)
  }

  /** Only the first call has an effect. Never fails. @param model undefined to make a backup in any case */
  beforeChange(model: ProjectModel | undefined): Promise<void> {
    this.#marking ??= this.#mark(model).catch((error) => this.#warn(messageOf(error)))
    return this.#marking
  }

  /** Call when the revision has been stored. */
  conclude(): void {
    const { state } = this.#deployment
    const isUnfinished = containersOf(state).some(
      ({ container }) => state.record.services[serviceOf(container)]?.hasChanged,
    )
    for (const mark of state.record.updateMarks ?? []) mark.isUnfinished &&= isUnfinished
  }

  async #mark(model: ProjectModel | undefined): Promise<void> {
    const { state, recovery } = this.#deployment
    if (state.record.backups === undefined) return
    const makesBackup = model === undefined || (await this.#changesImage(model))
    const capable = await recovery.capable()
    const positions: UpdateMark['positions'] = {}
    if (makesBackup) this.#resources.log(`Backing up project ${state.name} before the update`)
    const markHost = async (name: string): Promise<number | undefined> => {
      const host = capable.find((each) => each.name === name)
      try {
        if (host === undefined) throw new Error(`${name} is unreachable, or lacks the private network`)
        if (!hasRecoveryProcess(state, host)) throw new Error(`the recovery process of ${name} is not running`)
        if (makesBackup) this.copyingHosts.push(host)
        for (const failure of makesBackup ? await recovery.call(host, 'backUpBeforeUpdate', state.name) : [])
          this.#warn(failure)
      } catch (error) {
        if (makesBackup) this.#warn(messageOf(error))
      }
      return host && recovery.call(host, 'backupCounter', state.name).catch(() => undefined)
    }
    await Promise.all(
      [...Map.groupBy(Object.entries(state.record.backups), ([, { host }]) => host)].map(
        async ([name, assignments]) => {
          const counter = await markHost(name)
          for (const [repository, { epoch }] of assignments) positions[repository] = { epoch, counter }
        },
      ),
    )
    const revision = (await this.#latestRevision())?.number
    const { updateMarks = [] } = state.record
    if (revision === undefined || updateMarks.some((each) => each.revision === revision && each.isUnfinished)) return
    const mark = { revision, at: Date.now(), epoch: highestEpochOf(state.record), positions, isUnfinished: true }
    state.record.updateMarks = [...updateMarks.filter((each) => each.revision < revision), mark].slice(
      -keptRevisionsMax,
    )
    await this.#deployment.save()
  }

  /** A new service counts, because it may be a migration. In doubt, the answer is yes. */
  async #changesImage({ project, services = Object.keys(project.services) }: ProjectModel): Promise<boolean> {
    const { images } = this.#resources
    const { state } = this.#deployment
    const labels = containersOf(state).map(({ container }) => container.Labels)
    const changes = async (service: string): Promise<boolean> => {
      const own = containersOf(state, service)
      if (own.length === 0) return replicaCountOf(project.services[service]) > 0
      // A rollback leaves the newer container of a job.
      const entry = isJob(service, labels) ? (await this.#latestRevision())?.services[service] : undefined
      if (entry && entry.fingerprint !== fingerprintOf(own)) return true
      const [name = ''] = imagesOfService(project, service)
      const facts = await images.versions.facts(name)
      const { version } = chooseVersion(facts, { project: project.name })
      return own.some(
        ({ container }) =>
          !facts.uses.some((use) => use.container.Id === container.Id && isSameVersion(use.version, version)),
      )
    }
    return (await Promise.all(services.map((service) => changes(service).catch(() => true)))).includes(true)
  }

  async #latestRevision(): Promise<Revision | undefined> {
    return (await readRevisions(this.#resources.registry, this.#deployment.state.name)).revisions.at(-1)
  }

  #warn(reason: string): void {
    this.#deployment.warn(`cannot back up before the update: ${reason.replace(/\.$/, '')}. The update continues.`)
  }
}
