/** Decides when an agent calls the user's monitoring service. Each agent calls by itself, so the heartbeat needs no particular host. */
import type { Millis } from '../model.ts'
import type { ReportedProblem } from './notification-state.ts'

const heartbeatInterval: Millis = 60_000

/** A warning can last for weeks, and would hide an outage. @param sinceLast the time since the last call */
export const isHeartbeatDue = (
  sinceLast: Millis,
  hasLeader: boolean,
  problems: readonly Pick<ReportedProblem, 'status'>[],
): boolean => sinceLast >= heartbeatInterval && hasLeader && problems.every(({ status }) => status !== 'critical')
