/** Notices when the number of files in one mount decides the length of a pause, and names the line that takes the mount out of the pause. */
import { posix } from 'node:path'
import type { Millis } from 'registry/model'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { dataKeyText } from 'rollcall-core/model/declared-mounts'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import type { RecoveryContext } from '../host/context.ts'
import type { DataItem } from './data-items.ts'
import { holdsDatabase } from './database-search.ts'

export interface MountCost {
  item: DataItem
  /** All entries, whether or not they have changed. */
  files: number
  /** The part of the pause in which these entries were listed. */
  duration: Millis
}

/** From about this pause of a backup, the pauses of a mirror lengthen the interval of its rounds. */
const noticedPauseMin: Millis = 500
const filesMin = 20_000

/**
 * @param pause the measured pause, or its limit if the pause was too long
 * @returns a clause in lower case and the remedy, without a final period; undefined unless one mount dominates the pause
 */
export async function crowdedMountOf(
  context: RecoveryContext,
  project: string,
  costs: readonly MountCost[],
  pause: Millis,
): Promise<string | undefined> {
  const crowded = costs.find(({ files, duration }) => files >= filesMin && duration > pause / 2)
  if (pause < noticedPauseMin || !crowded || (await holdsDatabase(context, crowded.item))) return undefined
  const { item, files } = crowded
  // A rounded number keeps the text the same from one pause to the next.
  const count = Number(files.toPrecision(1)).toLocaleString('en-US')
  return `the pause is mostly spent on the roughly ${count} files in ${item.title}. If these files are added and deleted, but not edited, ${writeOnceRemedyOf(context, project, item)}`
}

/** A clause in lower case with the line to add. */
export function writeOnceRemedyOf(context: RecoveryContext, project: string, item: DataItem): string {
  const key = composeNameOf(context, project, item)
  return key
    ? `add "${dataKeyText({ name: key })}: write-once" to ${settingsKey}.data`
    : `give the volume a name, and mark it as write-once in ${settingsKey}.data`
}

/** As the Compose file names the mount. Undefined for an anonymous volume. */
function composeNameOf({ files }: RecoveryContext, project: string, item: DataItem): string | undefined {
  const { volume, source, place } = item
  if (volume && isAnonymousVolume(volume)) return undefined
  if (volume) return volume.startsWith(`${project}_`) ? volume.slice(project.length + 1) : volume
  // A volume that stands for a directory has the key of that directory.
  const path = /\/volumes\/[^/]+\/_data$/.test(source) ? place.path : source
  const adoptedDirectory = files.plan(project)?.adoptedDirectory
  const directory = pathOnHost({ project, adoptedDirectory }, { path: '.', isData: true })
  return isWithin(path, directory) ? `./${posix.relative(directory, path)}` : path
}
