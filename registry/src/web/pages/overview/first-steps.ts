/** Shown while there are no services: the steps that are done, and the commands for the next ones. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import type { ClusterState } from '../../../diagnosis/cluster-state.ts'
import { count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'
import { mark } from '../../parts/marks.ts'
import { firstService } from '../services/first-service.ts'

export function firstSteps({ hosts, servers: { voters, spare }, hasLeader }: ClusterState, api: AgentApi): Html {
  const port = Number(api.configuration().HTTPPort) || 8500
  const registrator = [
    'docker run -d --name registrator --restart unless-stopped -h "$(hostname)"',
    '--group-add "$(stat -c %g /var/run/docker.sock)" -v /var/run/docker.sock:/var/run/docker.sock',
    `rollcall/registrator consul://172.17.0.1:${port}`,
  ].join(' ')
  const { domain } = api.identity
  const reserve =
    spare > 0
      ? `${count(hosts.length, 'host')}. Of its ${voters} servers ${spare === 1 ? 'any one' : `any ${spare}`} may fail.`
      : `${count(hosts.length, 'host')} so far. With three servers, any one of them may fail.`
  return html`<h2>First steps</h2>
<ol class="problems">
${hasLeader && html`<li>${mark('good')}<div><strong>The cluster works</strong><p>${reserve}</p></div></li>`}
<li><span class="mark">1</span><div><strong>Start a registrator on each host</strong><p>It makes a service of every container that publishes a port. After <code>scripts/join.sh</code> it runs already.</p>${copyButton(registrator)}</div></li>
<li><span class="mark">2</span><div><strong>Start the first service</strong><p>It appears here at once, and answers as <code>web.service.${domain}</code>.</p>${firstService(api)}</div></li>
</ol>`
}
