/** Lists a file or a directory with the product's walk. Each name of a file with hard links has its own entry. */
import { type ListedEntry, listedEntryOf } from 'rollcall-recovery/trees/tree'
import { type FoundEntry, walkTree } from 'rollcall-recovery/trees/walk'

export async function listEntries(top: string): Promise<ListedEntry[]> {
  const listing: ListedEntry[] = []
  const other = (found: FoundEntry): undefined => void listing.push(listedEntryOf(found))
  const walk = { top, excluded: [], isStrict: true, signal: undefined }
  await walkTree(walk, { directory: (found, visitEntries) => other(found) ?? visitEntries(), other })
  return listing
}
