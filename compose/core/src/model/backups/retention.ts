/**
 * Decides which snapshots of a repository are deleted. Pure.
 *
 * Each period keeps its first backup, so no later upload can displace that backup, whatever its date and tags say. The periods follow the
 * times of arrival. The sender's dates can only keep further backups, which matters after a copy of the repository has lost those times.
 */
import { rfc3339Time } from 'registry/go-time'
import type { Millis } from 'registry/model'
import { keptRevisionsMax } from '../revision.ts'
import { newestFirst, type Snapshot } from './snapshots.ts'

export interface RetentionFacts {
  cluster: string | undefined
  /** The value of `x-rollcall.keep-backups`. */
  keepFor: Millis
  /** The time that has certainly passed since this reading of the clock. Negative for the future. */
  ageOf(time: Millis): Millis
  /** The newest snapshot at the last successful verification. */
  verifiedId?: string | undefined
  /** The IDs of the snapshots that each copy of a history has added. Another host states their times, so they displace no other snapshots. */
  imports?: readonly (readonly string[])[] | undefined
}

interface Retention {
  expired: Snapshot[]
  /** The further snapshots that may be deleted to make room, in the order of their deletion. */
  dense: Snapshot[]
}

interface Period {
  /** The greatest length. */
  length: Millis
  nameOf(time: Millis): number | string
}

/** Snapshots with the times that one clock has given them, the earliest first. If a time is in the future, the other clock gives the age. */
type Timeline = { snapshot: Snapshot; time: Millis; age: Millis }[]
type AgeOf = RetentionFacts['ageOf']

const hour: Millis = 3_600_000
const day: Millis = 24 * hour
const week: Millis = 7 * day
/** 1970 began on a Thursday. */
const firstMonday: Millis = 4 * day
const newestCount = 3
export const defaultKeepFor: Millis = 30 * day

const hours: Period = { length: hour, nameOf: (time) => Math.floor(time / hour) }
const days: Period = { length: day, nameOf: (time) => Math.floor(time / day) }
const weeks: Period = { length: week, nameOf: (time) => Math.floor((time - firstMonday) / week) }
const months: Period = {
  length: 31 * day,
  nameOf: (time) => rfc3339Time(time).slice(0, 'YYYY-MM'.length),
}

/** Never includes a snapshot of another cluster. */
export function retentionOf(all: readonly Snapshot[], facts: RetentionFacts): Retention {
  const { cluster, ageOf, verifiedId } = facts
  const ranked = all.filter((each) => !each.cluster || each.cluster === cluster).sort(newestFirst)
  const arrivals = timelineOf(ranked, arrivalOf, ageOf)
  const dates = timelineOf(ranked, ({ at }) => at, ageOf)
  const arrived = inOrderOfArrival(ranked, ageOf)
  const lasting = new Set([
    ...ranked.slice(0, newestCount),
    ...ranked.filter(({ counter }) => counter !== undefined).slice(0, newestCount),
    ...arrived.slice(-newestCount),
    ...ranked.filter(({ id }) => id === verifiedId),
    ...ranked.filter(({ isBeforeUpdate }) => isBeforeUpdate).slice(0, keptRevisionsMax),
    ...lastOfFormerData(ranked, arrived, facts),
    ...dailyAndOlder(arrivals, facts),
    ...dailyAndOlder(dates, facts),
  ])
  const hourly = new Set(
    [arrivals, dates]
      .flatMap((timeline) => firstOfEach(hours, timeline, facts))
      .flatMap(({ snapshot, age }) => (age < day + hour ? snapshot : [])),
  )
  const others = arrived.filter((each) => !lasting.has(each) && !hourly.has(each))
  const isRecent = (snapshot: Snapshot): boolean => ageAt(arrivalOf(snapshot), snapshot, ageOf) < hour
  return {
    expired: others.filter((each) => !isRecent(each)),
    dense: [...others.filter(isRecent), ...arrived.filter((each) => hourly.has(each) && !lasting.has(each))],
  }
}

/** A further target does not tell the time of arrival. */
export const arrivalOf = ({ arrivedAt, at }: Snapshot): Millis => arrivedAt ?? at

