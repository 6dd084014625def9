/**
 * Brings a tree of hard links up to date with its original. Every entry but a directory is a further name of the original entry, and so
 * shares its content and its metadata. A new link changes the ctime, which makes restic read the file again, so a correct link stays.
 *
 * The pass compares with the tree on the disk, so it keeps only the names of the open directories in memory, and repairs an interrupted pass.
 * Nothing else may change the tree.
 */
import fs, { type BigIntStats } from 'node:fs'
import { nameOf, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { isTurnOver, nextTurn } from '../../system/turns.ts'
import { createDirectory, setMetadata } from '../../trees/directory-metadata.ts'
import { Fingerprints, fingerprintOf } from '../../trees/fingerprints.ts'
import { quietUntilNow } from '../../trees/settled-stamps.ts'
import { type ListedEntry, listedEntryOf, readAttributes } from '../../trees/tree.ts'
import { type FoundEntry, nativePath, unlessVanished, type VisitEntries, walkTree } from '../../trees/walk.ts'

export interface LinkPassSettings {
  /** The original directory. This and the next two fields are paths in this container. */
  top: string
  tree: string
  /** An empty directory beside the tree, which receives the removed directories. */
  scratch: string
  /** Set while an upload reads the tree. Receives the replaced files. */
  held: string | undefined
  /** Paths in this container that are not touched. */
  excluded: readonly string[]
  /** The directories that the previous pass has completed. */
  known: Fingerprints
  /** Whether to leave out the files of the known directories. */
  isQuick: boolean
  /** Whether to treat an entry other than a directory as missing. */
  isLeftOut(found: FoundEntry): boolean
  /** Decides about an entry that the original no longer has. */
  mayRemove(path: string): boolean
  /** Called for each entry that the original has, unless the pass leaves the entry out. */
  onFound(path: string): void
  /** Called after many new directories. @throws Error to end the pass */
  requireRoom(): void
}

/** `incomplete` means that the tree lacks an entry, or has a surplus entry. */
type Outcome = 'unchanged' | 'changed' | 'incomplete'

/** The directory whose entries the pass is visiting. */
interface Parent {
  /** The names in the tree that the walk has not found so far. */
  surplus: Set<string>
  outcomes: Set<Outcome>
}

const sliceSize = 2000
/** ext4 allows 65,000 names for a file, and the tree must not use up the names that the service needs. */
const namesMax = 30_000n

export class LinkPass {
  readonly fingerprints = new Fingerprints()
  /** The space on disk of the original. A quick pass counts only the files that it links. */
  bytes = 0
  /** Why the tree lacks an entry; '' if it lacks none. */
  obstacle = ''
  readonly #settings: LinkPassSettings
  readonly #tree: string
  readonly #isSettled = quietUntilNow()
  /** The files that have several names in the original. */
  readonly #countedInodes = new Set<bigint>()
  /** The directories whose metadata the pass has yet to set. Only a complete directory has a fingerprint. */
  readonly #slice: { listed: ListedEntry; fingerprint: bigint | undefined }[] = []
  #newDirectoryCount = 0
  #parent: Parent = { surplus: new Set(), outcomes: new Set() }

  constructor(settings: LinkPassSettings) {
    this.#settings = settings
    this.#tree = toBytes(settings.tree)
  }

  async run(): Promise<void> {
    const { top, excluded, isLeftOut } = this.#settings
    await walkTree(
      { top, excluded, isStrict: false, signal: undefined },
      {
        directory: (found, visitEntries) => this.#visitDirectory(found, visitEntries),
        other: (found) => void this.#noteFound(found.path, isLeftOut(found) ? undefined : this.#link(found)),
      },
    )
    await this.#endSlice()
  }

  async #visitDirectory(found: FoundEntry, visitEntries: VisitEntries): Promise<void> {
    const { known, isQuick } = this.#settings
    const { path, stats } = found
    const fingerprint = fingerprintOf(path, stats)
    if (isQuick && known.has(fingerprint)) {
      this.#noteFound(path, 'unchanged')
      this.fingerprints.add(fingerprint)
      // File systems that do not count the subdirectories report one link.
      const names = stats.nlink === 2n ? [] : await this.#subdirectoriesOf(path)
      return this.#within({ surplus: new Set(), outcomes: new Set() }, () => visitEntries(() => names))
    }
    const listed = listedEntryOf(found)
    const outcome = this.#provideDirectory(listed)
    this.#noteFound(path, outcome)
    if (outcome === 'incomplete') return
    if (!isQuick) this.bytes += listed.allocated
    const outcomes = await this.#updateEntries(path, visitEntries)
    const isTrusted = !outcomes.has('incomplete') && this.#isSettled(listed)
    if (outcome === 'changed' || outcomes.has('changed') || !known.has(fingerprint))
      this.#slice.push({ listed, fingerprint: isTrusted ? fingerprint : undefined })
    else if (isTrusted) this.fingerprints.add(fingerprint)
    if (this.#slice.length >= sliceSize) await this.#endSlice()
  }

  async #subdirectoriesOf(path: string): Promise<string[]> {
    using directory = fs.opendirSync(this.#placeOf(path), { encoding: 'latin1', bufferSize: 1024 })
    const names: string[] = []
    for (let entry = directory.readSync(); entry; entry = directory.readSync()) {
      if (isTurnOver()) await nextTurn()
      if (entry.isDirectory()) names.push(entry.name)
    }
    return names
  }

  async #updateEntries(directory: string, visitEntries: VisitEntries): Promise<Set<Outcome>> {
    const surplus = new Set(fs.readdirSync(this.#placeOf(directory), 'latin1'))
    const outcomes = new Set<Outcome>()
    // The new names come first, because the service may delete them again soon.
    const newFirst = (readNames: () => string[]): string[] =>
      readNames().sort((one, other) => Number(surplus.has(one)) - Number(surplus.has(other)))
    await this.#within({ surplus, outcomes }, () => visitEntries(newFirst))
    for (const name of surplus) {
      if (isTurnOver()) await nextTurn()
      const path = `${directory}/${name}`
      outcomes.add(this.#settings.mayRemove(path) ? this.#remove(path) : 'incomplete')
    }
    return outcomes
  }

  async #within(parent: Parent, visit: () => Promise<void>): Promise<void> {
    const outer = this.#parent
    this.#parent = parent
    await visit()
    this.#parent = outer
  }

  /** @param outcome undefined if the original has vanished, or is left out */
  #noteFound(path: string, outcome: Outcome | undefined): void {
    if (outcome === undefined) return
    this.#parent.outcomes.add(outcome)
    this.#parent.surplus.delete(nameOf(path))
    this.#settings.onFound(path)
  }

  #provideDirectory(listed: ListedEntry): Outcome {
    const [path] = listed.paths
    const present = this.#entryAt(path)
    if (present?.isDirectory()) return 'unchanged'
    if (present && this.#settings.held) return this.#noteOtherType(path)
    if (present) this.#remove(path)
    if (++this.#newDirectoryCount % sliceSize === 0) this.#settings.requireRoom()
    // A running upload must not find the directory with another owner.
    const unfinished = `${this.#settings.scratch}/directory`
    createDirectory(unfinished, listed)
    fs.renameSync(unfinished, this.#placeOf(path))
    return 'changed'
  }

  /** @returns undefined if the original has vanished */
  #link({ source, path, stats }: FoundEntry): Outcome | undefined {
    const { scratch, held, isQuick } = this.#settings
    const present = this.#entryAt(path)
    if (present?.ino === stats.ino && present.dev === stats.dev) {
      if (!isQuick) this.#count(stats, stats.nlink - 1n)
      return 'unchanged'
    }
    if (present?.isDirectory() && held) return this.#noteOtherType(path)
    if (stats.nlink > namesMax) return this.#noteObstacle(path, 'has too many hard links')
    const place = this.#placeOf(path)
    try {
      fs.linkSync(source, present ? `${scratch}/link` : place)
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      const current = unlessVanished(path, () => fs.lstatSync(source, { bigint: true }))
      if (code === 'ENOENT' || current?.ino !== stats.ino) return undefined
      return this.#noteObstacle(path, `allows no hard link (${code})`)
    }
    this.#count(stats, stats.nlink)
    if (present === undefined) return 'changed'
    if (present.isDirectory()) this.#remove(path)
    // If a new file got this inode, the running upload would record the two files as hard links of each other.
    else if (held && !fs.lstatSync(`${held}/${present.ino}`, { throwIfNoEntry: false }))
      fs.linkSync(place, `${held}/${present.ino}`)
    fs.renameSync(`${scratch}/link`, place)
    // A rename between two names of one file keeps both names.
    fs.rmSync(`${scratch}/link`, { force: true })
    return 'changed'
  }

  #remove(path: string): Outcome {
    const present = this.#entryAt(path)
    if (present?.isDirectory()) fs.renameSync(this.#placeOf(path), `${this.#settings.scratch}/${present.ino}`)
    else fs.unlinkSync(this.#placeOf(path))
    return 'changed'
  }

  /** Handles many directories at once, because to read or write extended attributes starts a program. */
  async #endSlice(): Promise<void> {
    const slice = this.#slice.splice(0)
    const listing = slice.map(({ listed }) => listed)
    const allAttributes = await readAttributes(this.#settings.top, listing)
    const directories = slice.flatMap(({ listed, fingerprint }, at) => {
      const attributes = allAttributes[at]
      if (attributes === undefined) return []
      if (fingerprint !== undefined) this.fingerprints.add(fingerprint)
      return { path: this.#tree + listed.paths[0], metadata: { ...listed, attributes } }
    })
    await setMetadata(directories)
  }

  /** @param names outside of the tree */
  #count({ ino, blocks }: BigIntStats, names: bigint): void {
    if (this.#countedInodes.has(ino)) return
    if (names > 1n) this.#countedInodes.add(ino)
    this.bytes += Number(blocks) * 512
  }

  #noteOtherType(path: string): Outcome {
    return this.#noteObstacle(path, 'has changed its type while an earlier backup is being uploaded')
  }

  #noteObstacle(path: string, fault: string): Outcome {
    this.obstacle ||= `${JSON.stringify(`${toBuffer(path.slice(1))}`)} ${fault}`
    return 'incomplete'
  }

  #entryAt(path: string): BigIntStats | undefined {
    return fs.lstatSync(this.#placeOf(path), { bigint: true, throwIfNoEntry: false })
  }

  #placeOf(path: string): string | Buffer {
    return nativePath(this.#tree + path)
  }
}
