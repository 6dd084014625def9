/**
 * A local copy of a file or directory that is brought up to date in passes, so that each pass costs only what has changed.
 *
 * A pass skips a file whose inode and ctime are those that the previous pass has noted, and notes only settled stamps. The copy is written
 * by the same code as a mirror. A pass that follows the kernel's events notes no stamps, so the next backup compares those files in full.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { PassThrough } from 'node:stream'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { Channel } from 'rollcall-core/protocol/channel'
import type { MountCost } from '../data/crowded-mounts.ts'
import { flushFileSystem, removePaths, runProgram } from '../system/programs.ts'
import type { Watch } from '../tracking/watch.ts'
import { CopyWriter } from '../trees/apply-changes.ts'
import type { Writers } from '../trees/direct-writes.ts'
import { Fingerprints } from '../trees/fingerprints.ts'
import { quietUntilNow, settleTree } from '../trees/settled-stamps.ts'
import { isFile } from '../trees/tree.ts'
import type { Selection } from '../trees/walk.ts'
import { CopyPass, copyFingerprintOf, type IsStampSettled } from './copy-pass.ts'
import { CopyTracking, type PassScope } from './copy-tracking.ts'
import { LocalFiles, type LocalSettings } from './local-files.ts'

export interface CopyRules extends Pick<LocalSettings, 'requireRoom'> {
  /** Paths inside the original that are neither copied nor touched. */
  excluded: readonly string[]
  /** Whether each write after a flush updates the ctime. Otherwise a pass compares the content of all files. */
  hasReliableTimes: boolean
  writers: Writers
  /** Limits the copy to some entries. */
  selection?: Selection | undefined
  /** For changes that are written after the freeze. The copies of one freeze share it. */
  spareMemory: { bytes: number }
}

interface PassKind {
  isFinal: boolean
  signal?: AbortSignal | undefined
  /** Undefined for a full pass. */
  scope?: PassScope | undefined
}

interface Batch {
  changes: Buffer
  endsSlice: boolean
}

const btrfsType = 0x9123683e
/** If the original keeps changing in the pause, a full pass follows. */
const frozenPassesMax = 3
/**
 * A pass flushes its file after this many bytes, and the file system after four times as many bytes of smaller files. With many dirty pages,
 * Linux would block the worker's writes, and the next flush would hold up the service's fsync, for which each freeze waits.
 */
const unflushedBytesMax = 16e6

export class StagedCopy {
  /** Even so, a single file may refuse to be cloned. */
  readonly hasReflinks: boolean
  /** The number of entries, and the time that the final pass has spent on them. Also describes a pass that was abandoned. */
  cost: Omit<MountCost, 'item'> = { files: 0, duration: 0 }
  readonly #original: string
  readonly #directory: string
  readonly #top: string
  readonly #scratch: string
  #rules!: CopyRules
  #clonePaths: string[] | undefined
  #known = new Fingerprints()
  /** See `CopyPassSettings`. */
  #replacedDirectories = new Set<string>()
  #tracking: CopyTracking | undefined
  #unflushedBytes = 0
  #isSettled: IsStampSettled = () => false
  #precopyCount = 0
  /** Set until a pass has made the requested check. */
  #onHiddenDifference: ((path: string) => void) | undefined
  /** The changes that the last pass has left to `complete`. */
  #batches: Batch[] = []
  #writer: CopyWriter | undefined
  #lastPass: { fingerprints: Fingerprints; isFull: boolean; largeClones: readonly string[] } | undefined

  /** @param directory only this object changes it. The copy gets the name of the original */
  constructor(original: string, directory: string) {
    this.#original = original
    this.#directory = directory
    this.#top = `${directory}/${posix.basename(original)}`
    this.#scratch = `${directory}/.rollcall-pass`
    this.hasReflinks = fs.lstatSync(original).dev === fs.statSync(directory).dev && hasReflinks(directory)
  }

