/**
 * Compares the mirror with the original, without a pause. The baseline stands between the two: the mirror must equal the baseline, and so
 * must each file of the original that has not changed since its last reading. A check advances in small steps between the rounds.
 */
import fs from 'node:fs'
import { type BlockSums, coarseSums, readSums, regionSize } from '../trees/block-sums.ts'
import { type Entry, hasSameMetadata, isFile, type Metadata, openFile, stampOf, type Tree } from '../trees/tree.ts'
import type { WriteOnceTree } from '../trees/write-once-tree.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import type { Original } from './originals.ts'
import type { Baseline } from './round.ts'
import type { FileRange } from './round-protocol.ts'

type Difference = [part: number, path: string]

/** `regions` counts the regions with data, because a reading skips large holes. */
interface Portion {
  range: FileRange
  regions: number
}

/** A step reads about 256 MB, or this many small files. */
const regionsPerStep = 1000

export class MirrorCheck {
  readonly #differences = new Map<string, Difference>()
  /** Undefined until the first step. The next portion is last. */
  #remaining: Portion[] | undefined
  /** By the part, the paths of write-once data that the check has not reached. To list all of them at once would delay the rounds. */
  readonly #unexamined = new Map<number, string[]>()

  /** After a difference, the check continues to its end at once. @returns the differing paths at the end, and otherwise undefined */
  async step(
    connection: MirrorConnection,
    originals: readonly Original[],
    baseline: Baseline,
  ): Promise<Difference[] | undefined> {
    this.#remaining ??= await this.#compareMetadata(connection, baseline)
    const remaining = this.#remaining
    const isFinished = (): boolean => remaining.length === 0 && this.#unexamined.size === 0
    do {
      if (remaining.length === 0) remaining.push(...(await this.#examineNext(connection, baseline)))
      let count = 0
      for (let regions = 0; count < remaining.length && regions < regionsPerStep; count++)
        regions += (remaining.at(-1 - count) as Portion).regions
      const ranges = remaining.slice(remaining.length - count).map(({ range }) => range)
      await this.#compareContent(connection, originals, baseline, ranges)
      remaining.length -= count
    } while (!isFinished() && this.#differences.size > 0)
    return isFinished() ? [...this.#differences.values()] : undefined
  }

  /** @returns the portions of all files, except for write-once data */
  async #compareMetadata(connection: MirrorConnection, { trees, writeOnceTrees }: Baseline): Promise<Portion[]> {
    const portions: Portion[] = []
    for (const [part, expected] of trees.entries()) {
      if (writeOnceTrees.has(part)) {
        this.#unexamined.set(part, [...expected.keys()])
        continue
      }
      const found = await connection.describe(part, null)
      const expectedNames = firstNamesOf(expected)
      const foundNames = firstNamesOf(found)
      for (const path of new Set([...expected.keys(), ...found.keys()])) {
        const one = expected.get(path)
        const other = found.get(path)
        const isEqual = one && other && hasSameMetadata(inSeconds(one), inSeconds(other))
        if (!isEqual || expectedNames.get(one) !== foundNames.get(other)) this.#note(part, path)
      }
      for (const [entry, path] of expectedNames) portions.push(...portionsOf(part, path, entry))
    }
    return portions.reverse()
  }

  /** Compares the metadata of some write-once entries, but not their hard links. @returns the portions of the files among them */
  async #examineNext(connection: MirrorConnection, { writeOnceTrees }: Baseline): Promise<Portion[]> {
    const [next] = this.#unexamined
    if (next === undefined) return []
    const [part, unexamined] = next
    const { entries } = writeOnceTrees.get(part) as WriteOnceTree
    const paths = unexamined.splice(-regionsPerStep).filter((path) => entries.has(path))
    if (unexamined.length === 0) this.#unexamined.delete(part)
    const found = await connection.call('examine', part, paths)
    return paths.flatMap((path, at) => {
      const entry = entries.get(path) as Entry
      const [metadata, names = []] = found[at] ?? []
      if (!metadata || !hasSameMetadata(inSeconds(entry), inSeconds(metadata))) this.#note(part, path)
      for (const name of names) if (!entries.has(`${path}/${name}`)) this.#note(part, `${path}/${name}`)
      return portionsOf(part, path, entry)
    })
  }

  async #compareContent(
    connection: MirrorConnection,
    originals: readonly Original[],
    { seed, trees, writeOnceTrees }: Baseline,
    ranges: FileRange[],
  ): Promise<void> {
    const inMirror = await connection.call('checksums', seed, ranges)
    for (const [at, [part, path, first, end]] of ranges.entries()) {
      const entry = trees[part]?.get(path)
      if (!entry || !isFile(entry)) continue
      const writeOnceTree = writeOnceTrees.get(part)
      const inOriginal = await unchangedSums((originals[part] as Original).top, path, entry, seed, [first, end])
      const differs = (found: BlockSums): boolean => {
        const sums = writeOnceTree ? coarseSums(found) : found
        const regions = [...regionsOf(sums), ...regionsOf(entry.sums)]
        return regions.some((region) => region >= first && region < end && sums[region] !== entry.sums[region])
      }
      if (differs(inMirror[at] ?? {})) this.#note(part, path)
      if (inOriginal === undefined) continue
      if (!differs(inOriginal)) {
        // A file of several portions may have been edited between their readings.
        if (first === 0 && end * regionSize >= entry.size) writeOnceTree?.unread.delete(entry)
      } else if (writeOnceTree?.unread.has(entry)) writeOnceTree.readAgain(path)
      else this.#note(part, path)
    }
  }

  #note(part: number, path: string): void {
    this.#differences.set(`${part} ${path}`, [part, path])
  }
}

/** In ascending order. */
const regionsOf = (sums: BlockSums): number[] => Object.keys(sums).map(Number)

/** Together, the portions cover the whole file. */
function portionsOf(part: number, path: string, { size, sums }: Entry): Portion[] {
  if (size === 0) return []
  const regions = regionsOf(sums)
  const starts = [0, ...regions.filter((_, at) => at > 0 && at % regionsPerStep === 0)]
  return starts.map((first, at) => ({
    range: [part, path, first, starts[at + 1] ?? Math.ceil(size / regionSize)],
    regions: Math.max(1, Math.min(regionsPerStep, regions.length - at * regionsPerStep)),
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

/** Equal first names show equal hard links. */
function firstNamesOf(tree: Tree): Map<Entry, string> {
  const names = new Map<Entry, string>()
  for (const [path, entry] of tree) if (path <= (names.get(entry) ?? path)) names.set(entry, path)
  return names
}

/** The mirror's file system may round its times. */
const inSeconds = (entry: Metadata): Metadata => ({ ...entry, mtime: entry.mtime.slice(0, -9) })
