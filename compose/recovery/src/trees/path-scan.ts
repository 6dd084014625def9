/** Finds the differences between some files of an original and their copies, for the edited files in write-once data. */
import type { CopyTree } from './copy-tree.ts'
import { Differences } from './differences.ts'
import { unpackListed } from './packed-entries.ts'
import { walkPaths } from './selection.ts'
import { stampOf } from './tree.ts'
import type { FoundEntry, WalkSettings } from './walk.ts'

interface PathScanSettings extends Omit<WalkSettings, 'isStrict'> {
  paths: ReadonlySet<string>
  /** Otherwise each file may have changed. */
  hasReliableTimes: boolean
}

/** Lists a directory only if the copy lacks it. @returns also the paths at which the original has no file */
export async function scanPaths(
  tree: CopyTree,
  settings: PathScanSettings,
): Promise<{ differences: Differences; missing: Set<string> }> {
  const { paths, hasReliableTimes } = settings
  const differences = new Differences(tree)
  const missing = new Set(paths)
  const visit = (found: FoundEntry): undefined => {
    const { path, stats } = found
    if (stats.isDirectory()) return tree.hasDirectory(path) ? undefined : differences.add(found)
    if (!missing.delete(path)) return
    // The rules for write-once data may have set the stamp.
    if (!hasReliableTimes || tree.get(path)?.isUnread) tree.update(path, { stamp: '', isUnread: false })
    if (!tree.hasStamp(path, stampOf(stats))) differences.add(found)
  }
  await walkPaths({ ...settings, isStrict: false }, paths, visit)
  const listedDirectories = new Set(differences.directories.map((packed) => unpackListed(packed).paths[0]))
  for (const path of missing)
    if (tree.has(path) && !tree.hasDirectory(path) && !listedDirectories.has(path)) differences.addDeleted(path)
  differences.joinNames((path) => paths.has(path))
  return { differences, missing }
}
