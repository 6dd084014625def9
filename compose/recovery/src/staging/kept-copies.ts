/**
 * Decides where the copies for backups lie, and how long they stay. A copy belongs to the path of its original, and lies on the same file
 * system if possible, so that it can use reflinks. It serves one backup at a time, and does not outlast this process.
 */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import type { Millis } from 'registry/model'
import { isWithin, toBuffer } from 'rollcall-core/files/byte-paths'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { type DataItem, usersOf } from '../data/data-items.ts'
import type { RecoveryContext } from '../host/context.ts'
import { removeAcls } from '../moves/archive.ts'
import { removePaths } from '../system/programs.ts'
import { keptCopyPrefix } from '../trees/foreign-entries.ts'
import { CheckSchedule } from './check-schedule.ts'
import { StagedCopy } from './staged-copy.ts'

export interface KeptCopy {
  item: DataItem
  /** Holds the copy, under the name of the original. */
  directory: string
  device: number
  content: StagedCopy
  checks: CheckSchedule
  size: number
  project: string
  /** The project's planned jobs when the copy was taken. */
  jobs: string[]
  /** Of the original. */
  inode: bigint | undefined
  /** On the monotonic clock. */
  takenAt: Millis
}

/** Longer than the interval of weekly backups. */
const idleTimeMax: Millis = 8 * 86_400_000
const plentyMax = 100e9
const reportedFilesMax = 20

export class KeptCopies {
  readonly #context: RecoveryContext
  /** By the path of the original. */
  readonly #idle = new Map<string, KeptCopy>()
  #removals: Promise<void> = Promise.resolve()

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /**
   * Each link in `staging/NAME` to a directory `.rollcall-backup-NAME-*` records a copy.
   * @param spared a NAME that stays
   */
  async removeAll(spared?: string): Promise<void> {
    this.#idle.clear()
    const parent = `${this.#context.files.directory}/staging`
    for (const name of fs.existsSync(parent) ? fs.readdirSync(parent) : []) {
      if (name === spared) continue
      const copies = fs
        .readdirSync(`${parent}/${name}`, { withFileTypes: true })
        .filter((entry) => entry.isSymbolicLink())
        .map((link) => fs.readlinkSync(`${parent}/${name}/${link.name}`))
        .filter((path) => posix.basename(path).startsWith(`.rollcall-backup-${name}-`))
      await this.#remove(copies, `${parent}/${name}`)
    }
  }

