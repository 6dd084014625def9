/**
 * The write-ahead log of Raft: the term, the vote and the log entries of this server, on disk.
 *
 * The problem. Raft rests on promises such as "I voted for B in term 7" or "I have entry 100". A server that crashes
 * and forgets one can help to elect a second leader, or lose a write that a client was told is safe. So every promise
 * must be on disk before it is sent. But a crash can leave half of a write behind, bytes can change on the disk later,
 * and a finished write may still be only in memory.
 *
 * The idea. The log only grows at its end. New records are appended and made durable by a sync. Nothing already written
 * changes, so a crash can damage only the end, and checksums show where the valid part stops.
 *
 * How it works.
 *
 * - Records are saved in batches: one write and one sync each. A batch is valid as a whole or not at all
 *   (`wal-records.ts`).
 * - The files `raft/wal/NNNNNNNNNN.wal` are segments of the log. An entry replaces the one at its index and everything
 *   after it. `compact` deletes the oldest segments once snapshots cover their entries; each segment repeats the term
 *   and the vote, so nothing else is lost.
 * - Each segment names the level (`levels.ts`) that it takes to understand it. A record that takes a higher one begins a
 *   new segment, so that a build without that level refuses the log at its start, before it meets a record that it does not know.
 *   The level never falls.
 * - Each segment is filled with zeros ahead of its end. Then most syncs need not save a new file size, and there is
 *   space for votes when the disk is full. `full` is set as soon as the zeros cannot be renewed, long before a save has
 *   to wait.
 * - At a start every batch is verified. An incomplete last batch was never acknowledged and is overwritten with zeros.
 *   Any other damage is an error, because other servers rely on that data; only `covered` entries, which a snapshot has
 *   as well, may be damaged.
 *
 * What it promises. When `save` resolves, the records survive a crash and a power failure. After a failed sync the log
 * refuses everything: Linux marks the pages as clean, so a second sync would succeed without the data being on disk.
 * The same holds for a failed write, unless the disk was full: then nothing was synced, and the same batch can be
 * written again at the same place.
 *
 * Further reading: Rebello et al., "Can Applications Recover from fsync Failures?" (USENIX ATC 2020);
 * docs/development/bug-classes.md on the mistakes of other logs. Next: `wal-records.ts` for the encoding, `restore.ts` for what a
 * start makes of it.
 */
import { assert, Corrupt, TooNew } from '../errors.ts'
import { type FormatVersion, firstFormat, newestFormat } from '../format-versions.ts'
import type { Disk } from '../io/io.ts'
import type { Random } from '../io/random.ts'
import type { Index, Term } from '../model.ts'
import type { Entry, HardState } from '../raft/message.ts'
import { asNoSpace, NoSpace } from './disk-errors.ts'
import {
  decodeBatch,
  decodeSegmentHeader,
  encodeBatch,
  encodeSegmentHeader,
  findLaterCommit,
  logIdLength,
  RecordedLog,
  segmentHeaderLength,
  type WalRecord,
} from './wal-records.ts'

export interface WalOptions {
  /** A batch that would end beyond this size begins a new segment. */
  segmentBytes: number
  /** How far zeros are written ahead; renewed when half of them are used. */
  zeroBytes: number
}

const walOptionsDefault: WalOptions = { segmentBytes: 16 * 1024 * 1024, zeroBytes: 1024 * 1024 }

/** The least space that must be free again on a disk that was full, if no zeros are written ahead. */
const roomMin = 4096

export interface Recovered {
  hardState: HardState | undefined
  /** The entries, without gaps; the first may have any index. */
  entries: Entry[]
  /** The log restarted after this entry, because a snapshot replaced everything before. */
  start: { index: Index; term: Term } | undefined
  /** The size of an incomplete last batch that was removed; 0 after a clean stop. */
  tornBytes: number
  /** Damaged segments, and those before them, if a snapshot covers all their entries. They are no longer part of the log. */
  damage: { reason: string; superfluous: string[] } | undefined
}

