/**
 * A writable mount of the project's directory can hold deployed files. A backup includes what the manifest knew about those files, so that
 * after a restore `up` replaces the older files instead of taking them for the work of a container.
 */
import fs from 'node:fs'
import { posix } from 'node:path'
import { type ManifestPart, manifestPartOf } from '../helper/moves/manifest-part.ts'
import { isWithin, toBytes } from '../helper/protocol.ts'
import { directoryOf } from '../model/host-paths.ts'
import type { ManifestEntry } from '../model/moves/move-record.ts'
import type { DataItem } from './data-items.ts'

/** In a snapshot. The directory of a mount never begins with a dot. */
export const manifestsDirectory = '.rollcall'
const fileName = 'manifests.json'

/** Undefined unless the item is Rollcall's copy of a path in the project's directory. */
export function manifestEntryOf(project: string, { source }: Pick<DataItem, 'source'>): ManifestEntry | undefined {
  const directory = directoryOf(project)
  if (!isWithin(source, directory)) return undefined
  return { file: `${directory}/project-manifest.json`, path: toBytes(posix.relative(directory, source)) }
}

/** @param staging the directory that is uploaded @returns whether any item has a manifest */
export function stageManifests(root: string, project: string, items: readonly DataItem[], staging: string): boolean {
  const parts = items.flatMap((item) => {
    const entry = manifestEntryOf(project, item)
    return entry ? [[item.name, manifestPartOf(root, entry)]] : []
  })
  if (parts.length === 0) return false
  fs.mkdirSync(`${staging}/${manifestsDirectory}`)
  fs.writeFileSync(`${staging}/${manifestsDirectory}/${fileName}`, JSON.stringify(Object.fromEntries(parts)))
  return true
}

/** @param directory the downloaded `manifestsDirectory` */
export const downloadedManifest = (directory: string, { name }: DataItem): ManifestPart | undefined =>
  JSON.parse(fs.readFileSync(`${directory}/${fileName}`, 'utf8'))[name]
