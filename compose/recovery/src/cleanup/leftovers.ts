/** The host's side of `docker rollcall prune`. The host finds the data by its names, so no record can choose another path. */
import { posix } from 'node:path'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import {
  type BackupSource,
  type DataSet,
  dataSetsIn,
  repositoriesDirectory,
} from 'rollcall-core/model/backups/recovery-plan'
import type { HostDataModes } from 'rollcall-core/model/data-modes'
import { deviceOf } from 'rollcall-core/model/data-places'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { directoryOf } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import { projectOfOldCopy } from 'rollcall-core/model/moves/move-paths'
import { isSharedPath } from 'rollcall-core/model/shared-data'
import type { RecoveryContext } from '../host/context.ts'
import { MirrorRecords } from '../host/mirror-records.ts'
import { diskUsage, removePaths } from '../system/programs.ts'
import { placeIdentityOf } from './place-identity.ts'
import { entriesOf, removeRepository, surveyRepository } from './repository-removal.ts'

export interface Leftover {
  kind: 'volume' | 'path' | 'repository'
  /** The name of a volume, or a path on the host. */
  name: string
  size: number
  /** The result of `placeIdentityOf`, or '' if the data may have writes that its handover lacked. */
  id: string
}

export interface LeftoverSearch {
  project: string
  /** The places of the project's data. Old data is beside or directly inside such a path. */
  paths: string[]
  includesRepositories: boolean
  /** Nothing in a shared path is old data, even while the share is unmounted. */
  modes?: HostDataModes | undefined
}

type Located = Pick<Leftover, 'kind' | 'name'> & { path: string }

export function leftoverOperations(context: RecoveryContext) {
  const { root, engine, files } = context
  return {
    /** Includes the projects that the registry has forgotten. */
    projectsWithLeftovers: async (): Promise<string[]> =>
      union(
        (await volumesOf(context)).flatMap(({ Name }) => projectOfOldCopy(Name) ?? []),
        entriesOf(files.repositories).flatMap((name) => /^([a-z0-9][\w-]*)\./.exec(name)?.[1] ?? []),
      ),
    async listLeftovers(search: LeftoverSearch): Promise<Leftover[]> {
      const leftovers: Leftover[] = []
      const { unproven } = new MirrorRecords(files, search.project).oldData
      for (const { kind, name, path } of await locateLeftovers(context, search)) {
        const id = unproven.includes(path) ? '' : placeIdentityOf(root, path)
        leftovers.push({ kind, name, size: await diskUsage(root + path, []), id })
      }
      return leftovers
    },
    identifyPlaces: (paths: readonly string[]): string[] => paths.map((path) => placeIdentityOf(root, path)),
    surveyRepository: (source: BackupSource, set: DataSet) => surveyRepository(context, source, set),
    /** @param checkedIds for a repository, the snapshots that may be deleted @returns false if the data is gone or needed */
    async removeLeftover(
      search: LeftoverSearch,
      name: string,
      checkedIds?: readonly string[] | null,
    ): Promise<boolean> {
      const found = (await locateLeftovers(context, search)).find((each) => each.name === name)
      const [set] = found?.kind === 'repository' ? dataSetsIn(search.project, [posix.basename(name)]) : []
      if (set) return removeRepository(context, set, checkedIds ?? [])
      if (found) await (found.kind === 'volume' ? engine.volumes.remove(name) : removePaths([root + found.path]))
      return found !== undefined
    },
  }
}

/** Leaves out the data that a container mounts. Touches no network mount. */
export async function locateLeftovers(
  context: RecoveryContext,
  { project, paths, includesRepositories, modes }: LeftoverSearch,
): Promise<Located[]> {
  const { root, engine, files } = context
  const table = new MountTable(root)
  const volumes = await volumesOf(context)
  const mounts = (await engine.containers.list({})).flatMap(({ Mounts }) => Mounts ?? [])
  const devices = volumes.flatMap((volume) => deviceOf(volume) ?? [])
  // The recovery container mounts a link in /proc, which the helper may not read.
  const resolved = (all: string[]): string[] =>
    all.flatMap((path) => (path.startsWith('/') && !isWithin(path, '/proc') ? table.resolve(path) : []))
  const used = resolved([...mounts.map(({ Source }) => Source), ...devices])
  const places = resolved([...paths, ...devices, `${directoryOf(project)}/files`])
  const oldPaths = union(places, places.map(posix.dirname))
    .filter((directory) => !table.isOnNetwork(directory) && !isSharedPath(modes, directory))
    .flatMap((directory) =>
      entriesOf(root + directory).flatMap((name) =>
        projectOfOldCopy(name) === project ? posix.join(directory, name) : [],
      ),
    )
  const repositories = includesRepositories && !files.projects().includes(project) ? entriesOf(files.repositories) : []
  const all: Located[] = [
    ...volumes
      .filter(({ Name }) => projectOfOldCopy(Name) === project)
      .map(({ Name, Mountpoint }) => ({ kind: 'volume' as const, name: Name, path: table.resolve(Mountpoint) })),
    ...oldPaths.map((path) => ({ kind: 'path' as const, name: path, path })),
    ...repositories
      .filter((name) => dataSetsIn(project, [name]).length > 0)
      .map((name) => ({
        kind: 'repository' as const,
        name: `${repositoriesDirectory}/${name}`,
        path: `${files.repositories.slice(root.length)}/${name}`,
      })),
  ]
  return all.filter(
    ({ name, path }) => !mounts.some(({ Name }) => Name === name) && !used.some((each) => isWithin(each, path)),
  )
}

const volumesOf = async ({ engine }: RecoveryContext): Promise<InspectedVolume[]> =>
  (await engine.call<{ Volumes: InspectedVolume[] | null }>('GET', '/volumes')).Volumes ?? []
