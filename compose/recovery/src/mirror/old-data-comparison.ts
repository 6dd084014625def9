/**
 * Compares the old data of one volume or path with its description: the names, types, owners, permissions and all content. No container
 * may use that data. The comparison keeps only a hash of each name in memory, and leaves the worker its turns.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { readSums } from '../trees/block-sums.ts'
import { type FoundEntry, unlessVanished, walkTree } from '../trees/walk.ts'
import { openInCopy } from './copy-reading.ts'
import type { DescribedLine, DescribedPart } from './handover-description.ts'

/** What has happened to the old data, but not to the copy that was handed over. */
export interface Difference {
  path: string
  kind: 'changed' | 'added' | 'deleted'
}

/** @param oldCopy a path of the host @param report gets each differing path once */
export async function compareOldData(
  root: string,
  oldCopy: string,
  part: DescribedPart,
  signal: AbortSignal,
  report: (difference: Difference) => void,
): Promise<void> {
  const top = root + oldCopy
  const hashes: number[] = []
  let reportedPath: string | undefined
  for await (const line of part.lines) {
    if (isTurnOver()) await nextTurn()
    signal.throwIfAborted()
    const [path] = line
    if (path === reportedPath) continue
    hashes.push(hashOf(path))
    const kind = await differenceAt(top, part, line, signal)
    if (kind === undefined) continue
    report({ path, kind })
    reportedPath = path
  }
  const described = Float64Array.from(hashes).sort()
  const other = ({ path }: FoundEntry): undefined =>
    void (includes(described, hashOf(path)) || report({ path, kind: 'added' }))
  const excluded = new MountTable(root).networkPointsBelow(oldCopy).map((point) => root + point)
  // An additional directory counts only by its files, because the rounds leave out the mount point of a share.
  await walkTree(
    { top, excluded, isStrict: true, signal },
    { directory: (_found, visitEntries) => visitEntries(), other },
  )
}

async function differenceAt(
  top: string,
  { seed, isCoarse }: DescribedPart,
  [path, [mode, uid, gid, size, detail], [first, end], sums]: DescribedLine,
  signal: AbortSignal,
): Promise<Difference['kind'] | undefined> {
  const source = toBytes(top) + path
  const stats = unlessVanished(source, () => fs.lstatSync(toBuffer(source)))
  if (stats === undefined) return 'deleted'
  // The entries of a mount point are set aside in a new directory.
  if (path === '' && stats.isDirectory()) return undefined
  if (stats.mode !== mode || stats.uid !== uid || stats.gid !== gid) return 'changed'
  if (stats.isSymbolicLink()) return fs.readlinkSync(toBuffer(source), 'latin1') === detail ? undefined : 'changed'
  if (!stats.isFile()) return undefined
  const file = stats.size === size ? openInCopy(top, path) : undefined
  if (file === undefined) return 'changed'
  const reading = { file, size, regions: [first, end ?? Infinity] as const, isCoarse, signal }
  const present = await readSums(seed, reading).finally(() => fs.closeSync(file))
  return isDeepStrictEqual(present, sums) ? undefined : 'changed'
}

const hashOf = (path: string): number => hash('sha256', path, 'buffer').readUIntBE(0, 6)

function includes(sorted: Float64Array, value: number): boolean {
  let low = 0
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1
    if ((sorted[middle] as number) < value) low = middle + 1
    else high = middle
  }
  return sorted[low] === value
}
