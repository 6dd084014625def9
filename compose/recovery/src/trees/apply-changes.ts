/**
 * Applies the changes of one pass to a copy. The changes come from another host, so each path must lead through real directories of the
 * copy, and no symbolic link is followed. Nothing else may change the copy meanwhile.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { promisify } from 'node:util'
import { parentOf, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import type { Channel } from 'rollcall-core/protocol/channel'
import { flushFileSystem, flushFiles, removePaths } from '../system/programs.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import type { Change, Source } from './changes.ts'
import { type SystemCall, systemCalls } from './system-calls.ts'
import { isDirectory, isFile, isSymbolicLink, type Metadata, typeOf } from './tree.ts'

interface ChangeTarget {
  /** The path of the copy in this container. */
  top: string
  /** A directory beside the copy. To repeat an interrupted call, pass the same directory with its content. The caller removes it. */
  scratch: string
  /** Whether the result must be on the disk at the end. */
  isDurable: boolean
  /** Whether to leave out the extended attributes that the file system refuses, instead of failing. */
  skipsRefusedAttributes?: boolean
}

/** The changes are invalid, or the copy is not what the changes assume. */
export class ChangesDoNotFit extends Error {}

const { O_WRONLY, O_NOFOLLOW, O_CREAT, O_EXCL } = fs.constants
const validPath = /^(\/(?!\.\.?(\/|$))[^/\0\u0100-\uffff]+)*$/
const nanosecondsPerSecond = 1_000_000_000n

/** @param changes ends with the message `null` */
export async function applyChanges(target: ChangeTarget, changes: Channel): Promise<void> {
  const writer = new CopyWriter(target)
  await writer.applyAll(changes)
  await writer.finish()
}

/** Applies the changes of one pass in several batches. Call `finish` after the last batch, and `closeFile` to abandon the pass. */
export class CopyWriter {
  readonly #target: ChangeTarget
  /** The paths that are known to be directories. */
  readonly #directories = new Set<string>()
  readonly #metadata = new Map<string, Metadata>()
  readonly #holes: [path: string, position: number, length: number][] = []
  readonly #changedDirectories = new Set<string>()
  #file: { path: string; descriptor: number; size: number; unflushedBytes: number } | undefined

  constructor(target: ChangeTarget) {
    this.#target = target
  }

  /** @param changes ends with the message `null` */
  async applyAll(changes: Channel): Promise<void> {
    try {
      for (let change = await changes.receive<Change | null>(); change; change = await changes.receive()) {
        if (isTurnOver()) await nextTurn()
        await this.apply(change, changes)
      }
    } catch (error) {
      this.closeFile()
      throw error
    }
  }

  async apply(change: Change, input: Channel): Promise<void> {
    if (change[0] === 'blocks' || change[0] === 'zeros') return this.#write(change, input)
    this.closeFile()
    if (change[0] === 'hold') await this.#hold(change[1])
    else if (change[0] === 'remove') this.#remove(change[1])
    else if (change[0] === 'put') await this.#put(change[1], checkedMetadata(change[2]), change[3])
    else if (change[0] === 'link') this.#link(this.#placeOf(change[2]), change[1])
    else throw new ChangesDoNotFit(`the change ${JSON.stringify(change[0] satisfies never)} is unknown`)
  }

  /** Flushes the open file, if at least these bytes were written to that file since its last flush. @returns the flushed bytes */
  async flushFile(bytesMin: number): Promise<number> {
    const file = this.#file
    if (file === undefined || file.unflushedBytes < bytesMin) return 0
    const bytes = file.unflushedBytes
    file.unflushedBytes = 0
    await promisify(fs.fdatasync)(file.descriptor)
    return bytes
  }

