/**
 * Finds the blocks of a file that differ from a copy, without reading that copy. Each block of 4 kB has a checksum of 64 bits, so the
 * checksums of a gigabyte take about 3 MB of memory. XXH64 is several times faster than SHA-256, and its speed decides the length of a pause.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import xxhash from 'xxhash-wasm'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import type { BlockRange } from './block-ranges.ts'
import { reservedRanges } from './extents.ts'
import { type SystemCall, systemCalls } from './system-calls.ts'
import { pathOfDescriptor } from './tree.ts'

/** The checksums of each region in Base64, by the number of the region. A block of zeros has the checksum 0, and a region of zeros is absent. */
export type BlockSums = Readonly<Record<number, string>>

/** `bytes` is undefined for zeros. */
export interface ChangedBlocks {
  position: number
  length: number
  bytes: Buffer | undefined
}

interface ReadRegion {
  region: number
  /** Undefined for zeros. */
  sum: string | undefined
  /** The differences from the copy, in the order of their positions. */
  changes: ChangedBlocks[]
}

export interface FileReading {
  file: number
  /** If the file shrinks meanwhile, the rest counts as zeros. */
  size: number
  /** The first region, and the region after the last. Default: the whole file. */
  regions?: readonly [number, number]
  /** Limits `readRegions` to these blocks, in ascending order. The other blocks keep the fine checksums of the copy. */
  blocks?: readonly BlockRange[] | undefined
  /** Whether the checksums are those of `coarseSums`, against which a changed region differs in all of its blocks. */
  isCoarse?: boolean | undefined
  signal?: AbortSignal | undefined
}

export const blockSize = 4096
export const blocksPerRegion = 64
/** Fits the processor's cache. */
export const regionSize = blockSize * blocksPerRegion
/** To read fewer zeros is cheaper than to ask for the holes. */
const readableHolesMax = 64e6
/** The same for reserved blocks, whose zeros also fill the page cache. */
const readableReserveMax = 8e6
const coarseLength = 12
const wholeRegion: readonly BlockRange[] = [[0, blocksPerRegion]]

/** TypeScript declares this global only for browsers. */
declare const WebAssembly: { Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer } }

/** For reading a file that is opened with O_DIRECT. The memory of WebAssembly begins at a page. */
export const alignedBuffer = (size: number): Buffer =>
  Buffer.from(new WebAssembly.Memory({ initial: Math.ceil(size / 65_536) }).buffer, 0, size)

const zeros = Buffer.alloc(blockSize)
const content = alignedBuffer(regionSize)
const blocks = Array.from({ length: blocksPerRegion }, (_, at) =>
  content.subarray(at * blockSize, (at + 1) * blockSize),
)
const present = new BigUint64Array(blocksPerRegion)
const former = new BigUint64Array(blocksPerRegion)
const presentBytes = Buffer.from(present.buffer)
const formerBytes = Buffer.from(former.buffer)
let library: ReturnType<typeof xxhash> | undefined

/** @param seed hexadecimal. Checksums are comparable only if they have the same seed @returns the checksums of exactly the bytes that were read */
export async function readSums(seed: string, reading: FileReading): Promise<BlockSums> {
  const sums: Record<number, string> = {}
  for await (const { region, sum } of readRegions(seed, reading)) if (sum !== undefined) sums[region] = sum
  return sums
}

/**
 * Leaves out some of the regions that have only zeros in both the file and the copy.
 * @param before the checksums of the copy, fine or coarse. Without them, no region has changes
 */
export async function* readRegions(seed: string, reading: FileReading, before?: BlockSums): AsyncIterable<ReadRegion> {
  library ??= xxhash()
  const { h64Raw } = await library
  const key = BigInt(`0x${seed}`)
  const sumOfZeros = h64Raw(zeros, key)
  for (const [region, ranges] of await rangesByRegion(reading, before ?? {})) {
    if (isTurnOver()) await nextTurn()
    reading.signal?.throwIfAborted()
    const position = region * regionSize
    const length = Math.min(regionSize, reading.size - position)
    const count = Math.ceil(length / blockSize)
    const known = before?.[region]
    if (reading.blocks) presentBytes.fill(0).write(known ?? '', 'base64')
    for (const [first, end] of ranges) {
      load(reading, position + first * blockSize, content.subarray(first * blockSize, end * blockSize))
      for (let at = first; at < Math.min(end, count); at++) present[at] = h64Raw(blocks[at] as Buffer, key) ^ sumOfZeros
    }
    const fine = present.subarray(0, count).some(Boolean) ? presentBytes.toString('base64', 0, count * 8) : undefined
    const sum = fine !== undefined && reading.isCoarse ? coarseSum(fine) : fine
    // The former string is in the old generation of the heap already.
    if (sum === known) yield { region, sum: known, changes: [] }
    else if (!before || isSameSum(fine, known)) yield { region, sum, changes: [] }
    else {
      if (known && isCoarseSum(known)) for (let at = 0; at < count; at++) former[at] = ~(present[at] as bigint)
      else formerBytes.fill(0).write(known ?? '', 'base64')
      yield { region, sum, changes: changesIn(position, length) }
    }
  }
}

