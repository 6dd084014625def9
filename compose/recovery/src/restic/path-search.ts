/** Looks for one path in a snapshot. Reads only the directories on the way, and takes each name literally. */
import { posix } from 'node:path'
import type { Repository, Restic, SnapshotEntry } from './restic.ts'

export type PathSearch =
  | { result: 'found'; entry: SnapshotEntry }
  /** `rest` is the end of the subpath, after the link. */
  | { result: 'link'; rest: string; target: string }
  /** `rest` is the end of the subpath, after the last entry that exists. `nearby` has some of the `count` names in that entry. */
  | { result: 'missing'; rest: string; nearby: string[]; count: number }

const nearbyMax = 12

/** @param name the directory of a mount in the snapshot @param subpath within the mount: '' or with a leading slash */
export async function findPath(
  restic: Restic,
  repository: Repository,
  id: string,
  { name, subpath }: { name: string; subpath: string },
): Promise<PathSearch> {
  // The only entry has the name that the data had on its host.
  let [entry] = entriesIn(await restic.entries(repository, id, [`/${name}`]), `/${name}`)
  if (entry === undefined) return { result: 'missing', rest: subpath, nearby: [], count: 0 }
  const wanted = entry.path + subpath
  const steps: string[] = []
  for (let step = wanted; step.length > entry.path.length; step = posix.dirname(step)) steps.unshift(step)
  const entries = steps.length === 0 ? [] : await restic.entries(repository, id, steps.map(posix.dirname))
  for (const step of steps) {
    const siblings = entriesIn(entries, entry.path)
    const next = siblings.find(({ path }) => path === step)
    if (next === undefined) {
      const rest = wanted.slice(entry.path.length)
      return { result: 'missing', rest, nearby: namesAround(step, siblings), count: siblings.length }
    }
    if (next.type === 'symlink')
      return { result: 'link', rest: wanted.slice(step.length), target: await restic.linkTarget(repository, id, step) }
    entry = next
  }
  return { result: 'found', entry }
}

const entriesIn = (entries: readonly SnapshotEntry[], directory: string): SnapshotEntry[] =>
  entries.filter(({ path }) => posix.dirname(path) === directory)

/** The neighbours in alphabetical order. The name of a directory ends with a slash. */
function namesAround(path: string, siblings: readonly SnapshotEntry[]): string[] {
  const { compare } = new Intl.Collator('en')
  const names = siblings.map((each) => posix.basename(each.path) + (each.type === 'dir' ? '/' : '')).sort(compare)
  const position = names.filter((name) => compare(name, posix.basename(path)) < 0).length
  const start = Math.max(0, Math.min(position - nearbyMax / 2, names.length - nearbyMax))
  return names.slice(start, start + nearbyMax)
}