  /**
   * The idle copy of the item, or else an empty copy. Pass it to `keep` or `drop` afterwards.
   * @param parent the directory in which the copy must lie
   */
  take(project: string, item: DataItem, size: number, parent?: string): KeptCopy {
    const idle = this.#idle.get(item.place.path)
    this.#idle.delete(item.place.path)
    const isUsable =
      idle !== undefined && this.#isInPlace(idle) && (!parent || posix.dirname(idle.directory) === parent)
    if (idle && !isUsable) void this.drop(idle)
    const { directory, device, content, checks } = isUsable ? idle : this.#create(item, parent)
    if (checks.beginBackup(this.#context.clock())) content.requestCheck(this.#reporterOf(item))
    const jobs = this.#jobsOf(project)
    const inode = this.#inodeOf(item)
    return { item, directory, device, content, checks, size, project, jobs, inode, takenAt: performance.now() }
  }

  /** Of two copies of a path, the newer stays. Never fails. */
  async keep(copy: KeptCopy): Promise<void> {
    try {
      if (await this.#isMounted(copy)) return await this.drop(copy)
      await copy.content.rest()
    } catch {
      return this.drop(copy)
    }
    const other = this.#idle.get(copy.item.place.path)
    if (other && other.takenAt > copy.takenAt) return this.drop(copy)
    if (other) void this.drop(other)
    this.#idle.set(copy.item.place.path, copy)
    return this.dropIdle((each) => each === copy && !this.#isWorthKeeping(copy))
  }

  /** Never fails. */
  drop({ directory }: KeptCopy): Promise<void> {
    return this.#remove([directory], this.#recordOf(directory))
  }

  /** Also waits for the removals that have begun earlier. */
  dropIdle(isDropped: (copy: KeptCopy) => boolean = () => true): Promise<void> {
    for (const [path, copy] of this.#idle) if (isDropped(copy) && this.#idle.delete(path)) void this.drop(copy)
    return this.#removals
  }

  /** A change of the mounts gives a job a new epoch, so the data of a job that is still planned is still backed up. */
  trim(projects: readonly string[]): Promise<void> {
    const planned = new Map(projects.map((project) => [project, this.#jobsOf(project)]))
    const isBackedUp = ({ project, jobs }: KeptCopy): boolean =>
      planned.has(project) && jobs.every((job) => planned.get(project)?.includes(job))
    return this.dropIdle((copy) => !isBackedUp(copy) || !this.#isWorthKeeping(copy))
  }

  /** A disk has plenty of room if it can spare a fifth of its size and of its inodes, and the size of the copy. */
  #isWorthKeeping(copy: KeptCopy): boolean {
    try {
      const { blocks, bsize, files, ffree } = fs.statfsSync(copy.directory)
      if (ffree < files / 5) return false
      const plenty = Math.max(copy.size, Math.min(plentyMax, (blocks * bsize) / 5))
      const isRecent = performance.now() - copy.takenAt < idleTimeMax
      return isRecent && this.#isInPlace(copy) && this.#context.usableSpace(copy.directory) >= plenty
    } catch {
      return false
    }
  }

  /** A copy at the top of a disk is part of the data of any container that mounts the whole disk, and would move with that data. */
  async #isMounted({ item, directory }: KeptCopy): Promise<boolean> {
    const { root, engine, files } = this.#context
    if (item.volume || isWithin(directory, files.directory)) return false
    const path = directory.slice(root.length)
    const own = { ...item, source: path, place: { ...item.place, path } }
    return (await usersOf(this.#context, await engine.containers.list({}), [own])).length > 0
  }

  /** Names only the first files, because a damaged disk can affect all of them. */
  #reporterOf({ title }: DataItem): (path: string) => void {
    let count = 0
    return (path) => {
      if (++count > reportedFilesMax) return
      const file = path === '' ? title : `${JSON.stringify(`${toBuffer(path.slice(1))}`)} in ${title}`
      const fault = `the daily check has repaired the backups' copy of ${file}, which differed from the unchanged original`
      this.#context.log('warn', `${fault}. The backups since the previous check may have wrong content for this file`)
    }
  }

  #isInPlace({ item, inode, directory }: KeptCopy): boolean {
    return this.#inodeOf(item) === inode && fs.lstatSync(directory, { throwIfNoEntry: false })?.isDirectory() === true
  }

  #inodeOf({ place }: DataItem): bigint | undefined {
    return fs.lstatSync(this.#context.root + place.path, { bigint: true, throwIfNoEntry: false })?.ino
  }

  #jobsOf(project: string): string[] {
    try {
      const { jobs = [] } = this.#context.files.plan(project) ?? {}
      return jobs.filter(({ pauseMax }) => pauseMax > 0).map((job) => `${repositoryNameOf(job)} ${job.epoch}`)
    } catch {
      // The scheduler reports a damaged plan.
      return []
    }
  }

  #create(
    { place, volume }: DataItem,
    requiredParent: string | undefined,
  ): Pick<KeptCopy, 'directory' | 'device' | 'content' | 'checks'> {
    const { root, files } = this.#context
    const { path, mountPoint, device } = place
    const own = files.folder('staging/kept')
    // A container must not see the copy.
    const isElsewhere = mountPoint === path || (!volume && (mountPoint === '/' || device === fs.statSync(own).dev))
    const parent = requiredParent ?? (isElsewhere ? own : root + (volume ? posix.dirname(path) : mountPoint))
    const directory = `${parent}/${keptCopyPrefix}${randomBytes(6).toString('hex')}`
    try {
      fs.symlinkSync(directory, this.#recordOf(directory))
      fs.mkdirSync(directory, 0o700)
      removeAcls(directory)
    } catch (error) {
      void this.#remove([directory], this.#recordOf(directory))
      throw error
    }
    const content = new StagedCopy(root + path, directory)
    return { directory, device: fs.statSync(directory).dev, content, checks: new CheckSchedule() }
  }

  #recordOf(directory: string): string {
    return `${this.#context.files.directory}/staging/kept/${directory.split('-').at(-1)}`
  }

  /** After a failure, the record stays for the next start. */
  #remove(directories: readonly string[], record: string): Promise<void> {
    this.#removals = this.#removals
      .then(() => removePaths(directories))
      .then(() => fs.promises.rm(record, { recursive: true, force: true }))
      .catch((error) => this.#context.log('warn', `cannot remove the copy for a backup: ${messageOf(error)}`))
    return this.#removals
  }
}
