/** Which mounts of a project are data that stays on one host, and which are files that the plugin copies. Pure. */
import type { ComposeProject } from './compose-project.ts'

export interface DataItem {
  /** `volume:NAME` with Docker's name of the volume, `path:/absolute/path`, or `project:relative/path` (`project:.` for the directory itself). */
  key: string
  kind: 'volume' | 'path' | 'project'
  /** The key without its kind. */
  name: string
  /** The services that mount the item. */
  services: string[]
}

export interface ProjectMount {
  /** Relative to the project directory. Starts with `..` for a file outside of the directory. */
  path: string
  /** Whether a container of the project may write at, above or below this path. */
  isData: boolean
}

/**
 * Named volumes, writable mounts, and the read-only mounts that overlap with a writable mount. System paths such as Docker's socket are not data.
 * @param directory the project directory on the user's machine
 */
export function dataOf(_project: ComposeProject, _directory: string): DataItem[] {
  return []
}

/** The mounts, configs and secrets of a service whose source is on the user's machine. */
export function projectMountsOf(_project: ComposeProject, _directory: string, _service: string): ProjectMount[] {
  return []
}
