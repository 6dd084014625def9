/**
 * Compares the original with its staged copy, and writes the changes for that copy in the format of `trees/changes.ts`.
 *
 * `TreePass` needs the whole tree in memory, because the mirror lies on another host. This pass looks at the copy itself, and works in
 * slices, so that a backup of millions of files fits a small host. With a scope, the pass visits only what the kernel's events name.
 */
import fs, { type BigIntStats } from 'node:fs'
import type { Millis } from 'registry/model'
import { nameOf, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { type Change, ChangeWriter, type Sink, type Source } from '../trees/changes.ts'
import { Fingerprints, fingerprintOf } from '../trees/fingerprints.ts'
import { inodeOf, type ListedEntry, listedEntryOf, metadataOf, readAttributes } from '../trees/tree.ts'
import {
  type FoundEntry,
  nativePath,
  unlessVanished,
  type VisitEntries,
  type WalkSettings,
  walkTree,
} from '../trees/walk.ts'
import { blocksToCompare, type PassObserver, type PassScope } from './copy-tracking.ts'
import type { LocalFiles } from './local-files.ts'

export type IsStampSettled = (entry: Pick<ListedEntry, 'changedAt' | 'mode'>, fingerprint: bigint) => boolean

interface CopyPassSettings extends WalkSettings {
  /** The path of the copy, as a string of bytes. */
  copy: string
  files: LocalFiles
  known: Fingerprints
  /** `known` says nothing about the entries below these paths. A pass with a scope adds the directories that it finds replaced. */
  replacedDirectories: Set<string>
  observer: PassObserver | undefined
  /** Requires `isStrict` to be false. */
  scope: PassScope | undefined
  hasReliableTimes: boolean
  isSettled: IsStampSettled
  /** If set, the pass also compares the content of the known files, and reports each difference that a settled stamp has hidden. */
  onHiddenDifference: ((path: string) => void) | undefined
  /** Gets the changes that leave a new mtime, by which a later pass notices them if this pass is abandoned. */
  sink: Sink
  /** Gets the last changes of a slice. The writer must then finish. */
  endSlice(changes: Buffer): Promise<void>
}

/** The directory whose entries the pass is visiting. */
interface Parent {
  isInCopy: boolean
  /** Whether this directory, or a directory above it, is among `replacedDirectories`. */
  isReplaced: boolean
  /** The names in the copy that the walk has not found so far. */
  surplus: Set<string>
  /** Whether the changes disturb the mtime. */
  isDisturbed: boolean
}

const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = fs.constants
const sliceSize = 2000
const largeFileMin = 1e6
const comparedFields = ['mode', 'uid', 'gid', 'mtimeNs'] as const

export class CopyPass {
  readonly fingerprints = new Fingerprints()
  /** The entries that the pass has visited so far. */
  entryCount = 0
  /** The time that the content of large files has taken, which does not depend on the number of entries. */
  contentDuration: Millis = 0
  readonly #settings: CopyPassSettings
  readonly #writer: ChangeWriter
  /** The first path of each file with hard links. `inode` is the copy's inode, unless the pass replaces the copy. */
  readonly #firstNames = new Map<string, { path: string; inode: bigint | undefined }>()
  /** Names that share a file in the copy may have become separate files. Only the first name may use the shared file. */
  readonly #usedInodes = new Set<bigint>()
  #parent: Parent = { isInCopy: true, isReplaced: false, surplus: new Set(), isDisturbed: false }
  /** The entries of this slice that the pass has put without their extended attributes. */
  readonly #changed: { listed: ListedEntry; fingerprint: bigint }[] = []
  readonly #links: Change[] = []

  constructor(settings: CopyPassSettings) {
    this.#settings = settings
    this.#writer = new ChangeWriter(settings.sink)
  }

  async run(): Promise<void> {
    await walkTree(this.#settings, {
      directory: (found, visitEntries) => this.#visitDirectory(found, visitEntries),
      other: (found) => this.#visitOther(found),
    })
    if (this.entryCount === 0) this.#settings.observer?.noteVanished('')
    await this.#endSlice()
  }

  async #visitDirectory(found: FoundEntry, visitEntries: VisitEntries): Promise<void> {
    const { replacedDirectories, observer, scope } = this.#settings
    const { path } = found
    const copy = await this.#enter(path)
    const isInCopy = copy?.isDirectory() === true
    if (!isInCopy) await this.#put(listedEntryOf(found), 'new')
    const outer = this.#parent
    const isPartial = scope !== undefined && isInCopy && scope.isCopied(found)
    if (scope && !isPartial && !outer.isReplaced) replacedDirectories.add(path)
    const isReplaced = outer.isReplaced || replacedDirectories.has(path)
    const directory: Parent = { isInCopy, isReplaced, surplus: new Set(), isDisturbed: false }
    this.#parent = directory
    await visitEntries((readNames) => {
      if (isPartial) return this.#suspectNamesIn(found, scope, readNames)
      if (isInCopy) directory.surplus = this.#namesInCopy(path)
      return readNames()
    })
    observer?.noteCopied(found, false)
    this.#parent = outer
    for (const name of directory.surplus) await this.#writer.add(['remove', `${path}/${name}`])
    const fingerprint = copyFingerprintOf(found, this.#settings.hasReliableTimes)
    if (!directory.isDisturbed && directory.surplus.size === 0 && this.#isKnown(fingerprint, found, copy))
      this.#remember(fingerprint, found)
    else await this.#change(found, fingerprint, 'kept')
  }

  /** The entry that loses or exchanges a name gets an event itself, so the other names that both directories have need no visit. */
  #suspectNamesIn(found: FoundEntry, scope: PassScope, readNames: () => string[]): string[] {
    const selected = [...(scope.selection.get(found.path) ?? [])]
    const surplus = scope.suspectOf(found) ? this.#namesInCopy(found.path) : undefined
    const added = surplus ? readNames().filter((name) => !surplus.delete(name)) : []
    this.#parent.surplus = new Set([...(surplus ?? []), ...selected])
    return [...added, ...selected]
  }

  #namesInCopy(path: string): Set<string> {
    return new Set(fs.readdirSync(nativePath(this.#settings.copy + path), 'latin1'))
  }

  async #visitOther(found: FoundEntry): Promise<void> {
    const { observer, scope } = this.#settings
    const { path, stats } = found
    const copy = await this.#enter(path)
    const key = stats.nlink > 1 ? `${inodeOf(stats)} ${stats.birthtimeNs}` : ''
    const first = this.#firstNames.get(key)
    if (first) {
      observer?.noteCopied(found, false)
      if (copy && copy.ino === first.inode) return
      this.#parent.isDisturbed = true
      this.#links.push(['link', path, first.path])
      return
    }
    // A pass with a scope may never get to the other names of the copy.
    const isShared = copy && (this.#usedInodes.has(copy.ino) || (copy.nlink > 1 && scope?.isCopied(found) === false))
    const own = isShared ? undefined : copy
    if (own && own.nlink > 1) this.#usedInodes.add(own.ino)
    const fingerprint = copyFingerprintOf(found, this.#settings.hasReliableTimes)
    const isKnown = this.#isKnown(fingerprint, found, own) && own?.size === stats.size
    let source: Source | undefined = isKnown ? 'kept' : 'new'
    const isTrusted = isKnown && this.#settings.hasReliableTimes && !this.#settings.onHiddenDifference
    if (stats.isFile() && !isTrusted) source = await this.#readFile(found, fingerprint, own, isKnown)
    else if (isKnown) this.#remember(fingerprint, found)
    else await this.#change(found, fingerprint, 'new')
    if (source === undefined) return
    observer?.noteCopied(found, stats.isFile() && !isTrusted)
    if (key) this.#firstNames.set(key, { path, inode: source === 'kept' ? own?.ino : undefined })
  }

  /** @returns the entry of the copy */
  async #enter(path: string): Promise<BigIntStats | undefined> {
    this.entryCount++
    if (this.#changed.length + this.#links.length >= sliceSize) await this.#endSlice()
    if (!this.#parent.isInCopy) return undefined
    this.#parent.surplus.delete(nameOf(path))
    return fs.lstatSync(nativePath(this.#settings.copy + path), { bigint: true, throwIfNoEntry: false })
  }

  /** @param isKnown whether only the content can differ @returns undefined if the file has vanished */
  async #readFile(
    found: FoundEntry,
    fingerprint: bigint,
    copy: BigIntStats | undefined,
    isKnown: boolean,
  ): Promise<Source | undefined> {
    const { top, files, isStrict, signal, observer, scope, onHiddenDifference } = this.#settings
    const { path, stats } = found
    const flags = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | (observer?.openFlagsOf(found) ?? 0)
    const open = (): number => fs.openSync(found.source, flags)
    const file = unlessVanished(toBytes(top) + path, open, isStrict)
    if (file === undefined) return this.#noteVanished(path)
    const start = performance.now()
    try {
      const opened = fs.fstatSync(file, { bigint: true })
      if (!opened.isFile() || opened.ino !== stats.ino) return this.#noteVanished(path)
      const original = { file, size: Number(stats.size), signal }
      const updated = copy?.isFile() && isWritable(copy) ? copy : undefined
      const isChecked = isKnown && updated !== undefined && onHiddenDifference !== undefined
      const clone = isChecked ? undefined : await files.clone(original, path, isKnown)
      const source = clone ?? (updated ? 'kept' : 'new')
      let isAnnounced = false
      const announce = async (): Promise<void> => {
        if (!isAnnounced) await this.#change(found, fingerprint, source)
        isAnnounced = true
      }
      if (!isKnown || source !== 'kept') await announce()
      if (clone !== undefined) return source
      if (!isChecked) await files.reserve(Number(stats.blocks - (updated?.blocks ?? 0n)) * 512)
      const place = updated && nativePath(this.#settings.copy + path)
      const blocks =
        updated && scope?.isCopied(found)
          ? blocksToCompare(scope.suspectOf(found), stats.size, updated.size)
          : undefined
      if (!blocks?.isEmpty) await scope?.prepareReading(found, file)
      await files.compare(original, place, blocks, async ({ position, length, bytes }) => {
        await announce()
        await this.#writer.add([bytes ? 'blocks' : 'zeros', position, length], bytes)
      })
      if (!isAnnounced) this.#remember(fingerprint, found)
      else if (isChecked && fs.fstatSync(file, { bigint: true }).ctimeNs === stats.ctimeNs) onHiddenDifference(path)
      return source
    } finally {
      fs.closeSync(file)
      if (stats.size >= largeFileMin) this.contentDuration += performance.now() - start
    }
  }

  #change(found: FoundEntry, fingerprint: bigint, source: Source): Promise<void> {
    const listed = listedEntryOf(found)
    this.#changed.push({ listed, fingerprint })
    return this.#put(listed, source)
  }

  #put(listed: ListedEntry, source: Source): Promise<void> {
    if (source !== 'kept') this.#parent.isDisturbed = true
    return this.#writer.add(putOf(listed, '', source))
  }

  /** Reads the extended attributes of the whole slice, because each reading starts a program. */
  async #endSlice(): Promise<void> {
    const { top, isSettled, endSlice, signal } = this.#settings
    const changed = this.#changed.splice(0)
    const last = this.#links.splice(0)
    const listing = changed.map(({ listed }) => listed)
    const allAttributes = await readAttributes(top, listing, signal)
    for (const [at, { listed, fingerprint }] of changed.entries()) {
      const attributes = allAttributes[at]
      if (attributes === undefined) this.#noteVanished(listed.paths[0])
      else if (isSettled(listed, fingerprint)) this.fingerprints.add(fingerprint)
      if (attributes) last.push(putOf(listed, attributes, 'kept'))
    }
    await this.#writer.flush()
    await endSlice(Buffer.from(last.map((change) => `${JSON.stringify(change)}\n`).join('')))
  }

  #remember(fingerprint: bigint, { stats }: FoundEntry): void {
    const entry = { changedAt: Number(stats.ctimeMs), mode: Number(stats.mode) }
    if (this.#settings.isSettled(entry, fingerprint)) this.fingerprints.add(fingerprint)
  }

  /** A copy that an abandoned pass has written to has another mtime. */
  #isKnown(fingerprint: bigint, { stats }: FoundEntry, copy: BigIntStats | undefined): boolean {
    if (this.#parent.isReplaced) return false
    return comparedFields.every((field) => copy?.[field] === stats[field]) && this.#settings.known.has(fingerprint)
  }

  #noteVanished(path: string): undefined {
    const { top, isStrict, observer } = this.#settings
    observer?.noteVanished(path)
    if (isStrict) throw new Error(`another program has replaced ${top}${toBuffer(path)} during the copy`)
  }
}

/** What a pass has noted without reliable times says nothing about the content. */
export const copyFingerprintOf = ({ path, stats }: FoundEntry, hasReliableTimes: boolean): bigint =>
  fingerprintOf(`${hasReliableTimes} ${path}`, stats)

const putOf = (listed: ListedEntry, attributes: string, source: Source): Change => [
  'put',
  listed.paths[0],
  metadataOf({ ...listed, attributes }),
  source,
]

const isWritable = ({ mode }: BigIntStats): boolean => process.getuid?.() === 0 || (mode & 0o200n) !== 0n