  closeFile(): void {
    if (this.#file) fs.closeSync(this.#file.descriptor)
    this.#file = undefined
  }

  /** A write or a new owner clears capabilities and special bits, and each new entry changes its directory, so the metadata comes last. */
  async finish(): Promise<void> {
    const { top, scratch, isDurable } = this.#target
    this.closeFile()
    const calls = this.#holes.map(([path, ...range]): SystemCall => ['hole', toBytes(top) + path, ...range])
    await systemCalls(calls.splice(0))
    for (const [path, metadata] of this.#metadata) {
      if (isTurnOver()) await nextTurn()
      const { place, stats } = this.#entryWithType(path, metadata)
      const hasOtherOwner = stats.uid !== metadata.uid || stats.gid !== metadata.gid
      if (hasOtherOwner) fs.lchownSync(place, metadata.uid, metadata.gid)
      if (!isSymbolicLink(metadata) && (hasOtherOwner || stats.mode !== metadata.mode))
        fs.chmodSync(place, metadata.mode & 0o7777)
      const mtime = BigInt(metadata.mtime)
      const nanoseconds = ((mtime % nanosecondsPerSecond) + nanosecondsPerSecond) % nanosecondsPerSecond
      const seconds = (mtime - nanoseconds) / nanosecondsPerSecond
      const call = this.#target.skipsRefusedAttributes ? 'offer' : 'write'
      calls.push([call, toBytes(top) + path, `${seconds}`, `${nanoseconds}`, metadata.attributes])
    }
    await systemCalls(calls)
    if (isDurable) await this.#flush()
    if (fs.existsSync(`${scratch}/removed`)) await removePaths([`${scratch}/removed`])
  }

  /** Only a file or a directory can be flushed by itself. */
  #flush(): Promise<void> {
    const { top } = this.#target
    const parent = posix.dirname(top)
    if (![...this.#metadata.values()].every((each) => isFile(each) || isDirectory(each))) return flushFileSystem(parent)
    const paths = new Set([...this.#metadata.keys(), ...this.#changedDirectories])
    return flushFiles(parent, [...[...paths].map((path) => this.#placeOf(path)), parent])
  }

  /** Gives each file a further name before any path changes. Once these names are on the disk, a repetition must not look at the paths again. */
  async #hold(paths: readonly string[]): Promise<void> {
    const { scratch, isDurable } = this.#target
    const unfinished = `${scratch}/holding`
    if (this.#metadata.size > 0) throw new ChangesDoNotFit('the list of renamed files is not the first change')
    if (fs.existsSync(`${scratch}/held`)) return
    if (fs.existsSync(unfinished)) await removePaths([unfinished])
    fs.mkdirSync(unfinished, { recursive: true, mode: 0o700 })
    for (const [position, path] of paths.entries()) {
      if (isTurnOver()) await nextTurn()
      fs.linkSync(this.#placeOf(path), `${unfinished}/${position}`)
    }
    this.#directories.clear()
    if (isDurable) await flushFiles(scratch, [unfinished])
    fs.renameSync(unfinished, `${scratch}/held`)
    if (isDurable) await flushFiles(scratch, [scratch, posix.dirname(scratch)])
  }

  #remove(path: string): void {
    const place = this.#placeOf(path)
    const stats = fs.lstatSync(place, { bigint: true, throwIfNoEntry: false })
    if (this.#metadata.has(path)) throw new ChangesDoNotFit(`the path ${JSON.stringify(path)} changes twice`)
    if (path !== '') this.#changedDirectories.add(parentOf(path))
    if (stats?.isDirectory()) {
      // The metadata and the holes are set later, by their paths.
      if (this.#directories.has(path)) throw new ChangesDoNotFit(`the path ${JSON.stringify(path)} changes twice`)
      fs.mkdirSync(`${this.#target.scratch}/removed`, { recursive: true, mode: 0o700 })
      fs.renameSync(place, `${this.#target.scratch}/removed/${stats.ino}`)
    } else if (stats) fs.unlinkSync(place)
  }

  #link(existing: Buffer, path: string): void {
    this.#remove(path)
    fs.linkSync(existing, this.#placeOf(path))
  }

  async #put(path: string, metadata: Metadata, source: Source): Promise<void> {
    if (source === 'new') await this.#create(path, metadata)
    else {
      if (Number.isSafeInteger(source)) this.#link(Buffer.from(`${this.#target.scratch}/held/${source}`), path)
      const { place } = this.#entryWithType(path, metadata)
      if (isFile(metadata)) this.#open(path, place, metadata, O_NOFOLLOW)
    }
    this.#metadata.set(path, metadata)
  }

  #open(path: string, place: Buffer, { size }: Metadata, flags: number): void {
    this.#file = { path, descriptor: fs.openSync(place, O_WRONLY | flags, 0o600), size, unflushedBytes: 0 }
    fs.ftruncateSync(this.#file.descriptor, size)
  }

  /** Leaves a file open. */
  async #create(path: string, metadata: Metadata): Promise<void> {
    const place = this.#placeOf(path)
    this.#remove(path)
    if (isDirectory(metadata)) fs.mkdirSync(place, 0o700)
    else if (isFile(metadata)) this.#open(path, place, metadata, O_CREAT | O_EXCL)
    else if (isSymbolicLink(metadata)) fs.symlinkSync(toBuffer(metadata.detail), place)
    else await systemCalls([['node', place.toString('latin1'), metadata.mode, `${BigInt(metadata.detail)}`]])
  }

  async #write([kind, position, length]: Change & { 0: 'blocks' | 'zeros' }, input: Channel): Promise<void> {
    const file = this.#file
    if (!file || !isCount(position) || !isCount(length) || position + length > file.size)
      throw new ChangesDoNotFit(`${length} bytes at position ${position} are outside of their file`)
    if (kind === 'zeros') {
      const last = this.#holes.at(-1)
      if (last?.[0] === file.path && last[1] + last[2] === position) last[2] += length
      else this.#holes.push([file.path, position, length])
      return
    }
    file.unflushedBytes += length
    let at = position
    for await (const chunk of input.bytes(length)) {
      if (isTurnOver()) await nextTurn()
      for (const start = at; at < start + chunk.length;)
        at += fs.writeSync(file.descriptor, chunk, at - start, start + chunk.length - at, at)
    }
  }

  #entryWithType(path: string, metadata: Metadata): { place: Buffer; stats: fs.Stats } {
    const place = this.#placeOf(path)
    const stats = fs.lstatSync(place, { throwIfNoEntry: false })
    if (stats && typeOf(stats) === typeOf(metadata)) return { place, stats }
    throw new ChangesDoNotFit(`the copy of ${JSON.stringify(path)} is missing, or has another type`)
  }

  /** @throws ChangesDoNotFit unless the path is inside the copy */
  #placeOf(path: string): Buffer {
    if (typeof path !== 'string' || !validPath.test(path))
      throw new ChangesDoNotFit(`the path ${JSON.stringify(path)} is invalid`)
    const parent = parentOf(path)
    if (path !== '' && !this.#directories.has(parent)) {
      if (!fs.lstatSync(this.#placeOf(parent), { throwIfNoEntry: false })?.isDirectory())
        throw new ChangesDoNotFit(`the copy lacks the directory ${JSON.stringify(parent)}`)
      this.#directories.add(parent)
    }
    return toBuffer(toBytes(this.#target.top) + path)
  }
}

const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0

function checkedMetadata(metadata: Metadata): Metadata {
  const { mode, uid, gid, size, mtime, attributes } = metadata
  if ([mode, uid, gid, size].every(isCount) && /^-?\d+$/.test(mtime) && /^[\da-f=,]*$/.test(attributes)) return metadata
  throw new ChangesDoNotFit(`the metadata ${JSON.stringify(metadata)} is invalid`)
}
