/** How the servers agree, how many of them may be lost, and what to do then. Shows what this agent knows while there is no leader. */

import type { AgentApi, SelfApi } from '../../../agent/agent-api.ts'
import { clusterStateSteps } from '../../../diagnosis/cluster-state.ts'
import { remainingToleranceText, serversText, toleranceText, voterNoun } from '../../../diagnosis/labels.ts'
import { isStillOpen } from '../../../diagnosis/problems/access-problems.ts'
import { allOf, capitalized, count, listed } from '../../../lib/counts.ts'
import { answerOrUndefined } from '../../answer-or-undefined.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { isReachedFromOutside } from '../../parts/commands.ts'
import { unfoundedCluster } from '../../unfounded-cluster.ts'
import { backup } from './backup.ts'
import { lossAdvice, recoverySteps } from './recovery.ts'
import { serverTable } from './server-table.ts'
import { type ServersState, serversState } from './servers.ts'
import { versions } from './versions.ts'

export const clusterPage: PageDefinition = { path: 'cluster', section: 'Cluster', render: cluster }

async function cluster({ api, view, access, services, isConfidential, inSlices }: PageContext): Promise<Page> {
  const [state, levels, datacenters] = await Promise.all([
    serversState(api),
    answerOrUndefined(api, api.levels.status(true)),
    answerOrUndefined(api, api.datacenters.names()),
  ])
  if (!state.hasLeader && state.voters === 0)
    return unfoundedCluster('Cluster', await inSlices(clusterStateSteps(api)), api)
  const { clock, certificates } = services
  const mayOperate = access.token?.authorizer.allows('operator', 'read', '') ?? true
  const { name } = api.identity
  const { DataDir = 'DIR' } = api.configuration()
  return {
    title: 'Cluster',
    content: html`<h1>${headline(state)}</h1><p class="sub">${summary(state, api)}</p>
${!state.hasLeader && recoverySteps(state, name, api.identity.server ? String(DataDir) : 'DIR')}
${state.servers.length > 0 && [html`<h2>Servers</h2>`, serverTable(state, view, clock.wall())]}
<div class="two">${state.hasLeader && lossAdvice(state)}${backup(state, api, { access, isConfidential }, services)}${mayOperate && versions(levels)}${facts(api, datacenters, certificates?.().length ?? 0)}</div>`,
    topics: [{ kind: 'sessions' }],
    polled: true,
    isIncomplete: mayOperate && state.hasLeader && state.servers.some(({ report }) => report === undefined),
  }
}

function headline({ voters, nonVoting, agreeing, needed, hasLeader }: ServersState): string {
  const noun = voterNoun(nonVoting)
  if (!hasLeader) return 'The cluster has no leader, so writes fail'
  if (voters === 1) return `The cluster has ${nonVoting.length > 0 ? serversText(1, nonVoting) : 'a single server'}`
  const spare = agreeing - needed
  if (agreeing === voters)
    return `${capitalized(allOf(voters, noun, ['is healthy', 'are healthy']))}. The cluster ${toleranceText(spare)}.`
  return `${agreeing} of ${voters} ${noun}s are healthy. The cluster ${remainingToleranceText(spare)}.`
}

function summary(
  { voters, nonVoting, agreeing, needed, hasLeader, servers }: ServersState,
  { identity }: AgentApi,
): string {
  const noun = voterNoun(nonVoting)
  if (!hasLeader && agreeing >= needed)
    return `${identity.name} can reach ${agreeing} of ${count(voters, noun)}. They should elect a leader within seconds.`
  if (!hasLeader)
    return `${identity.name} can reach ${agreeing} of ${count(voters, noun)}, but a quorum requires ${needed}. DNS names still resolve from the last known state.`
  const leader = servers.find(({ leads }) => leads)?.name
  const leads = leader === undefined ? '' : `${leader} is the leader. `
  if (voters === 1)
    return `${leads}If this server went down, writes would fail until it came back. A cluster with three ${noun}s can tolerate one failure.`
  if (voters === 2) return `${leads}A quorum requires both ${noun}s. Add a third ${noun} to tolerate one failure.`
  return `${leads}A write is committed when ${needed} of the ${voters} ${noun}s have saved it to disk.`
}

function facts(api: AgentApi, datacenters: readonly string[] | undefined, certificates: number): Html {
  const { view, identity } = api
  const sessions = view.sessions().value
  const locks = sessions.reduce((sum, { id }) => sum + view.lockedKeys(id).length, 0)
  const encrypted = api.statistics().serf_lan?.encrypted
  const others = datacenters?.filter((name) => name !== identity.datacenter)
  return html`<section><h2>Cluster details</h2><dl class="facts">
<dt>Sessions</dt><dd>${sessions.length === 0 ? 'none' : html`<a href="sessions">${count(sessions.length, 'session')}</a> ${sessions.length === 1 ? 'holds' : 'hold'} ${locks === 0 ? 'no locks' : count(locks, 'lock')}`}</dd>
<dt>Datacenters</dt><dd>${identity.datacenter}${others === undefined ? '; other datacenters are not known yet' : others.length === 0 ? ' only' : `, joined with ${listed(others)}`}</dd>
${encrypted !== undefined && html`<dt>Gossip</dt><dd>${encrypted === 'true' ? 'encrypted: an agent needs the gossip encryption key to join' : 'not encrypted: any agent that can reach these hosts can join'}</dd>`}
<dt>TLS</dt><dd>${tlsText(api, certificates)}</dd>
<dt>Access</dt><dd>${accessText(api)}</dd>
</dl></section>`
}

/** @param certificates how many this agent shows to others */
function tlsText(api: SelfApi, certificates: number): Html | string {
  if (certificates > 0) return 'enabled: this agent has a certificate'
  if (api.configuration().VerifyOutgoing === true) return 'enabled for connections from this agent to servers'
  return html`disabled: traffic between agents can be read in transit. Run <code>registry secure</code> to enable TLS`
}

/** The state of access control. It is no problem on the overview: many clusters are open on purpose. */
function accessText(api: AgentApi): Html | string {
  const { enabled, defaultPolicy } = api.acl
  if (enabled && defaultPolicy === 'deny') return 'controlled by ACL tokens'
  if (isStillOpen(api)) {
    return html`not fully secured: requests without a token are still allowed. Run <code>registry secure -require-tokens</code> to deny them`
  }
  if (enabled)
    return html`unsecured: requests without a token are allowed. <a href="access">How to secure the cluster</a>`
  const who = isReachedFromOutside(api) ? 'anyone who can reach the API' : 'any application on this host'
  return html`unsecured: ${who} has full access. <a href="access">How to secure the cluster</a>`
}