interface OpenOptions {
  /** A snapshot on this disk covers everything up to here. */
  covered: Index
  /** The id of this server's log, if known: segments of another log are ignored. */
  logId?: Uint8Array | undefined
  /** Throws if this cannot be the whole log. Called before anything on the disk is changed. */
  expect?: (entries: readonly Entry[], start: Recovered['start']) => void
  /** The level needed to understand this record. */
  formatOf?: (record: WalRecord) => FormatVersion
  /** A log of a higher level is refused. Default: the highest that this build knows. */
  formatMax?: FormatVersion | undefined
}

interface Segment {
  number: number
  file: string
  level: FormatVersion
}

/** The range of entries in one segment that were not replaced later. */
interface SegmentRange {
  segment: number
  first: Index
  last: Index
}

export class Wal {
  /** The number of batches saved. */
  syncs = 0
  /** The disk has no space left beyond what is reserved. */
  full = false

  readonly #disk: Disk
  readonly #folder: string
  readonly #options: WalOptions
  readonly #logId: Uint8Array
  readonly #segments: Segment[]
  readonly #ranges: SegmentRange[] = []
  readonly #formatOf: (record: WalRecord) => FormatVersion
  #level: FormatVersion
  #hardState: HardState | undefined
  #batch: number
  /** The end of the last batch in the last segment, and the end of the zeros after it. */
  #end: number
  #zeroEnd: number
  #saving = false
  /** The last batch found the disk full and may be partly written. The next one must overwrite it, not begin a new segment. */
  #isPartlyWritten = false
  #failed: Error | undefined

  private constructor(disk: Disk, folder: string, options: WalOptions & OpenOptions, state: WalState) {
    this.#disk = disk
    this.#folder = folder
    this.#options = options
    this.#logId = state.logId
    this.#segments = state.segments
    this.#batch = state.nextBatch
    this.#end = state.end
    this.#zeroEnd = state.zeroEnd
    this.#hardState = state.log.hardState
    this.#formatOf = options.formatOf ?? (() => firstFormat)
    this.#level = Math.max(firstFormat, ...state.segments.map(({ level }) => level))
    for (const { segment, records } of state.batches) {
      this.#level = this.#formatWith(records)
      for (const record of records) this.#trackRecord(record, segment)
    }
  }

  /** @throws Corrupt, with file and offset; TooNew; or the disk's error */
  static async open(
    disk: Disk,
    folder: string,
    random: Random,
    options: Partial<WalOptions & OpenOptions> = {},
  ): Promise<{ wal: Wal; recovered: Recovered }> {
    const settings = { ...walOptionsDefault, covered: 0, ...options }
    const state = await recover(disk, folder, random, settings)
    settings.expect?.(state.log.entries, state.log.start)
    await state.repair()
    const wal = new Wal(disk, folder, settings, state)
    return {
      wal,
      recovered: {
        hardState: state.log.hardState,
        entries: state.log.entries,
        start: state.log.start,
        tornBytes: state.tornBytes,
        damage: state.damage,
      },
    }
  }

  /** The random id in every segment of this log. */
  get logId(): Uint8Array {
    return this.#logId
  }

  get segments(): number {
    return this.#segments.length
  }

  /** The highest level of any record in this log. */
  get level(): FormatVersion {
    return this.#level
  }

