/**
 * Remembers from which inode each path of a staged copy was copied, because an event names only the inode. The result of the full pass
 * takes eight bytes of memory for each entry, and its paths lie in a file without a name. Only the later changes are kept in memory.
 */
import fs from 'node:fs'
import { Fingerprints } from '../trees/fingerprints.ts'
import type { FoundEntry } from '../trees/walk.ts'

/** The original of a path, as a pass has found it. */
export interface CopiedEntry {
  path: string
  inode: number
  /** Tells the original from a later entry with the same inode. */
  birth: bigint
  ctime: bigint
  size: number
}

const O_TMPFILE = 0o20000000 | fs.constants.O_DIRECTORY
/** The birth, the ctime, the size, and the length of the path, which follows. */
const headerSize = 28
const batchSize = 256 * 1024
/** A key has 32 bits for the inode, and 32 bits for the position of its record. */
const keyPartLimit = 2 ** 32
const changesMax = 100_000
/** Of one file. The visit of each name reads all names. */
const namesMax = 100

export class CopiedEntries {
  /** Whether an entry has not fitted. The other entries must then not be used either. */
  hasOverflowed = false
  readonly #file: number
  readonly #keys = new Fingerprints()
  #length = 0
  #batch: Buffer[] = []
  #batchLength = 0
  /** Overrides the file. Undefined if the copy of the path has no known original. */
  readonly #changes = new Map<string, CopiedEntry | undefined>()
  readonly #changedPaths = new Map<number, Set<string>>()

  /** @param directory on the disk that is to hold the paths */
  constructor(directory: string) {
    this.#file = fs.openSync(directory, O_TMPFILE | fs.constants.O_RDWR, 0o600)
  }

  /** For the full pass, which finds each path once. */
  add({ path, stats }: FoundEntry): void {
    this.hasOverflowed ||= stats.ino >= keyPartLimit || this.#length >= keyPartLimit
    if (this.hasOverflowed) return
    const record = Buffer.allocUnsafe(headerSize + path.length)
    record.writeBigInt64LE(BigInt.asIntN(64, stats.birthtimeNs), 0)
    record.writeBigInt64LE(BigInt.asIntN(64, stats.ctimeNs), 8)
    record.writeBigInt64LE(stats.size, 16)
    record.writeUInt32LE(path.length, 24)
    record.write(path, headerSize, 'latin1')
    this.#keys.add((stats.ino << 32n) + BigInt(this.#length))
    this.#length += record.length
    this.#batch.push(record)
    this.#batchLength += record.length
    if (this.#batchLength >= batchSize) this.#writeBatch()
  }

  /** For a later pass. */
  update({ path, stats }: FoundEntry): void {
    const inode = Number(stats.ino)
    this.#change(path, { path, inode, birth: stats.birthtimeNs, ctime: stats.ctimeNs, size: Number(stats.size) })
    if (!this.hasOverflowed) this.#changedPaths.getOrInsert(inode, new Set()).add(path)
  }

  forget(path: string): void {
    this.#change(path, undefined)
  }

  /** May include paths that the copy no longer has. */
  of(inode: number): CopiedEntry[] {
    this.#writeBatch()
    const first = BigInt(inode) << 32n
    const stored = this.#keys.between(first, first + BigInt(keyPartLimit))
    this.hasOverflowed ||= stored.length > namesMax
    if (stored.length > namesMax) return []
    const unchanged = stored
      .map((key) => this.#read(inode, Number(key - first)))
      .filter(({ path }) => !this.#changes.has(path))
    const changed = [...(this.#changedPaths.get(inode) ?? [])].flatMap((path) => this.#changes.get(path) ?? [])
    return [...unchanged, ...changed.filter((entry) => entry.inode === inode)]
  }

  close(): void {
    fs.closeSync(this.#file)
  }

  #change(path: string, entry: CopiedEntry | undefined): void {
    this.hasOverflowed ||= this.#changes.size >= changesMax
    if (!this.hasOverflowed) this.#changes.set(path, entry)
  }

  #writeBatch(): void {
    if (this.#batchLength === 0) return
    fs.writeFileSync(this.#file, Buffer.concat(this.#batch))
    this.#batch = []
    this.#batchLength = 0
  }

  #read(inode: number, position: number): CopiedEntry {
    const header = Buffer.alloc(headerSize)
    fs.readSync(this.#file, header, { position })
    const path = Buffer.alloc(header.readUInt32LE(24))
    fs.readSync(this.#file, path, { position: position + headerSize })
    return {
      path: path.toString('latin1'),
      inode,
      birth: header.readBigInt64LE(0),
      ctime: header.readBigInt64LE(8),
      size: Number(header.readBigInt64LE(16)),
    }
  }
}
