/** The labels that turn failover on, and what they allow. Pure. */
import type { Millis } from 'registry/model'
import { nearestWord } from 'registry/nearest-word'
import { noBackupReason, noDataReason } from 'registry/ownership'
import { typedTruth } from 'registry/typed-values'
import { durationIn, intervalText } from '../backups/backup-policy.ts'
import type { Labels } from '../docker-shapes.ts'

export const failoverLabel = 'rollcall.failover'
export const lossLabel = 'rollcall.max-data-loss'
/** Marks a container that `x-rollcall` has put in a unit. Such a container mounts a permit. */
export const unitLabel = 'rollcall.deploy.unit'
export const votersMin = 3

/** A time service may set the clock back by a little. */
const clockStepMax: Millis = 5000
export const lossAdvice = 'a duration from 1m to 366d, such as 15m'
export const lossRange = [60_000, 366 * 86_400_000] as const

export const isExclusive = (labels: Labels | null = {}): boolean =>
  labels?.[failoverLabel]?.trim().toLowerCase() === 'exclusive'

export const isInUnit = (labels: Labels): boolean => labels[unitLabel] === 'true'

/** Whether the container must never run on two hosts. */
export const isFenced = (labels: Labels): boolean => isExclusive(labels) || isInUnit(labels)

/** Whether failover is enabled for this single service. @param isDefault whether ROLLCALL_FAILOVER is set */
export function asksForOwnFailover(labels: Labels = {}, isDefault = false): boolean {
  const value = labels[failoverLabel]
  return value === undefined ? isDefault : isExclusive(labels) || typedTruth(value).value === true
}

/** The label of failover that a label is, or that its author probably meant. */
export function meantFailoverLabel(label: string): string | undefined {
  const letters = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '')
  const nearest = [failoverLabel, lossLabel].find((each) => nearestWord(letters(label), [letters(each)]))
  return nearest ?? (/^rollcall[._-].*loss$/i.test(label) ? lossLabel : undefined)
}

/** A mistake would leave the service without a standby. @param key the place of the labels in the Compose file */
export function failoverLabelFaults(key: string, labels: Labels): string[] {
  return Object.entries(labels).flatMap(([label, value]) => {
    const meant = meantFailoverLabel(label)
    const fault = (expected: string): string => `${key}.${label} is ${JSON.stringify(value)}; expected ${expected}.`
    if (meant === undefined) return []
    if (meant !== label) return `${key}.${label} is not a label of Rollcall. Use ${meant}.`
    if (label === failoverLabel)
      return isExclusive(labels) || typedTruth(value).value !== undefined ? [] : fault('"true", "false" or exclusive')
    if (durationIn(value, lossRange) === undefined) return fault(lossAdvice)
    return isExclusive(labels) ? [] : `${key}.${label} has no effect without the label ${failoverLabel}: exclusive.`
  })
}

/** The times of a standby's usable copies, by its wall clock. */
interface CopyTimes {
  mirrorAt: Millis | undefined
  backupAt: Millis | undefined
  /** As `hasMirror` of the plan. */
  mayHaveMirror: boolean
}

/**
 * Why a standby must not start from its mirror or its newest backup; '' if the standby may. One copy within the limit is enough,
 * because an automatic takeover passes over a copy beyond the limit.
 * @param writesEnd when the owner has stopped writing at the latest, by the wall clock
 */
export function dataObstacle(
  host: string,
  lossMax: Millis,
  { mirrorAt = -Infinity, backupAt = -Infinity, mayHaveMirror }: CopyTimes,
  writesEnd: Millis,
  now: Millis,
): string {
  const at = Math.max(mirrorAt, backupAt)
  if (at === -Infinity) return mayHaveMirror ? noDataReason(host) : noBackupReason(host)
  const copy = at === mirrorAt ? 'mirror' : 'newest backup'
  // The same clock has dated the other copy, so that date does not help.
  if (at > now + clockStepMax) return `The clock of ${host} was set back, so the age of its ${copy} is unknown`
  const setting = mayHaveMirror ? 'x-rollcall.max-data-loss' : lossLabel
  return writesEnd - at > lossMax
    ? `The ${copy} on ${host} is older than the ${intervalText(lossMax)} that ${setting} allows`
    : ''
}
