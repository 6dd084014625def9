/**
 * What a copy on another host has. The tree may have millions of entries, so it keeps them packed, changes in place, and notes only the
 * former entries that it needs to return to its confirmed state.
 *
 * In write-once data, a directory with a stamp has exactly the names that the original had at that stamp.
 */
import { nameOf, parentOf } from 'rollcall-core/files/byte-paths'
import { regionSize } from './block-sums.ts'
import { detached, hasPackedStamp, inodeOfPacked, isPackable, packEntry, unpackEntry } from './packed-entries.ts'
import { type Entry, inodeNumberOf, isDirectory } from './tree.ts'

/** For a large file, and for a file with several names, which share this object. */
interface Unpacked {
  entry: Entry
  paths: string[]
  memory: number
}

type Stored = string | Unpacked

/** By the path of a directory, and then by the name of the entry. */
type Index = Map<string, Map<string, Stored>>

/** What V8 needs beside the characters, in bytes. */
const overhead = { name: 56, string: 24, object: 360, directory: 300, inode: 80 }
const formerEntriesMax = 100_000
const sampleCount = 128

export class CopyTree {
  /** The number of paths. */
  size = 0
  /** An estimate, in bytes. */
  memory = 0
  /** The top is the entry '' in the directory `/`, which is no path. */
  readonly #directories: Index = new Map()
  /** Includes links and special files. */
  readonly #files: Index = new Map()
  /** The confirmed entry of each path that has changed since. Undefined before the first confirmation, and after too many changes. */
  #confirmed: Map<string, Stored | undefined> | undefined
  /** The paths by the number of the original's inode. Only tracking needs this index. */
  #byInode: { paths: Map<number, string | string[]>; hasFiles: boolean } | undefined

  /** The names of one file get the same object. Do not change the result. */
  get(path: string): Entry | undefined {
    const stored = this.#find(path)
    return stored === undefined ? undefined : entryIn(stored)
  }

  has(path: string): boolean {
    return this.#find(path) !== undefined
  }

  /** Is faster than `has` for many names of one directory. */
  nameTestOf(directory: string): (name: string) => boolean {
    const files = this.#files.get(directory)
    const directories = this.#directories.get(directory)
    return (name) => files?.has(name) === true || directories?.has(name) === true
  }

  hasDirectory(path: string): boolean {
    return this.#directories.get(keyOf(path))?.has(nameOf(path)) === true
  }

  /** Is much faster than `get`. */
  hasStamp(path: string, stamp: string): boolean {
    const stored = this.#find(path)
    return typeof stored === 'string' ? hasPackedStamp(stored, stamp) : stored?.entry.stamp === stamp
  }

  /** All names of the entry at this path. */
  pathsOf(path: string): readonly string[] {
    const stored = this.#find(path)
    return typeof stored === 'object' ? [...stored.paths] : [path]
  }

  subdirectoryNamesOf(directory: string): Iterable<string> {
    return this.#directories.get(directory)?.keys() ?? []
  }

  fileNamesOf(directory: string): Iterable<string> {
    return this.#files.get(directory)?.keys() ?? []
  }

  subdirectoryCountOf(directory: string): number {
    return this.#directories.get(directory)?.size ?? 0
  }

  fileCountOf(directory: string): number {
    return this.#files.get(directory)?.size ?? 0
  }

  /** The path and all paths below it. Each directory comes before its entries. The tree may change meanwhile. */
  *pathsFrom(path: string): Generator<string> {
    if (!this.has(path)) return
    yield path
    for (const name of this.fileNamesOf(path)) yield `${path}/${name}`
    for (const name of this.subdirectoryNamesOf(path)) yield* this.pathsFrom(`${path}/${name}`)
  }