  #formatWith(records: readonly WalRecord[]): FormatVersion {
    return records.reduce((level, record) => Math.max(level, this.#formatOf(record)), this.#level)
  }

  /**
   * Makes the records durable, all or none. One call at a time. After an error the caller must halt: every later call
   * rejects with the same error. The exception is `NoSpace`, when the disk is full: then the same records can be saved
   * later.
   */
  async save(records: readonly WalRecord[]): Promise<void> {
    if (this.#failed !== undefined) throw this.#failed
    assert(!this.#saving, 'a batch is written while another is')
    this.#saving = true
    try {
      await this.#save(records)
    } catch (error) {
      throw this.#fail(error)
    } finally {
      this.#saving = false
    }
  }

  /** Checks whether a full disk has space again. Not during a save. @throws an error after which the caller must halt */
  async checkFreeSpace(): Promise<void> {
    if (this.#failed !== undefined || !this.full) return
    assert(!this.#saving, 'it is looked for room while a batch is written')
    this.#saving = true
    try {
      await this.#reserve(this.#end)
    } catch (error) {
      throw this.#fail(error)
    } finally {
      this.#saving = false
    }
  }

  #fail(error: unknown): Error {
    const reason = error instanceof Error ? error : new Error(String(error))
    if (reason instanceof NoSpace) this.full = true
    else this.#failed = reason
    return reason
  }

  async #save(records: readonly WalRecord[]): Promise<void> {
    let bytes = encodeBatch(this.#logId, this.#batch, records)
    const isLong = this.#end > segmentHeaderLength && this.#end + bytes.length > this.#options.segmentBytes
    this.#level = this.#formatWith(records)
    const last = this.#segments.at(-1)
    if (last === undefined) await this.#beginSegment()
    else if ((isLong || last.level < this.#level) && !this.#isPartlyWritten && !this.full) {
      await this.#beginSegment().catch((error) => {
        if (!(error instanceof NoSpace)) throw error
        // Go on in the present segment, with the space that is reserved there.
        this.full = true
      })
    }
    // Also when a crash left a new segment without batches: the older segments, with their hard state, may be deleted
    // later.
    if (this.#end === segmentHeaderLength && this.#hardState !== undefined) {
      bytes = encodeBatch(this.#logId, this.#batch, [{ type: 'hardState', hardState: this.#hardState }, ...records])
    }
    const segment = this.#segments.at(-1)!
    const end = this.#end + bytes.length
    this.#isPartlyWritten = true
    await asNoSpace(this.#disk.write(segment.file, this.#end, [bytes]))
    this.#zeroEnd = Math.max(this.#zeroEnd, end)
    if (!this.full) await this.#reserve(end)
    await this.#disk.sync(segment.file)
    this.#isPartlyWritten = false
    this.syncs++
    this.#end = end
    this.#batch++
    for (const record of records) this.#trackRecord(record, segment.number)
  }

  /** Writes zeros after `end`, so that later batches need no new space. Sets `full` to whether the disk had no space for them. */
  async #reserve(end: number): Promise<void> {
    const segment = this.#segments.at(-1)
    const { zeroBytes } = this.#options
    if (segment === undefined || (!this.full && this.#zeroEnd - end >= zeroBytes / 2)) return
    const from = Math.max(this.#zeroEnd, end)
    // A disk that was full must have new space, however much is reserved here: a new segment will need its own.
    const until = this.full ? from + Math.max(zeroBytes, roomMin) : end + zeroBytes
    try {
      await asNoSpace(this.#disk.write(segment.file, from, [new Uint8Array(until - from)]))
      this.#zeroEnd = until
      this.full = false
    } catch (error) {
      if (!(error instanceof NoSpace)) throw error
      this.full = true
      // Leave the rest of the disk to others.
      await this.#disk.truncate(segment.file, from)
    }
  }

  /** The header and the name of the new file are durable before the first batch is written to it. */
  async #beginSegment(): Promise<void> {
    const last = this.#segments.at(-1)
    // A segment without batches is replaced: it has no hard state, and those before it may be deleted.
    const isReplaced = last !== undefined && this.#end === segmentHeaderLength
    const number = isReplaced ? last.number : (last?.number ?? 0) + 1
    const file = segmentFile(this.#folder, number)
    // Renamed when complete: a full disk then never leaves a partial segment that looks like the end of the log.
    const beside = `${file}.new`
    const header = encodeSegmentHeader({
      level: this.#level,
      logId: this.#logId,
      segment: number,
      firstBatch: this.#batch,
    })
    const { zeroBytes } = this.#options
    await this.#disk.remove(beside)
    try {
      await asNoSpace(this.#disk.write(beside, 0, [header, new Uint8Array(zeroBytes)]))
      await this.#disk.sync(beside)
      await asNoSpace(this.#disk.rename(beside, file))
    } catch (error) {
      if (error instanceof NoSpace) await this.#disk.remove(beside)
      throw error
    }
    await this.#disk.syncFolder(this.#folder)
    if (isReplaced) this.#segments.pop()
    this.#segments.push({ number, file, level: this.#level })
    this.#end = segmentHeaderLength
    this.#zeroEnd = segmentHeaderLength + zeroBytes
  }

  #trackRecord(record: WalRecord, segment: number): void {
    if (record.type === 'hardState') {
      this.#hardState = record.hardState
    } else if (record.type === 'restart') {
      this.#ranges.length = 0
    } else {
      const { index } = record.entry
      while (this.#ranges.length > 0 && this.#ranges.at(-1)!.first >= index) this.#ranges.pop()
      const run = this.#ranges.at(-1)
      if (run !== undefined) run.last = Math.min(run.last, index - 1)
      if (run?.segment === segment) run.last = index
      else this.#ranges.push({ segment, first: index, last: index })
    }
  }

  /** Deletes the segments without an entry at or after `keepFrom`. May run during a save. */
  async compact(keepFrom: Index): Promise<void> {
    for (;;) {
      const [oldest, next] = this.#segments
      if (oldest === undefined || next === undefined) return
      if (this.#ranges.some(({ segment, last }) => segment === oldest.number && last >= keepFrom)) return
      // The newest segment has the hard state only once its first batch is durable.
      if (this.#segments.length === 2 && this.#end === segmentHeaderLength) return
      await this.#disk.remove(oldest.file)
      // One by one: if a crash undid the removal of an older segment but not of a newer one, the gap would look like
      // damage.
      await this.#disk.syncFolder(this.#folder)
      this.#segments.shift()
      while (this.#ranges[0] !== undefined && this.#ranges[0].segment === oldest.number) this.#ranges.shift()
    }
  }

  /**
   * Writes an empty batch at the end. It proves that everything before it was durable, so that after a clean stop a
   * damaged last batch cannot be mistaken for a torn write.
   */
  async close(): Promise<void> {
    if (this.#failed !== undefined || this.#segments.length === 0 || this.#end === segmentHeaderLength) return
    await this.save([]).catch((error) => {
      if (!(error instanceof NoSpace)) throw error
    })
  }
}

interface WalState {
  logId: Uint8Array
  segments: Segment[]
  batches: { segment: number; records: WalRecord[] }[]
  nextBatch: number
  end: number
  zeroEnd: number
  log: RecordedLog
  tornBytes: number
  damage: Recovered['damage']
  /** Repairs the disk. Must be done before anything new is written. */
  repair: () => Promise<void>
}

function isZero(bytes: Buffer): boolean {
  const zeros = Buffer.alloc(Math.min(bytes.length, 64 * 1024))
  for (let at = 0; at < bytes.length; at += zeros.length) {
    const part = bytes.subarray(at, at + zeros.length)
    if (!part.equals(zeros.subarray(0, part.length))) return false
  }
  return true
}

function segmentFile(folder: string, number: number): string {
  return `${folder}/${String(number).padStart(10, '0')}.wal`
}

/**
 * Reads and verifies the segments. Damage is no loss if the log is intact from a later segment on and a snapshot covers
 * everything before: then the earlier segments are `superfluous`.
 */
async function recover(disk: Disk, folder: string, random: Random, options: OpenOptions): Promise<WalState> {
  const numbers = (await disk.list(folder))
    .map((name) => /^(\d{10})\.wal$/.exec(name)?.[1])
    .filter((digits) => digits !== undefined)
    .map(Number)
    .sort((one, other) => one - other)
  return recoverNumbered(disk, folder, random, numbers, options)
}

async function recoverNumbered(
  disk: Disk,
  folder: string,
  random: Random,
  numbers: number[],
  options: OpenOptions,
): Promise<WalState> {
  const { formatMax = newestFormat } = options
  try {
    return await recoverFrom(disk, folder, random, numbers, formatMax)
  } catch (error) {
    if (!(error instanceof Corrupt)) throw error
    const strays = await foreignSegments(disk, folder, numbers, options.logId)
    if (strays.length > 0) {
      const ours = numbers.filter((number) => !strays.includes(number))
      const state = await recoverNumbered(disk, folder, random, ours, options)
      const files = strays.map((number) => segmentFile(folder, number))
      const reason = [`${files.join(', ')}: left over from an earlier log`, state.damage?.reason ?? []]
        .flat()
        .join('; ')
      return { ...state, damage: { reason, superfluous: [...files, ...(state.damage?.superfluous ?? [])] } }
    }
    const whole = await recoverIntactEnd(disk, folder, random, { formatMax, numbers, covered: options.covered })
    if (whole === undefined) throw error
    const superfluous = numbers.slice(0, numbers.indexOf(whole.segments[0]!.number))
    return {
      ...whole,
      damage: { reason: error.message, superfluous: superfluous.map((number) => segmentFile(folder, number)) },
    }
  }
}

/** The segments with another log id than ours; none if all of them have another. */
async function foreignSegments(
  disk: Disk,
  folder: string,
  numbers: number[],
  logId: Uint8Array | undefined,
): Promise<number[]> {
  if (logId === undefined) return []
  const strays: number[] = []
  for (const number of numbers) {
    const header = decodeSegmentHeader(
      (await disk.read(segmentFile(folder, number), 0, segmentHeaderLength)) ?? new Uint8Array(),
    )
    if (header !== undefined && Buffer.compare(header.logId, logId) !== 0) strays.push(number)
  }
  return strays.length < numbers.length ? strays : []
}

/** The log from the first segment from which on it is intact, if a snapshot covers everything before. */
async function recoverIntactEnd(
  disk: Disk,
  folder: string,
  random: Random,
  { numbers, covered, formatMax }: { numbers: number[]; covered: Index; formatMax: FormatVersion },
): Promise<WalState | undefined> {
  for (let from = 1; from < numbers.length; from++) {
    try {
      const state = await recoverFrom(disk, folder, random, numbers.slice(from), formatMax)
      const { start, entries, hardState } = state.log
      const begins = start?.index ?? (entries[0] === undefined ? undefined : entries[0].index - 1)
      // Each segment begins with the hard state. Without entries it does not show where the earlier ones ended.
      if (begins !== undefined && begins <= covered && hardState !== undefined) return state
    } catch (error) {
      if (!(error instanceof Corrupt)) throw error
    }
  }
  return undefined
}

async function recoverFrom(
  disk: Disk,
  folder: string,
  random: Random,
  numbers: number[],
  formatMax: FormatVersion,
): Promise<WalState> {
  let logId: Uint8Array | undefined
  let nextBatch: number | undefined
  const repairs: (() => Promise<void>)[] = []
  const state: Omit<WalState, 'logId' | 'nextBatch'> = {
    segments: [],
    batches: [],
    end: 0,
    zeroEnd: 0,
    log: new RecordedLog(),
    tornBytes: 0,
    damage: undefined,
    repair: async () => {
      for (const step of repairs) await step()
    },
  }
  for (const [at, number] of numbers.entries()) {
    const file = segmentFile(folder, number)
    const last = at === numbers.length - 1
    if (at > 0 && number !== numbers[at - 1]! + 1) {
      throw new Corrupt(`${file}: the preceding segment ${numbers[at - 1]! + 1} is missing`)
    }
    const bytes = Buffer.from((await disk.read(file)) ?? new Uint8Array(0))
    const header = decodeSegmentHeader(bytes)
    if (header === undefined) {
      // A segment's header is durable before its first batch is written. Without batches, the crash came before that.
      const commit = findLaterCommit(bytes, 0, undefined, -1)
      if (!last || commit !== undefined || (at === 0 && number > 1)) {
        throw new Corrupt(`${file}: expected a segment header at offset 0, found other bytes`)
      }
      repairs.push(async () => {
        await disk.remove(file)
        await disk.syncFolder(folder)
      })
      state.tornBytes += bytes.length
      break
    }
    if (header.level > formatMax) throw new TooNew(file, header.level, formatMax)
    if (
      header.segment !== number ||
      (logId !== undefined && Buffer.compare(header.logId, logId) !== 0) ||
      (nextBatch !== undefined && header.firstBatch !== nextBatch)
    ) {
      throw new Corrupt(`${file}: expected segment ${number} to begin with batch ${nextBatch ?? 'of this log'}`)
    }
    logId = header.logId
    const { batches, end, lastBatchAt } = readBatches(file, bytes, header, state.log)
    for (const records of batches) state.batches.push({ segment: number, records })
    nextBatch = header.firstBatch + batches.length
    const torn = !isZero(bytes.subarray(end))
    // The next segment was created only after everything in this one was durable, and its header has the next batch
    // number.
    if (torn && !last) {
      const successor = decodeSegmentHeader((await disk.read(segmentFile(folder, number + 1))) ?? new Uint8Array(0))
      if (successor === undefined || successor.firstBatch !== nextBatch) {
        throw new Corrupt(
          `${file}: batch ${nextBatch} at offset ${end} fails its checksum, and a later segment follows`,
        )
      }
    }
    state.segments.push({ number, file, level: header.level })
    state.end = end
    state.zeroEnd = bytes.length
    if (torn) state.tornBytes += bytes.length - end
    if (last) {
      // These bytes may exist only in the page cache: the process died but the machine did not, or a failed sync marked
      // its pages as clean. So write the last batch again and sync it, because new batches will rely on it. And
      // overwrite a torn batch with zeros, so that its remains never follow a later batch.
      const again = [bytes.subarray(lastBatchAt, end), new Uint8Array(torn ? bytes.length - end : 0)]
      repairs.push(async () => {
        await disk.write(file, lastBatchAt, again)
        await disk.sync(file)
      })
    }
  }
  if (state.segments.length > 0) repairs.push(() => disk.syncFolder(folder))
  if (logId === undefined) {
    const words = Buffer.alloc(logIdLength)
    words.writeUInt32BE(random.word(), 0)
    words.writeUInt32BE(random.word(), 4)
    logId = words
  }
  return { ...state, logId, nextBatch: nextBatch ?? 1 }
}

/**
 * Reads a segment's batches into `log`, up to the first that is missing or torn.
 * @throws Corrupt if a later batch follows that one
 */
function readBatches(file: string, bytes: Buffer, header: { logId: Uint8Array; firstBatch: number }, log: RecordedLog) {
  const batches: WalRecord[][] = []
  let end = segmentHeaderLength
  let lastBatchAt = 0
  let next = header.firstBatch
  for (; ; next++) {
    const batch = decodeBatch(bytes, end, header.logId, next)
    if (batch === undefined) break
    for (const record of batch.records) log.add(record, `${file} before offset ${batch.end}`)
    batches.push(batch.records)
    lastBatchAt = end
    end = batch.end
  }
  const later = findLaterCommit(bytes, end, header.logId, next)
  if (later !== undefined) {
    throw new Corrupt(`${file}: batch ${next} at offset ${end} fails its checksum, and ${later} holds a later batch`)
  }
  return { batches, end, lastBatchAt }
}
