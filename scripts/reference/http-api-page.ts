/** The page docs/reference/http-api.md: every request of the HTTP API. */

import type { Endpoint } from '../../registry/src/http/endpoint.ts'
import { type EndpointSection, endpointSections } from '../../registry/src/http/endpoints.ts'
import { ReferenceAgent } from './endpoint-facts.ts'
import { anchor, plain, table } from './markdown.ts'

const introduction = `# HTTP API

Every agent answers these requests at port 8500, with the paths and the JSON of Consul's API. Those under \`/v1/rollcall/\` are
[Rollcall's own](#rollcalls-own). [Compatibility](../compatibility/README.md) has the differences from Consul, and
[limits](limits.md) how much a client may send.

Made by \`npm run reference\` from the rows of the endpoints, which \`registry/src/http/endpoints.ts\` lists.

**Path.** \`:name\` is the rest of the path, which may have slashes in it where it is a key.

**Token.** The column has what the policies of a token must allow while [access control](../security.md#a-token-for-each-job) is on: \`service:read\` is \`policy = "read"\`
for the service. A request without it is refused with 403. *Rows* stands where the answer comes in any case, without the rows that
the token may not read. The token goes in the header \`X-Consul-Token\`.

**Waits.** With \`?index=\` and the value of the header \`X-Consul-Index\` of the last answer, a request waits until there is a newer one, or
\`?wait=\` is over (5 minutes unless given). \`?hash=\` does the same with \`X-Consul-ContentHash\`.

**Parameters of many requests.** Those that wait with \`?index\` also take \`?stale\` (the agent answers from what it has) and \`?consistent\` (a majority of
the servers confirms the answer). Lists of nodes, services and checks take \`?filter=EXPRESSION\`, \`?near=NODE\` and \`?node-meta=KEY:VALUE\`. With
\`?dc=NAME\` another datacenter answers, and with \`?pretty\` the JSON has lines.
`

export async function httpApiPage(): Promise<string> {
  const agent = await ReferenceAgent.start()
  const sections: string[] = []
  for (const topic of endpointSections) sections.push(...(await section(agent, topic)))
  const contents = endpointSections.map(({ title }) => `- [${title}](${anchor(title)})`)
  return [introduction, ...contents, ...sections, ''].join('\n')
}

async function section(agent: ReferenceAgent, { title, text, endpoints }: EndpointSection): Promise<string[]> {
  const rows: string[][] = []
  for (const [request, { summary, permission }] of endpoints.flatMap(Object.entries<Endpoint>)) {
    const { needs, waitsWith } = await agent.factsOf(request)
    const leavesOutRows = request.startsWith('GET ') && permission === 'rows'
    const token = needs.map((need) => `\`${need}\``).join(', ')
    rows.push([
      `\`${request}\``,
      plain(summary),
      leavesOutRows && token !== '' ? `rows: ${token}` : token,
      waitsWith === undefined ? '' : `\`?${waitsWith}\``,
    ])
  }
  const above = text === undefined ? [] : [text, '']
  return ['', `## ${title}`, '', ...above, ...table(['request', 'does', 'token', 'waits'], rows)]
}
