/**
 * Compares a listing of the original with the tree that a copy has, and writes the changes for that copy. The resulting tree describes exactly
 * what the copy has after these changes, also if the original changes during the pass.
 *
 * A file continues the entry that had its inode, or else its size and time, or else its path. Any choice is correct, because the checksums
 * decide what is sent; a good choice saves the transfer of a renamed file.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { parentOf, toBuffer, toBytes } from '../../helper/protocol.ts'
import { isTurnOver, nextTurn } from '../turns.ts'
import { type BlockSums, type ChangedBlocks, readSums } from './block-sums.ts'
import { ChangeWriter, type Sink, type Source } from './changes.ts'
import {
  type Entry,
  entryOf,
  hasSameMetadata,
  isDirectory,
  isFile,
  type ListedEntry,
  type Listing,
  metadataOf,
  openFile,
  pathOfDescriptor,
  readAttributes,
  type Tree,
  typeOf,
} from './tree.ts'

export interface PassSettings {
  /** The path of the original in this container. */
  top: string
  before: Tree
  listing: Listing
  /** Set if the listing covers only these paths of `before`, and new paths. The other entries remain, and the resulting tree lacks them. */
  scope?: ReadonlySet<string>
  seed: string
  /** As in `FileReading`. */
  isCoarse?: boolean
  /** Whether any later change will give the entry another stamp. */
  isSettled(listed: ListedEntry): boolean
  /** Whether to leave the content of a changed file to a later pass. */
  isPostponed?(listed: ListedEntry, before: Entry): boolean
  /** Whether `read` only clones the large files where reflinks work, so that `finish` can read them after the pause. */
  clones?: boolean
  signal?: AbortSignal | undefined
}

/** An entry of the listing, and the entry of the copy that it continues. */
interface Step {
  listed: ListedEntry
  before: Entry | undefined
  /** The name that the other names link to. */
  path: string
  source: Source
}

const noSums: BlockSums = {}
const O_TMPFILE = 0o20000000 | fs.constants.O_DIRECTORY
/** To read a smaller file takes less time than to clone it. */
const clonedSizeMin = 4e6
const clonesMax = 500

export class TreePass {
  readonly tree = new Map<string, Entry>()
  /** Whether an entry has vanished between the listing and the reading. */
  isDisturbed = false
  readonly #settings: PassSettings
  readonly #clones: { step: Step; entry: Entry; file: number }[] = []
  /** The directories whose time the changes disturb, and the directories whose metadata the changes set. */
  readonly #disturbedDirectories = new Set<string>()
  readonly #putDirectories = new Set<string>()
  /** The entries of the copy that a step continues. */
  readonly #continued = new Set<Entry>()

  constructor(settings: PassSettings) {
    this.#settings = settings
  }

