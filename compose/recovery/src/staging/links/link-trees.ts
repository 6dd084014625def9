/**
 * Decides where the trees of hard links lie, and how long they stay. A tree belongs to one directory of write-once data, and lies on the same
 * mount, where no container can change it. It outlasts this process, because new links would make restic read all files again.
 *
 * A backup that must not share a busy tree gets a further tree, which stays for the same reason.
 *
 * A tree keeps deleted files allocated until its next pass, so it goes as soon as no backup needs it.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import type { Millis } from 'registry/model'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import { type BackupJob, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import * as z from 'zod/mini'
import { type DataItem, usersOf } from '../../data/data-items.ts'
import type { RecoveryContext } from '../../host/context.ts'
import { removeAcls } from '../../moves/archive.ts'
import { removePaths } from '../../system/programs.ts'
import { keptCopyPrefix } from '../../trees/foreign-entries.ts'
import { type IsEdited, LinkTree, type PassExtent, type ReadingRules, type TreeReading } from './link-tree.ts'

/** One backup's use of the tree of one item. */
export interface LinkedData {
  /** The path of the tree. */
  top: string
  /** Holds the tree. */
  directory: string
  reading: Readonly<TreeReading>
  /** Never fails. */
  update(extent: PassExtent, isEdited: IsEdited): Promise<void>
  /** As `LinkTree.noteFreeze`. */
  noteFreeze(): void
  /** As `LinkTree.insert`. */
  insert(copy: string, paths: ReadonlySet<string>): Promise<void>
  /** Call when the uploads have ended. Never fails. */
  release(): Promise<void>
}

/** Field names are stored; never rename them. */
const recordSchema = z.object({
  /** Of the original, on the host. */
  path: z.string(),
  inode: z.string(),
  /** The backups that have last used the tree. */
  repositories: z.array(z.string()),
  /** The keys of `BackupJob.dataModes` that make the original write-once. */
  modeKeys: z.array(z.string()),
  usedAt: z.number(),
})
type TreeRecord = z.infer<typeof recordSchema>

interface KeptTree {
  tree: LinkTree
  directory: string
  record: TreeRecord
  /** On the monotonic clock. */
  tidiedAt: Millis
  /** Whether a backup has used another tree of the original since this tree's last pass. */
  isBehind: boolean
}

/** In the layout of `KeptCopies.removeAll`, which removes the trees with the last plan. */
export const linksFolder = 'kept-links'
const folder = `staging/${linksFolder}`
/** How much longer than the interval of its backups an unused tree stays. */
const idleTimeMax: Millis = 8 * 86_400_000
const tidyInterval: Millis = 300_000

export class LinkTrees {
  readonly #context: RecoveryContext
  /** By the ID, which follows from the path and the inode of the original, and from the number of the tree. */
  readonly #trees = new Map<string, KeptTree>()
  /** By the ID. */
  readonly #queues = new SerialQueues()

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Takes over the trees of an earlier process. */
  async load(): Promise<void> {
    const parent = `${this.#context.files.directory}/${folder}`
    const entries = fs.existsSync(parent) ? fs.readdirSync(parent, { withFileTypes: true }) : []
    for (const { name: id } of entries.filter((entry) => entry.isSymbolicLink())) {
      const directory = fs.readlinkSync(`${parent}/${id}`)
      if (posix.basename(directory) !== nameOf(id)) continue
      const record = this.#recordOf(id)
      if (record) this.#add(id, directory, record)
      else await this.#remove(id, directory)
    }
  }

