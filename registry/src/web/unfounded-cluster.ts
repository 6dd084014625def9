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
  html`<li><span class="mark">+</span><div><strong>On each of the other hosts</strong><p>In a clone of the repository, or with an agent of its own.</p>${copyButton(`./scripts/join.sh ${shellWord(address)}`)} ${copyButton(`registry agent -server -retry-join ${shellWord(address)} -data-dir DIR`)}</div></li>`

const joining = html`<li><span class="mark">+</span><div><strong>Tell it a member of the cluster</strong><p>Or start it with <code>-retry-join</code>. The first server of all begins a cluster with <code>-bootstrap-expect</code>.</p>${copyButton('registry join ADDRESS')}</div></li>`
