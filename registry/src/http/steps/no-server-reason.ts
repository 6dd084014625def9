/**
 * Why an agent has reached no server, for callers whose tokens it cannot check for that reason. It names only the
 * addresses of servers, which `/v1/status/peers` tells everybody.
 */
import type { AgentApi } from '../../agent/agent-api.ts'
import { syncProblemOf } from '../../agent/members/sync-problems.ts'
import { triedReasons } from '../../gossip/isolation.ts'
import { count, listed, shortened } from '../../lib/counts.ts'
import { isLive } from '../../model.ts'

/** The reason in sentences. @param agent not restricted by a token */
export function noServerReason(agent: Pick<AgentApi, 'members' | 'ownMember' | 'poolState'>): string {
  const own = agent.ownMember()
  if (own !== undefined && syncProblemOf(own)?.kind === 'certificate') {
    return (
      "The agent's certificate has expired and could not be renewed. Create a join token " +
      'on a server with "registry secure join-token -client", then stop this agent and ' +
      'pass the token to "registry secure join" on this host.'
    )
  }
  const servers = agent.members('lan').filter((member) => isLive(member) && member.tags.role === 'consul')
  if (servers.length > 0) {
    const addresses = shortened(servers.map(({ address, tags }) => `${address.host} port ${tags.port}`))
    return `The agent is trying ${addresses}. The servers are running, but they have no leader or do not accept its connections.`
  }
  const { refusals, isolation } = agent.poolState()
  if (refusals.length > 0) return 'Other agents reject this agent. See its log for the reason.'
  if (isolation === undefined || isolation.tried.length === 0)
    return 'The agent does not know of any server. Specify a server with -retry-join.'
  const reasons = listed(triedReasons(isolation))
  return (
    `The agent has tried ${count(isolation.tried.length, 'address', 'addresses')} without reaching another ` +
    `agent (${reasons}). It will reconnect automatically when a server is available.`
  )
}
