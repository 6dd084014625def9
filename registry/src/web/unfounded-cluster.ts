/** Replaces the pages Overview and Cluster while this agent belongs to no cluster: how the others find it. */

import type { AgentApi } from '../agent/agent-api.ts'
import type { ClusterState } from '../diagnosis/cluster-state.ts'
import { noClusterText } from '../diagnosis/headline.ts'
import { isKeptOut, withPoolProblems } from '../diagnosis/problems/pool-problems.ts'
import { shellWord } from '../lib/shell-word.ts'
import { type Html, html } from './html.ts'
import type { Page } from './page.ts'
import { copyButton } from './parts/copy.ts'
import { mark } from './parts/marks.ts'
import { problemList } from './parts/problem-list.ts'

export function unfoundedCluster(title: string, state: ClusterState, api: AgentApi): Page {
  const { missing, headline, summary } = noClusterText(state, api)
  // Another join would be refused, too.
  const isRefused = isKeptOut(api)
  return {
    title,
    content: html`<h1>${headline}</h1><p class="sub">${summary}</p>
<ol class="problems">${state.hosts.map(({ node }) => html`<li id="joined/${node.name}">${mark('good')}<div><strong>${node.name}</strong><p><code>${node.address}</code></p></div></li>`)}
${!isRefused && (missing > 0 ? others(api.identity.address) : joining)}</ol>
${isRefused && problemList(withPoolProblems(api, []))}`,
    topics: [{ kind: 'nodes' }],
    polled: true,
  }
}

const others = (address: string): Html =>
  html`<li><span class="mark">+</span><div><strong>On each of the other hosts</strong><p>Run the first command in a clone of the repository, or use the second command to start an agent directly.</p>${copyButton(`./scripts/join.sh ${shellWord(address)}`)} ${copyButton(`registry agent -server -retry-join ${shellWord(address)} -data-dir DIR`)}</div></li>`

const joining = html`<li><span class="mark">+</span><div><strong>Join an existing cluster</strong><p>Run this command with the address of any cluster member, or start the agent with <code>-retry-join</code>. To create a new cluster, start the first server with <code>-bootstrap-expect</code>.</p>${copyButton('registry join ADDRESS')}</div></li>`