  /** @param jobs the backups that include the item @returns why the item can have no tree, if so */
  async open(item: DataItem, jobs: readonly BackupJob[], rules: ReadingRules): Promise<LinkedData | string> {
    const { root, now } = this.#context
    const { path, mountPoint, mountsBelow } = item.place
    if (mountPoint === path)
      return 'it is a mount point, so its disk has no other place for hard links. Keep the files in a subdirectory, and mount that subdirectory'
    const inner = mountsBelow.find((point) => !rules.excluded.some((each) => isWithin(root + point, each)))
    if (inner) return `it includes another mount at ${inner}, which hard links cannot reach`
    const inode = this.#inodeOf(path)
    const repositories = jobs.map(repositoryNameOf)
    const record = { path, inode, repositories, modeKeys: modeKeysOf(item, jobs), usedAt: now() }
    for (const kept of this.#trees.values()) kept.isBehind ||= kept.record.path === path
    for (let number = 0; ; number++) {
      const id = hash('sha256', `${inode} ${path}${number > 0 ? `\0${number}` : ''}`).slice(0, 12)
      const data = await this.#queues
        .run(id, () => this.#openTree(id, item, record, rules))
        .catch((error) => `its hard links cannot be created (${messageOf(error)})`)
      if (data !== undefined) return data
    }
  }

  /** Removes the trees that none of these backups needs. Frees the deleted files on a full disk, and in the trees that the last backup has not used. */
  async trim(jobs: readonly BackupJob[]): Promise<void> {
    for (const [id, kept] of [...this.#trees].filter(([, { tree }]) => tree.isIdle))
      await this.#whileIdle(id, async (table) => {
        if (!this.#isNeeded(kept, jobs, table)) await this.#remove(id, kept.directory)
        else if (this.#needsTidying(kept)) await this.#tidy(kept, table)
      })
  }

  /** Frees the files that the services have deleted, unless an upload reads their tree. */
  async freeDeletedFiles(): Promise<void> {
    for (const [id, kept] of [...this.#trees].filter(([, { tree }]) => tree.isIdle))
      await this.#whileIdle(id, (table) =>
        this.#isInPlace(kept, table) ? this.#tidy(kept, table) : this.#remove(id, kept.directory),
      )
  }

  /** A record of a newer release must not prevent the start. */
  #recordOf(id: string): TreeRecord | undefined {
    try {
      return this.#context.files.readIfIntact<TreeRecord>(`${folder}/${id}.json`, recordSchema)
    } catch {
      return undefined
    }
  }

  /** @returns undefined if another backup is in the way */
  async #openTree(
    id: string,
    item: DataItem,
    record: TreeRecord,
    rules: ReadingRules,
  ): Promise<LinkedData | string | undefined> {
    const { root, files } = this.#context
    if (this.#trees.get(id)?.tree.admits(rules) === false) return undefined
    const directory = this.#trees.get(id)?.directory ?? `${this.#parentOf(item)}/${nameOf(id)}`
    const writer = await this.#writerOf(item, directory)
    if (writer) {
      if (this.#trees.get(id)?.tree.isIdle) await this.#remove(id, directory)
      return `the container ${writer} could change its hard links in ${posix.dirname(directory.slice(root.length))}`
    }
    const link = `${files.folder(folder)}/${id}`
    files.write(`${folder}/${id}.json`, record)
    if (!fs.lstatSync(link, { throwIfNoEntry: false })) fs.symlinkSync(directory, link)
    const kept = this.#trees.get(id) ?? this.#add(id, directory, record)
    kept.record = record
    kept.isBehind = false
    providePrivateDirectory(directory)
    return this.#read(id, kept, rules)
  }

  #read(id: string, { tree, directory }: KeptTree, rules: ReadingRules): LinkedData {
    const reading = tree.open(rules)
    return {
      top: tree.top,
      directory,
      reading,
      update: (extent, isEdited) => this.#queues.run(id, () => tree.update(reading, extent, isEdited)),
      noteFreeze: () => tree.noteFreeze(reading),
      insert: (copy, paths) => this.#queues.run(id, () => tree.insert(reading, copy, paths)),
      release: () => tree.close(reading),
    }
  }

  /** Leaves a tree alone while a network mount covers it. */
  #whileIdle(id: string, work: (table: MountTable) => Promise<void>): Promise<void> {
    const { root } = this.#context
    return this.#queues.run(id, async () => {
      const kept = this.#trees.get(id)
      const table = new MountTable(root)
      if (kept?.tree.isIdle && !table.isOnNetwork(kept.directory.slice(root.length))) await work(table)
    })
  }

  #needsTidying({ isBehind, tidiedAt, directory }: KeptTree): boolean {
    return performance.now() - tidiedAt > tidyInterval && (isBehind || this.#context.usableSpace(directory) === 0)
  }

  async #tidy(kept: KeptTree, table: MountTable): Promise<void> {
    const { tree, record } = kept
    const excluded = table.pointsBelow(record.path).map((point) => this.#context.root + point)
    const reading = tree.open({ excluded, isExclusive: false })
    await tree.update(reading, 'changes', () => false)
    await tree.close(reading)
    kept.tidiedAt = performance.now()
    kept.isBehind = false
  }

  #isNeeded(kept: KeptTree, jobs: readonly BackupJob[], table: MountTable): boolean {
    const { repositories, modeKeys, usedAt } = kept.record
    const needsTree = (job: BackupJob): boolean =>
      repositories.includes(repositoryNameOf(job)) &&
      modeKeys.every((key) => job.dataModes?.[key] === 'write-once') &&
      this.#context.now() - usedAt < job.interval + idleTimeMax
    return jobs.some(needsTree) && this.#isInPlace(kept, table)
  }

