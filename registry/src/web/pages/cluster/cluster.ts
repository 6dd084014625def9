/** How the servers agree, how many of them may be lost, and what to do then. Shows what this agent knows while there is no leader. */

import type { AgentApi, SelfApi } from '../../../agent/agent-api.ts'
import { clusterState } from '../../../diagnosis/cluster-state.ts'
import { isStillOpen } from '../../../diagnosis/problems/access-problems.ts'
import { count, listed, spelled } from '../../../lib/counts.ts'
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

async function cluster({ api, view, access, services, isConfidential }: PageContext): Promise<Page> {
  const [state, levels, datacenters] = await Promise.all([
    serversState(api),
    answerOrUndefined(api, api.levels.status(true)),
    answerOrUndefined(api, api.datacenters.names()),
  ])
  if (!state.hasLeader && state.voters === 0) return unfoundedCluster('Cluster', clusterState(api), api)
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

function headline({ voters, agreeing, needed, hasLeader }: ServersState): string {
  if (!hasLeader) return 'No server leads, so nothing can be written'
  if (voters === 1) return 'One server decides alone'
  const spare = agreeing - needed
  const who = agreeing === voters ? spelled(voters) : `${spelled(agreeing)} of ${spelled(voters).toLowerCase()}`
  return `${who} servers agree. ${spare <= 0 ? 'None' : spelled(spare)} may fail.`
}

function summary({ voters, agreeing, needed, hasLeader, servers }: ServersState, { identity }: AgentApi): string {
  if (!hasLeader && agreeing >= needed)
    return `${identity.name} hears ${agreeing} of ${count(voters, 'server')}: they should elect a leader within seconds.`
  if (!hasLeader)
    return `${identity.name} hears ${agreeing} of ${count(voters, 'server')}, and ${needed} ${needed === 1 ? 'is' : 'are'} needed. Names still resolve from what is known.`
  const leader = servers.find(({ leads }) => leads)?.name
  const leads = leader === undefined ? '' : `${leader} leads. `
  if (voters === 1)
    return `${leads}If it is lost, nothing can be written until it is back. With three servers, one may fail.`
  if (voters === 2) return `${leads}They agree only together. With a third server, any of them may fail.`
  return `${leads}A change counts when ${needed} of the ${voters} have it on disk.`
}

function facts(api: AgentApi, datacenters: readonly string[] | undefined, certificates: number): Html {
  const { view, identity } = api
  const sessions = view.sessions().value
  const locks = sessions.reduce((sum, { id }) => sum + view.lockedKeys(id).length, 0)
  const encrypted = api.statistics().serf_lan?.encrypted
  const others = datacenters?.filter((name) => name !== identity.datacenter)
  return html`<section><h2>Also in this cluster</h2><dl class="facts">
<dt>Sessions</dt><dd>${sessions.length === 0 ? 'none, so no locks' : html`<a href="sessions">${count(sessions.length, 'session')}</a> ${sessions.length === 1 ? 'holds' : 'hold'} ${locks === 0 ? 'no lock' : count(locks, 'lock')}`}</dd>
<dt>Datacenters</dt><dd>${identity.datacenter}${others === undefined ? '; others are not known yet' : others.length === 0 ? ' only' : `, joined with ${listed(others)}`}</dd>
${encrypted !== undefined && html`<dt>Gossip</dt><dd>${encrypted === 'true' ? 'encrypted: an agent needs the key to join' : 'not encrypted: any agent that reaches these hosts can join'}</dd>`}
<dt>TLS</dt><dd>${tlsText(api, certificates)}</dd>
<dt>Access</dt><dd>${accessText(api)}</dd>
</dl></section>`
}

/** @param certificates how many this agent shows to others */
function tlsText(api: SelfApi, certificates: number): Html | string {
  if (certificates > 0) return 'this agent has a certificate'
  if (api.configuration().VerifyOutgoing === true) return 'this agent speaks it to servers'
  return html`off: what agents send each other can be read on its way. <code>registry secure</code> turns it on`
}

/** The state of access control. It is no problem on the overview: many clusters are open on purpose. */
function accessText(api: AgentApi): Html | string {
  const { enabled, defaultPolicy } = api.acl
  if (enabled && defaultPolicy === 'deny') return 'by token: what its rules allow'
  if (isStillOpen(api)) {
    return html`still open: requests without a token succeed. <code>registry secure -require-tokens</code> closes it`
  }
  if (enabled) return html`open: requests without a token succeed. <a href="access">How to change that</a>`
  const who = isReachedFromOutside(api) ? 'whoever reaches the API of an agent' : 'programs on this host'
  return html`open: ${who} may do everything. <a href="access">How to change that</a>`
}
