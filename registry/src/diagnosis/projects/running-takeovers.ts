/** The takeovers that need no command to finish: the standby waits for a lost owner, or is starting the containers. */
import { approximateTime, type TakeoverShape } from '../../api/overview.ts'
import { shortened } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import type { ChangeTimes, ClusterState } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { sourceHost, successorOf } from './expected-takeovers.ts'
import { takeoverTimes, unitOperands, withMergedUnits } from './failover-units.ts'
import { type ProjectService, projectServices } from './project-state.ts'

/** The expected time of a start is a guess, and several starts on one host slow each other down. */
const tolerance: Millis = 60_000

/** One entry for each project and former owner, the longest takeover first. @param now wall clock */
export function runningTakeovers(state: ClusterState, times: ChangeTimes, now: Millis): TakeoverShape[] {
  const units = withMergedUnits(projectServices(state.projects))
    .flatMap((unit) => progressOf(unit, state, times, now) ?? [])
    .sort((one, other) => other.remaining - one.remaining)
  return [...Map.groupBy(units, ({ unit, from }) => `${unit.project}/${from}`).values()].map((group) => {
    const { unit, from, remaining } = group[0] as Progress
    const To = [...new Set(group.map(({ to }) => to))]
    const waiting = group.filter((each) => !each.unit.ownership?.isStarting)
    // A single service may wait for the data, so its own takeover would not shorten the outage.
    const advised = waiting.find((each) => each.unit.ownership?.isDataUnit) ?? waiting[0]
    const subject = group.length === 1 ? unit.qualifiedName : unit.project
    const isLate = remaining < -tolerance
    const outlook = isLate
      ? 'which takes longer than expected'
      : `and should run again ${remaining > 0 ? `in ${approximateTime(remaining)}` : 'shortly'}`
    return {
      Project: unit.project,
      From: from,
      To,
      RemainingSeconds: Math.max(0, Math.ceil(remaining / 1000)),
      ...(isLate && { Late: true }),
      Text: plainText(`${subject} is failing over from ${from} to ${shortened(To)}, ${outlook}`),
      Command: advised ? plainText(`docker rollcall failover ${unitOperands(advised.unit)}`) : '',
    }
  })
}

/** The state of a takeover in a few words. */
export function takeoverOutlook({ Late, RemainingSeconds }: TakeoverShape): string {
  if (Late) return 'which takes longer than expected'
  return RemainingSeconds > 0 ? `${approximateTime(RemainingSeconds * 1000)} left` : 'almost done'
}

/** @param takeovers from one host, the longest first */
export function takeoverHeadline(takeovers: readonly TakeoverShape[]): string {
  const longest = takeovers[0] as TakeoverShape
  if (takeovers.length === 1) return longest.Text
  const outlook = takeoverOutlook(takeovers.find(({ Late }) => Late) ?? longest)
  return plainText(`${takeovers.length} projects are failing over from ${longest.From}, ${outlook}`)
}

interface Progress {
  unit: ProjectService
  from: string
  to: string
  remaining: Millis
}

/** Allows for the start of a service without data, which is not measured before its first takeover. */
const startDurationMin: Millis = 5000

function progressOf(unit: ProjectService, state: ClusterState, times: ChangeTimes, now: Millis): Progress | undefined {
  if (unit.ownership === undefined) return undefined
  const { isStarting, changedAt } = unit.ownership
  const former = state.hosts.find(({ node }) => node.name === sourceHost(unit))
  const to = former && (isStarting || former.isSilent) && successorOf(unit, former, state)
  if (!former || !to) return undefined
  const { wait, start } = takeoverTimes(unit)
  const startsAt = isStarting ? changedAt : (times.hostLost(former.node) ?? now) + wait
  return { unit, from: former.node.name, to, remaining: startsAt + Math.max(start, startDurationMin) - now }
}
