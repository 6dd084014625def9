/** Advice for a host that is silent, in maintenance, or without a working registrator. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import type { ClusterState, HostState } from '../../../diagnosis/cluster-state.ts'
import { failedRegistratorCheck } from '../../../diagnosis/health.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import { agentUrl, curl } from '../../parts/commands.ts'
import { copyButton } from '../../parts/copy.ts'

/** Undefined if the host needs no action. Failing instances have pages of their own. */
export function advice(host: HostState, state: ClusterState, api: AgentApi): Html | undefined {
  if (host.isSilent && host.isOwn) return undefined
  if (host.isSilent) return host.role === 'external' ? removal(host, api) : silence(host, state)
  if (host.health.word === 'in maintenance') return maintenance(host)
  return failedRegistratorCheck(host.instances) && silentRegistrator(host)
}

const steps = (items: Html) => html`<h2>What to do</h2><ol class="steps">${items}</ol>`

function silence({ node, role }: HostState, { hasLeader }: ClusterState): Html {
  const outcome = role === 'agent' ? '' : 'As a server it is counted until then, or until another one takes its place.'
  return steps(html`<li><b>See whether the host runs,</b> and whether others reach it. ${copyButton(`ping ${shellWord(node.address)}`)}</li>
<li><b>Start its agent again.</b> It comes back with its instances, also at another address. On a host that <code>scripts/join.sh</code> has set up: ${copyButton('./scripts/join.sh')}</li>
<li><b>It will not come back.</b> ${hasLeader ? html`Let it go, and its instances with it. After three days that happens by itself. ${outcome} ${copyButton(`registry force-leave ${shellWord(node.name)}`)}` : html`<a href="cluster">See how the others go on without it</a>: first they need a leader.`}</li>`)
}

/** How to remove a host that was registered through the API: only its author knows whether it comes back. */
function removal({ node }: HostState, api: AgentApi): Html {
  const body = shellWord(JSON.stringify({ Node: node.name }))
  return steps(html`<li><b>No agent runs there.</b> The host was registered through the API, and the program that did so has to say that it is well again.</li>
<li><b>It is gone.</b> Remove it and its instances. ${copyButton(`${curl(api)} -X PUT ${agentUrl(api)}/v1/catalog/deregister -d ${body}`)}</li>`)
}

function maintenance({ node }: HostState): Html {
  return steps(
    html`<li><b>When it is done,</b> say so on ${node.name}. Its instances are in DNS again at once. ${copyButton('registry maint -disable')}</li>`,
  )
}

/** The registrator's container, whatever Compose has called it. */
const container = '"$(docker ps -aqf name=registrator | head -1)"'

function silentRegistrator({ node }: HostState): Html {
  return steps(html`<li><b>See what the registrator on ${node.name} says.</b> ${copyButton(`docker logs --tail 20 ${container}`)}</li>
<li><b>Start it again.</b> It compares what runs with what is registered, and nothing has to be done by hand. ${copyButton(`docker restart ${container}`)}</li>`)
}
