/** `PUT /v1/acl/bootstrap`: the first management token, which needs no other. */

import { type AclTokenDefinition, managementPolicyId } from '../../../acl/model.ts'
import type { AclTokenShape } from '../../../api/acl-shapes.ts'
import { PermissionDenied, Refused } from '../../../errors.ts'
import { parseUuid } from '../../../store/uuid.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { whileAclEnabled } from '../../permissions.ts'
import { type HttpResponse, json } from '../../response.ts'
import { tokenShape } from './acl-shapes.ts'

export const aclBootstrapEndpoints: Endpoints = {
  'PUT /v1/acl/bootstrap': {
    summary: 'Creates the first management token. Works only once.',
    permission: 'open',
    needsAcl: true,
    needsServer: whileAclEnabled,
    answer: bootstrap,
  },
}

async function bootstrap(call: EndpointCall): Promise<HttpResponse<AclTokenShape>> {
  const { api } = call
  const secret = (await chosenSecret(call)) ?? api.acl.newSecret()
  const token: AclTokenDefinition = {
    accessor: call.services.random.uuid(),
    secret,
    hash: api.acl.digest(secret),
    description: 'Bootstrap Token (Global Management)',
    policies: [managementPolicyId],
    roles: [],
    serviceIdentities: [],
    nodeIdentities: [],
    local: false,
    created: Math.round(call.services.clock.wall()),
    expires: 0,
    // Tools for Consul before 1.4 list this token, too.
    legacy: { type: 'management', rules: '' },
  }
  try {
    await api.bootstrapAcl(token)
  } catch (error) {
    if (!(error instanceof Refused && error.message.startsWith('ACL bootstrap no longer allowed'))) throw error
    throw new PermissionDenied(`Permission denied: ${error.message}`)
  }
  const { acl: view } = api.view
  const written = view.token(token.accessor) ?? { ...token, createIndex: 0, modifyIndex: 0 }
  // Clients for Consul before 1.4 look for the secret in `ID`.
  return json(call, { ID: secret, ...tokenShape(written, view, api.acl.digest, secret) })
}

/** `{"BootstrapSecret":"<uuid>"}`, from Consul 1.13 on. Undefined: the client leaves the choice to us. */
async function chosenSecret(call: EndpointCall): Promise<string | undefined> {
  const body = await readBody(call)
  const secret = body.length === 0 ? '' : new JsonFields(parseJson(body), '').text('BootstrapSecret')
  if (secret === '') return undefined
  if ('error' in parseUuid(secret)) throw new Refused('Invalid Token: BootstrapSecret is not a valid UUID')
  return secret
}
