/** The newest backup of each service with data, and whether that backup is current and within reach. */
import { newestBackupTime, overdueAt } from '../../api/backup-reports.ts'
import { type Answer, type ServiceBackupShape, worstFirst } from '../../api/overview.ts'
import { shownText } from '../../api/secrets.ts'
import { rfc3339Time } from '../../formats/go-time.ts'
import { ageText } from '../../lib/age.ts'
import { listed, shortened } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { backupCoverage, hasUploads, lacksReport } from '../projects/backup-coverage.ts'
import { backupNotices, damagedHistories, exposedHistories, oldestSafeTime } from '../projects/backup-reach.ts'
import type { ProjectService } from '../projects/project-state.ts'
import { areOnlyLocal, type HostBackup, hasFutureDate, noticeTexts, refusalsIn } from '../projects/service-backups.ts'

/** @param isRestricted the reader may not see all reports */
export function backupAges(state: ClusterState, isRestricted: boolean, now: Millis): ServiceBackupShape[] {
  return state.projects.flatMap(({ services }) =>
    services.flatMap((service) => {
      const { parts = [], uncovered = [] } = backupCoverage(service, services) ?? {}
      const [oldest] = parts
      // A basic report has no mounts.
      const mayHaveData = oldest !== undefined || service.containers.some(({ isBasic }) => isBasic)
      if (!mayHaveData || (service.isJob && backupNotices(service).length === 0)) return []
      const at = newestBackupTime(oldest ?? [])
      const missing = services.some(hasUploads) ? ` of ${plainText(listed(uncovered))}` : ''
      const advice = lacksReport(service) ? '' : '; if none is set up, add "backup: 1h" to x-rollcall'
      const answers = parts.map((reports) =>
        reports.length > 0
          ? healthOf(service, reports, state, now)
          : warning(`no backup${missing} is reported${advice}`),
      )
      const health: Answer =
        isRestricted || oldest === undefined || (!state.hasLeader && oldest.length > 0)
          ? { Status: 'unknown', Text: 'current state unknown' }
          : withNotices(worstFirst(answers)[0] as Answer, service)
      return { Project: service.project, Service: service.qualifiedName, At: at > 0 ? rfc3339Time(at) : '', ...health }
    }),
  )
}

const warning = (Text: string): Answer => ({ Status: 'warning', Text })

function withNotices({ Status, Text }: Answer, service: ProjectService): Answer {
  const texts = backupNotices(service)
  const isDamaged = damagedHistories(service).length > 0
  const isCritical = Status === 'critical' || isDamaged || noticeTexts(service.backups, 'vanished').length > 0
  return { Status: isCritical ? 'critical' : texts.length > 0 ? 'warning' : Status, Text: [Text, ...texts].join('. ') }
}

const targetsOf = (reports: readonly HostBackup[]): string =>
  shortened([...new Set(reports.map(({ target }) => shownText(target)))])

function healthOf(service: ProjectService, reports: readonly HostBackup[], state: ClusterState, now: Millis): Answer {
  const uploads = reports.filter(({ kind }) => kind === 'upload')
  const refusals = refusalsIn(reports)
  if (refusals.length > 0) return { Status: 'critical', Text: `no room on ${targetsOf(refusals)}` }
  const fault =
    reports.find(({ failure }) => failure !== '') ?? reports.find((each) => !each.isInherited && now > overdueAt(each))
  if (fault !== undefined) {
    const task = fault.kind === 'upload' ? 'backup to' : 'verification on'
    return { Status: 'critical', Text: `${task} ${targetsOf([fault])} ${fault.failure ? 'has failed' : 'is overdue'}` }
  }
  const ahead = uploads.find((each) => hasFutureDate(each, now))
  if (ahead !== undefined) return warning(`reported with a future date; check the clock of ${ahead.host}`)
  if (newestBackupTime(uploads) === 0) return warning(waitingText(oldestSafeTime(service, reports), now))
  const omitted = service.containers.find(({ host }) => !uploads.some(({ dataHost }) => ['', host].includes(dataHost)))
  if (omitted !== undefined) return warning(`no backup of the data on ${omitted.host}`)
  if (!service.ownership?.isStarting && areOnlyLocal(uploads, service.containers))
    return warning('only on the host that has the data')
  const made = uploads.filter(({ at }) => at > 0)
  // A further target can have a longer interval than the service.
  const interval = Math.min(...uploads.map((each) => each.interval))
  if (made.every((each) => now > overdueAt({ ...each, interval, since: 0 }))) return warning('waiting for a new backup')
  const away = made.filter(({ target }) => state.hosts.some(({ node, isSilent }) => isSilent && node.name === target))
  if (away.length > 0) return warning(`unreachable on ${targetsOf(away)}`)
  const stored = `stored on ${targetsOf(made)}${reachText(service, reports, now)}`
  return { Status: 'passing', Text: [stored, ...noticeTexts(uploads, 'stretched')].join('; ') }
}

/** After a move, a restore or a change of the receiver, the sender knows no backup yet. */
const waitingText = (oldestAt: Millis | undefined, now: Millis): string =>
  oldestAt === undefined
    ? 'waiting for the first backup'
    : `waiting for a new backup; the earlier backups reach back ${ageText(now - oldestAt)}`

/** Continues the text of a current backup. */
function reachText(service: ProjectService, reports: readonly HostBackup[], now: Millis): string {
  // The warning has the reach.
  if (exposedHistories(service).length > 0) return ''
  const oldestAt = oldestSafeTime(service, reports)
  const { away = [], present = [] } = Object.groupBy(service.histories, ({ isSilent }) =>
    isSilent ? 'away' : 'present',
  )
  return [
    oldestAt === undefined ? '' : `, reaching back ${ageText(now - oldestAt)}`,
    present.length > 0 ? `, with earlier backups on ${targetsOf(present)}` : '',
    away.length > 0 ? `; earlier backups on ${targetsOf(away)} are unreachable` : '',
  ].join('')
}
