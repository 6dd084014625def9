/**
 * A standby of release 0.8.0 has no mirror, and unpacks its newest backup in advance. These copies become the first mirror, or are
 * removed. Pure.
 */
import { hash } from 'node:crypto'
import * as z from 'zod/mini'

/** Has a list of the copies for each project. */
export const unpackedFolder = 'unpacked'

export const unpackedSchema = z.object({
  copies: z.record(z.string().check(z.regex(/\/\.rollcall-standby-\w{16}$/)), z.unknown()),
})
export type UnpackedList = z.infer<typeof unpackedSchema>

/** Paths on the host. Each directory has one entry, which is the copy. */
export const unpackedDirectoriesIn = (list: UnpackedList | undefined): string[] => Object.keys(list?.copies ?? {})

/** The directory with the copy of one item of the data. */
export function unpackedDirectoryOf(
  directories: readonly string[],
  item: { repositoryUrl: string; name: string; path: string },
): string | undefined {
  const id = hash('sha256', `${item.repositoryUrl} ${item.name} ${item.path}`).slice(0, 16)
  return directories.find((each) => each.endsWith(id))
}
