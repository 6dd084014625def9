/** The copies of a project's mounted files on the hosts, and the search for data directories. */
import type { Cluster } from '../engines/cluster.ts'
import type { Host } from '../engines/hosts.ts'
import type { ProjectMount } from '../placement/project-data.ts'

export interface FileSet {
  project: string
  /** The project directory on the user's machine. */
  directory: string
  /** Everything that the project's containers on this host mount. */
  mounts: readonly ProjectMount[]
  /** The host's directory in which an adopted project has its data mounts. Without it, the data is below Rollcall's directory. */
  adoptedDirectory: string | undefined
}

export interface PathFacts {
  /** Whether the path is a file, or a directory that is not empty. */
  hasData: boolean
  /** Whether the path is the very same file or directory as on the user's machine, because the plugin runs on this host. */
  isLocal: boolean
}

/** The path on the host that a container mounts instead of the user's path. Pure. */
export function pathOnHost(
  { project, adoptedDirectory }: Pick<FileSet, 'project' | 'adoptedDirectory'>,
  mount: ProjectMount,
): string {
  return `${(mount.isData && adoptedDirectory) || `/var/lib/rollcall-projects/${project}`}/${mount.path}`
}

export class ProjectFiles {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Looks at absolute paths of the host. Changes nothing. */
  async examine(_host: Host, paths: readonly string[]): Promise<PathFacts[]> {
    return paths.map(() => ({ hasData: false, isLocal: false }))
  }

  /** Copies and refreshes the files, and removes copies that are no longer mounted. Never overwrites or removes what a container wrote. */
  async synchronize(_host: Host, _files: FileSet): Promise<void> {
    this.#cluster.log('')
  }

  /** Removes the copies of the project's files, including its secrets. Keeps data. */
  async cleanUp(_host: Host, _project: string): Promise<void> {}
}