  /** Does everything that needs the original. Call `finish` next, and `close` in any case. */
  async read(sink: Sink): Promise<void> {
    const { signal } = this.#settings
    const writer = new ChangeWriter(sink)
    const { before, listing } = await this.#skipKnown()
    const { steps, held } = planSteps(before, listing, this.#takenOf(before))
    for (const step of steps) if (step.before) this.#continued.add(step.before)
    const attributes = await this.#attributesOf(steps.filter((step) => step.before?.stamp !== step.listed.stamp))
    if (held.length > 0) await writer.add(['hold', held])
    for (const path of removedPaths(before, listing, (each) => this.#outside(each) ?? this.tree.get(each)))
      await this.#remove(writer, path)
    // A file may get its content under any of its names, so all directories come first.
    const directories = steps.filter(({ listed }) => isDirectory(listed))
    for (const step of [...directories, ...steps.filter(({ listed }) => !isDirectory(listed))]) {
      if (isTurnOver()) await nextTurn()
      signal?.throwIfAborted()
      await this.#take(writer, step, attributes.get(step))
    }
    await writer.flush()
  }

  async finish(sink: Sink): Promise<void> {
    const writer = new ChangeWriter(sink)
    for (const { step, entry, file } of this.#clones) await this.#put(writer, step, entry, file, undefined)
    for (const path of this.#disturbedDirectories)
      if (!this.#putDirectories.has(path))
        await writer.add(['put', path, metadataOf((this.#outside(path) ?? this.tree.get(path)) as Entry), 'kept'])
    await writer.flush()
  }

  close(): void {
    for (const { file } of this.#clones.splice(0)) fs.closeSync(file)
  }

  /** Most entries are unchanged, and go straight to the resulting tree. @returns the rest of the tree and of the listing */
  async #skipKnown(): Promise<{ before: Tree; listing: Listing }> {
    const { before, listing, scope, signal } = this.#settings
    const changed: ListedEntry[] = []
    for (const listed of listing) {
      if (isTurnOver()) await nextTurn().then(() => signal?.throwIfAborted())
      const entry = before.get(listed.paths[0])
      if (entry?.stamp === listed.stamp && listed.paths.every((path) => before.get(path) === entry))
        for (const path of listed.paths) this.tree.set(path, entry)
      else changed.push(listed)
    }
    const rest = new Map<string, Entry>()
    for (const path of scope ?? before.keys()) if (!this.tree.has(path)) rest.set(path, before.get(path) as Entry)
    return { before: rest, listing: changed }
  }

  /** @returns the entries among these that continue unchanged under another of their names */
  #takenOf(rest: Tree): Set<Entry> {
    const candidates = new Set(rest.values())
    const taken = new Set<Entry>()
    for (const entry of this.tree.values()) if (candidates.has(entry)) taken.add(entry)
    const { before, scope } = this.#settings
    if (scope && ![...candidates].every(isDirectory))
      for (const [path, entry] of before) if (candidates.has(entry) && !scope.has(path)) taken.add(entry)
    return taken
  }

  /** The entry at this path, if the listing does not cover the path. */
  #outside(path: string): Entry | undefined {
    const { before, scope } = this.#settings
    return scope && !scope.has(path) ? before.get(path) : undefined
  }

  async #attributesOf(steps: readonly Step[]): Promise<Map<Step, string | undefined>> {
    const { top, signal } = this.#settings
    const listing = steps.map(({ listed }) => listed)
    const attributes = await readAttributes(top, listing, signal)
    return new Map(steps.map((step, at) => [step, attributes[at]]))
  }

  /** @param attributes undefined for an unchanged entry, and for an entry that has vanished */
  async #take(writer: ChangeWriter, step: Step, attributes: string | undefined): Promise<void> {
    const { top, isSettled, isPostponed, signal } = this.#settings
    const { listed, before, path } = step
    if (before?.stamp === listed.stamp) return this.#put(writer, step, before)
    if (before && isFile(listed) && isPostponed?.(listed, before))
      return this.#put(writer, step, { ...before, stamp: '' })
    this.isDisturbed ||= attributes === undefined
    const { inode, links } = listed
    const stamp = attributes !== undefined && isSettled(listed) ? listed.stamp : ''
    const entry = entryOf({ ...listed, attributes: attributes ?? '' }, { sums: noSums, inode, stamp, links })
    if (!isFile(listed)) return this.#put(writer, step, entry)
    const file = openFile(top, path, listed.inode) ?? this.#openOtherName(listed)
    if (file === undefined) {
      this.isDisturbed = true
      // The file may only have been replaced or renamed.
      if (before) return this.#put(writer, step, { ...before, stamp: '' })
      for (const name of listed.paths) if (!this.#keepLink(name)) await this.#remove(writer, name)
      return
    }
    try {
      const clone = await this.#cloneOf(step, file)
      if (clone === undefined) await this.#put(writer, step, entry, file, signal)
      else this.#clones.push({ step, entry, file: clone })
    } finally {
      fs.closeSync(file)
    }
  }

  /** A file that has lost one of its names must still reach the copy under its other names. */
  #openOtherName({ paths, inode }: ListedEntry): number | undefined {
    this.isDisturbed = true
    for (const path of paths) {
      const file = openFile(this.#settings.top, path, inode)
      if (file !== undefined) return file
    }
    return undefined
  }

  /**
   * For a vanished file whose entry also has a name outside of the scope. A row of the moment may still name the file.
   * @returns whether the copy keeps the file under this name
   */
  #keepLink(path: string): boolean {
    const { before, scope } = this.#settings
    const entry = before.get(path)
    if (!scope || !entry || !isFile(entry) || this.#continued.has(entry)) return false
    entry.stamp = ''
    this.tree.set(path, entry)
    return true
  }

  /** Writes nothing if the copy has the entry already. @param file has the content, unless `entry` has its checksums */
  async #put(writer: ChangeWriter, step: Step, entry: Entry, file?: number, signal?: AbortSignal): Promise<void> {
    const { listed, before, path, source } = step
    const { seed, isCoarse } = this.#settings
    let isAnnounced = false
    const announce = async (): Promise<void> => {
      if (isAnnounced) return
      isAnnounced = true
      if (source !== 'kept') this.#noteChangeOf(path)
      if (isDirectory(entry)) this.#putDirectories.add(path)
      await writer.add(['put', path, metadataOf(entry), source])
    }
    const addBlocks = async ({ position, length, bytes }: ChangedBlocks): Promise<void> => {
      await announce()
      await writer.add([bytes ? 'blocks' : 'zeros', position, length], bytes)
    }
    if (source !== 'kept' || !before || !hasSameMetadata(before, entry)) await announce()
    if (file !== undefined)
      entry.sums = await readSums(seed, { file, size: entry.size, isCoarse, signal }, before?.sums, addBlocks)
    for (const name of listed.paths) {
      this.tree.set(name, entry)
      if (name === path || (before && this.#settings.before.get(name) === before)) continue
      this.#noteChangeOf(name)
      await writer.add(['link', name, path])
    }
  }

  async #remove(writer: ChangeWriter, path: string): Promise<void> {
    this.#noteChangeOf(path)
    await writer.add(['remove', path])
  }

  #noteChangeOf(path: string): void {
    if (path !== '') this.#disturbedDirectories.add(parentOf(path))
  }

  /** The clone has no name, so no container sees it, and no crash leaves it behind. @returns undefined if the file must be read at once */
  async #cloneOf({ listed, path }: Step, file: number): Promise<number | undefined> {
    const { top, clones } = this.#settings
    if (!clones || listed.size < clonedSizeMin || this.#clones.length >= clonesMax) return undefined
    let clone: number | undefined
    try {
      // btrfs clones only between files that agree in the attribute C, which a new file inherits from its directory.
      clone = fs.openSync(toBuffer(posix.dirname(toBytes(top) + path)), O_TMPFILE | fs.constants.O_RDWR, 0o600)
      await fs.promises.copyFile(pathOfDescriptor(file), pathOfDescriptor(clone), fs.constants.COPYFILE_FICLONE_FORCE)
      return clone
    } catch {
      if (clone !== undefined) fs.closeSync(clone)
      return undefined
    }
  }
}

/** @returns a step for each listed entry, and the former paths of the entries that keep none of their names */
function planSteps(before: Tree, listing: Listing, taken: Set<Entry>): { steps: Step[]; held: string[] } {
  const predecessors = predecessorsOf(before, listing, taken)
  const formerPaths = new Map<Entry, string>()
  const held: string[] = []
  const steps = listing.map((listed): Step => {
    const entry = predecessors.get(listed)
    if (entry === undefined) return { listed, before: undefined, path: listed.paths[0], source: 'new' }
    const kept = listed.paths.find((path) => before.get(path) === entry)
    if (kept !== undefined) return { listed, before: entry, path: kept, source: 'kept' }
    if (formerPaths.size === 0) for (const [path, each] of before) formerPaths.set(each, path)
    return { listed, before: entry, path: listed.paths[0], source: held.push(formerPaths.get(entry) as string) - 1 }
  })
  return { steps, held }
}

/** Each entry of the copy has at most one successor. @param taken the entries that have a successor */
function predecessorsOf(before: Tree, listing: Listing, taken: Set<Entry>): Map<ListedEntry, Entry> {
  const predecessors = new Map<ListedEntry, Entry>()
  const match = (listed: ListedEntry, entry: Entry | undefined): void => {
    if (!entry || predecessors.has(listed) || taken.has(entry)) return
    if (typeOf(entry) !== typeOf(listed) || entry.detail !== listed.detail) return
    predecessors.set(listed, entry)
    taken.add(entry)
  }
  const matchFilesBy = (keyOf: (entry: Entry | ListedEntry) => string): void => {
    const wanting = listing.filter((listed) => isFile(listed) && !predecessors.has(listed))
    if (wanting.length === 0) return
    const free = [...before.values()].filter((entry) => isFile(entry) && !taken.has(entry))
    const byKey = new Map(free.map((entry) => [keyOf(entry), entry]))
    for (const listed of wanting) match(listed, byKey.get(keyOf(listed)))
  }
  for (const listed of listing) {
    const entry = before.get(listed.paths[0])
    if (entry?.inode === listed.inode || (entry?.inode === '' && versionOf(entry) === versionOf(listed)))
      match(listed, entry)
  }
  matchFilesBy(({ inode }) => inode)
  matchFilesBy(versionOf)
  for (const listed of listing) for (const path of listed.paths) match(listed, before.get(path))
  return predecessors
}

const versionOf = ({ size, mtime }: Entry | ListedEntry): string => `${size} ${mtime}`

/** Leaves out the entries of a directory that is removed or replaced as a whole. @param unchangedAt finds the entries that `listing` leaves out */
function removedPaths(before: Tree, listing: Listing, unchangedAt: (path: string) => Entry | undefined): string[] {
  const paths = new Set(listing.flatMap((listed) => listed.paths))
  const directories = new Set(listing.filter(isDirectory).map((listed) => listed.paths[0]))
  const remains = (directory: string): boolean => directories.has(directory) || unchangedAt(directory) !== undefined
  return [...before.keys()].filter((path) => !paths.has(path) && remains(parentOf(path)))
}
