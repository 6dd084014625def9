/** Which backups have the data of a service. Each volume and path counts separately, because services share data. */
import { newestBackupTime } from '../../api/backup-reports.ts'
import { isData, withoutUncopiedMounts } from './container-conditions.ts'
import type { ProjectService } from './project-state.ts'
import { type HostBackup, type HostMount, writtenData } from './service-backups.ts'

interface BackupCoverage {
  /** The reports of each service whose backup is needed, the oldest backup first. No reports stand for data without a backup. */
  parts: (readonly HostBackup[])[]
  /** The data without a backup, such as "the volume shop_data". */
  uncovered: string[]
}

/** Undefined for a service without data, or with only disposable and shared data and no backups. */
export function backupCoverage(service: ProjectService, all: readonly ProjectService[]): BackupCoverage | undefined {
  if (hasUploads(service)) return { parts: [service.backups], uncovered: [] }
  const data = writtenData(service.containers.map(withoutUncopiedMounts))
  if (data.length === 0) return undefined
  const senders = all.filter(hasUploads).sort((one, other) => oldestFirst(other.backups, one.backups))
  const parts = data.map((mount) => senders.find((sender) => covers(sender, mount, service))?.backups ?? [])
  return {
    parts: [...new Set(parts)].sort(oldestFirst),
    uncovered: [...new Set(data.filter((_, at) => parts[at]?.length === 0).map(titleOf))],
  }
}

/** Whether a backup is known to be set up although no host reports an upload. The agents do not see the labels. */
export const lacksReport = (service: ProjectService): boolean =>
  !hasUploads(service) &&
  service.containers.map(withoutUncopiedMounts).some(({ mounts }) => mounts.some(isData)) &&
  (service.ownership !== undefined || service.backups.some(({ isSilent }) => !isSilent))

export const hasUploads = ({ backups }: ProjectService): boolean => backups.some(({ kind }) => kind === 'upload')

const oldestFirst = (one: readonly HostBackup[], other: readonly HostBackup[]): number =>
  newestBackupTime(one) - newestBackupTime(other) || one.length - other.length

function covers({ containers, backups, ownership }: ProjectService, mount: HostMount, user: ProjectService): boolean {
  // In a takeover, the members of a unit change their host one after the other.
  const isSameUnit = ownership !== undefined && ownership === user.ownership
  const omissions = backups.flatMap(({ notices = [] }) => notices).filter(({ kind }) => kind === 'omitted')
  const isOmitted = ({ source }: HostMount): boolean => omissions.some(({ text }) => text.includes(` ${source} `))
  const contains = ({ host, source }: HostMount): boolean =>
    (isSameUnit || host === mount.host) && `${mount.source}/`.startsWith(`${source}/`)
  return !isOmitted(mount) && writtenData(containers).some((outer) => contains(outer) && !isOmitted(outer))
}

const titleOf = ({ type, source, target }: HostMount): string =>
  type === 'anonymous' ? `the anonymous volume at ${target}` : `the ${type === 'bind' ? 'path' : 'volume'} ${source}`
