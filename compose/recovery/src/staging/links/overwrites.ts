/**
 * Notices during repeated walks over one tree that a file is overwritten in place. A growing upload or a new mtime is no such edit.
 *
 * To read every file would cost too much, so only recently written files get a sample of their blocks. An edit is therefore noticed only if
 * it changes a sampled block, and a file that has been at rest for long is noticed at its second edit.
 */
import fs, { type BigIntStats } from 'node:fs'
import { crc32 } from 'node:zlib'
import type { Millis } from 'registry/model'
import { readFound } from '../../data/sqlite-headers.ts'
import { quietUntilNow, timeSlack } from '../../trees/settled-stamps.ts'
import type { FoundEntry } from '../../trees/walk.ts'

interface Sample {
  /** Tells the file from a later file with its name. */
  identity: string
  size: number
  /** The ctime, if a later change would give the file another ctime. */
  changedAt: bigint | undefined
  /** Undefined for a block of zeros, which an upload may have reserved. */
  sums: (number | undefined)[]
}

const blockSize = 4096
const blocksPerSample = 16
const samplesMax = 10_000
/** For each walk, and separately for new and for older files, so that many uploads hide no edited file. */
const newSamplesMax = 1000
/** The first walk samples the files that were written within this time. */
const firstReach: Millis = 86_400_000
const recentTime: Millis = 30_000
const block = Buffer.alloc(blockSize)

export class Overwrites {
  /** The files that this walk has found empty, or just after a write. */
  readonly recentPaths = new Set<string>()
  /** By the path. The oldest sample comes first. */
  readonly #samples = new Map<string, Sample>()
  #walkStart: Millis = Date.now() - firstReach
  #previousWalkStart: Millis = 0
  #newSampleCounts = { newFiles: 0, olderFiles: 0 }
  #isQuiet = quietUntilNow()

  beginWalk(): void {
    this.#previousWalkStart = this.#walkStart - timeSlack
    this.#walkStart = Date.now()
    this.#newSampleCounts = { newFiles: 0, olderFiles: 0 }
    this.#isQuiet = quietUntilNow()
    this.recentPaths.clear()
  }

  /** @param found a regular file */
  isOverwritten(found: FoundEntry): boolean {
    const { path, stats } = found
    const stored = this.#samples.get(path)
    const earlier = stored && stored.identity === identityOf(stats) ? stored : undefined
    if (earlier ? earlier.changedAt === stats.ctimeNs : !this.#grantsSample(stats)) return false
    this.#samples.delete(path)
    const examine = (file: number): boolean => {
      if (earlier && (stats.size < earlier.size || differs(file, earlier))) return true
      this.#addSample(file, found)
      return false
    }
    return readFound(found, examine) === true
  }

  #grantsSample({ mtimeMs, birthtimeMs }: BigIntStats): boolean {
    if (mtimeMs < this.#previousWalkStart) return false
    return this.#newSampleCounts[birthtimeMs < this.#previousWalkStart ? 'olderFiles' : 'newFiles']++ < newSamplesMax
  }

  #addSample(file: number, { path, stats }: FoundEntry): void {
    const size = Number(stats.size)
    const changedAt = this.#isQuiet({ changedAt: Number(stats.ctimeMs) }) ? stats.ctimeNs : undefined
    this.#samples.set(path, { identity: identityOf(stats), size, changedAt, sums: sumsOf(file, size) })
    if (size === 0 || stats.mtimeMs > Date.now() - recentTime) this.recentPaths.add(path)
    if (this.#samples.size > samplesMax) this.#samples.delete(this.#samples.keys().next().value as string)
  }
}

const identityOf = ({ ino, birthtimeNs }: BigIntStats): string => `${ino} ${birthtimeNs}`

function differs(file: number, { size, sums }: Sample): boolean {
  return sumsOf(file, size).some((sum, at) => sums[at] !== undefined && sum !== sums[at])
}

/** Includes the first block, which most databases change with each transaction. @param size the bytes beyond this size do not count */
function sumsOf(file: number, size: number): Sample['sums'] {
  const step = Math.ceil(size / blockSize / blocksPerSample) * blockSize
  const sums: Sample['sums'] = []
  for (let position = 0; position < size; position += step) {
    const bytes = block.subarray(0, fs.readSync(file, block, 0, Math.min(blockSize, size - position), position))
    sums.push(bytes.some(Boolean) ? crc32(bytes) : undefined)
  }
  return sums
}
