/** Limits a walk to some paths and the directories above these paths. Paths are as in `tree.ts`. */
import { nameOf, parentOf } from 'rollcall-core/files/byte-paths'
import { type FoundEntry, type Selection, type WalkSettings, walkTree } from './walk.ts'

/** The paths may come from another host, so a name that leads out of its directory is left out. */
export function selectionOf(paths: Iterable<string>): Selection {
  const selection = new Map<string, Set<string>>()
  for (const selected of paths)
    for (let path = selected; path !== ''; path = parentOf(path))
      if (!['', '.', '..'].includes(nameOf(path))) selection.getOrInsert(parentOf(path), new Set()).add(nameOf(path))
  return selection
}

/** Visits only these paths and the directories above these paths. `readNames` lists all names of a directory. */
export function walkPaths(
  settings: WalkSettings,
  paths: Iterable<string>,
  visit: (found: FoundEntry, readNames: () => string[]) => undefined,
): Promise<void> {
  const selection = selectionOf(paths)
  return walkTree(settings, {
    directory: (found, visitEntries) =>
      visitEntries((readNames) => {
        visit(found, readNames)
        return [...(selection.get(found.path) ?? [])]
      }),
    other: (found) => visit(found, () => []),
  })
}

/** Visits the regular files that have these paths. @param excluded paths in this container that are not touched */
export function visitFiles(
  { top, excluded }: { top: string; excluded: readonly string[] },
  paths: ReadonlySet<string>,
  visit: (found: FoundEntry) => void,
): Promise<void> {
  return walkPaths({ top, excluded, isStrict: false, signal: undefined }, paths, (found) => {
    if (paths.has(found.path) && found.stats.isFile()) visit(found)
  })
}
