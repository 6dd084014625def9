/** The paths that a move creates. They follow from the move's ID, so a record cannot substitute another directory. Pure. */

import { posix } from 'node:path'
import { parseRfc3339, rfc3339Time } from 'registry/go-time'
import type { Millis } from 'registry/model'
import type { MovedItem } from './move-record.ts'

/** Part of each name that one move or restore creates. */
export const changeId = (project: string, now: number): string =>
  `${project}-${rfc3339Time(now).slice(0, 19).replace(/[-:]/g, '')}`

/** A rename cannot cross a mount point. */
export const stagingPath = (to: string, isMountPoint: boolean, id: string, number: number): string =>
  posix.join(to, isMountPoint ? '' : '..', `.rollcall-move-${id}-${number}`)

export function oldCopyPath(from: string, isMountPoint: boolean, id: string, volume: string | undefined): string {
  const aside = `.rollcall-moved-${id}`
  return volume ? `${posix.dirname(from)}${aside}/_data` : `${from}${isMountPoint ? '/' : ''}${aside}`
}

/** The project whose data a volume or path holds, if `oldCopyPath` has chosen its name. */
export const projectOfOldCopy = (name: string): string | undefined =>
  /\.rollcall-moved-([\w-]+)-\d{8}T\d{6}$/.exec(name)?.[1]

/** When the move began, or when another operation set the data aside. */
export function timeOfOldCopy(name: string): Millis | undefined {
  const [, year, month, day, hour, minute, second] = /(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)$/.exec(name) ?? []
  return parseRfc3339(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`)
}

export function hasDerivedPaths(
  { from, to, staging, oldCopy, volume }: MovedItem,
  id: string,
  number: number,
): boolean {
  const stagings = [true, false].map((isMountPoint) => stagingPath(to, isMountPoint, id, number))
  const oldCopies = [true, false].map((isMountPoint) => oldCopyPath(from, isMountPoint, id, volume))
  return stagings.includes(staging) && [undefined, ...oldCopies].includes(oldCopy)
}

/** The host checks the paths again before it deletes or renames anything as root. */
export function checkedItem(item: MovedItem): MovedItem {
  const [, id = '', number] = /\/\.rollcall-move-([\w.-]+)-(\d+)$/.exec(item.staging) ?? []
  if (hasDerivedPaths(item, id, Number(number))) return item
  throw new Error(
    `the record of the move is damaged: the paths ${[item.staging, item.oldCopy ?? []].flat().join(' and ')} do not follow from the move's ID`,
  )
}
