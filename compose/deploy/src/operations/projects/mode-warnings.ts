import type { DataMode } from 'rollcall-core/model/data-modes'
import {
  type DeclaredMount,
  declaredMountsOf,
  describeMount,
  isWritten,
  modeOfDeclared,
} from 'rollcall-core/model/declared-mounts'
import { listOf, union } from 'rollcall-core/model/lists'
import { dataSettingsOf } from '../../model/data-settings.ts'
import type { ModeChange } from './mode-changes.ts'
import type { ProjectModel } from './project-planner.ts'

export function sharedDataWarnings(model: ProjectModel, services: readonly string[]): string[] {
  return markedMounts(model, services)
    .filter(({ mode }) => mode === 'shared')
    .map(({ mount }) => {
      const risk = isWritten(mount) ? ' A host that is cut off from the cluster may still write to it.' : ''
      return `${describeMount(mount)} is shared, so it is neither backed up nor fenced.${risk} Back it up on its server.`
    })
}

/** For the changes that wait for services which the command has not deployed. */
export function postponedModeWarnings(changes: readonly ModeChange[]): string[] {
  return changes
    .filter(({ next, requested }) => next !== requested)
    .map(({ mount, requested }) => {
      const services = union(mount.uses.map(({ service }) => service))
      return `${describeMount(mount)} becomes ${requested} only when "up" deploys ${listOf(services)}.`
    })
}

function markedMounts(
  { project, directory }: ProjectModel,
  services: readonly string[],
): { mount: DeclaredMount; mode: DataMode }[] {
  const { modes } = dataSettingsOf(project, directory)
  if (modes === undefined) return []
  return declaredMountsOf(project, directory).flatMap((mount) => {
    const mode = modeOfDeclared(modes, mount)
    return mode && mount.uses.some(({ service }) => services.includes(service)) ? { mount, mode } : []
  })
}
