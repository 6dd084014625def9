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
import { backUpBeforeUpdate } from './update-backup.ts'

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

  /**
   * Call when Compose has built and pulled the images. Does nothing unless an image changes.
   * @throws Refusal if the backup fails
   */
  async beforeUp(model: ProjectModel): Promise<void> {
    if (!this.#deployment.state.record.backups) return
    const changed = await this.#changedServices(model)
    if (changed.length === 0) return
    this.#marking ??= this.#prepare(model, changed)
    await this.#marking
  }

  /** Only the first call has an effect. @param model undefined to make a backup in any case @throws Refusal if the backup fails */
  beforeChange(model: ProjectModel | undefined): Promise<void> {
    this.#marking ??= this.#prepare(model, undefined)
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

  /** @param known the result of `#changedServices`, if the caller has it */
  async #prepare(model: ProjectModel | undefined, known: readonly string[] | undefined): Promise<void> {
    const { state } = this.#deployment
    if (state.record.backups === undefined) return
    const changed = known ?? (model && (await this.#changedServices(model)))
    if (changed === undefined || changed.length > 0) {
      // The return of a lost container is no update.
      const isUpdate = changed?.some((name) => !state.record.services[name] || containersOf(state, name).length > 0)
      const isRequired = (isUpdate ?? true) && model?.requiresBackup !== false
      // The Docker context does not tell the command.
      const words = model?.words ?? ['up', '-d']
      this.copyingHosts.push(...(await backUpBeforeUpdate(this.#resources, this.#deployment, { isRequired, words })))
    }
    await this.#mark().catch((error) =>
      this.#deployment.warn(`cannot record the backups from before the update: ${messageOf(error)}`),
    )
  }

  async #mark(): Promise<void> {
    const { state, recovery } = this.#deployment
    const capable = await recovery.capable()
    const positions: UpdateMark['positions'] = {}
    const assignmentsByHost = Map.groupBy(Object.entries(state.record.backups ?? {}), ([, { host }]) => host)
    await Promise.all(
      [...assignmentsByHost].map(async ([name, assignments]) => {
        const host = capable.find((each) => each.name === name)
        const counter = host && (await recovery.call(host, 'backupCounter', state.name).catch(() => undefined))
        for (const [repository, { epoch }] of assignments) positions[repository] = { epoch, counter }
      }),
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

  /** The services whose images change, or may change. A new service counts, because it may be a migration. */
  async #changedServices({ project, services = Object.keys(project.services) }: ProjectModel): Promise<string[]> {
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
    const results = await Promise.all(services.map((service) => changes(service).catch(() => true)))
    return services.filter((_service, at) => results[at])
  }

  async #latestRevision(): Promise<Revision | undefined> {
    return (await readRevisions(this.#resources.registry, this.#deployment.state.name)).revisions.at(-1)
  }
}
