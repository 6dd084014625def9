/** Decides which snapshots of a repository are deleted. restic's own policies would trust the clock of the sender. Pure. */
import type { Millis } from 'registry/model'
import { keptRevisionsMax } from '../revision.ts'
import { newestFirst, type Snapshot } from './snapshots.ts'

const day: Millis = 86_400_000
const formerDataAge: Millis = 28 * day
/** 1970 began on a Thursday. */
const firstMonday: Millis = 4 * day

/** Never includes a snapshot of another cluster. */
export function expiredSnapshots(all: readonly Snapshot[], cluster: string | undefined, now: Millis): Snapshot[] {
  const ranked = all.filter((each) => !each.cluster || each.cluster === cluster).sort(newestFirst)
  const counted = ranked.filter(({ counter }) => counter !== undefined)
  const last = [...ranked.slice(0, 3), ...counted.slice(0, 3)]
  // Neither one clock that is ahead nor a time without backups lets anything expire.
  const present = Math.min(now, ...[ranked[0], counted[0]].map((each) => each?.at ?? now))
  const past = ranked.filter(({ at }) => at <= present)
  const newestOfEach = (period: Millis, count: number): Snapshot[] =>
    [...Map.groupBy(past, ({ at }) => Math.floor((at - firstMonday) / period)).values()]
      .slice(0, count)
      .map(([newest]) => newest as Snapshot)
  // The data may have been replaced by mistake, so newer backups must not displace the backups of the former data.
  const [, ...former] = Map.groupBy(ranked, ({ epoch, data }) => JSON.stringify([epoch, data])).values()
  const kept = new Set([
    ...last,
    ...ranked.filter(({ at }) => present - at < day),
    ...newestOfEach(day, 7),
    ...newestOfEach(7 * day, 4),
    ...ranked.filter(({ isBeforeUpdate }) => isBeforeUpdate).slice(0, keptRevisionsMax),
    ...recentGroups(former, present).flat(),
  ])
  return ranked.filter((each) => !kept.has(each))
}

/** A new mode of a mount divides the backups of the same data into two groups, and the older group then stays as long as the newer group. */
function recentGroups(groups: readonly Snapshot[][], present: Millis): Snapshot[][] {
  const recent: Snapshot[][] = []
  for (const [position, group] of groups.entries()) {
    const newer = groups[position - 1]
    const continues = newer && newer === recent.at(-1) && hasOtherModes(newer[0] as Snapshot, group[0] as Snapshot)
    if (continues || group.some(({ at }) => present - at < formerDataAge)) recent.push(group)
  }
  return recent
}

/** A snapshot has no directory for shared data. */
function hasOtherModes(newer: Snapshot, older: Snapshot): boolean {
  const contentOf = ({ sizes, disposable }: Snapshot): string => JSON.stringify([Object.keys(sizes).sort(), disposable])
  return !newer.isNew && contentOf(newer) !== contentOf(older)
}
