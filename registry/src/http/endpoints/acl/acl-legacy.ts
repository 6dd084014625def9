/**
 * `/v1/acl/create`, `update`, `destroy/`, `clone/`, `info/` and `list`: tokens of before Consul 1.4, which have their rules in
 * themselves, are named by their secrets, and may have any text for one. Tools that nobody has touched for years still make them.
 */

import { expectNoIgnoredDenial } from '../../../acl/ignored-denials.ts'
import { type AclToken, type AclTokenDefinition, type AclView, managementPolicyId } from '../../../acl/model.ts'
import { policyRules } from '../../../acl/policy-rules.ts'
import { BadRequest, PermissionDenied, Refused } from '../../../errors.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { needs, whileAclEnabled } from '../../permissions.ts'
import { type HttpResponse, json } from '../../response.ts'
import { aclRead, aclWrite, readAcl, writeAcl } from './acl-requests.ts'

const anonymousSecret = 'anonymous'

const reads = { ...aclRead, needsServer: whileAclEnabled } as const
const changesShared = ({ api }: EndpointCall) => api.acl.primary?.hasTokens === true
const changes = { ...aclWrite, needsServer: whileAclEnabled, changesShared } as const

export const aclLegacyEndpoints: Endpoints = {
  'PUT /v1/acl/create': { summary: 'Creates a legacy token.', ...changes, answer: (call) => set(call, false) },
  'PUT /v1/acl/update': {
    summary: 'Updates or creates a legacy token.',
    ...changes,
    answer: (call) => set(call, true),
  },
  'PUT /v1/acl/destroy/:secret': {
    summary: 'Deletes a token by its secret.',
    ...changes,
    hasSecretName: true,
    answer: destroy,
  },
  'PUT /v1/acl/clone/:secret': {
    summary: 'Creates a token with the same permissions as an existing token.',
    ...changes,
    hasSecretName: true,
    answer: clone,
  },
  'GET /v1/acl/info/:secret': {
    summary: 'Returns a token by its secret.',
    ...reads,
    permission: 'open',
    hasSecretName: true,
    answer: info,
  },
  'GET /v1/acl/list': {
    summary: 'Lists legacy tokens.',
    ...reads,
    permission: needs('acl', 'write'),
    answer: (call) => readAcl(call, (view) => ({ body: view.tokens().flatMap(legacyShapes) }), 'write'),
  },
}

/** A client that has the secret may see the token's rules. */
function info(call: EndpointCall): Promise<HttpResponse> {
  const secret = namedSecret(call)
  return readAcl(call, (view) => ({ body: legacyShapes(tokenOf(call, view, secret)) }), 'nothing')
}

/** Creates the token or, if there is one with its secret, replaces it. */
async function set(call: EndpointCall, isUpdate: boolean): Promise<HttpResponse> {
  const body = await readBody(call)
  const fields = new JsonFields(body.length === 0 ? {} : parseJson(body), 'ACLRequest')
  const given = fields.text('ID')
  if (isUpdate && given === '') throw new BadRequest('ACL ID must be set')
  const type = fields.text('Type') || 'client'
  if (type !== 'client' && type !== 'management') throw new Refused('Invalid ACL Type')
  const rules = fields.text('Rules')
  expectLegacyRules(rules)
  const { acl: view } = (await call.api.read('default')).view
  const secret = given || call.api.acl.newSecret()
  const known = tokenOf(call, view, secret)
  if (secret === anonymousSecret || (known !== undefined && known.legacy === undefined)) {
    throw new Refused('Cannot use legacy endpoint to modify a non-legacy token')
  }
  expectNoIgnoredDenial({ rules }, known?.legacy, 'legacy')
  const token = legacyToken(call, secret, { name: fields.text('Name'), type, rules }, known)
  await writeAcl(call, { type: 'acl.token.set', token, create: known === undefined })
  return json(call, { ID: secret })
}

interface LegacyContent {
  name: string
  type: 'client' | 'management'
  rules: string
}

function legacyToken(
  { api, services }: EndpointCall,
  secret: string,
  { name, type, rules }: LegacyContent,
  known?: AclToken,
): AclTokenDefinition {
  return {
    accessor: known?.accessor ?? services.random.uuid(),
    secret,
    hash: api.acl.digest(secret),
    description: name,
    policies: type === 'management' ? [managementPolicyId] : [],
    roles: [],
    serviceIdentities: [],
    nodeIdentities: [],
    local: false,
    created: known?.created ?? Math.round(services.clock.wall()),
    expires: known?.expires ?? 0,
    legacy: { type, rules },
  }
}

/** @throws Refused */
function expectLegacyRules(rules: string): void {
  try {
    policyRules(rules, '', 'legacy')
  } catch (error) {
    throw new Refused(`ACL rule compilation failed: ${(error as Error).message}`, { cause: error })
  }
}

async function destroy(call: EndpointCall): Promise<HttpResponse> {
  const secret = namedSecret(call)
  if (secret === anonymousSecret) throw new PermissionDenied('Permission denied: Cannot delete anonymous token')
  const token = tokenOf(call, (await call.api.read('default')).view.acl, secret)
  if (token !== undefined) await writeAcl(call, { type: 'acl.token.delete', accessor: token.accessor })
  return json(call, true)
}

async function clone(call: EndpointCall): Promise<HttpResponse> {
  const from = tokenOf(call, (await call.api.read('default')).view.acl, namedSecret(call))
  if (from?.legacy === undefined) throw new PermissionDenied()
  const secret = call.api.acl.newSecret()
  const token = legacyToken(call, secret, { name: from.description, ...from.legacy })
  await writeAcl(call, { type: 'acl.token.set', token, create: true })
  return json(call, { ID: secret })
}

/** @throws BadRequest */
function namedSecret({ name }: EndpointCall): string {
  if (name === '') throw new BadRequest('Missing ACL')
  return name
}

function tokenOf({ api }: EndpointCall, view: AclView, secret: string): AclToken | undefined {
  return view.tokenByHash(api.acl.digest(secret))
}

/** The legacy form of a token; none for a newer token. */
function legacyShapes(token: AclToken | undefined) {
  if (token?.legacy === undefined) return []
  const { secret, description, legacy, createIndex, modifyIndex } = token
  const { type, rules } = legacy
  return [
    { ID: secret, Name: description, Type: type, Rules: rules, CreateIndex: createIndex, ModifyIndex: modifyIndex },
  ]
}
