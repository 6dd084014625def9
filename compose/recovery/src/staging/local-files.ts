/**
 * Brings the content of files into a staged copy. A file is cloned if possible, and otherwise compared with its copy byte by byte. Unlike the
 * mirror's checksums, that takes no memory, has no collisions, and repairs a damaged copy of the file.
 */
import fs from 'node:fs'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import type { BlockRanges } from '../trees/block-ranges.ts'
import {
  alignedBuffer,
  blockSize,
  type ChangedBlocks,
  type FileReading,
  load,
  regionSize,
  regionsToRead,
} from '../trees/block-sums.ts'
import { pathOfDescriptor } from '../trees/walk.ts'

export interface LocalSettings {
  /** As in `ChangeTarget`. */
  scratch: string
  /** Where a clone may succeed. Empty without reflinks. */
  clonePaths: readonly string[]
  /** Fails unless the disk can spare these bytes. @returns how many it can spare */
  requireRoom(bytes: number): Promise<number>
}

const { O_RDONLY, O_NOFOLLOW, COPYFILE_FICLONE_FORCE } = fs.constants
const largeFileMin = 1e6
/** The services write too, so a pass looks at the free space again after this many bytes. */
const allowanceMax = 64e6
/** To read this much is cheaper than to ask for the holes. */
const shortRangeMax = 16e6
const zeros = Buffer.alloc(blockSize)
const wanted = alignedBuffer(regionSize)
const present = Buffer.alloc(regionSize)

export class LocalFiles {
  /** The paths of the large files that were cloned. */
  readonly largeClones: string[] = []
  readonly #settings: LocalSettings
  #cloneCount = 0
  #allowance = 0

  constructor(settings: LocalSettings) {
    this.#settings = settings
  }

  /**
   * Puts the clone where `CopyWriter` looks for a held file.
   * @param isKnown whether the file has probably not changed. A small file is then compared, so that its copy keeps its ctime
   * @returns the source for the change `put`, or undefined without a clone
   */
  async clone({ file, size }: FileReading, path: string, isKnown: boolean): Promise<number | undefined> {
    const { clonePaths, scratch } = this.#settings
    if (isKnown && size < largeFileMin) return undefined
    for (const clone of clonePaths) {
      try {
        if (size < largeFileMin) fs.copyFileSync(pathOfDescriptor(file), clone, COPYFILE_FICLONE_FORCE)
        else await fs.promises.copyFile(pathOfDescriptor(file), clone, COPYFILE_FICLONE_FORCE)
      } catch {
        continue
      }
      fs.chmodSync(clone, 0o600)
      if (this.#cloneCount === 0) fs.mkdirSync(`${scratch}/held`)
      fs.renameSync(clone, `${scratch}/held/${this.#cloneCount}`)
      if (size >= largeFileMin) this.largeClones.push(path)
      return this.#cloneCount++
    }
    return undefined
  }

  /**
   * @param place of the copy; undefined for a new file
   * @param blocks limits the comparison
   * @param onChange gets the differences, in the order of their positions
   */
  async compare(
    original: FileReading,
    place: string | Buffer | undefined,
    blocks: BlockRanges | undefined,
    onChange: (change: ChangedBlocks) => Promise<void>,
  ): Promise<void> {
    const file = place === undefined ? undefined : fs.openSync(place, O_RDONLY | O_NOFOLLOW)
    try {
      const copy = file === undefined ? undefined : { file, size: original.size, signal: original.signal }
      for await (const { position, end } of piecesOf(original, copy, blocks)) {
        if (isTurnOver()) await nextTurn()
        original.signal?.throwIfAborted()
        const changes = differencesAt(position, { ...original, size: end }, copy && { ...copy, size: end })
        for (const change of changes) await onChange(change)
      }
    } finally {
      if (file !== undefined) fs.closeSync(file)
    }
  }

  async reserve(bytes: number): Promise<void> {
    if (bytes <= 0) return
    if (bytes > this.#allowance) this.#allowance = Math.min(await this.#settings.requireRoom(bytes), allowanceMax)
    this.#allowance -= bytes
  }
}

/** Divides the blocks at the borders of the regions. The positions are in bytes. */
async function* piecesOf(
  original: FileReading,
  copy: FileReading | undefined,
  blocks: BlockRanges | undefined,
): AsyncIterable<{ position: number; end: number }> {
  const blockCount = Math.ceil(original.size / blockSize)
  for (const [firstBlock, endBlock] of blocks?.below(blockCount) ?? [[0, blockCount] as const]) {
    const start = firstBlock * blockSize
    const end = Math.min(endBlock * blockSize, original.size)
    const regions = [Math.floor(start / regionSize), Math.ceil(end / regionSize)] as const
    const chosen =
      end - start <= shortRangeMax
        ? Array.from({ length: regions[1] - regions[0] }, (_, at) => regions[0] + at)
        : await regionsOf({ ...original, regions }, copy && { ...copy, regions })
    for (const region of chosen)
      yield { position: Math.max(start, region * regionSize), end: Math.min(end, (region + 1) * regionSize) }
  }
}

/** Leaves out the regions that are holes in both files. */
async function regionsOf(original: FileReading, copy: FileReading | undefined): Promise<number[]> {
  const regions = new Set([...(await regionsToRead(original, {})), ...(copy ? await regionsToRead(copy, {}) : [])])
  return [...regions].sort((one, other) => one - other)
}

/** Copies the bytes, because another reading may use the buffers as soon as the caller waits. */
function differencesAt(position: number, original: FileReading, copy: FileReading | undefined): ChangedBlocks[] {
  const length = load(original, position, wanted)
  if (copy) load(copy, position, present)
  else present.fill(0, 0, length)
  if (wanted.compare(present, 0, length, 0, length) === 0) return []
  const kindAt = (start: number): 'same' | 'zeros' | 'data' => {
    const end = Math.min(start + blockSize, length)
    if (start >= end || wanted.compare(present, start, end, start, end) === 0) return 'same'
    return wanted.compare(zeros, 0, end - start, start, end) === 0 ? 'zeros' : 'data'
  }
  const changes: ChangedBlocks[] = []
  for (let start = 0, next = blockSize; start < length; start = next, next += blockSize) {
    const kind = kindAt(start)
    if (kind === 'same') continue
    while (kindAt(next) === kind) next += blockSize
    const blocks = wanted.subarray(start, Math.min(next, length))
    const bytes = kind === 'data' ? Buffer.from(blocks) : undefined
    changes.push({ position: position + start, length: blocks.length, bytes })
  }
  return changes
}
