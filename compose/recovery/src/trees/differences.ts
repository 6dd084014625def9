/** What a scan has found. Every entry of a large tree may have changed, so the entries stay packed until a pass takes them. Pure. */
import { parentOf } from 'rollcall-core/files/byte-paths'
import type { CopyTree } from './copy-tree.ts'
import { detached, packListed, unpackListed } from './packed-entries.ts'
import { isDirectory, type ListedEntry, listedEntryOf, typeOf } from './tree.ts'
import type { FoundEntry } from './walk.ts'

/** What V8 needs beside the characters of an entry, in bytes. */
const overhead = 32

export class Differences {
  /** The new or changed directories, packed. Each comes before its entries. */
  readonly directories: string[] = []
  /** The other entries that are new or may have changed, packed, each with all of its known names. */
  readonly files: string[] = []
  /** The paths that only the copy has, without the paths below them. */
  readonly deleted: string[] = []
  /** The directories of the copy whose paths are in `files`. */
  readonly replacedDirectories: string[] = []
  /** The changed directories whose files the scan has left to a later scan. */
  readonly unfinished = new Set<string>()
  /** Whether a new file has the name of a known file. Only a scan of write-once data looks for that. */
  hasReusedName = false
  /** An estimate, in bytes. */
  memory = 0
  readonly #tree: CopyTree
  /** The position in `files` of each file that has hard links, by its inode. */
  readonly #linkedFiles = new Map<string, number>()
  /** The names of these files except for the first, by the inode. */
  readonly #otherNames = new Map<string, Set<string>>()

  constructor(tree: CopyTree) {
    this.#tree = tree
  }

  get isEmpty(): boolean {
    return this.directories.length + this.files.length + this.deleted.length === 0
  }

  /** Call `joinNames` after the last entry. */
  add(found: FoundEntry): undefined {
    const listed = listedEntryOf(found)
    if (isDirectory(listed)) return void this.directories.push(this.#pack(listed))
    if (this.#tree.hasDirectory(found.path)) this.replacedDirectories.push(found.path)
    const first = this.#linkedFile(listed.inode)
    // Another entry may get the inode of a file that was deleted during the scan.
    if (first && typeOf(first) === typeOf(listed)) return this.#addName(listed.inode, found.path)
    if (listed.links > 1 && !first) this.#linkedFiles.set(listed.inode, this.files.length)
    this.files.push(this.#pack(listed))
  }

  /**
   * Joins the names of each file that has hard links. The other names of a changed file may look unchanged, or lie in directories that
   * the scan has skipped, so they come from the tree.
   * @param isName whether the original still has this file at a path of the tree that the scan has not listed
   */
  joinNames(isName: (path: string, inode: string) => boolean): void {
    for (const [path, inode] of this.#unlistedNames()) if (isName(path, inode)) this.#addName(inode, path)
    for (const [inode, names] of this.#otherNames) {
      const listed = this.#linkedFile(inode) as ListedEntry
      this.files[this.#linkedFiles.get(inode) as number] = packListed({ ...listed, paths: [listed.paths[0], ...names] })
    }
    this.#linkedFiles.clear()
    this.#otherNames.clear()
  }

  addDeleted(path: string): void {
    this.deleted.push(detached(path))
    this.memory += overhead + path.length
  }

  /** @returns the inode of each path */
  #unlistedNames(): Map<string, string> {
    const names = new Map<string, string>()
    const gone = new Set([...this.deleted, ...this.replacedDirectories])
    const remains = (path: string): boolean => path === '' || (!gone.has(path) && remains(parentOf(path)))
    for (const [path, inode] of this.#linkedFiles.size > 0 ? this.#tree.filesWith(this.#linkedFiles) : []) {
      const isListed = this.#otherNames.get(inode)?.has(path) || this.#linkedFile(inode)?.paths[0] === path
      if (!isListed && remains(path)) names.set(path, inode)
    }
    if (names.size === 0) return names
    for (const list of [this.directories, this.files])
      for (const packed of list) names.delete(unpackListed(packed).paths[0])
    for (const others of this.#otherNames.values()) for (const path of others) names.delete(path)
    return names
  }

  #linkedFile(inode: string): ListedEntry | undefined {
    const position = this.#linkedFiles.get(inode)
    return position === undefined ? undefined : unpackListed(this.files[position] as string)
  }

  #addName(inode: string, path: string): undefined {
    this.#otherNames.getOrInsert(inode, new Set()).add(path)
    this.memory += overhead + path.length
  }

  #pack(listed: ListedEntry): string {
    const packed = packListed(listed)
    this.memory += overhead + packed.length
    return packed
  }
}
