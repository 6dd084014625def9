/** Limits a walk to some paths and the directories above these paths. Paths are as in `tree.ts`. */
import { nameOf, parentOf } from '../../helper/protocol.ts'
import { type FoundEntry, type Selection, walkTree } from './walk.ts'

export function selectionOf(paths: Iterable<string>): Selection {
  const selection = new Map<string, Set<string>>()
  for (const selected of paths)
    for (let path = selected; path !== ''; path = parentOf(path))
      selection.set(parentOf(path), (selection.get(parentOf(path)) ?? new Set<string>()).add(nameOf(path)))
  return selection
}

/** Visits the regular files that have these paths. @param excluded paths in this container that are not touched */
export function visitFiles(
  { top, excluded }: { top: string; excluded: readonly string[] },
  paths: ReadonlySet<string>,
  visit: (found: FoundEntry) => void,
): Promise<void> {
  return walkTree(
    { top, excluded, selection: selectionOf(paths), isStrict: false, signal: undefined },
    {
      directory: (_found, visitEntries) => visitEntries(),
      other: (found) => void (paths.has(found.path) && found.stats.isFile() && visit(found)),
    },
  )
}
