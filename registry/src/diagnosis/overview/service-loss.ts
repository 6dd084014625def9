/** What happens to one service of a project without one of its hosts. */
import { newestBackupTime, overdueAt, recoveryService } from '../../api/backup-reports.ts'
import { type LossEffect, type RecoveryPromise, recoveryTimeText } from '../../api/overview.ts'
import { mirrorLossText } from '../../api/ownership.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { HostState } from '../cluster-state.ts'
import { backupCoverage, hasUploads } from '../projects/backup-coverage.ts'
import { isExposed, isServing, withoutUncopiedMounts } from '../projects/container-conditions.ts'
import { mayRestoreBackup, mirrorLoss, unmeasuredMirrorLoss } from '../projects/mirror-loss.ts'
import type { ProjectService } from '../projects/project-state.ts'
import { type HostBackup, hasFutureDate, writtenData } from '../projects/service-backups.ts'
import { splitData } from '../projects/service-faults.ts'
import { isPassingOn } from '../sites.ts'

interface LossFacts {
  host: HostState
  /** Another host has a ready container. */
  hasReplica: boolean
  /** Set if the standby is armed, and a quorum remains. */
  standby: HostState | undefined
  /** With `standby`, all services of the unit. */
  members: readonly ProjectService[]
  /** With `standby`, the time until the service runs again. */
  downtime: Millis
  /** Visitors reach the service through Rollcall's Traefik. */
  isProxied: boolean
  now: Millis
}

type Loss = Pick<LossEffect, 'Outcome' | 'Text' | 'Advice' | 'FromMirror' | 'MayRestore' | keyof RecoveryPromise>

export const stops = (reason: string): Loss => ({ Outcome: 'stops', Text: `will be down (${reason})` })
export const uncertain = (reason: string): Loss => ({ Outcome: 'uncertain', Text: `may be down (${reason})` })

export function serviceLoss(service: ProjectService, facts: LossFacts): Loss {
  const { host, hasReplica, standby, isProxied } = facts
  const loss = standby
    ? takeover(service, standby, facts)
    : hasReplica
      ? replicas(service)
      : outage(service, host.node.name)
  if (isProxied || loss.Outcome === 'stops' || loss.Outcome === 'uncertain') return loss
  return service.containers.some(isExposed)
    ? { Outcome: 'uncertain', Text: 'will be reachable only at the addresses of other hosts' }
    : loss
}

function takeover(service: ProjectService, standby: HostState, { host, members, downtime, now }: LossFacts): Loss {
  const { name } = standby.node
  // Only the recovery processes disarm a standby, so the key stays armed while they are stopped.
  if (!isPassingOn(standby, recoveryService)) return uncertain(`${recoveryService} does not report on ${name}`)
  if (!service.containers.some((each) => isServing(each) || each.condition === 'unknown'))
    return uncertain('not running properly now')
  const parts = members.flatMap((each) =>
    each.isJob && !hasUploads(each) ? [] : (backupCoverage(each, members)?.parts ?? []),
  )
  const backups = parts.map((reports) => reports.filter(({ target }) => target === name))
  const backupLoss = Math.max(...backups.map((reports) => dataLoss(reports, now)))
  const backupAt = Number.isFinite(backupLoss) ? Math.min(...backups.map(newestBackupTime)) : 0
  const mayRestore = mayRestoreBackup(service.ownership, backupAt, now)
  const recovery = {
    Outcome: 'fails-over',
    RecoverySeconds: Math.ceil(downtime / 1000),
    ...(mayRestore && { MayRestore: mayRestore }),
  } as const
  const restart = `will restart on ${name} after ${recoveryTimeText(downtime, mayRestore)}`
  const loss = mirrorLoss(service.ownership, host, backupAt, now)
  if (loss !== undefined) {
    const Text = `${restart}, from the mirror${mayRestore ? ' or a newer backup' : ''}, and may lose ${mirrorLossText(loss, 'sentence')}`
    const DataLossSeconds = Math.ceil(loss.cutOff / 1000)
    const PowerCutLossSeconds = Math.ceil(loss.powerCut / 1000)
    return { ...recovery, DataLossSeconds, PowerCutLossSeconds, FromMirror: true, Text }
  }
  if (parts.length === 0) return { ...recovery, DataLossSeconds: 0, Text: `will restart on ${name}` }
  if (backupLoss === Infinity) return uncertain(`the standby ${name} may lack a usable backup`)
  const lossMax = Math.max(backupLoss, unmeasuredMirrorLoss(service.ownership, backupAt, now))
  return { ...recovery, DataLossSeconds: Math.ceil(lossMax / 1000), Text: `${restart}, from the last backup` }
}

/** Infinite without a usable backup. @param reports of one service and target */
function dataLoss(reports: readonly HostBackup[], now: Millis): Millis {
  const current = reports.find(
    (each) =>
      each.kind === 'upload' && each.at > 0 && !hasFutureDate(each, now) && now <= overdueAt({ ...each, since: 0 }),
  )
  if (current === undefined || reports.some(({ failure }) => failure !== '')) return Infinity
  return Math.max(current.interval, current.lossWindow ?? 0, now - current.at)
}

function replicas({ containers }: ProjectService): Loss {
  if (containers.some(({ isBasic }) => isBasic))
    return uncertain('health and data are unknown until the host reports its containers')
  if (writtenData(containers.map(withoutUncopiedMounts)).length > 0)
    return uncertain('the other replicas have separate data')
  return { Outcome: 'continues', Text: 'will keep running on another host' }
}

function outage(service: ProjectService, host: NodeName): Loss {
  const { ownership, containers } = service
  if (ownership !== undefined) {
    const { owner, standby, isStarting, isArmed, reason } = ownership
    if (isStarting && owner !== host)
      return reason
        ? stops(`cannot start on ${owner}`)
        : { Outcome: 'uncertain', Text: `will start on ${owner} shortly` }
    return stops(
      standby === '' ? 'no standby' : `the standby ${standby} ${isArmed ? 'cannot take over' : 'is not armed'}`,
    )
  }
  if (splitData(service).length > 0) return stops('the other hosts have different data')
  if (containers.some((each) => each.host !== host)) return stops('no replica is ready on another host')
  const Advice = 'Add "x-rollcall: {failover: true}" to the Compose file.'
  return { ...stops('no replica or standby'), Advice }
}
