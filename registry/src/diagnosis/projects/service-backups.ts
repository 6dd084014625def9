/** The backups of project services, from the reports of all hosts. */
import { type BackupReport, currentReports, readBackupReports, recoveryService } from '../../api/backup-reports.ts'
import { isNeverData } from '../../api/data-paths.ts'
import type { NodeName } from '../../model.ts'
import type { HostState } from '../cluster-state.ts'
import type { ContainerState } from './container-conditions.ts'

export interface HostBackup extends BackupReport {
  /** The host that reports. */
  host: NodeName
  isSilent: boolean
}

export function backupsOf(hosts: readonly HostState[]): HostBackup[] {
  return currentReports(
    hosts.flatMap(({ node, instances, isSilent }) => {
      const { meta } = instances.find(({ service }) => service.name === recoveryService)?.service ?? {}
      return meta ? readBackupReports(meta).map((report) => ({ ...report, host: node.name, isSilent })) : []
    }),
  )
}

/** The volumes and paths to which the containers write, including anonymous volumes. */
export const writtenData = (containers: readonly ContainerState[]): string[] =>
  containers.flatMap(({ host, mounts }) =>
    mounts.flatMap(({ type, source, isWritable }) =>
      isWritable && (type !== 'bind' || !isNeverData(source)) ? `${host} ${source}` : [],
    ),
  )

interface ServiceData {
  containers: readonly ContainerState[]
  backups: readonly HostBackup[]
}

/** The service's own reports, or else those of a service whose backup includes all of its data. Undefined for a service without data. */
export function coveringBackups(service: ServiceData, all: readonly ServiceData[]): readonly HostBackup[] | undefined {
  const hasUploads = ({ backups }: ServiceData): boolean => backups.some(({ kind }) => kind === 'upload')
  if (hasUploads(service)) return service.backups
  const data = writtenData(service.containers)
  if (data.length === 0) return undefined
  const covers = (other: ServiceData): boolean => data.every((each) => writtenData(other.containers).includes(each))
  return all.find((other) => hasUploads(other) && covers(other))?.backups ?? []
}
