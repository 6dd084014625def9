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
import type { Ownership } from '../../api/ownership.ts'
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
  /** The report is from a former owner of the service. */
  isInherited?: boolean
}

export type HostMount = Mount & { host: NodeName }

const clockDifferenceMax: Millis = 600_000

export function backupsOf(hosts: readonly HostState[]): HostBackup[] {
  return hosts.flatMap(({ node, instances, isSilent }) => {
    const { meta } = instances.find(({ service }) => service.name === recoveryService)?.service ?? {}
    return meta ? readBackupReports(meta).map((report) => ({ ...report, host: node.name, isSilent })) : []
  })
}

/** Leaves out the reports of former owners and former standbys. @param all of one service */
export function currentBackups(all: readonly HostBackup[], ownership: Ownership | undefined): HostBackup[] {
  if (ownership === undefined || ownership.isStarting || ownership.isSuspended) return currentReports(all)
  const { owner, standby } = ownership
  const uploads = all.filter(({ kind }) => kind === 'upload')
  const own = uploads.filter(({ host }) => host === owner)
  const targets = [standby, ...own.map(({ target }) => target)]
  // Until the new owner has made a backup, the former owner's backups are the newest. That host no longer has the task.
  const inherited = own.some(({ at }) => at > 0) ? [] : uploads.filter(({ at }) => at > 0)
  return [
    ...own,
    ...currentReports(inherited).map((each) => ({ ...each, failure: '', notices: [], isInherited: true })),
    ...currentReports(all.filter(({ kind, target }) => kind === 'verification' && targets.includes(target))),
  ]
}

/** Whether there are backups, and the host that runs the containers has all of them. */
export function areOnlyLocal(reports: readonly HostBackup[], containers: readonly ContainerState[]): boolean {
  const made = reports.filter(({ kind, at }) => kind === 'upload' && at > 0)
  const isLocal = ({ host, target }: HostBackup): boolean =>
    host === target || (containers.length > 0 && containers.every((each) => each.host === target))
  return made.length > 0 && made.every(isLocal)
}

/** The reports of the receivers that refuse uploads for lack of room. */
export const refusalsIn = (reports: readonly HostBackup[]): HostBackup[] =>
  reports.filter(({ isSilent, notices }) => !isSilent && notices?.some(({ kind }) => kind === 'full'))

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

/** Each notice once, in sentences without the last full stop. @param wanted default: all warnings */
export function noticeTexts(reports: readonly BackupReport[], wanted?: BackupNotice['kind']): string[] {
  const texts = reports
    .flatMap(({ notices = [] }) => notices)
    .filter(({ kind }) => (wanted ? kind === wanted : kind !== 'stretched'))
    .map(({ kind, text }) => (kind === 'omitted' ? `Not backed up: ${text}` : text.replace(/^(the|an?) /, capitalized)))
  return [...new Set(texts)].map((text) => plainText(shownText(text)))
}
