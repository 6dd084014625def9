/** The newest backup of each service with data, and whether that backup is current and within reach. */
import { newestBackupTime, overdueAt } from '../../api/backup-reports.ts'
import type { Answer, ServiceBackupShape } from '../../api/overview.ts'
import { shownText } from '../../api/secrets.ts'
import { rfc3339Time } from '../../formats/go-time.ts'
import { shortened } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { ProjectService } from '../projects/project-state.ts'
import { coveringBackups, type HostBackup } from '../projects/service-backups.ts'

/** @param isRestricted the reader may not see all reports */
export function backupAges(state: ClusterState, isRestricted: boolean, now: Millis): ServiceBackupShape[] {
  return state.projects.flatMap(({ services }) =>
    services.flatMap((service) => {
      const reports = coveringBackups(service, services)
      // A basic report has no mounts.
      if (service.isJob || (reports === undefined && !service.containers.some(({ isBasic }) => isBasic))) return []
      const at = newestBackupTime(reports ?? [])
      const health: Answer =
        isRestricted || reports === undefined || (!state.hasLeader && reports.length > 0)
          ? { Status: 'unknown', Text: 'current state unknown' }
          : healthOf(service, reports, state, now)
      return { Project: service.project, Service: service.qualifiedName, At: at > 0 ? rfc3339Time(at) : '', ...health }
    }),
  )
}

const targetsOf = (reports: readonly HostBackup[]): string =>
  shortened([...new Set(reports.map(({ target }) => shownText(target)))])

function healthOf(service: ProjectService, reports: readonly HostBackup[], state: ClusterState, now: Millis): Answer {
  const uploads = reports.filter(({ kind }) => kind === 'upload')
  const warning = (Text: string): Answer => ({ Status: 'warning', Text })
  if (uploads.length === 0) return warning('no backup; add the label "rollcall.backup: 1h"')
  const fault = reports.find(({ failure }) => failure !== '') ?? reports.find((each) => now > overdueAt(each))
  if (fault !== undefined) {
    const task = fault.kind === 'upload' ? 'backup to' : 'verification on'
    return { Status: 'critical', Text: `${task} ${targetsOf([fault])} ${fault.failure ? 'has failed' : 'is overdue'}` }
  }
  if (newestBackupTime(uploads) === 0) return warning('waiting for the first backup')
  const omitted = service.containers.find(({ host }) => !uploads.some(({ dataHost }) => ['', host].includes(dataHost)))
  if (omitted !== undefined) return warning(`no backup of the data on ${omitted.host}`)
  const made = uploads.filter(({ at }) => at > 0)
  if (made.every((each) => now > overdueAt({ ...each, since: 0 }))) return warning('waiting for a new backup')
  const away = made.filter(({ target }) => state.hosts.some(({ node, isSilent }) => isSilent && node.name === target))
  if (away.length > 0) return warning(`unreachable on ${targetsOf(away)}`)
  if (made.every(({ host, target }) => host === target)) return warning('only on the host that has the data')
  return { Status: 'passing', Text: `stored on ${targetsOf(made)}` }
}
