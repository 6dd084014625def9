/** A container does not show the options of its volumes, so a model that was rebuilt from containers would take a tmpfs volume for data. */
import { isMemoryVolume } from 'rollcall-core/model/shared-data'
import type { ProjectModel } from '../projects/project-planner.ts'
import type { Original } from './original.ts'

/** Gives the tmpfs volumes of the model their options. */
export async function withMemoryVolumes(model: ProjectModel, originals: readonly Original[]): Promise<ProjectModel> {
  const entries = Object.entries(model.project.volumes ?? {}).map(async ([key, definition]) => {
    const { name: Name = '' } = definition
    const user = originals.find(({ summary }) =>
      summary.Mounts?.some((mount) => mount.Name === Name && (mount.Driver || 'local') === 'local'),
    )
    const options = (await user?.host.engine.volumes.find(Name))?.Options ?? {}
    const isInMemory = isMemoryVolume({ Name, DriverOpts: options })
    return [key, isInMemory ? { ...definition, driver_opts: options } : definition] as const
  })
  return { ...model, project: { ...model.project, volumes: Object.fromEntries(await Promise.all(entries)) } }
}
