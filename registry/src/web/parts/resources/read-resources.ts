/** Fetches the resource use of hosts for a page, which never waits long for another agent. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import { type ResourceAnswer, resourceGaps } from '../../../agent/resources/resources.ts'
import type { HostResources } from '../../../api/resources.ts'
import type { NodeName } from '../../../model.ts'
import { answerOrUndefined } from '../../answer-or-undefined.ts'
import { type Html, html } from '../../html.ts'

export interface PageResources {
  byHost: Map<NodeName, HostResources>
  /** A sentence for each host without samples. */
  gaps: Html[]
  isIncomplete: boolean
}

export async function readResources(api: AgentApi, hosts: readonly NodeName[]): Promise<PageResources> {
  const answers = new Map<NodeName, ResourceAnswer>()
  await answerOrUndefined(api, Promise.all(hosts.map(async (host) => answers.set(host, await api.resources.of(host)))))
  const result: PageResources = { byHost: new Map(), gaps: [], isIncomplete: answers.size < hosts.length }
  for (const host of hosts) {
    const answer = answers.get(host)
    if (typeof answer === 'object') result.byHost.set(host, answer)
    else if (answer !== 'unknown') {
      const reason = answer === undefined ? 'its agent has not responded yet' : resourceGaps[answer]
      result.gaps.push(html`<p class="soft usage-note">The resource use of ${host} is unknown, because ${reason}.</p>`)
    }
  }
  return result
}
