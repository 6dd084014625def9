/**
 * Compares the mirror with the original, without a pause. The baseline stands between the two: the mirror must equal the baseline, and so
 * must each file of the original that has not changed since its last reading. A check advances in small steps between the rounds.
 */
import fs from 'node:fs'
import { type BlockSums, isSameSum, readSums, regionSize } from '../trees/block-sums.ts'
import { type Entry, hasSameMetadata, isDirectory, isFile, type Metadata, openFile, stampOf } from '../trees/tree.ts'
import type { Baseline, PartBaseline } from './baseline.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import type { Original } from './originals.ts'
import type { FileRange } from './round-protocol.ts'

export type Difference = [part: number, path: string]

/** `regions` counts the regions with data, because a reading skips large holes. */
interface Portion {
  range: FileRange
  regions: number
}

/** A step reads about 256 MB, or examines this many entries. */
export const regionsPerStep = 1000
const regionsPerPortion = 100

export class MirrorCheck {
  readonly #baseline: Baseline
  readonly #differences = new Map<string, Difference>()
  /** The part that the check has reached, and its remaining paths. The rounds change the tree meanwhile. */
  #part = 0
  #paths: Iterator<string> | undefined
  /** The paths of that part whose examination has not succeeded yet. */
  #unexamined: string[] = []
  /** The next portion is last. */
  readonly #unread: Portion[] = []

  constructor(baseline: Baseline) {
    this.#baseline = baseline
  }

  /**
   * Call after a confirmed round. After a difference, the check continues to its end at once.
   * @param workMax in regions or entries
   * @returns the differing paths at the end, and otherwise undefined
   */
  async step(
    connection: MirrorConnection,
    originals: readonly Original[],
    workMax: number,
  ): Promise<Difference[] | undefined> {
    let work = 0
    while (this.#unread.length > 0 || this.#part < this.#baseline.parts.length) {
      if (work >= workMax && this.#differences.size === 0) return undefined
      work +=
        this.#unread.length > 0
          ? await this.#compareContent(connection, originals, workMax)
          : await this.#examineNext(connection, workMax)
    }
    return [...this.#differences.values()]
  }

  /** Compares the metadata of some entries, and notes the portions of the files among them. @returns the number of the other entries */
  async #examineNext(connection: MirrorConnection, workMax: number): Promise<number> {
    const part = this.#part
    const { tree, young } = this.#baseline.parts[part] as PartBaseline
    this.#paths ??= tree.pathsFrom('')
    for (const path of takeFrom(this.#paths, workMax - this.#unexamined.length)) this.#unexamined.push(path)
    const paths = this.#unexamined.slice(0, workMax)
    if (paths.length === 0) {
      this.#part++
      this.#paths = undefined
      return 0
    }
    const found = await connection.call('examine', part, paths)
    this.#unexamined = this.#unexamined.slice(paths.length)
    for (const [at, path] of paths.entries()) {
      const entry = tree.get(path)
      const [metadata, names = [], links] = found[at] ?? []
      const treePaths = tree.pathsOf(path)
      const hasOtherLinks = entry && !young && !isDirectory(entry) && links !== undefined && links !== treePaths.length
      const isEqual = entry && metadata ? hasSameMetadata(inSeconds(entry), inSeconds(metadata)) : !entry && !metadata
      if (!isEqual || hasOtherLinks) this.#note(part, path)
      for (const name of names) if (!tree.has(`${path}/${name}`)) this.#unexamined.push(`${path}/${name}`)
      if (entry && path === treePaths[0]) this.#unread.push(...portionsOf(part, path, entry))
    }
    return Math.max(0, paths.length - this.#unread.length)
  }

  /** @returns the number of regions */
  async #compareContent(
    connection: MirrorConnection,
    originals: readonly Original[],
    workMax: number,
  ): Promise<number> {
    const { seed, parts } = this.#baseline
    const unread = this.#unread
    let count = 0
    let regions = 0
    while (count < unread.length && regions < workMax) {
      count++
      regions += (unread.at(-count) as Portion).regions
    }
    const ranges = unread.slice(-count).map(({ range }) => range)
    const inMirror = await connection.call('checksums', seed, ranges)
    for (const [at, [part, path, first, end]] of ranges.entries()) {
      const { tree, young } = parts[part] as PartBaseline
      const entry = tree.get(path)
      if (!entry || !isFile(entry) || entry.progress) continue
      const inOriginal = await unchangedSums((originals[part] as Original).top, path, entry, seed, [first, end])
      const differs = (sums: BlockSums): boolean =>
        [...regionsOf(sums), ...regionsOf(entry.sums)].some(
          (region) => region >= first && region < end && !isSameSum(sums[region], entry.sums[region]),
        )
      if (differs(inMirror[at] ?? {})) this.#note(part, path)
      if (inOriginal === undefined) continue
      if (!differs(inOriginal)) {
        // A file of several portions may have been edited between their readings.
        if (entry.isUnread && first === 0 && end * regionSize >= entry.size) tree.update(path, { isUnread: false })
      } else if (young && entry.isUnread) young.readAgain(tree, path)
      else this.#note(part, path)
    }
    unread.length -= count
    return regions
  }

  #note(part: number, path: string): void {
    this.#differences.set(`${part} ${path}`, [part, path])
  }
}

/** Leaves the iterator open. */
function* takeFrom<T>(iterator: Iterator<T>, count: number): Iterable<T> {
  for (let taken = 0; taken < count; taken++) {
    const { done, value } = iterator.next()
    if (done) return
    yield value
  }
}

/** In ascending order. */
const regionsOf = (sums: BlockSums): number[] => Object.keys(sums).map(Number)

/** Together, the portions cover the whole file. */
function portionsOf(part: number, path: string, { size, sums }: Entry): Portion[] {
  if (size === 0) return []
  const regions = regionsOf(sums)
  const starts = [0, ...regions.filter((_, at) => at > 0 && at % regionsPerPortion === 0)]
  return starts.map((first, at) => ({
    range: [part, path, first, starts[at + 1] ?? Math.ceil(size / regionSize)],
    regions: Math.max(1, Math.min(regionsPerPortion, regions.length - at * regionsPerPortion)),
  }))
}

/** Undefined if the file may have changed since the last round. */
async function unchangedSums(
  top: string,
  path: string,
  { inode, stamp, size }: Entry,
  seed: string,
  regions: [number, number],
): Promise<BlockSums | undefined> {
  const file = stamp === '' ? undefined : openFile(top, path, inode)
  if (file === undefined) return undefined
  try {
    const sums = await readSums(seed, { file, size, regions })
    return stampOf(fs.fstatSync(file, { bigint: true })) === stamp ? sums : undefined
  } finally {
    fs.closeSync(file)
  }
}

/** The mirror's file system may round its times. */
const inSeconds = (entry: Metadata): Metadata => ({ ...entry, mtime: entry.mtime.slice(0, -9) })
