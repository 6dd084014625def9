/** The backups of project services, from the reports of all hosts. */
import {
  type BackupNotice,
  type BackupReport,
  currentReports,
  readBackupReports,
  recoveryService,
} from '../../api/backup-reports.ts'
import type { Mount } from '../../api/container-reports.ts'
import { isNeverData } from '../../api/data-paths.ts'
import { shownText } from '../../api/secrets.ts'
import { capitalized } from '../../lib/counts.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { HostState } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import type { ContainerState } from './container-conditions.ts'

export interface HostBackup extends BackupReport {
  /** The host that reports. */
  host: NodeName
  isSilent: boolean
}

export type HostMount = Mount & { host: NodeName }

const clockDifferenceMax: Millis = 600_000

export function backupsOf(hosts: readonly HostState[]): HostBackup[] {
  return currentReports(
    hosts.flatMap(({ node, instances, isSilent }) => {
      const { meta } = instances.find(({ service }) => service.name === recoveryService)?.service ?? {}
      return meta ? readBackupReports(meta).map((report) => ({ ...report, host: node.name, isSilent })) : []
    }),
  )
}

/** The volumes and paths to which the containers write, including anonymous volumes. */
export const writtenData = (containers: readonly ContainerState[]): HostMount[] =>
  containers.flatMap(({ host, mounts }) =>
    mounts.flatMap((mount) =>
      mount.isWritable && (mount.type !== 'bind' || !isNeverData(mount.source)) ? { ...mount, host } : [],
    ),
  )

/** The age of such a backup is unknown. */
export const hasFutureDate = ({ at, since }: Pick<BackupReport, 'at' | 'since'>, now: Millis): boolean =>
  Math.max(at, since) > now + clockDifferenceMax

/** Each notice once, in sentences without the last full stop. */
export function noticeTexts(reports: readonly BackupReport[], wanted?: BackupNotice['kind']): string[] {
  const texts = reports
    .flatMap(({ notices = [] }) => notices)
    .filter(({ kind }) => kind === (wanted ?? kind))
    .map(({ kind, text }) => (kind === 'omitted' ? `Not backed up: ${text}` : text.replace(/^(the|an?) /, capitalized)))
  return [...new Set(texts)].map((text) => plainText(shownText(text)))
}
