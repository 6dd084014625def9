/** The host's side of a restore: downloads a backup beside the present data, and then exchanges the two. */

import { hash } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import { neededSizeText, sizeText } from 'registry/size-text'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { dataKeyOf, type Snapshot } from 'rollcall-core/model/backups/snapshots'
import { messageOf } from 'rollcall-core/model/errors'
import { directoryOf } from 'rollcall-core/model/host-paths'
import { changeId, stagingPath } from 'rollcall-core/model/moves/move-paths'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import type { RecoveryContext } from '../host/context.ts'
import { askProcess } from '../host/control.ts'
import { removeAcls, stagedPathOf } from '../moves/archive.ts'
import { type EmptyDirectory, emptyDirectoriesOf } from '../moves/empty-directories.ts'
import { publish } from '../moves/renames.ts'
import { placeOf } from '../moves/survey.ts'
import type { Repository } from '../restic/restic.ts'
import { removePaths, runProgram } from '../system/programs.ts'
import { copySelinuxLabel } from '../system/selinux-labels.ts'
import { manifestEntryOf, manifestPartIn, manifestsFile } from './backed-up-manifests.ts'
import { isIsolatedClone } from './clone-markers.ts'
import { inheritIdentity } from './data-identities.ts'
import { type DataItem, rootOwnerOf, runningUserOf } from './data-items.ts'
import { movedItemOf, prepareSettingAside } from './old-data.ts'

/** `name` is the directory in the snapshot, and `subpath` leads from there to the item's data. */
export type DownloadedItem = DataItem & { subpath?: string }

interface SwappedData {
  /** The commands that remove the old data. */
  removals: string[]
  /** For `restoreOwners`. */
  emptyDirectories: EmptyDirectory[]
}

export class NoRoomForRestore extends Error {}

