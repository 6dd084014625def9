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
    return 'Its certificate has ended, and no server gives it another: "registry secure join-token -client" on a server makes a token; stop this agent, and give it to "registry secure join" here.'
  }
  const servers = agent.members('lan').filter((member) => isLive(member) && member.tags.role === 'consul')
  if (servers.length > 0) {
    const addresses = shortened(servers.map(({ address, tags }) => `${address.host} port ${tags.port}`))
    return `It tries ${addresses}: the servers run, and have no leader or do not let it through.`
  }
  const { refusals, isolation } = agent.poolState()
  if (refusals.length > 0) return 'Other agents do not let it in; its log says why.'
  if (isolation === undefined || isolation.tried.length === 0) return 'It knows no server: -retry-join names one.'
  const reasons = listed(triedReasons(isolation))
  return `No agent answers at the ${count(isolation.tried.length, 'address', 'addresses')} that it tries (${reasons}). It goes on by itself as soon as a server runs.`
}
