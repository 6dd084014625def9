/** `PUT /v1/agent/token/:kind`: sets one of the agent's own tokens, under any of the names that Consul has had for it. */
import type { AgentTokenKind } from '../../../agent/acl/agent-tokens.ts'
import { NotFound } from '../../../errors.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { permissionsOnAgent } from '../../permissions.ts'
import { empty, type HttpResponse } from '../../response.ts'

const kinds = new Map<string, AgentTokenKind>([
  ['default', 'default'],
  ['acl_token', 'default'],
  ['agent', 'agent'],
  ['acl_agent_token', 'agent'],
  ['agent_recovery', 'recovery'],
  ['agent_master', 'recovery'],
  ['acl_agent_master_token', 'recovery'],
  ['replication', 'replication'],
  ['acl_replication_token', 'replication'],
  ['dns', 'dns'],
  ['config_file_service_registration', 'files'],
])

export const agentTokenEndpoints: Endpoints = {
  'PUT /v1/agent/token/:kind': {
    summary:
      "Sets one of the agent's tokens: `default`, `agent`, `agent_recovery`, `replication`, `dns` or `config_file_service_registration`.",
    permission: permissionsOnAgent('agent', 'write'),
    datacenter: 'agent',
    needsAcl: true,
    answer: setToken,
  },
}

/** As in Consul, whether the token exists is not checked: it may be made later. */
async function setToken(call: EndpointCall): Promise<HttpResponse> {
  const { name, api } = call
  const fields = new JsonFields(parseJson(await readBody(call)), 'api.AgentToken')
  const kind = kinds.get(name)
  if (kind === undefined) throw new NotFound(`Token ${JSON.stringify(name)} is unknown`)
  await api.acl.setAgentToken(kind, fields.text('Token').trim())
  return empty()
}
