/** Reads the key `x-rollcall.data` of a Compose file. Pure. */
import { posix } from 'node:path'
import { type DataMode, type DataModes, dataModeNames } from './data-modes.ts'
import { settingsKey } from './failover/project-settings.ts'
import type { ComposeProject } from './placement/compose-project.ts'
import { mountsOf } from './placement/project-data.ts'

interface DataSettings {
  /** Undefined without any mode. */
  modes: DataModes | undefined
  faults: string[]
}

/** @param directory the project directory on the user's machine */
export function dataSettingsOf(project: ComposeProject, directory: string): DataSettings {
  const { data = {} } = (project[settingsKey] ?? {}) as { data?: Record<string, DataMode> }
  const mounts = mountsOf(project, directory)
  const modes: Record<string, DataMode> = {}
  const faults: string[] = []
  for (const [name, mode] of Object.entries(data)) {
    const volume = project.volumes?.[name]?.name ?? `${project.name}_${name}`
    const mount = mounts.find(
      ({ key, source }) => key === `volume:${volume}` || source === posix.resolve(directory, name),
    )
    if (mount && dataModeNames.includes(mode)) modes[mount.key] = mode
    else faults.push(`${settingsKey}.data.${name} is invalid.`)
  }
  return { modes: Object.keys(modes).length > 0 ? modes : undefined, faults }
}
