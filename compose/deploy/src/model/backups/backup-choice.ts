/** Chooses the backup from which each volume and directory is restored, whichever service has made that backup. Pure. */

import type { Millis } from 'registry/model'
import { type Backup, describeBackup, momentOf, rankBackups, timeText } from 'rollcall-core/model/backups/backup-order'
import type { DataIdentity } from 'rollcall-core/model/backups/snapshots'
import { Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { backupsUpTo, imitates, isMisdated, namedBackup } from './backup-arrivals.ts'

export interface WantedData {
  /** The result of `dataKeyOf`. */
  key: string
  /** Such as "the volume shop_data". */
  title: string
  dataHost: string
  /** The directories that the snapshots of these services have for this mount. */
  mounts: { service: string; name: string; isForFormat1?: boolean }[]
}

/** Where a backup has the wanted data, or the data that was behind the same mount before. */
interface StoredData {
  backup: Backup
  /** The directory in the snapshot. */
  name: string
  /** The path of the data within that directory, with a leading slash; usually ''. */
  subpath: string
  /** Undefined for a backup without a counter. */
  identity: DataIdentity | undefined
}

export interface DataChoice extends StoredData {
  /** A backup of the data with a later time, which the user may have expected. */
  later: Backup | undefined
}

interface ChoiceRequest<Data = never> {
  backups: readonly Backup[]
  /** Undefined for the newest backup. */
  at: Millis | undefined
  now: Millis
  /** The keys of the data that the project mounts. Such data never stands in for other data. */
  mountedKeys: readonly string[]
  /** The command to which the user can add `--at`. Undefined if `backups` has been narrowed down so that no question remains. */
  command: ((data: Data) => string) | undefined
}

const day: Millis = 86_400_000

/** The result lacks the data that no backup has. @throws Refusal if the user must choose, or if all backups are later than `at` */
export function chooseBackups<Data extends WantedData>(
  wanted: readonly Data[],
  request: ChoiceRequest<Data>,
): Map<Data, DataChoice> {
  const { at, now } = request
  const histories = wanted.map((data) => ({ data, history: historyOf(data, request) }))
  const backups = histories.flatMap(({ history }) => history.map(({ backup }) => backup))
  const named = namedBackup(backups, at)
  const options = histories
    .map(({ data, history }) => {
      const candidates =
        at === undefined ? newestOf(data, history, { ...request, backups }) : upTo(at, history, { named, now })
      return { data, history, candidates: candidates.slice(0, sameDataCount(candidates)) }
    })
    .filter(({ candidates }) => candidates.length > 0)
  if (at !== undefined && options.length === 0 && backups.length > 0)
    throw new Refusal(
      `there is no backup from ${timeText(at)} or earlier. The oldest backup is from ${timeText(Math.min(...backups.map((each) => each.at)))}.`,
    )
  const choices = new Map<Data, DataChoice>()
  for (const group of Map.groupBy(options, ({ candidates }) => scheduleOf(candidates)).values()) {
    const moments = group.map(({ candidates }) => new Set(candidates.map(({ backup }) => momentOf(backup))))
    const common = [...(moments[0] ?? [])].find((moment) => moments.every((each) => each.has(moment)))
    for (const { data, history, candidates } of group) {
      const chosen = candidates.find(({ backup }) => momentOf(backup) === common) ?? (candidates[0] as StoredData)
      const later = at === undefined ? history.find(({ backup }) => backup.at > chosen.backup.at) : undefined
      choices.set(data, { ...chosen, later: later?.backup })
    }
  }
  return choices
}

/** The newest first, and one entry for each moment. */
function historyOf(data: WantedData, { backups, mountedKeys, now }: ChoiceRequest): StoredData[] {
  const found = new Map<Backup, StoredData>()
  for (const backup of backups.filter(({ dataHost }) => dataHost === data.dataHost)) {
    const all = Object.keys(backup.sizes).map((name) => ({ backup, name, subpath: '', identity: backup.data?.[name] }))
    const byKey = all.find(({ identity }) => identity && `${data.key}/`.startsWith(`${identity.key}/`))
    const byMount = all.find(
      ({ name, identity }) =>
        data.mounts.some(
          (each) => each.service === backup.service && each.name === name && !(identity && each.isForFormat1),
        ) && !mountedKeys.includes(identity?.key ?? ''),
    )
    const stored = byKey ? { ...byKey, subpath: data.key.slice(byKey.identity?.key.length) } : byMount
    if (stored) found.set(backup, stored)
  }
  const bestFirst = (one: StoredData, other: StoredData): number =>
    Number(isOtherData(data, one)) - Number(isOtherData(data, other)) ||
    Number(isMisdated(one.backup)) - Number(isMisdated(other.backup)) ||
    one.subpath.length - other.subpath.length ||
    Number(one.backup.interval) - Number(other.backup.interval)
  return [...Map.groupBy(rankBackups([...found.keys()], now), momentOf).values()].map(
    (parts) => parts.map((each) => found.get(each) as StoredData).sort(bestFirst)[0] as StoredData,
  )
}

/** Whether another volume or path was behind the mount at the time of the backup. */
export const isOtherData = ({ key }: WantedData, { identity, subpath }: StoredData): boolean =>
  identity !== undefined && identity.key + subpath !== key

/** Such a directory is empty in the backup, so it does not matter whether it has replaced another directory. */
const isDisposable = ({ backup, name }: StoredData): boolean => backup.disposable?.includes(name) === true

const ofCluster = (history: readonly StoredData[], member: Backup | undefined): StoredData[] =>
  history.filter(({ backup }) => backup.otherCluster === member?.otherCluster)

/** @param named the backup with exactly this time, which also selects the cluster */
function upTo(
  at: Millis,
  history: readonly StoredData[],
  { named, now }: { named: Backup | undefined; now: Millis },
): StoredData[] {
  const backups = history.map(({ backup }) => backup)
  const exact = namedBackup(backups, at)
  if (exact && !imitates(exact, named ?? exact)) return history.filter(({ backup }) => backup === exact)
  const plausible = new Set(backupsUpTo(at, backups, now))
  const earlier = history.filter(({ backup }) => plausible.has(backup))
  const alike = ofCluster(earlier, named)
  return alike.length > 0 ? alike : ofCluster(earlier, earlier[0]?.backup)
}

/** @throws Refusal if the newest backup may not be what the user wants */
function newestOf<Data extends WantedData>(
  data: Data,
  history: readonly StoredData[],
  { backups, command, now }: ChoiceRequest<Data>,
): StoredData[] {
  const [newest] = history
  const own = ofCluster(history, newest?.backup)
  if (newest === undefined || command === undefined) return own
  const ask = (reason: string, choices: readonly StoredData[]): never => {
    const lines = choices.map((choice, index) => {
      const { backup, identity } = choice
      // Other hosts may have backed up their part of the same state a little later.
      const isOfSameState = (other: Backup): boolean =>
        other.otherCluster === backup.otherCluster &&
        other.at <= now &&
        other.epoch < (index === 0 ? Infinity : (history[history.indexOf(choice) - 1]?.backup.epoch ?? 0)) &&
        upTo(other.at, history, { named: other, now })[0] === choice
      const at = Math.max(
        backup.at,
        ...backups.filter((other) => other.at > backup.at && isOfSameState(other)).map((other) => other.at),
      )
      const content = identity ? `${identity.key} of ${backup.host}` : `the data since ${timeText(backup.epoch * 1000)}`
      return `  --at ${describeBackup({ ...backup, at }, now)} has ${content}${backup.otherCluster ? ` in the cluster ${backup.otherCluster}` : ''}`
    })
    throw new Refusal([`${reason}. Add one of these to "${command(data)}":`, ...union(lines).reverse()].join('\n'))
  }
  const foreign = history.filter(({ backup }) => backup.otherCluster !== newest.backup.otherCluster)
  const clusters = [...Map.groupBy(foreign, ({ backup }) => backup.otherCluster).values()]
  const newestOfEach = (all: StoredData[][]): StoredData[] => all.map(([first]) => first as StoredData)
  if (newest.backup.otherCluster && clusters.length > 0)
    ask(`several other clusters have backups of ${data.title}`, [newest, ...newestOfEach(clusters)])
  if (isDisposable(newest)) return own
  const earlier = own.find((each) => each.identity?.key === data.key)
  if (earlier && isOtherData(data, newest) && earlier.identity?.id !== newest.identity?.id)
    ask(`the newest backup has other data in place of ${data.title}`, [newest, earlier])
  const choices = [newest]
  for (let rest = own; rest.length > 0;) {
    const count = sameDataCount(rest)
    const { identity, backup } = rest.slice(0, count).find(({ subpath }) => subpath === '') ?? (rest[0] as StoredData)
    const { epoch, at } = (rest[count - 1] as StoredData).backup
    // The epoch follows the clock of the user's machine, so one wrong clock does not make the data look established.
    if (!(identity?.id ? identity : backup).isNew || now - Math.max(epoch * 1000, identity ? at : 0) > day) break
    rest = rest.slice(count)
    // A cluster that began later and has restored this data, as in a drill, is no predecessor.
    const isPredecessor = (all: StoredData[]): boolean =>
      all.some((each) => each.backup.epoch < epoch || each.backup.at < at) &&
      !all.some((each) => identity?.id && each.identity?.id === identity.id)
    choices.push(...(rest.length > 0 ? rest.slice(0, 1) : newestOfEach(clusters.filter(isPredecessor))))
  }
  if (choices.length > 1)
    ask(`${data.title} has replaced other data within the last day, and may have started empty`, choices)
  return own
}

/** How far back the history reaches before its newest data first appeared. */
function sameDataCount(history: readonly StoredData[]): number {
  const follows = (newer: StoredData, older: StoredData): boolean =>
    newer.identity?.id && older.identity?.id
      ? newer.identity.id === older.identity.id
      : isDisposable(newer) ||
        newer.backup.epoch === older.backup.epoch ||
        !newer.backup.isNew ||
        newer.backup.service !== older.backup.service
  // An outer directory has its own identity, so each entry is compared with the last entry of the same depth.
  const lastByDepth = new Map<string, StoredData>()
  const id = history[0]?.identity?.id
  const first = history.findLastIndex(({ identity }) => id && identity?.id === id)
  for (const [at, each] of history.entries()) {
    const newer = lastByDepth.get(each.subpath)
    if (at > first && newer && !follows(newer, each)) return at
    lastByDepth.set(each.subpath, each)
  }
  return history.length
}

/** Equal for the data that a host always freezes together. Shared data has the shortest interval of its services. */
function scheduleOf(candidates: readonly StoredData[]): string {
  const { backup: newest } = candidates[0] as StoredData
  if (newest.counter === undefined) return `${newest.service} ${newest.dataHost}`
  const current = candidates.map(({ backup }) => backup).filter(({ epoch }) => epoch === newest.epoch)
  const intervals = [...Map.groupBy(current, ({ service }) => service).values()].map(
    ([last]) => last?.interval ?? Infinity,
  )
  return `${newest.cluster} ${newest.host} ${Math.min(...intervals)}`
}
