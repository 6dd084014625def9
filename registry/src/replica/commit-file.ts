/**
 * The file `raft/commit`: how far the log is known to be committed. With it, a restarted server applies its log at
 * once, without waiting for a leader; and it notices a log that has lost committed entries, which a log that ends
 * between two batches does not show by itself. Nothing is acknowledged because of this file. It is written now and
 * then, after the entries that it covers are on disk. It may be old or missing.
 *
 * Two slots, each in a disk sector of its own, are written in turn. A torn write leaves the other slot intact:
 *
 *   magic 8 · count 6 · index 6 · term 6 · CRC32 4      at 0 and at 4096
 *
 * Between them is the id of the log that the file belongs to, which reveals files of a former log:
 *
 *   log id 8 · CRC32 4                                  at 2048
 */
import { crc32 } from 'node:zlib'
import { TooNew } from '../errors.ts'
import type { Disk } from '../io/io.ts'
import type { Index, Millis, Term } from '../model.ts'
import type { Raft } from '../raft/raft.ts'
import { isNoSpace } from './disk-errors.ts'
import { logIdLength } from './wal-records.ts'

export const commitFilePath = 'raft/commit'
/** The 0 is replaced by the digit of the format's version. */
const magic = Buffer.from('\x89MARKv0\n', 'latin1')
const versionAt = 6
const commitFileVersion = 1
const slotLength = 8 + 6 + 6 + 6 + 4
const slotAt = [0, 4096] as const
const logIdAt = 2048

interface Slot {
  count: number
  index: Index
  term: Term
}

export class CommitFile {
  /** Everything up to here is committed, and was on this disk; 0: unknown. */
  index: Index
  term: Term
  /** The file exists, and neither slot is valid. */
  readonly damaged: boolean
  /** The log that the file belongs to; undefined: unknown. */
  readonly logId: Uint8Array | undefined
  #newLogId: Uint8Array | undefined
  readonly #disk: Disk
  #count: number
  #exists: boolean

  private constructor(disk: Disk, last: Slot, exists: boolean, logId: Uint8Array | undefined) {
    this.#disk = disk
    this.index = last.index
    this.term = last.term
    this.#count = last.count
    this.#exists = exists
    this.damaged = exists && last.count === 0
    this.logId = logId
  }

  /** @throws TooNew, or the disk's error. Damage is not an error: the log and the other servers have the same information. */
  static async open(disk: Disk): Promise<CommitFile> {
    const bytes = await disk.read(commitFilePath)
    const file = Buffer.from(bytes ?? new Uint8Array(0))
    let last: Slot = { count: 0, index: 0, term: 0 }
    for (const at of slotAt) {
      const slot = decode(file.subarray(at, at + slotLength))
      if (slot !== undefined && slot.count > last.count) last = slot
    }
    return new CommitFile(
      disk,
      last,
      bytes !== undefined,
      decodeLogId(file.subarray(logIdAt, logIdAt + logIdLength + 4)),
    )
  }

  /** Sets the log that the file belongs to. Written together with the next index. */
  setLogId(logId: Uint8Array): void {
    if (this.logId === undefined || Buffer.compare(this.logId, logId) !== 0) this.#newLogId = logId
  }

  /** Durable when it resolves. One call at a time. Entries up to `index`, which has that term, must be committed and on disk. */
  async write(index: Index, term: Term): Promise<void> {
    const count = this.#count + 1
    const slot = encode({ count, index, term })
    const logId = this.#newLogId && encodeLogId(this.#newLogId)
    if (this.#exists) {
      if (logId !== undefined) await this.#disk.write(commitFilePath, logIdAt, [logId])
      await this.#disk.write(commitFilePath, slotAt[(count % 2) as 0 | 1], [slot])
      await this.#disk.sync(commitFilePath)
    } else {
      // Written in full length at first: later writes need no more space, even on a full disk.
      const file = Buffer.alloc(slotAt[1] + slotLength)
      file.set(slot, slotAt[(count % 2) as 0 | 1])
      if (logId !== undefined) file.set(logId, logIdAt)
      await this.#disk.write(commitFilePath, 0, [file])
      await this.#disk.sync(commitFilePath)
      await this.#disk.syncFolder(commitFilePath.slice(0, commitFilePath.lastIndexOf('/')))
      this.#exists = true
    }
    this.#newLogId = undefined
    this.#count = count
    this.index = index
    this.term = term
  }
}

