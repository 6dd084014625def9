/**
 * What the recovery process of a host reports about the backups of services. The report is in the Meta of the process's instance, so the
 * catalog still knows the age of a backup when its host is down. Field names are in the catalog: never rename them. Pure.
 */
import { parseJsonText } from '../formats/json-text.ts'
import { count } from '../lib/counts.ts'
import type { Millis } from '../model.ts'
import { type Meta, metaCapacity, textAsMeta, textInMeta } from './meta-text.ts'

/** The name of the container, and of its service in the catalog. */
export const recoveryService = 'rollcall-recovery'

/** One place to which a host uploads the data of one service, or a repository that the host verifies. Times are by the wall clock. */
export interface BackupReport {
  kind: 'upload' | 'verification'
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
}

const fieldTypes: Record<keyof BackupReport, string> = {
  ...{ kind: 'string', project: 'string', service: 'string', dataHost: 'string', target: 'string', failure: 'string' },
  ...{ epoch: 'number', interval: 'number', at: 'number', since: 'number' },
}
const fields = Object.keys(fieldTypes) as (keyof BackupReport)[]
const prefix = 'backups'
const failureLengthMax = 400
const latenessMin: Millis = 600_000

/** If not all reports fit, successful verifications are left out first, and failures last. */
export function backupMeta(reports: readonly BackupReport[]): Meta {
  const rank = ({ failure, kind }: BackupReport): number => (failure ? 0 : kind === 'upload' ? 1 : 2)
  const rows = reports
    .toSorted((one, other) => rank(one) - rank(other))
    .map((report) => ({ ...report, failure: report.failure.slice(0, failureLengthMax) }))
    .map((report) => JSON.stringify(fields.map((field) => report[field])))
    // Meta limits bytes.
    .map((row) => row.replace(/[^ -~]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`))
  while (rows.join().length > metaCapacity()) rows.pop()
  return textAsMeta(prefix, rows.join())
}

/** Skips invalid rows, because any token that may register services can write the Meta. */
export function readBackupReports(meta: Meta | null | undefined): BackupReport[] {
  try {
    return (parseJsonText(`[${textInMeta(prefix, meta)}]`) as unknown[][])
      .filter((row) => fields.every((field, at) => typeof row?.[at] === fieldTypes[field]))
      .map((row) => Object.fromEntries(fields.map((field, at) => [field, row[at]])) as unknown as BackupReport)
      .filter(({ at, since, interval }) => [at, since, interval].every((time) => time >= 0 && time < 1e14))
  } catch {
    return []
  }
}

/** Leaves out the uploads of a host from which the data has been moved or restored. */
export function currentReports<T extends BackupReport>(all: readonly T[]): T[] {
  const groups = Map.groupBy(all, ({ kind, project, service, dataHost }) => [kind, project, service, dataHost].join())
  return [...groups.values()].flatMap((group) => {
    const newest = Math.max(...group.map(({ epoch }) => epoch))
    return group.filter(({ epoch }) => epoch === newest)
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

/** Such as `5 minutes` or `3 days`, rounded down. */
export function ageText(age: Millis): string {
  const minutes = Math.floor(Math.max(0, age) / 60_000)
  if (minutes < 2) return count(Math.floor(Math.max(0, age) / 1000), 'second')
  if (minutes < 120) return count(minutes, 'minute')
  return minutes < 2880 ? count(Math.floor(minutes / 60), 'hour') : count(Math.floor(minutes / 1440), 'day')
}
