/** Measures a file or a directory with all its entries. */
import { type FoundEntry, type VisitEntries, walkTree } from './walk.ts'

/** Field names are sent; never rename them. */
export interface TreeSize {
  /** On the disk. A file with several names counts once for each. */
  bytes: number
  entries: number
}

/** @param top a path in this container @param excluded paths in this container that are not touched */
export async function measureTree(top: string, excluded: readonly string[], signal: AbortSignal): Promise<TreeSize> {
  const size = { bytes: 0, entries: 0 }
  const count = ({ stats }: FoundEntry): undefined => {
    size.bytes += Number(stats.blocks) * 512
    size.entries++
  }
  const directory = (found: FoundEntry, visitEntries: VisitEntries): Promise<void> => {
    count(found)
    return visitEntries()
  }
  await walkTree({ top, excluded, isStrict: false, signal }, { directory, other: count })
  return size
}