/** The earliest first. */
export const inOrderOfArrival = (snapshots: readonly Snapshot[], ageOf: AgeOf): Snapshot[] =>
  timelineOf(snapshots, arrivalOf, ageOf)
    .sort((one, other) => other.age - one.age)
    .map(({ snapshot }) => snapshot)

const timelineOf = (snapshots: readonly Snapshot[], timeOf: (each: Snapshot) => Millis, ageOf: AgeOf): Timeline =>
  snapshots
    .map((snapshot) => ({ snapshot, time: timeOf(snapshot), age: ageAt(timeOf(snapshot), snapshot, ageOf) }))
    .sort((one, other) => one.time - other.time || newestFirst(other.snapshot, one.snapshot))

/** @param time the arrival or the date of the snapshot */
const ageAt = (time: Millis, snapshot: Snapshot, ageOf: AgeOf): Millis =>
  ageOf(ageOf(time) >= 0 ? time : Math.min(snapshot.at, arrivalOf(snapshot)))

function dailyAndOlder(timeline: Timeline, facts: RetentionFacts): Snapshot[] {
  const { keepFor } = facts
  return [
    ...reachingBack(Math.min(keepFor, week), days, timeline, facts),
    ...(keepFor > week ? reachingBack(Math.min(keepFor, defaultKeepFor), weeks, timeline, facts) : []),
    ...(keepFor > defaultKeepFor ? reachingBack(keepFor, months, timeline, facts) : []),
  ]
}

/** Includes a backup with at least the age `span`. After a time without backups, as many periods stay as fit into the span. */
function reachingBack(span: Millis, period: Period, timeline: Timeline, facts: RetentionFacts): Snapshot[] {
  const { ageOf } = facts
  const firsts = firstOfEach(period, timeline, facts)
  const past = firsts.filter(({ time }) => ageOf(time) >= 0)
  const latestPeriods = [...new Set(past.map(({ time }) => period.nameOf(time)))]
    .reverse()
    .slice(0, Math.floor(span / period.length))
  const beyondSpan = past.findLast(({ age }) => age >= span)
  return firsts
    .filter(
      (each) =>
        each.age < span + period.length || each === beyondSpan || latestPeriods.includes(period.nameOf(each.time)),
    )
    .map(({ snapshot }) => snapshot)
}

function firstOfEach(period: Period, timeline: Timeline, { imports = [] }: RetentionFacts): Timeline {
  const importNumbers = new Map(imports.flatMap((ids, number) => ids.map((id) => [id, number])))
  const groups = Map.groupBy(
    timeline,
    ({ snapshot, time }) => `${importNumbers.get(snapshot.id)} ${period.nameOf(time)}`,
  )
  return [...groups.values()].flatMap((group) => group.slice(0, 1))
}

/**
 * The data may have been replaced by mistake, so its last backup never expires. Data that has only passed to another host lives on in the later backups.
 * A sender can add to the backups of former data, so the backup after which other data first arrived stays too.
 */
function lastOfFormerData(
  ranked: readonly Snapshot[],
  arrived: readonly Snapshot[],
  { ageOf, keepFor }: RetentionFacts,
): Snapshot[] {
  const keyOf = ({ epoch, data }: Snapshot): string => JSON.stringify([epoch, data])
  const firstChanges = new Map<string, { before: Snapshot; after: Snapshot }>()
  for (const [position, before] of arrived.entries()) {
    const after = arrived[position + 1]
    const key = keyOf(before)
    if (after && keyOf(after) !== key && !firstChanges.has(key)) firstChanges.set(key, { before, after })
  }
  return [...Map.groupBy(ranked, keyOf)].flatMap(([key, group]) => {
    const last = group[0] as Snapshot
    const change = firstChanges.get(key)
    if (change === undefined) return [last]
    const isBeyondReach = [last, change.before].every((each) => ageAt(arrivalOf(each), each, ageOf) >= keepFor)
    return isBeyondReach && hasPassedOn(change.before, change.after) ? [] : [last, change.before]
  })
}

function hasPassedOn(last: Snapshot, successor: Snapshot): boolean {
  const idsOf = ({ data = {} }: Snapshot): string[] => Object.values(data).flatMap(({ id }) => id || [])
  const ids = idsOf(last)
  return last.host !== successor.host && ids.length > 0 && ids.every((id) => idsOf(successor).includes(id))
}