  /**
   * Lets the next pass compare all content, and repair the copy. With reliable times, the first pass of a backup is never in a pause.
   * @param onHiddenDifference gets the path of each file that differed although its stamp was settled
   */
  requestCheck(onHiddenDifference: (path: string) => void): void {
    this.#onHiddenDifference = onHiddenDifference
  }

  /** For one backup. The caller closes the result. */
  trackingWith(watch: Watch): CopyTracking {
    return new CopyTracking(watch, this.#original, this.#directory)
  }

  /** Call before the passes of each backup. @param tracking must be restarted before this call, and before each further `precopy` */
  async begin(rules: CopyRules, tracking?: CopyTracking): Promise<void> {
    this.#tracking = tracking
    this.#rules = rules
    this.#precopyCount = 0
    this.cost = { files: 0, duration: 0 }
    this.#clonePaths ??= await this.#createClonePaths()
    await this.#settle()
  }

  /** Copies while the service runs. */
  async precopy(): Promise<void> {
    if (this.#precopyCount++ > 0) await this.#settle()
    await this.#read({ isFinal: false })
    await this.complete()
  }

  /** Copies what the tracking has collected, while the service runs. */
  async catchUp(): Promise<void> {
    await this.#read({ isFinal: false, scope: this.#tracking?.beginPass({ isFrozen: false }) })
    await this.complete()
  }

  /** Call while nothing writes to the original, and after the tracking has collected the events. */
  async finalPass(signal?: AbortSignal): Promise<void> {
    const tracking = this.#tracking
    for (let count = 0; tracking?.isComplete && count < frozenPassesMax; count++) {
      await this.#read({ isFinal: true, signal, scope: tracking.beginPass({ isFrozen: true }) })
      // Requests that a process has queued go on while the process is frozen.
      await tracking.collect({ ignoresReadings: true })
      if (tracking.isComplete && !tracking.hasSuspects) return
      await this.complete()
    }
    this.#tracking = undefined
    await this.#read({ isFinal: true, signal })
  }

  /** Call after the freeze. Never reads the original. */
  async complete(): Promise<void> {
    for (const batch of this.#batches.splice(0)) await this.#apply(batch)
    await removePaths([this.#scratch])
    this.#known = this.#lastPass?.fingerprints ?? new Fingerprints()
    if (this.#lastPass?.isFull) this.#replacedDirectories = new Set()
  }

  /** Call between backups. Removes the clones of busy files, because each write to a shared block fragments the original. */
  async rest(): Promise<void> {
    const pass = this.#lastPass
    this.#writer?.closeFile()
    this.#writer = undefined
    this.#batches = []
    this.#lastPass = undefined
    this.#tracking = undefined
    if (fs.existsSync(this.#scratch)) await removePaths([this.#scratch])
    else if (pass && this.#precopyCount > 0)
      for (const path of pass.largeClones) await fs.promises.unlink(toBuffer(toBytes(this.#top) + path))
  }

  /** Frees the space of the copy. */
  clear(): Promise<void> {
    return removePaths([this.#top])
  }

  /** Waits for the writes of the files that the copy does not know, so the pause never has to. */
  async #settle(): Promise<void> {
    const { excluded, hasReliableTimes, writers } = this.#rules
    if (!hasReliableTimes) {
      this.#isSettled = quietUntilNow()
      return
    }
    const known = this.#known
    const settled = new Fingerprints()
    const isQuiet = await settleTree({
      top: this.#original,
      excluded,
      selection: this.#rules.selection,
      writers,
      isKnown: (found) => known.has(copyFingerprintOf(found, true)),
      onSettled: (found) => settled.add(copyFingerprintOf(found, true)),
    })
    this.#isSettled = (entry, fingerprint) =>
      isQuiet(entry) && (!isFile(entry) || known.has(fingerprint) || settled.has(fingerprint))
  }

  /** A scattered write can wait for the disk, so the final pass holds as many changes in memory as it may. */
  async #read({ isFinal, signal, scope }: PassKind): Promise<void> {
    const known = this.#known
    const { excluded, hasReliableTimes, requireRoom } = this.#rules
    const spareMemory = isFinal ? this.#rules.spareMemory : { bytes: 0 }
    const add = async (batch: Batch): Promise<void> => {
      this.#batches.push(batch)
      spareMemory.bytes -= batch.changes.length
      while (spareMemory.bytes < 0) {
        const oldest = this.#batches.shift() as Batch
        spareMemory.bytes += oldest.changes.length
        await this.#apply(oldest)
        if (!isFinal) await this.#limitUnflushed(oldest.changes.length)
      }
    }
    fs.mkdirSync(this.#scratch, 0o700)
    const files = new LocalFiles({ scratch: this.#scratch, clonePaths: this.#clonePaths ?? [], requireRoom })
    const pass = new CopyPass({
      top: this.#original,
      excluded,
      selection: this.#rules.selection,
      isStrict: isFinal && scope === undefined,
      signal,
      copy: toBytes(this.#top),
      files,
      known,
      replacedDirectories: this.#replacedDirectories,
      observer: this.#tracking,
      scope,
      hasReliableTimes,
      isSettled: scope ? () => false : this.#isSettled,
      onHiddenDifference: hasReliableTimes ? this.#onHiddenDifference : undefined,
      sink: (changes) => add({ changes, endsSlice: false }),
      endSlice: (changes) => add({ changes, endsSlice: true }),
    })
    this.#onHiddenDifference = undefined
    const start = performance.now()
    try {
      await pass.run()
    } catch (error) {
      this.#writer?.closeFile()
      throw error
    } finally {
      const duration = isFinal ? performance.now() - start - pass.contentDuration : 0
      this.cost = { files: Math.max(this.cost.files, pass.entryCount), duration }
    }
    const isFull = scope === undefined
    this.#lastPass = { fingerprints: isFull ? pass.fingerprints : known, isFull, largeClones: files.largeClones }
  }

  async #limitUnflushed(addedBytes: number): Promise<void> {
    this.#unflushedBytes += addedBytes
    this.#unflushedBytes -= (await this.#writer?.flushFile(unflushedBytesMax)) ?? 0
    if (this.#unflushedBytes < 4 * unflushedBytesMax) return
    await flushFileSystem(this.#directory)
    this.#unflushedBytes = 0
  }

  /** The end of a slice sets the mtimes, after which the copy no longer shows what an abandoned pass has changed. */
  async #apply({ changes, endsSlice }: Batch): Promise<void> {
    if (endsSlice) this.#known = new Fingerprints()
    const stream = new PassThrough()
    stream.write(changes)
    this.#writer ??= new CopyWriter({
      top: this.#top,
      scratch: this.#scratch,
      isDurable: false,
      skipsRefusedAttributes: true,
    })
    await this.#writer.applyAll(new Channel(stream.end('null\n'), stream))
    if (!endsSlice) return
    await this.#writer.finish()
    this.#writer = undefined
  }

  /**
   * btrfs clones only between files that agree in the attribute C, which a new file inherits from its directory. Its subvolumes have
   * device numbers of their own, so a clone is always worth a try. Without chattr, the files with the other attribute are copied.
   */
  async #createClonePaths(): Promise<string[]> {
    if (fs.statfsSync(this.#directory).type !== btrfsType) return this.hasReflinks ? [`${this.#scratch}/clone`] : []
    const paths: string[] = []
    for (const attribute of ['-C', '+C']) {
      const directory = `${this.#directory}/.rollcall-clones${attribute}`
      fs.mkdirSync(directory, 0o700)
      await runProgram(['chattr', attribute, directory]).catch(() => {})
      paths.push(`${directory}/clone`)
    }
    return paths
  }
}

function hasReflinks(directory: string): boolean {
  const original = `${directory}/.original`
  const clone = `${directory}/.clone`
  try {
    fs.writeFileSync(original, 'x')
    fs.copyFileSync(original, clone, fs.constants.COPYFILE_FICLONE_FORCE)
    return true
  } catch {
    return false
  } finally {
    for (const file of [original, clone]) fs.rmSync(file, { force: true })
  }
}
