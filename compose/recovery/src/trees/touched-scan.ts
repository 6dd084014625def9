/**
 * Finds the differences between an original and its copy, if only some known entries can have changed. The scan lists only the directories
 * among these entries, and the directories that the copy does not know.
 */
import fs from 'node:fs'
import { nameOf, toBytes } from 'rollcall-core/files/byte-paths'
import type { CopyTree } from './copy-tree.ts'
import { Differences } from './differences.ts'
import { selectionOf } from './selection.ts'
import { inodeOf, isOriginalOf, listedEntryOf, stampOf } from './tree.ts'
import { type FoundEntry, nativePath, unlessVanished, type VisitEntries, walkTree } from './walk.ts'

interface TouchedScanSettings {
  /** Paths in this container. */
  top: string
  excluded: readonly string[]
  touched: ReadonlySet<string>
  /** Called for each difference. @throws Error to end the scan */
  onDifference(differences: Differences): void
  signal: AbortSignal | undefined
}

/** @returns undefined if the original does not exist */
export async function scanTouched(tree: CopyTree, settings: TouchedScanSettings): Promise<Differences | undefined> {
  const { top, excluded, touched, onDifference, signal } = settings
  const selection = selectionOf(touched)
  const differences = new Differences(tree)
  /** The known names in the present directory that the walk has yet to find. */
  let expected = new Set([''])

  const add = (found: FoundEntry): undefined => {
    if (tree.hasStamp(found.path, stampOf(found.stats))) return
    differences.add(found)
    onDifference(differences)
  }

  const directory = async (found: FoundEntry, visitEntries: VisitEntries): Promise<void> => {
    const { path } = found
    const entry = tree.hasDirectory(path) ? tree.get(path) : undefined
    const isKnown = entry !== undefined && isOriginalOf(entry, listedEntryOf(found))
    const isListed = !isKnown || touched.has(path)
    const selected = selection.get(path) ?? new Set<string>()
    const outer = expected
    outer.delete(nameOf(path))
    if (isListed) add(found)
    const own = new Set(selected)
    expected = own
    await visitEntries((readNames) => {
      if (!isListed) return [...selected]
      const names = readNames()
      const isInTree = tree.nameTestOf(path)
      const added = names.filter((name) => !isInTree(name))
      const hasAllNames = names.length - added.length === tree.fileCountOf(path) + tree.subdirectoryCountOf(path)
      const present = isKnown && !hasAllNames ? new Set(names) : undefined
      for (const name of isKnown && hasAllNames ? [] : [...tree.fileNamesOf(path), ...tree.subdirectoryNamesOf(path)])
        if (!present?.has(name)) own.add(name)
      // An entry that loses its name is touched itself, so the other known names still have their entries.
      return isKnown ? [...added, ...selected] : names
    })
    for (const name of own) if (tree.has(`${path}/${name}`)) differences.addDeleted(`${path}/${name}`)
    expected = outer
  }

  const other = (found: FoundEntry): undefined => {
    expected.delete(nameOf(found.path))
    add(found)
  }

  await walkTree({ top, excluded, isStrict: false, signal }, { directory, other })
  if (expected.has('')) return undefined
  differences.joinNames((path, inode) => {
    const source = toBytes(top) + path
    const stats = unlessVanished(source, () => fs.lstatSync(nativePath(source), { bigint: true }))
    return stats !== undefined && inodeOf(stats) === inode
  })
  return differences
}
