/**
 * A writable mount of the project's directory can hold deployed files. A backup includes what the manifest knew about those files, so that
 * after a restore `up` replaces the older files instead of taking them for the work of a container.
 */
import { posix } from 'node:path'
import { isWithin, toBytes } from 'rollcall-core/files/byte-paths'
import { directoryOf } from 'rollcall-core/model/host-paths'
import type { ManifestEntry } from 'rollcall-core/model/moves/move-record'
import { type ManifestPart, manifestPartOf } from '../moves/manifest-part.ts'
import type { DataItem } from './data-items.ts'

/** In a snapshot. The directory of a mount never begins with a dot. */
export const manifestsFile = '.rollcall/manifests.json'

/** Undefined unless the item is Rollcall's copy of a path in the project's directory. */
export function manifestEntryOf(project: string, { source }: Pick<DataItem, 'source'>): ManifestEntry | undefined {
  const directory = directoryOf(project)
  if (!isWithin(source, directory)) return undefined
  return { file: `${directory}/project-manifest.json`, path: toBytes(posix.relative(directory, source)) }
}

/** Undefined if no item has a manifest. */
export function manifestsTextOf(root: string, project: string, items: readonly DataItem[]): string | undefined {
  const parts = items.flatMap((item) => {
    const entry = manifestEntryOf(project, item)
    if (entry === undefined) return []
    const part = manifestPartOf(root, entry)
    // The copy has no entries, so the next deployment must write its files again.
    if (item.mode === 'disposable') part.copies = part.copies.filter(([path]) => path === '')
    return [[item.name, part]]
  })
  return parts.length === 0 ? undefined : JSON.stringify(Object.fromEntries(parts))
}

/** @param text of `manifestsFile` @param subpath selects a directory within the item */
export function manifestPartIn(text: string, name: string, subpath: string): ManifestPart | undefined {
  const part: ManifestPart | undefined = JSON.parse(text)[name]
  const top = toBytes(subpath)
  return (
    part && {
      copies: part.copies.filter(([path]) => isWithin(path, top)).map(([path, copy]) => [path.slice(top.length), copy]),
      dataMounts: part.dataMounts
        .filter(({ path }) => isWithin(path, top))
        .map((mount) => ({ ...mount, path: mount.path.slice(top.length) })),
    }
  )
}
