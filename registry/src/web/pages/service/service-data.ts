/** The Meta of a service's instances, and their whole data for programs. */

import type { AgentApi } from '../../../agent/agent-api.ts'
import { markOf } from '../../../api/container-meta.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import type { Instance } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { agentUrl, curl } from '../../parts/commands.ts'
import { copyButton } from '../../parts/copy.ts'

const keysMax = 50
const valuesMax = 5

export function serviceData(name: string, instances: readonly Instance[], api: AgentApi): Html {
  const values = new Map<string, Set<string>>()
  const variables = new Set(instances.flatMap(({ service }) => markOf(service, 'variables')?.split(',') ?? []))
  for (const { service } of instances) {
    for (const [key, value] of Object.entries(service.meta ?? {})) {
      values.getOrInsert(key, new Set()).add(value)
    }
  }
  const rows = [...values].slice(0, keysMax).map(([key, different]) => {
    const rest = different.size - valuesMax
    return html`<dt>${key}</dt><dd>${[...different].slice(0, valuesMax).join(', ')}${rest > 0 && ` and ${rest} more`}${variables.has(key) && html` <small>from a container environment variable</small>`}</dd>`
  })
  const path = `/v1/health/service/${encodeURIComponent(name)}?pretty`
  return html`<h2>Metadata</h2>${rows.length > 0 ? html`<dl>${rows}</dl>` : html`<p class="soft">No metadata.</p>`}
<h2>API</h2><p>${api.acl.enabled ? 'To get this data as JSON, run:' : html`<a href="${path}">View as JSON</a>, or run:`}</p>
<p>${copyButton(`${curl(api)} ${shellWord(`${agentUrl(api)}${path}`)}`)}</p>`
}
