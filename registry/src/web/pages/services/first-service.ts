/** The commands that register a service, for pages that would show one. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import { agentUrl, curl } from '../../parts/commands.ts'
import { copyButton } from '../../parts/copy.ts'

/** @param name the name of the service to register */
export function firstService(api: Pick<AgentApi, 'acl' | 'configuration'>, name = 'web'): Html {
  const body = JSON.stringify({ Name: name, Port: 8080 })
  const container = `docker run -d -p 8080:80 -e ${shellWord(`SERVICE_NAME=${name}`)} nginx`
  const call = `${curl(api)} -X PUT ${agentUrl(api)}/v1/agent/service/register -d ${shellWord(body)}`
  return html`<dl class="commands"><dt>A container, on a host with a registrator</dt><dd>${copyButton(container)}</dd>
<dt>Any other service on this host</dt><dd>${copyButton(call)}</dd></dl>`
}
