/**
 * What the recovery process of a host reports about the backups of services. The report is in the Meta of the process's instance, so the
 * catalog still knows the age of a backup when its host is down. Field names are in the catalog: never rename them. Pure.
 */
import { parseJsonText } from '../formats/json-text.ts'
import type { Millis } from '../model.ts'
import { type Meta, metaCapacity, textAsMeta, textInMeta } from './meta-text.ts'

/** The name of the container, and of its service in the catalog. */
export const recoveryService = 'rollcall-recovery'

/** One place to which a host uploads the data of one service, or a repository that the host verifies. Times are by the wall clock. */
export interface BackupReport {
  /** `history` is the verification of a repository that no longer gets backups, until the host has passed its backups on. */
  kind: 'upload' | 'verification' | 'history'
  project: string
  service: string
  /** The host that has the data, if the service has separate data on several hosts. Otherwise ''. */
  dataHost: string
  /** The name of a host, or the URL of a further target. */
  target: string
  /** Of two uploads of the same data, only the report with the higher epoch is current. */
  epoch: number
  interval: Millis
  /** The time of the newest backup or successful verification; 0 if there is none. */
  at: Millis
  /** When the host was given the task. */
  since: Millis
  /** Why the last attempt failed; '' after a success. */
  failure: string
  /** For an upload, the greatest age that the newest backup at the target reaches, as last measured. */
  lossWindow?: Millis
  /** For a verification or a history, the time of the oldest backup in the repository. Absent before the first backup. */
  oldestAt?: Millis
  /** Absent if there are none. */
  notices?: BackupNotice[]
}

/** What the user should know about backups that succeed. */
export interface BackupNotice {
  /**
   * - `omitted`: the backup leaves out a writable mount.
   * - `slow`: the pause or the duration approaches its limit, services had to be frozen separately, or a mount needs another setting or place.
   * - `vanished`: the repository has vanished with the earlier backups.
   * - `clock`: a backup has a future date.
   * - `full`: the receiver refuses the uploads, because it lacks room.
   * - `thinned`: the receiver has deleted recent backups early, to make room.
   * - `stranded`: the host cannot pass a history on to the receiver.
   * - `stretched`: the interval is longer than the default. This notice is no warning.
   */
  kind: 'omitted' | 'slow' | 'vanished' | 'clock' | 'full' | 'thinned' | 'stranded' | 'stretched'
  /** A clause in lower case, which sentences with the remedy may follow. It has no final period. */
  text: string
}

/** Follows the rows of the reports, and refers to them by position. */
type NoticeRow = [kind: BackupNotice['kind'], text: string, positions: number[]]
type Field = Exclude<keyof BackupReport, 'notices' | 'lossWindow' | 'oldestAt'>

/** In the order of a row. The values of `optionalFields` may follow, with null for an absent value. */
const fieldTypes: Record<Field, string> = {
  kind: 'string',
  project: 'string',
  service: 'string',
  dataHost: 'string',
  target: 'string',
  failure: 'string',
  epoch: 'number',
  interval: 'number',
  at: 'number',
  since: 'number',
}
const fields = Object.keys(fieldTypes) as Field[]
const optionalFields = ['lossWindow', 'oldestAt'] as const
/** The most urgent kind is first. */
const noticeKinds: readonly unknown[] = [
  'full',
  'vanished',
  'stranded',
  'clock',
  'thinned',
  'slow',
  'omitted',
  'stretched',
] satisfies BackupNotice['kind'][]
const ranks: Record<BackupReport['kind'], number> = { upload: 1, history: 2, verification: 3 }
const prefix = 'backups'
const failureLengthMax = 400
const noticeLengthMax = 600
const latenessMin: Millis = 600_000

/**
 * If not everything fits, notices are left out first, then successful verifications, then histories, and failures last.
 * @param settings the host's backup settings. A host that leaves deletes its own copy only if another host reports their ID and version
 */
