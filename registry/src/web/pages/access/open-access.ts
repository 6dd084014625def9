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
    content: html`<h1>Whoever reaches this agent may do everything</h1>
<p class="sub">${isOutside ? 'Programs on this host and on every host that reaches it can read and change keys, services and sessions.' : 'That is programs on this host alone: the API listens on no other address.'}</p>
<div class="text"><p>This protects the running cluster, without a pause. Connections between hosts are encrypted, and you get a first token, which may do everything:</p>
<p>${copyButton('registry secure')}</p>
<p>Clients go on as before until you require tokens: ${copyButton('registry secure -require-tokens')}</p></div>`,
    topics: [],
  }
}
