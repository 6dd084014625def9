/** The page Access while access control is off: what that means, and how it is turned on. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import { html } from '../../html.ts'
import type { Page } from '../../page.ts'
import { isReachedFromOutside } from '../../parts/commands.ts'
import { copyButton } from '../../parts/copy.ts'

export function openAccess(api: AgentApi): Page {
  const isOutside = isReachedFromOutside(api)
  return {
    title: 'Access',
    content: html`<h1>Anyone who can reach this agent has full access</h1>
<p class="sub">${isOutside ? 'Any application on this host, or on a host that can reach it, can read and write keys, services and sessions.' : 'The API listens only on loopback, so only applications on this host have access.'}</p>
<div class="text"><p>Run this command to secure the cluster without downtime. It encrypts connections between hosts and prints a management token, which has full access:</p>
<p>${copyButton('registry secure')}</p>
<p>Clients keep working without a token until you require tokens: ${copyButton('registry secure -require-tokens')}</p></div>`,
    topics: [],
  }
}
