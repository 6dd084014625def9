/** The labels and the variable that turn backups on. Pure. */
import { formatDuration, parseDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { nearestWord } from 'registry/nearest-word'
import { typedDuration, typedTruth } from 'registry/typed-values'
import type { Labels } from '../docker-shapes.ts'
import { Refusal } from '../errors.ts'

export const backupLabel = 'rollcall.backup'
export const pauseLabel = 'rollcall.backup.max-pause'
/** The value is a shell command, which `backup test` runs in the service's container. */
export const testLabel = 'rollcall.backup.test'

export interface BackupPolicy {
  interval: Millis
  pauseMax: Millis
  /** Whether the service has its own label. */
  isExplicit: boolean
}

const day: Millis = 86_400_000
const defaultPause: Millis = 10_000
/** The highest value of `rollcall.backup.max-pause`. */
export const longestPause: Millis = 600_000
const ranges = { interval: [60_000, 366 * day], pause: [0, longestPause] } as const
export const intervalAdvice = 'expected an interval from 1m to 366d, such as 15m, 1h or 1d, or "off"'

/** Accepts the usual spellings, such as `1H` and `2 days`. */
export function durationIn(text: string, [min, max]: readonly [Millis, Millis]): Millis | undefined {
  const { value } = typedDuration(text.toLowerCase())
  const duration = value === undefined ? Number.NaN : Math.round(parseDuration(value))
  return duration >= min && duration <= max ? duration : undefined
}

/** 0 for `off`, and undefined for an invalid text. */
export const intervalIn = (text: string): Millis | undefined =>
  typedTruth(text).value === false ? 0 : durationIn(text, ranges.interval)

/** @returns the value of ROLLCALL_BACKUP @throws Refusal */
export function checkedDefault(text: string | undefined): string | undefined {
  if (text !== undefined && intervalIn(text) === undefined)
    throw new Refusal(`ROLLCALL_BACKUP is ${JSON.stringify(text)}; ${intervalAdvice}`)
  return text
}

/** Undefined if the service gets no backups. @param defaultInterval the value of ROLLCALL_BACKUP */
export function backupPolicyOf(labels: Labels = {}, defaultInterval = 'off'): BackupPolicy | undefined {
  const interval = intervalIn(labels[backupLabel] ?? defaultInterval)
  const pauseMax = durationIn(labels[pauseLabel] ?? '', ranges.pause) ?? defaultPause
  return interval ? { interval, pauseMax, isExplicit: backupLabel in labels } : undefined
}

export const turnsBackupsOff = (labels: Labels = {}): boolean => backupLabel in labels && !backupPolicyOf(labels)

/** The label of backups that a label is, or that its author probably meant. */
export function meantBackupLabel(label: string): string | undefined {
  const letters = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '')
  const known = [backupLabel, pauseLabel, testLabel]
  const nearest = known.find((each) => nearestWord(letters(label), [letters(each)]))
  return (
    nearest ?? (/^rollcall[._-]backup/i.test(label) ? (/pause/i.test(label) ? pauseLabel : backupLabel) : undefined)
  )
}

/** A mistake would leave the service without backups. @param key the place of the labels in the Compose file */
export function backupLabelFaults(key: string, labels: Labels): string[] {
  return Object.entries(labels).flatMap(([label, value]) => {
    const meant = meantBackupLabel(label)
    if (meant === undefined || label === testLabel) return []
    if (meant !== label) return `${key}.${label} is not a label of Rollcall. Use ${meant}.`
    if (label === backupLabel)
      return intervalIn(value) === undefined ? `${key}.${label} is ${JSON.stringify(value)}; ${intervalAdvice}.` : []
    const advice = 'expected a duration of at most 10m, such as 3s, or 0 to copy without a pause'
    return durationIn(value, ranges.pause) === undefined
      ? `${key}.${label} is ${JSON.stringify(value)}; ${advice}.`
      : []
  })
}

/** `1h` instead of `1h0m0s`. */
export const intervalText = (interval: Millis): string =>
  interval % day === 0 ? `${interval / day}d` : formatDuration(interval).replace(/(?<=[hm])0[ms]/g, '')