/** The blocks to read, counted from the beginning of their region. */
async function rangesByRegion(reading: FileReading, before: BlockSums): Promise<Map<number, readonly BlockRange[]>> {
  if (!reading.blocks) return new Map((await regionsToRead(reading, before)).map((region) => [region, wholeRegion]))
  const ranges = new Map<number, BlockRange[]>()
  for (const [first, end] of reading.blocks) {
    const regions = [Math.floor(first / blocksPerRegion), Math.ceil(end / blocksPerRegion)] as const
    const isLong = (end - first) * blockSize > readableHolesMax
    const all = (): number[] => Array.from({ length: regions[1] - regions[0] }, (_, at) => regions[0] + at)
    for (const region of isLong ? await regionsToRead({ ...reading, regions }, before) : all()) {
      const start = region * blocksPerRegion
      ranges.getOrInsert(region, []).push([Math.max(0, first - start), Math.min(blocksPerRegion, end - start)])
    }
  }
  return ranges
}

/** One checksum for each region, which takes a twentieth of the memory. */
export function coarseSums(sums: BlockSums): BlockSums {
  const coarse: Record<number, string> = {}
  for (const [region, text] of Object.entries(sums)) coarse[Number(region)] = coarseSum(text)
  return coarse
}

/** @param fine the checksums of a region's blocks @param known fine or coarse */
export const isSameSum = (fine: string | undefined, known: string | undefined): boolean =>
  fine === known || (fine !== undefined && known !== undefined && isCoarseSum(known) && coarseSum(fine) === known)

const coarseSum = (text: string): string =>
  isCoarseSum(text) ? text : hash('sha256', text, 'base64').slice(0, coarseLength)

/** The fine checksum of a single block has the same length, but ends with padding. */
const isCoarseSum = (text: string): boolean => text.length === coarseLength && !text.endsWith('=')

/**
 * Reads whole blocks, as O_DIRECT requires, and pads the last block with zeros.
 * @param buffer has whole blocks @returns the number of bytes that the file has in the buffer
 */
export function load({ file, size }: FileReading, position: number, buffer: Buffer): number {
  const wanted = Math.min(buffer.length, size - position)
  const padded = Math.ceil(wanted / blockSize) * blockSize
  let length = 0
  try {
    for (let count = 1; count > 0 && length < wanted; length += count)
      count = readAt(file, buffer.subarray(length, padded), position + length)
  } catch (error) {
    // O_DIRECT cannot continue within a block, where the file has just ended.
    if ((error as NodeJS.ErrnoException).code !== 'EINVAL' || length % blockSize === 0) throw error
  }
  buffer.fill(0, Math.min(length, wanted), padded)
  return wanted
}

/** A direct read fails with EIO if a store through a mapping reaches one of its holes meanwhile. A real error also fails the cached read. */
function readAt(file: number, buffer: Buffer, position: number): number {
  try {
    return fs.readSync(file, buffer, 0, buffer.length, position)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error
    const cached = fs.openSync(pathOfDescriptor(file), fs.constants.O_RDONLY | fs.constants.O_NONBLOCK)
    try {
      return fs.readSync(cached, buffer, 0, buffer.length, position)
    } finally {
      fs.closeSync(cached)
    }
  }
}

/** Copies the bytes, because another reading may use the buffers as soon as the caller waits. */
function changesIn(position: number, length: number): ChangedBlocks[] {
  const kindOf = (at: number): 'same' | 'zeros' | 'data' =>
    at * blockSize >= length || present[at] === former[at] ? 'same' : present[at] === 0n ? 'zeros' : 'data'
  const changes: ChangedBlocks[] = []
  for (let first = 0, next = 1; first < blocksPerRegion; first = next++) {
    const kind = kindOf(first)
    if (kind === 'same') continue
    while (kindOf(next) === kind) next++
    const start = first * blockSize
    const end = Math.min(next * blockSize, length)
    const bytes = kind === 'data' ? Buffer.from(content.subarray(start, end)) : undefined
    changes.push({ position: position + start, length: end - start, bytes })
  }
  return changes
}

/** Skips the regions that are holes or only reserved now, and were zeros before, if the file has many of them. */
export async function regionsToRead(
  { file, size, regions, signal }: FileReading,
  before: BlockSums,
): Promise<number[]> {
  const [first, limit] = regions ?? [0, Infinity]
  const end = Math.min(limit, Math.ceil(size / regionSize))
  const within = (from: number, to: number): number[] => {
    const start = Math.max(from, first)
    return Array.from({ length: Math.min(to, end) - start }, (_, at) => start + at)
  }
  const isSparse = size >= readableHolesMax && size - fs.fstatSync(file).blocks * 512 >= readableHolesMax
  const isLong = (end - first) * regionSize >= readableReserveMax
  const reserved = isLong ? await reservedRanges(file, [first * regionSize, end * regionSize], signal) : []
  if (!isSparse && reserved.reduce((sum, [from, to]) => sum + to - from, 0) < readableReserveMax)
    return within(first, end)
  const path = pathOfDescriptor(file)
  // A reserved block counts as data while the page cache has it, and each reading leaves some zeros there.
  const evictions = reserved.map(([from, to]): SystemCall => ['evict', path, from, to])
  const ranges = (await systemCalls([...evictions, ['ranges', path]], signal)).at(-1) ?? ''
  const withData = [...ranges.matchAll(/(\d+) (\d+)/g)].flatMap(([, from, to]) =>
    within(Math.floor(Number(from) / regionSize), Math.ceil(Number(to) / regionSize)),
  )
  const withFormerData = Object.keys(before).flatMap((region) => within(Number(region), Number(region) + 1))
  return [...new Set([...withData, ...withFormerData])].sort((one, other) => one - other)
}