export function backupMeta(
  reports: readonly BackupReport[],
  settings?: { cluster?: string | undefined; version: number },
): Meta {
  const held: Meta = settings?.cluster ? { settings: `${settings.cluster} ${settings.version}` } : {}
  const rank = ({ failure, kind }: BackupReport): number => (failure ? 0 : ranks[kind])
  const sorted = reports
    .toSorted((one, other) => rank(one) - rank(other))
    .map((report) => ({ ...report, failure: report.failure.slice(0, failureLengthMax) }))
  const rows = [...sorted.map(rowOf), ...noticeRows(sorted)]
    .map((row) => JSON.stringify(row))
    // Meta limits bytes.
    .map((row) => row.replace(/[^ -~]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`))
  while (rows.join().length > metaCapacity(held)) rows.pop()
  return { ...held, ...textAsMeta(prefix, rows.join()) }
}

function rowOf(report: BackupReport): unknown[] {
  const values = [...fields, ...optionalFields].map((field) => report[field])
  return values.slice(0, values.findLastIndex((value) => value !== undefined) + 1)
}

/** Stores each text once, because the reports for all targets repeat it. */
function noticeRows(reports: readonly BackupReport[]): NoticeRow[] {
  const all = reports
    .flatMap(({ notices = [] }, position) => notices.map((notice) => ({ ...notice, position })))
    .toSorted((one, other) => noticeKinds.indexOf(one.kind) - noticeKinds.indexOf(other.kind))
  return [...Map.groupBy(all, ({ kind, text }) => `${kind} ${text}`).values()].map((group) => [
    group[0]!.kind,
    group[0]!.text.slice(0, noticeLengthMax),
    group.map(({ position }) => position),
  ])
}

const isNoticeRow = (row: unknown): row is NoticeRow =>
  Array.isArray(row) && noticeKinds.includes(row[0]) && typeof row[1] === 'string' && Array.isArray(row[2])

/** Skips invalid rows, because any token that may register services can write the Meta. */
export function readBackupReports(meta: Meta | null | undefined): BackupReport[] {
  try {
    const rows = parseJsonText(`[${textInMeta(prefix, meta)}]`) as unknown[][]
    const allNotices = rows.filter(isNoticeRow)
    return (
      rows
        // A host of 0.9.0 puts the row of a history inside a further list.
        .map((row) => (Array.isArray(row?.[0]) ? row[0] : row))
        .flatMap((row, position) => {
          if (!fields.every((field, at) => typeof row?.[at] === fieldTypes[field])) return []
          const report = Object.fromEntries(fields.map((field, at) => [field, row[at]])) as unknown as BackupReport
          for (const [at, field] of optionalFields.entries()) {
            const value = row[fields.length + at]
            if (typeof value === 'number' && value >= 0 && value < 1e14) report[field] = value
          }
          const notices = allNotices.flatMap(([kind, text, positions]) =>
            positions.includes(position) ? { kind, text } : [],
          )
          return notices.length > 0 ? { ...report, notices } : report
        })
        .filter(({ at, since, interval }) => [at, since, interval].every((time) => time >= 0 && time < 1e14))
    )
  } catch {
    return []
  }
}

/** Leaves out the uploads of a host from which the data has been moved or restored. A history of any epoch is current. */
export function currentReports<T extends BackupReport>(all: readonly T[]): T[] {
  const groups = Map.groupBy(all, ({ kind, project, service, dataHost }) => [kind, project, service, dataHost].join())
  return [...groups.values()].flatMap((group) => {
    const newest = Math.max(...group.map(({ epoch }) => epoch))
    return group.filter(({ kind, epoch }) => kind === 'history' || epoch === newest)
  })
}

/** The time of the newest backup of one service. With data on several hosts, the host with the oldest backup counts. 0 if there is none. */
export function newestBackupTime(reports: readonly BackupReport[]): Millis {
  const uploads = reports.filter(({ kind }) => kind === 'upload')
  const times = [...Map.groupBy(uploads, ({ dataHost }) => dataHost).values()].map((group) =>
    Math.max(...group.map(({ at }) => at)),
  )
  return times.length === 0 ? 0 : Math.min(...times)
}

export const overdueAt = ({ at, since, interval }: BackupReport): Millis =>
  Math.max(at, since) + interval + Math.max(latenessMin, interval / 2)
