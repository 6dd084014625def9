/** Writes the modes of `x-rollcall.data` into the project's record, and says once what a change means for existing data. */
import { type DataMode, leavesOutFiles } from 'rollcall-core/model/data-modes'
import { describeMount } from 'rollcall-core/model/declared-mounts'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from './locked-project.ts'
import { type DeploymentProgress, type ModeChange, modeChanges, modesAfter } from './mode-changes.ts'
import type { ProjectModel } from './project-planner.ts'

const meanings: Record<DataMode | 'ordinary', string> = {
  disposable:
    'Backups, the mirror and moves leave out its files, so it starts empty on another host, and after a restore of a new backup. Its present files and its earlier backups are kept.',
  shared: 'Backups, the mirror and moves leave it out. Its earlier backups are kept.',
  'write-once':
    'Backups, the mirror and moves include its files again. The backups that were made in the meantime lack them.',
  ordinary:
    "Backups, the mirror and moves include its files again, if they are on the host's disk. The backups that were made in the meantime lack them.",
}

export class RecordedModes {
  readonly #resources: Resources
  readonly #project: LockedProject
  /** The data that the project had before this deployment, by `DataItem.key`. */
  readonly #formerKeys: string[]

  constructor(resources: Resources, project: LockedProject) {
    this.#resources = resources
    this.#project = project
    this.#formerKeys = Object.values(project.state.record.services).flatMap(({ volumes, paths }) => [
      ...volumes.map((name) => `volume:${name}`),
      ...Object.keys(paths),
    ])
  }

  /** Changes the record. The hosts get the modes when the deployment ends. @returns also the changes that have to wait */
  note(model: ProjectModel, progress: DeploymentProgress): ModeChange[] {
    const { state } = this.#project
    const changes = modeChanges(state, model, progress)
    state.record.dataModes = modesAfter(state, changes)
    for (const { mount, recorded, next } of changes) {
      const isNotable = next !== recorded && [recorded, next].some(leavesOutFiles)
      if (!isNotable || !mount.keys.some((key) => this.#formerKeys.includes(key))) continue
      const change = next ?? `not ${recorded}`
      this.#resources.log(`From now on, ${describeMount(mount)} is ${change}. ${meanings[next ?? 'ordinary']}`)
    }
    return changes
  }
}
