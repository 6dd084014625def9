/** What happens to one service of a project without one of its hosts. */
import { overdueAt, recoveryService } from '../../api/backup-reports.ts'
import type { LossEffect } from '../../api/overview.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { HostState } from '../cluster-state.ts'
import { isEntryPoint, isServing } from '../projects/container-conditions.ts'
import type { ProjectService } from '../projects/project-state.ts'
import { hasFutureDate, writtenData } from '../projects/service-backups.ts'
import { splitData } from '../projects/service-faults.ts'
import { isPassingOn } from '../sites.ts'

interface LossFacts {
  host: NodeName
  /** Another host has a ready container. */
  hasReplica: boolean
  /** Set if the standby is armed, and a quorum remains. */
  standby: HostState | undefined
  /** Visitors reach the service through Rollcall's Traefik. */
  isProxied: boolean
  now: Millis
}

type Loss = Pick<LossEffect, 'Outcome' | 'Text' | 'Advice'>

export const stops = (reason: string): Loss => ({ Outcome: 'stops', Text: `will be down (${reason})` })
export const uncertain = (reason: string): Loss => ({ Outcome: 'uncertain', Text: `may be down (${reason})` })

export function serviceLoss(service: ProjectService, { host, hasReplica, standby, isProxied, now }: LossFacts): Loss {
  const loss = standby ? takeover(service, standby, now) : hasReplica ? replicas(service) : outage(service, host)
  if (isProxied || loss.Outcome === 'stops' || loss.Outcome === 'uncertain') return loss
  return service.containers.some(isEntryPoint)
    ? { Outcome: 'uncertain', Text: 'will be reachable only at the addresses of other hosts' }
    : loss
}

function takeover({ containers, backups }: ProjectService, standby: HostState, now: Millis): Loss {
  const { name } = standby.node
  // Only the recovery processes disarm a standby, so the key stays armed while they are stopped.
  if (!isPassingOn(standby, recoveryService)) return uncertain(`${recoveryService} does not report on ${name}`)
  if (!containers.some((each) => isServing(each) || each.condition === 'unknown'))
    return uncertain('not running properly now')
  if (writtenData(containers).length === 0) return { Outcome: 'fails-over', Text: `will restart on ${name}` }
  const reports = backups.filter(({ target }) => target === name)
  const isCurrent = reports.some(
    (each) =>
      each.kind === 'upload' && each.at > 0 && !hasFutureDate(each, now) && now <= overdueAt({ ...each, since: 0 }),
  )
  if (!isCurrent || reports.some(({ failure }) => failure !== ''))
    return uncertain(`the standby ${name} may lack a usable backup`)
  return { Outcome: 'fails-over', Text: `will restart on ${name} after 3 minutes, from the last backup` }
}

function replicas({ containers }: ProjectService): Loss {
  if (containers.some(({ isBasic }) => isBasic))
    return uncertain('health and data are unknown until all hosts are upgraded')
  if (writtenData(containers).length > 0) return uncertain('the other replicas have separate data')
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
  const Advice =
    writtenData(containers).length > 0
      ? 'Give a service with data the labels rollcall.failover, rollcall.backup and rollcall.max-data-loss.'
      : 'Give a service without data a second replica, or the label rollcall.failover.'
  return { ...stops('no replica or standby'), Advice }
}
