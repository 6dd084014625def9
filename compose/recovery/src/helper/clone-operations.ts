/** The host's side of `docker rollcall clone`, beyond the steps of a restore. */

import fs from 'node:fs'
import { posix } from 'node:path'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import { deviceOf, isSystemPath } from 'rollcall-core/model/data-places'
import { directoryOf } from 'rollcall-core/model/host-paths'
import { composeIdentity } from 'rollcall-core/model/labels'
import { projectOfOldCopy } from 'rollcall-core/model/moves/move-paths'
import { type LeftoverSearch, locateLeftovers } from '../cleanup/leftovers.ts'
import { cloneMarkerOf, isIsolatedClone } from '../data/clone-markers.ts'
import { type DataItem, rootOwnerOf } from '../data/data-items.ts'
import { createProjectDirectory, type RestoredData } from '../data/restored-data.ts'
import type { RecoveryContext } from '../host/context.ts'
import { placeOf } from '../moves/survey.ts'
import { diskUsage, removePaths } from '../system/programs.ts'

export interface SetAsideData {
  /** The name of a volume, or a path on the host. */
  name: string
  /** Leads from there to the wanted data; usually ''. */
  subpath: string
  size: number
}

interface HostSurvey {
  /** Whether an earlier project with the clone's name has left data, which the deletion of the clone would include. */
  isTaken: boolean
  missing: string[]
  /** The paths that lead to data of the source, such as through a symbolic link, to a network mount, or to a socket. */
  written: string[]
}

/** A read-only mount does not prevent a connection. */
async function hasSocket(path: string): Promise<boolean> {
  const stats = fs.statSync(path)
  if (!stats.isDirectory()) return stats.isSocket()
  for await (const entry of await fs.promises.opendir(path, { recursive: true })) if (entry.isSocket()) return true
  return false
}

export function cloneOperations(context: RecoveryContext, restored: RestoredData) {
  const { root, engine, files } = context
  const oldDataOf = (project: string): ReturnType<typeof locateLeftovers> =>
    locateLeftovers(context, { project, paths: [], includesRepositories: false })
  const pathOf = async (name: string): Promise<string> => {
    if (projectOfOldCopy(name) === undefined) throw new Error(`${name} is not data that was set aside`)
    return new MountTable(root).resolve(name.startsWith('/') ? name : (await engine.volumes.inspect(name)).Mountpoint)
  }
  /** The paths that overlap with what the project's containers write, also through symbolic links. */
  const pathsToData = async (project: string, paths: readonly string[]): Promise<string[]> => {
    const table = new MountTable(root)
    const data = (await engine.containers.list({}))
      .filter(({ Labels }) => composeIdentity(Labels)?.project === project)
      .flatMap(({ Mounts }) => Mounts ?? [])
      .flatMap(({ RW, Source }) => (RW && Source && !isSystemPath(Source) ? table.resolve(Source) : []))
    return paths.filter((path) => {
      const resolved = table.resolve(path)
      return data.some((each) => isWithin(each, resolved) || isWithin(resolved, each))
    })
  }
  return {
    pathsToData,
    /** @param paths the host paths that the source mounts read-only */
    async surveyClone(clone: string, source: string, paths: readonly string[]): Promise<HostSurvey> {
      const table = new MountTable(root)
      const linked = await pathsToData(source, paths)
      const written = paths.filter((path) => linked.includes(path) || table.isOnNetwork(table.resolve(path)))
      const others = paths.filter((path) => !written.includes(path))
      const missing = others.filter((path) => !fs.existsSync(root + table.resolve(path)))
      for (const path of others)
        if (!missing.includes(path) && (await hasSocket(root + table.resolve(path)))) written.push(path)
      const directory = placeOf(root, directoryOf(clone))
      return {
        isTaken: !directory.isEmpty || (await oldDataOf(clone)).length > 0,
        missing,
        written,
      }
    },
    spareSpace: (paths: readonly string[]): number[] => paths.map((path) => context.usableSpace(root + path)),
    async createClone(clone: string): Promise<void> {
      const { path, isEmpty } = placeOf(root, directoryOf(clone))
      if (!isEmpty) throw new Error(`${directoryOf(clone)} exists already. Choose another name for the clone`)
      createProjectDirectory(root, clone, path, Number((await rootOwnerOf(context)).split('.')[1]))
      fs.writeFileSync(cloneMarkerOf(root, clone), '', { flush: true })
    },
    isIsolatedClone: (project: string): boolean => isIsolatedClone(root, project),
    endIsolation: (clone: string): void => fs.rmSync(cloneMarkerOf(root, clone), { force: true }),
    /** Deletes the directory and the old data, if the directory has the marker. The marker goes last. */
    async deleteClone(clone: string): Promise<void> {
      if (!isIsolatedClone(root, clone)) return
      for (const { kind, name } of await oldDataOf(clone)) if (kind === 'volume') await engine.volumes.remove(name)
      const { path, mountsBelow } = placeOf(root, directoryOf(clone))
      if (mountsBelow.length > 0)
        throw new Error(`${path} includes another mount at ${mountsBelow[0]}. Unmount it first`)
      files.setSwapping(clone, false)
      const marker = posix.basename(cloneMarkerOf(root, clone))
      const entries = fs.readdirSync(root + path).filter((name) => name !== marker)
      await removePaths(entries.map((name) => `${root}${path}/${name}`))
      await removePaths([root + path])
    },
    listSetAside: async (search: LeftoverSearch): Promise<string[]> =>
      (await locateLeftovers(context, search)).map(({ name }) => name),
    /** @param names from `listSetAside`, the preferred first @param keys the volumes and paths that had the data @returns for each key */
    async matchSetAside(names: readonly string[], keys: readonly string[]): Promise<(SetAsideData | null)[]> {
      const table = new MountTable(root)
      const originalOf = (name: string): string => name.replace(/\/?\.rollcall-moved-[^/]+$/, '')
      const match = async (key: string): Promise<SetAsideData | null> => {
        const volume = key.startsWith('/') ? undefined : await engine.volumes.find(key)
        const path = volume ? deviceOf(volume) : key
        const wanted = path?.startsWith('/') ? table.resolve(path) : key
        const name = names.find((each) => `${wanted}/`.startsWith(`${originalOf(each)}/`))
        if (name === undefined) return null
        const size = await diskUsage(root + (await pathOf(name)), [])
        return { name, subpath: wanted.slice(originalOf(name).length), size }
      }
      return Promise.all(keys.map(match))
    },
    copySetAside: async (clone: string, item: DataItem, { name, subpath, size }: SetAsideData): Promise<void> =>
      restored.copy(clone, { ...item, subpath }, await pathOf(name), size),
  }
}