  /** Moves, restores and takeovers set the original aside by renaming it. */
  #isInPlace({ record, directory }: KeptTree, table: MountTable): boolean {
    return !table.isOnNetwork(record.path) && this.#inodeOf(record.path) === record.inode && fs.existsSync(directory)
  }

  #inodeOf(path: string): string {
    return `${fs.lstatSync(this.#context.root + path, { bigint: true, throwIfNoEntry: false })?.ino}`
  }

  /** A hard link leads neither to another mount of the same disk, nor to another subvolume of btrfs. */
  #parentOf({ place: { path, mountPoint, device }, volume }: DataItem): string {
    const { root, files } = this.#context
    if (volume) return root + posix.dirname(path)
    const own = files.folder(folder)
    const table = new MountTable(root)
    const isReachable = (directory: string): boolean =>
      table.mountOf(directory).point === mountPoint && fs.statSync(root + directory).dev === device
    if (isReachable(own.slice(root.length))) return own
    let top = posix.dirname(path)
    while (top !== '/' && isReachable(posix.dirname(top))) top = posix.dirname(top)
    return root + top.replace(/\/$/, '')
  }

  /** Such a container could replace a directory of the tree with a link to the host's files. */
  async #writerOf(item: DataItem, directory: string): Promise<string | undefined> {
    const { root, engine, files } = this.#context
    if (item.volume || isWithin(directory, files.directory)) return undefined
    const path = directory.slice(root.length)
    const own = { ...item, source: path, place: { ...item.place, path } }
    const [writer] = await usersOf(this.#context, await engine.containers.list({}), [own], { writersOnly: true })
    return writer?.Names[0]?.slice(1)
  }

  #add(id: string, directory: string, record: TreeRecord): KeptTree {
    const { root, usableSpace } = this.#context
    const requireRoom = (): void => {
      if (usableSpace(directory) === 0) throw new Error('the disk is full')
    }
    const tree = new LinkTree(root + record.path, directory, requireRoom)
    const kept = { tree, directory, record, tidiedAt: -Infinity, isBehind: false }
    this.#trees.set(id, kept)
    return kept
  }

  /** After a failure, the record stays for the next start. */
  async #remove(id: string, directory: string): Promise<void> {
    const { files, log } = this.#context
    const link = `${files.directory}/${folder}/${id}`
    this.#trees.delete(id)
    await removePaths([directory])
      .then(() => removePaths([link, `${link}.json`]))
      .catch((error) => log('warn', `cannot remove the hard links for a backup: ${messageOf(error)}`))
  }
}

const nameOf = (id: string): string => `${keptCopyPrefix}links-${id}`

/** The name is predictable, and the top of a disk may be writable for other users. */
function providePrivateDirectory(directory: string): void {
  const stats = fs.lstatSync(directory, { throwIfNoEntry: false })
  if (stats === undefined) {
    fs.mkdirSync(directory, 0o700)
    removeAcls(directory)
  } else if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0)
    throw new Error(`${posix.basename(directory)} is not a private directory`)
}

/** A volume that stands for a directory does not tell its key, and then depends on all keys. */
function modeKeysOf({ volume, source }: DataItem, jobs: readonly BackupJob[]): string[] {
  const keys = Object.entries(jobs[0]?.dataModes ?? {}).flatMap(([key, mode]) => (mode === 'write-once' ? key : []))
  const own = volume ?? source
  return keys.includes(own) ? [own] : keys
}