  /** Call before `hasInode` and `pathsWith`. @param hasFiles false indexes only the directories */
  indexInodes(hasFiles: boolean): void {
    if (this.#byInode) return
    this.#byInode = { paths: new Map(), hasFiles }
    for (const path of this.pathsFrom('')) this.#index(path, this.#find(path) as Stored, 1)
  }

  hasInode(inode: number): boolean {
    return this.#byInode?.paths.has(inode) === true
  }

  pathsWith(inode: number): string[] {
    return [this.#byInode?.paths.get(inode) ?? []].flat()
  }

  /** Looks at every file, unless the files have an index. @param inodes of the original */
  *filesWith(inodes: ReadonlyMap<string, unknown>): Generator<[path: string, inode: string]> {
    if (this.#byInode?.hasFiles) {
      for (const inode of inodes.keys())
        for (const path of this.pathsWith(inodeNumberOf(inode))) if (!this.hasDirectory(path)) yield [path, inode]
      return
    }
    for (const [directory, files] of this.#files)
      for (const [name, stored] of files) {
        const inode = inodeIn(stored)
        if (inodes.has(inode)) yield [name === '' ? '' : `${directory}/${name}`, inode]
      }
  }

  /** @param paths all names of the entry */
  set(paths: readonly string[], entry: Entry): void {
    const stored = paths.length === 1 && isPackable(entry) ? packEntry(entry) : unpackedOf(entry)
    for (const path of paths) this.#change(path, stored)
  }

  /** Changes what the tree knows about the original of an entry. */
  update(path: string, facts: Partial<Pick<Entry, 'inode' | 'stamp' | 'links' | 'isUnread'>>): void {
    const entry = this.get(path)
    if (entry) this.set(this.pathsOf(path), { ...entry, ...facts })
  }

  /** Also removes the paths below. */
  remove(path: string): void {
    for (const each of this.pathsFrom(path)) if (each !== path) this.#change(each, undefined)
    this.#change(path, undefined)
  }

  /** Call when the copy has all changes so far. */
  confirm(): void {
    this.#confirmed = new Map()
  }

  get canRollBack(): boolean {
    return this.#confirmed !== undefined
  }

  /** Takes back the changes since the last confirmation. @returns the paths that had changed */
  rollBack(): string[] {
    const confirmed = [...(this.#confirmed ?? [])]
    for (const [path, stored] of confirmed) this.#store(path, stored)
    this.confirm()
    return confirmed.map(([path]) => path)
  }

  #find(path: string): Stored | undefined {
    const key = keyOf(path)
    const name = nameOf(path)
    return this.#files.get(key)?.get(name) ?? this.#directories.get(key)?.get(name)
  }

  #change(path: string, stored: Stored | undefined): void {
    if (this.#confirmed?.size === formerEntriesMax) this.#confirmed = undefined
    if (this.#confirmed?.has(path) === false) this.#confirmed.set(detached(path), this.#find(path))
    this.#store(path, stored)
  }

  #store(path: string, stored: Stored | undefined): void {
    const former = this.#find(path)
    const index = stored === undefined ? undefined : isDirectory(entryIn(stored)) ? this.#directories : this.#files
    if (former !== undefined) this.#count(path, former, -1)
    if (stored !== undefined) this.#count(path, stored, 1)
    for (const each of [this.#files, this.#directories]) if (each !== index) this.#deleteFrom(each, path)
    if (index && stored !== undefined) this.#entriesIn(index, keyOf(path)).set(detached(nameOf(path)), stored)
  }

  #count(path: string, stored: Stored, sign: 1 | -1): void {
    const isPacked = typeof stored === 'string'
    const own = isPacked ? overhead.string + stored.length : overhead.string + path.length
    this.size += sign
    this.#index(path, stored, sign)
    this.memory += sign * (overhead.name + nameOf(path).length + own)
    if (isPacked) return
    if (sign > 0) stored.paths.push(detached(path))
    else stored.paths.splice(stored.paths.indexOf(path), 1)
    if (stored.paths.length === (sign > 0 ? 1 : 0)) this.memory += sign * stored.memory
  }

  #index(path: string, stored: Stored, sign: 1 | -1): void {
    const inode = this.#byInode && inodeNumberOf(inodeIn(stored))
    if (!this.#byInode || !inode || !(this.#byInode.hasFiles || isDirectory(entryIn(stored)))) return
    const paths = this.pathsWith(inode).filter((each) => each !== path)
    if (sign > 0) paths.push(detached(path))
    if (paths.length === 0) this.#byInode.paths.delete(inode)
    else this.#byInode.paths.set(inode, paths.length === 1 ? (paths[0] as string) : paths)
    this.memory += sign * (overhead.inode + path.length)
  }

  #entriesIn(index: Index, directory: string): Map<string, Stored> {
    if (!index.has(directory)) {
      index.set(detached(directory), new Map())
      this.memory += overhead.directory + directory.length
    }
    return index.get(directory) as Map<string, Stored>
  }

  #deleteFrom(index: Index, path: string): void {
    const directory = keyOf(path)
    const entries = index.get(directory)
    if (!entries?.delete(nameOf(path)) || entries.size > 0) return
    index.delete(directory)
    this.memory -= overhead.directory + directory.length
  }
}

const keyOf = (path: string): string => (path === '' ? '/' : parentOf(path))

const entryIn = (stored: Stored): Entry => (typeof stored === 'string' ? unpackEntry(stored) : stored.entry)

const inodeIn = (stored: Stored): string => (typeof stored === 'string' ? inodeOfPacked(stored) : stored.entry.inode)

function unpackedOf(entry: Entry): Unpacked {
  return { entry, paths: [], memory: overhead.object + memoryOfSums(entry) }
}

/** A pause sets the entry of each changed file, and counting the checksums of a gigabyte would take milliseconds. */
function memoryOfSums({ size, sums }: Entry): number {
  const regions = Math.ceil(size / regionSize)
  const sampleAt = (sample: number): string | undefined => sums[Math.floor((sample * regions) / sampleCount)]
  const texts =
    regions > sampleCount ? Array.from({ length: sampleCount }, (_, at) => sampleAt(at)) : Object.values(sums)
  const memory = texts.reduce((sum, text) => sum + (text ? overhead.string + text.length : 0), 0)
  return Math.round(memory * Math.max(1, regions / sampleCount))
}
