/**
 * Scripts wait until `/v1/status/leader` names a leader, and then use the token of `acl.tokens.initial_management`. The leader makes
 * that token a moment after its election, and other agents have it later still. Requests that come between the two are held.
 */
import type { AgentApi } from '../../agent/agent-api.ts'
import type { Millis } from '../../model.ts'
import type { Topic } from '../../store/view.ts'
import type { Step } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'

/** Longest time for which requests are held. The token may never come: the leader may have other options. */
const holdMax: Millis = 5_000
/** A new cluster without such a token registers its nodes next. */
const topics: Topic[] = [{ kind: 'acl' }, { kind: 'nodes' }]

/** Holds requests only once, when this agent first knows a leader. */
export function holdForFirstToken(agent: AgentApi, { clock }: HttpServices): Step {
  let isOver = false
  let hold: Promise<void> | undefined
  const untilToken = async () => {
    const deadline = clock.now() + holdMax
    while (agent.acl.awaitsFirstToken && clock.now() < deadline)
      await agent.waitForChange(topics, deadline - clock.now())
  }
  const end = () => {
    isOver = true
  }
  return (call, next) => {
    if (isOver || agent.leader() === '') return next(call)
    if (!agent.acl.awaitsFirstToken) {
      end()
      return next(call)
    }
    // The wait fails when the agent stops, which the endpoint then reports.
    hold ??= untilToken().then(end, end)
    return hold.then(() => next(call))
  }
}