/** The longest time between two writes while the log grows. */
const commitFileInterval: Millis = 1000

/** Writes the commit index to the file now and then, one write at a time. */
export class CommitFileWriter {
  readonly #file: CommitFile
  readonly #raft: Raft
  readonly #failed: (error: unknown) => void
  #due: Millis
  #underWay: Promise<void> | undefined

  constructor(file: CommitFile, raft: Raft, now: Millis, failed: (error: unknown) => void) {
    this.#file = file
    this.#raft = raft
    this.#failed = failed
    this.#due = now + commitFileInterval
  }

  /** Periodically, not at each commit: no request waits for this file, and the disk has more urgent work. */
  tick(now: Millis): void {
    if (now >= this.#due) this.write(now)
  }

  /** Starts a write unless the index is unchanged or another write is running. */
  write(now: Millis): void {
    // Committed entries may not be on this disk yet.
    const index = Math.min(this.#raft.commit, this.#raft.savedIndex)
    const term = this.#raft.termAt(index)
    if (index <= this.#file.index || term === undefined || this.#underWay !== undefined) return
    this.#due = now + commitFileInterval
    this.#underWay = this.#file.write(index, term).then(
      () => {
        this.#underWay = undefined
      },
      (error) => {
        this.#underWay = undefined
        // The old contents stay valid, and the next attempt may succeed.
        if (!isNoSpace(error)) this.#failed(error)
      },
    )
  }

  /** Resolves when no write is running. */
  async idle(): Promise<void> {
    await this.#underWay
  }
}

function encodeLogId(logId: Uint8Array): Uint8Array {
  const bytes = Buffer.alloc(logIdLength + 4)
  bytes.set(logId)
  bytes.writeUInt32BE(crc32(logId), logIdLength)
  return bytes
}

/** Undefined: never written, torn or damaged. */
function decodeLogId(bytes: Buffer): Uint8Array | undefined {
  const logId = Uint8Array.from(bytes.subarray(0, logIdLength))
  const isWhole = bytes.length === logIdLength + 4 && crc32(logId) === bytes.readUInt32BE(logIdLength)
  return isWhole && logId.some((byte) => byte !== 0) ? logId : undefined
}

function encode({ count, index, term }: Slot): Uint8Array {
  const bytes = Buffer.alloc(slotLength)
  magic.copy(bytes)
  bytes.write(String(commitFileVersion), versionAt, 'latin1')
  bytes.writeUIntBE(count, 8, 6)
  bytes.writeUIntBE(index, 14, 6)
  bytes.writeUIntBE(term, 20, 6)
  bytes.writeUInt32BE(crc32(bytes.subarray(0, -4)), slotLength - 4)
  return bytes
}

/** Undefined: never written, torn or damaged. @throws TooNew */
function decode(bytes: Buffer): Slot | undefined {
  if (bytes.length < slotLength || crc32(bytes.subarray(0, -4)) !== bytes.readUInt32BE(slotLength - 4)) return undefined
  const version = bytes[versionAt]! - 0x30
  const given = Buffer.from(bytes.subarray(0, magic.length))
  given[versionAt] = magic[versionAt]!
  if (!given.equals(magic)) return undefined
  if (version > commitFileVersion) throw new TooNew(commitFilePath, version, commitFileVersion)
  return { count: bytes.readUIntBE(8, 6), index: bytes.readUIntBE(14, 6), term: bytes.readUIntBE(20, 6) }
}