export class RestoredData {
  readonly #context: RecoveryContext
  /** By the path of the item. */
  readonly #downloads = new Map<string, { item: DataItem; moved: MovedItem }>()
  /** The ID that each item had in its backup, by the path of the item; '' if the backup has other data. */
  readonly #origins = new Map<string, { item: DataItem; id: string }>()
  readonly #stagings = new Set<string>()

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Changes no data. After a failure, another repository can be tried. An item inside an earlier download replaces its part there. */
  async download(
    project: string,
    repository: Repository,
    snapshot: Snapshot,
    items: readonly DownloadedItem[],
  ): Promise<void> {
    const { host, restic } = this.#context
    const rootOwner = await rootOwnerOf(this.#context)
    if (rootOwner !== snapshot.rootOwner)
      throw new Error(
        `${host} maps users differently (userns-remap) than the host of the backup, so the service would not own its files. Choose another host with --host`,
      )
    const stagings = new Map<DownloadedItem, string>()
    for (const item of items) stagings.set(item, await this.#stagingOf(project, item))
    await requireSpace(this.#context, items, ({ name }) => snapshot.sizes[name] ?? 0)
    for (const [item, staging] of stagings) {
      const { name, subpath = '' } = item
      const manifest = snapshot.hasManifests && !this.#outerOf(item) ? manifestEntryOf(project, item) : undefined
      const part = manifest && manifestPartIn(await restic.read(repository, snapshot.id, manifestsFile), name, subpath)
      await this.#receive(
        item,
        staging,
        (target) => restic.download(repository, snapshot.id, name, target),
        part && { manifest, part },
      )
      const origin = snapshot.data?.[name]
      this.#origins.set(item.place.path, { item, id: origin?.key === dataKeyOf(item) ? origin.id : '' })
    }
  }

  /** Like `download`, from a file or directory of this host. @param size of the original */
  async copy(project: string, item: DownloadedItem, original: string, size: number): Promise<void> {
    const { root } = this.#context
    const staging = await this.#stagingOf(project, item)
    await requireSpace(this.#context, [item], () => size)
    await this.#receive(item, staging, async (target) => {
      fs.mkdirSync(target)
      await runProgram(['cp', '--archive', '--reflink=auto', '--', root + original, `${target}/data`])
      // After a handover, the old data can become the next mirror.
      if (!fs.existsSync(root + original)) throw new Error(`${original} was removed or renamed during its copy`)
    })
    this.#origins.set(item.place.path, { item, id: '' })
  }

  /** Call after `swap`, for the mounts without a download of their own. Creates the missing directories. @param mounts `id` is set for restored data */
  async provideMounts(project: string, mounts: readonly { item: DataItem; id?: string }[]): Promise<void> {
    const { root } = this.#context
    const [user = 0, group = 0] = (await rootOwnerOf(this.#context)).split('.').map(Number)
    for (const { item, id } of mounts) {
      const { path, type } = placeOf(root, item.place.path)
      if (path !== item.place.path) continue
      if (type === 'missing' && item.place.type !== 'file') {
        createProjectDirectory(root, project, path, group)
        fs.mkdirSync(root + path, { recursive: true })
        fs.chownSync(root + path, user || -1, group || -1)
      }
      if (id !== undefined) this.#noteIdentity(project, item, id)
    }
  }

  /** @returns `refusal` if nothing was changed @throws Error if the data may be incomplete */
  async swap(project: string): Promise<SwappedData | { refusal: string }> {
    const { root, files, now } = this.#context
    const downloads = [...this.#downloads.values()]
    const items = downloads.map(({ item }) => item)
    const steps: { setAside(): void; removal: string }[] = []
    try {
      const user = await runningUserOf(this.#context, items)
      if (user) return { refusal: `the container ${user} is using the data. Stop the container` }
      if (downloads.length === 0 || !downloads.every(({ moved }) => fs.existsSync(root + stagedPathOf(moved))))
        return { refusal: 'the downloaded backup has vanished' }
      for (const item of items)
        steps.push(...[(await prepareSettingAside(this.#context, item, changeId(project, now()))) ?? []].flat())
      files.setSwapping(project, true)
    } catch (error) {
      return { refusal: messageOf(error) }
    }
    for (const step of steps) step.setAside()
    if (
      !publish(
        root,
        downloads.map(({ moved }) => moved),
      )
    )
      throw new Error('the downloaded backup has vanished')
    for (const { item, id } of this.#origins.values()) this.#noteIdentity(project, item, id)
    files.setSwapping(project, false)
    await this.discard()
    const emptyDirectories = emptyDirectoriesOf(
      root,
      items.map(({ place }) => place.path),
    )
    return { removals: steps.map(({ removal }) => removal), emptyDirectories }
  }

  async discard(): Promise<void> {
    const { root } = this.#context
    for (const staging of this.#stagings) await removePaths([root + staging])
    this.#origins.clear()
    this.#stagings.clear()
    this.#downloads.clear()
  }

  /** @param fetch writes one file or directory into a new directory @param deployed describes the deployed files in the data */
  async #receive(
    item: DownloadedItem,
    staging: string,
    fetch: (directory: string) => Promise<unknown>,
    deployed?: { manifest: NonNullable<MovedItem['manifests']>['from']; part: unknown },
  ): Promise<void> {
    const { root } = this.#context
    const { place, title, subpath = '' } = item
    const target = `${root}${staging}/download`
    await removePaths([target])
    await fetch(target)
    const downloaded = pathInside(onlyEntryOf(target, title), subpath)
    if (!fs.existsSync(downloaded)) {
      if (place.type === 'file') throw new Error(`the backup lacks ${title}. Choose another backup with --at`)
      fs.mkdirSync(downloaded)
    }
    await copySelinuxLabel(root + place.path, downloaded)
    const outer = this.#outerOf(item)
    if (outer) {
      const replaced = pathInside(root + stagedPathOf(outer), place.path.slice(outer.to.length))
      await removePaths([replaced])
      fs.renameSync(downloaded, replaced)
    } else {
      const moved = {
        ...movedItemOf(item, staging),
        isFile: fs.statSync(downloaded).isFile(),
        ...(deployed && { manifests: { from: deployed.manifest, to: deployed.manifest } }),
      }
      if (moved.isFile) fs.mkdirSync(`${root}${staging}/data`)
      fs.renameSync(downloaded, root + stagedPathOf(moved))
      fs.writeFileSync(`${root}${staging}/verified`, JSON.stringify(deployed?.part ?? null))
      this.#downloads.set(place.path, { item, moved })
    }
    await runProgram(['sync', '--file-system', root + staging])
  }

  async #stagingOf(project: string, item: DataItem): Promise<string> {
    const outer = this.#outerOf(item)
    if (outer) return outer.staging
    return this.#createStaging(project, item, Number((await rootOwnerOf(this.#context)).split('.')[1]))
  }

  /** An isolated clone has no backups, and must leave nothing behind. */
  #noteIdentity(project: string, item: DataItem, id: string): void {
    if (!isIsolatedClone(this.#context.root, project)) inheritIdentity(this.#context, item, { id, isNew: false })
  }

  /** The name is the same for each attempt, so that the download of a killed restore does not stay. */
  async #createStaging(project: string, item: DataItem, rootGroup: number): Promise<string> {
    const { root } = this.#context
    const { path, mountPoint } = item.place
    requireReplaceable(item)
    const staging = stagingPath(path, mountPoint === path, `restore-${hash('sha256', path).slice(0, 8)}`, 0)
    createProjectDirectory(root, project, path, rootGroup)
    this.#downloads.delete(path)
    this.#stagings.add(staging)
    await removePaths([root + staging])
    fs.mkdirSync(posix.dirname(root + staging), { recursive: true })
    fs.mkdirSync(root + staging, 0o700)
    removeAcls(root + staging)
    return staging
  }

  #outerOf({ place }: DataItem): MovedItem | undefined {
    return [...this.#downloads].find(([path]) => path !== place.path && isWithin(place.path, path))?.[1].moved
  }
}

/** @param sizeOf the size of an item in its backup @throws NoRoomForRestore */
export async function requireSpace(
  context: RecoveryContext,
  items: readonly DataItem[],
  sizeOf: (item: DataItem) => number,
): Promise<void> {
  const { root, host, files, usableSpace } = context
  for (const group of Map.groupBy(items, ({ place }) => place.device).values()) {
    const { existing, mountPoint } = (group[0] as DataItem).place
    const needed = group.reduce((sum, item) => sum + sizeOf(item), 0)
    // The copies that speed up backups give way.
    if (needed > usableSpace(root + existing) && files.projects().length > 0)
      await askProcess(context, 'dropCopies').catch(() => {})
    const usable = usableSpace(root + existing)
    if (needed > usable)
      throw new NoRoomForRestore(
        `the backup needs ${neededSizeText(needed)} in ${mountPoint} on ${host}, which can spare only ${sizeText(usable)}. Free some space, or choose another host with --host`,
      )
  }
}

export function requireReplaceable({ place: { path, type, mountPoint, mountsBelow }, title }: DataItem): void {
  if (mountsBelow.length > 0 || (type === 'file' && mountPoint === path))
    throw new Error(
      `${title} includes another mount at ${mountsBelow[0] ?? path}, which a restore never changes. Unmount it first`,
    )
}

/** Does nothing unless the project's directory is missing, and the path is inside that directory. */
export function createProjectDirectory(root: string, project: string, path: string, rootGroup: number): void {
  const directory = placeOf(root, directoryOf(project))
  if (directory.type !== 'missing' || !isWithin(path, directory.path)) return
  fs.mkdirSync(posix.dirname(root + directory.path), { recursive: true })
  fs.mkdirSync(root + directory.path, rootGroup === 0 ? 0o700 : 0o710)
  fs.chownSync(root + directory.path, -1, rootGroup || -1)
}

/** The path of the file or directory that a download has written. */
export function onlyEntryOf(directory: string, title: string): string {
  const [entry, other] = fs.readdirSync(directory, { withFileTypes: true })
  if (entry && other === undefined && (entry.isFile() || entry.isDirectory())) return `${directory}/${entry.name}`
  throw new Error(`the backup of ${title} is not one file or directory`)
}

/** Creates the parents. A container has written the tree, so a link in the tree could lead to the host's files. */
function pathInside(top: string, subpath: string): string {
  let path = top
  for (const name of subpath.split('/').slice(1)) {
    fs.mkdirSync(path, { recursive: true })
    path += `/${name}`
    if (name === '..' || fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink())
      throw new Error(`the backup has a link in place of ${subpath.slice(1)}. Choose another backup with --at`)
  }
  return path
}
