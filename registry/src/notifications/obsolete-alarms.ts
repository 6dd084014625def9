/**
 * An agent that is cut off reports that there is no leader, and may be unable to deliver that message until it is back. If the
 * cluster had a leader all along, the message would be a false alarm, and the leader has already reported the unreachable host.
 */
import type { ClusterEvent, Millis, NodeName } from '../model.ts'
import type { NotificationState } from './notification-state.ts'

export const leaderProblemId = 'leader'
/** Allows for clocks that differ, and for an agent that notices the loss later than the cluster does. */
const tolerance: Millis = 60_000

/** The agent's own state without an undelivered false alarm; the same object if there is none. @param events the newest first */
export function withoutFalseAlarm(
  state: NotificationState,
  node: NodeName,
  events: Iterable<ClusterEvent>,
): NotificationState {
  const alarm = state.messages
    .flatMap(({ news }) => news)
    .find((each) => each.id === leaderProblemId && each.state === 'new')
  if (alarm === undefined) return state
  const recent = [...events].filter(({ at }) => at >= alarm.since - tolerance)
  const wasCutOff = recent.some(
    (event) => event.node === node && ['member-failed', 'member-returned'].includes(event.kind),
  )
  if (!wasCutOff || recent.some(({ kind }) => kind === 'server-outage')) return state
  const { [leaderProblemId]: _, ...open } = state.open
  const messages = state.messages.map((each) => ({
    ...each,
    news: each.news.filter(({ id }) => id !== leaderProblemId),
  }))
  return { open, messages: messages.filter(({ news }) => news.length > 0) }
}
