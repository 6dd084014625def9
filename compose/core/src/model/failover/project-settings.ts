/** Reads the key `x-rollcall` of a Compose file. Pure. */
import type { Millis } from 'registry/model'
import { nearestWord } from 'registry/nearest-word'
import { typedTruth } from 'registry/typed-values'
import { durationIn, intervalAdvice, intervalIn, intervalText } from '../backups/backup-policy.ts'
import { keepForAdvice, keepForIn, testIntervalAdvice, testIntervalIn } from '../backups/keep-backups.ts'
import type { ComposeProject } from '../placement/compose-project.ts'
import { lossAdvice, lossRange } from './failover-policy.ts'

export const settingsKey = 'x-rollcall'
/** Matches the key, and the usual slips in it. */
export const settingsKeySpellings = /^x-ro+l+e?[-_]?ca+l+s?$/i

/** Field names are stored; never rename them. */
export interface FailoverSettings {
  takeoverAfter: Millis
  lossMax: Millis
  /** The time between the rounds of the mirror. Undefined leaves the choice to the owner. */
  mirrorInterval?: Millis | undefined
}

interface ProjectSettings {
  failover: FailoverSettings | undefined
  /** An interval, or `off`. Undefined leaves the choice to `failoverBackups`, or without failover to ROLLCALL_BACKUP. */
  backup: string | undefined
  /** Set by `keep-backups`: how far back the backups reach. */
  keepFor?: Millis | undefined
  /** Set by `test-backups`: how old the result of `backup test` may be. */
  testInterval?: Millis | 'off' | undefined
  /** Set by `prune-images`: the bytes of build cache that `up` leaves. */
  cleanup?: { buildCacheMax: number } | undefined
  /** Set by `rolling`. ROLLCALL_ROLLING overrides the key. */
  isRolling?: true
  /** A mistake would leave the project without protection. */
  faults: string[]
}

export const defaultSettings: FailoverSettings = { takeoverAfter: 60_000, lossMax: 900_000 }
/** The default intervals of the backups in a project with failover. */
export const failoverBackups = { withMirror: '15m', withoutMirror: '2m' }
const takeoverRange = [20_000, 86_400_000] as const
const mirrorRange = [1000, 3_600_000] as const
export const failoverKeys = ['takeover-after', 'max-data-loss', 'mirror-interval']
export const settingKeys = [
  'failover',
  'takeover-after',
  'backup',
  'keep-backups',
  'test-backups',
  'max-data-loss',
  'mirror-interval',
  'data',
  'rolling',
  'prune-images',
  'max-build-cache',
]
const defaultBuildCache = 5e9

export function settingsOf(project: ComposeProject): ProjectSettings {
  // Other extensions, such as `x-rollcall-labels`, can hold YAML anchors.
  const faults = Object.keys(project)
    .filter((key) => key !== settingsKey && settingsKeySpellings.test(key))
    .map((key) => `${key} is not a key of Rollcall. Use ${settingsKey}.`)
  const { [settingsKey]: given = {} } = project
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    faults.push(
      `${settingsKey} is ${JSON.stringify(given)}; expected a mapping, such as:\n  ${settingsKey}:\n    failover: true`,
    )
    return { failover: undefined, backup: undefined, faults }
  }
  const values = new Map(Object.entries(given))
  for (const key of [...values.keys()].filter((each) => !settingKeys.includes(each)))
    faults.push(
      `${settingsKey}.${key} is not a key of Rollcall. Use ${nearestWord(key.toLowerCase(), settingKeys) ?? `one of ${settingKeys.join(', ')}`}.`,
    )
  const read = <T>(key: string, parse: (text: string) => T | undefined, advice: string): T | undefined => {
    const value = values.get(key)
    const result = value === undefined || value === '' || typeof value === 'object' ? undefined : parse(`${value}`)
    if (values.has(key) && result === undefined)
      faults.push(`${settingsKey}.${key} is ${JSON.stringify(value)}; ${advice}.`)
    return result
  }
  const isOn = read('failover', (text) => typedTruth(text).value, 'expected true or false')
  const backup = read('backup', (text) => (intervalIn(text) === undefined ? undefined : text), intervalAdvice)
  const keepFor = read('keep-backups', keepForIn, keepForAdvice(`${values.get('keep-backups')}`))
  const testInterval = read('test-backups', testIntervalIn, testIntervalAdvice(`${values.get('test-backups')}`))
  const takeoverAfter =
    read(
      'takeover-after',
      (text) => durationIn(text, takeoverRange),
      'expected a duration from 20s to 1d, such as 1m',
    ) ?? defaultSettings.takeoverAfter
  const givenLoss = read('max-data-loss', (text) => durationIn(text, lossRange), `expected ${lossAdvice}`)
  const lossMax = givenLoss ?? defaultSettings.lossMax
  const mirrorInterval = read(
    'mirror-interval',
    (text) => durationIn(text, mirrorRange),
    'expected a duration from 1s to 1h, such as 30s',
  )
  const isLossValid = givenLoss !== undefined || !values.has('max-data-loss')
  if (isOn && isLossValid && mirrorInterval !== undefined && mirrorInterval > mirrorIntervalMax(lossMax))
    faults.push(
      `${settingsKey}.mirror-interval is ${intervalText(mirrorInterval)}, so a takeover could lose more than the ${intervalText(lossMax)} that max-data-loss allows. Set mirror-interval to at most ${intervalText(mirrorIntervalMax(lossMax))}, or max-data-loss to at least ${intervalText(2 * mirrorInterval)}.`,
    )
  for (const key of failoverKeys.filter((each) => values.has(each) && !values.has('failover')))
    faults.push(`${settingsKey}.${key} has no effect without failover. Add:\n  ${settingsKey}:\n    failover: true`)
  const isRolling = read('rolling', (text) => typedTruth(text).value, 'expected true or false')
  const prunesImages = read('prune-images', (text) => typedTruth(text).value, 'expected true or false')
  const buildCacheMax = read('max-build-cache', sizeIn, 'expected a size in MB or GB, such as 5GB') ?? defaultBuildCache
  if (values.has('max-build-cache') && !values.has('prune-images'))
    faults.push(
      `${settingsKey}.max-build-cache has no effect without prune-images. Add:\n  ${settingsKey}:\n    prune-images: true`,
    )
  return {
    ...(prunesImages && { cleanup: { buildCacheMax } }),
    failover: isOn ? { takeoverAfter, lossMax, ...(mirrorInterval && { mirrorInterval }) } : undefined,
    backup,
    ...(keepFor && { keepFor }),
    ...(testInterval && { testInterval }),
    ...(isRolling && { isRolling }),
    faults,
  }
}

/** Tells an explicit value from a default. */
export const givesSetting = (project: ComposeProject, key: string): boolean =>
  Object.hasOwn(Object(project[settingsKey]), key)

/** The other half of the loss, which is at least 30 seconds, covers the round itself and the owner's last promise. */
export const mirrorIntervalMax = (lossMax: Millis): Millis => Math.floor(lossMax / 2)

function sizeIn(text: string): number | undefined {
  const [, number, unit = ''] = /^(\d{1,6}(?:\.\d+)?) ?([mg])b?$/i.exec(text.trim()) ?? []
  return number === undefined ? undefined : Math.round(Number(number) * (/g/i.test(unit) ? 1e9 : 1e6))
}
