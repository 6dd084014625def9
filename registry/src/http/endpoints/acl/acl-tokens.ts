/** `/v1/acl/token` and `/v1/acl/tokens`. Secrets are chosen here, and shown only to ACL writers and their holders. */

import {
  type AclToken,
  type AclTokenDefinition,
  type AclView,
  anonymousAccessor,
  type Grants,
} from '../../../acl/model.ts'
import type { AclTokenShape, ExpandedTokenShape } from '../../../api/acl-shapes.ts'
import { AclNotFound, BadRequest, Refused } from '../../../errors.ts'
import { caseFolded } from '../../../store/table.ts'
import { parseUuid } from '../../../store/uuid.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { whileAclEnabled } from '../../permissions.ts'
import { accessOf, requestSecret } from '../../request-token.ts'
import { type HttpResponse, json } from '../../response.ts'
import { grantFields, grantsOf, rolesOf } from './acl-grants.ts'
import {
  aclBody,
  aclId,
  aclRead,
  aclWrite,
  decoding,
  mayAcl,
  notFound,
  readAcl,
  refuseFilter,
  writeAcl,
} from './acl-requests.ts'
import { expansionShape, tokenShape, tokenStubShape } from './acl-shapes.ts'
import { expirationTime, expiryOf, isExpired } from './acl-token-expiry.ts'

const lookup = 'failed acl token lookup'
const hidden = '<hidden>'
const tokenFields: (keyof AclTokenShape)[] = [
  'AccessorID',
  'SecretID',
  'Name',
  'Description',
  ...grantFields,
  'Roles',
  'Rules',
  'Local',
  'AuthMethod',
  'ExpirationTime',
  'ExpirationTTL',
]

const failure = 'Token decoding failed'
const changesTokens = { ...aclWrite, needsServer: whileAclEnabled, changesShared: isSharedToken } as const

export const aclTokenEndpoints: Endpoints = {
  'GET /v1/acl/tokens': {
    summary:
      'Lists tokens. Secrets are included if you have `acl:write`. To filter, use one of `?policy=ID`, `?role=ID`, `?servicename=` and `?authmethod=`.',
    ...aclRead,
    needsServer: (call) => whileAclEnabled(call) && mayAcl(call, 'write'),
    answer: list,
  },
  'PUT /v1/acl/token': { summary: 'Creates a token.', ...changesTokens, answer: decoding(failure, createToken) },
  'GET /v1/acl/token/self': {
    summary: 'Returns the token that the request uses.',
    ...aclRead,
    permission: 'rows',
    needsServer: whileAclEnabled,
    answer: readOwn,
  },
  'GET /v1/acl/token/:accessor': {
    summary:
      'Returns a token. The secret is included if the request uses that token or has `acl:write`. `?expanded` includes all its policies and roles.',
    ...aclRead,
    needsServer: whileAclEnabled,
    answer: read,
  },
  'PUT /v1/acl/token/:accessor': {
    summary: 'Updates a token. Append `/clone` to the accessor ID to create a new token with the same permissions.',
    ...changesTokens,
    answer: decoding(failure, change),
  },
  'DELETE /v1/acl/token/:accessor': { summary: 'Deletes a token.', ...changesTokens, answer: remove },
}

/** Whether the token in the path or the body is not local. Without token replication, all are changed locally. */
function isSharedToken({ api: { acl, view }, name, request }: EndpointCall): boolean {
  if (acl.primary?.hasTokens !== true) return false
  const found = parseUuid(name.split('/', 1)[0] ?? '')
  if (!('error' in found)) return view.acl.token(found.id)?.local !== true
  try {
    return !new JsonFields(parseJson(request.body as Uint8Array), '').boolean('Local')
  } catch {
    // The endpoint refuses it, in Consul's words.
    return false
  }
}

function change(call: EndpointCall): Promise<HttpResponse<AclTokenShape>> {
  const [accessor = '', action] = call.name.split('/', 2)
  if (call.name === '') return createToken(call)
  return action === 'clone' ? cloneToken(call, accessor) : updateToken(call)
}

/** Token filters by query parameter. Names are case-insensitive, as in Consul. */
const selections: Readonly<Record<string, (token: AclToken, value: string) => boolean>> = {
  policy: ({ policies }, id) => policies.includes(id),
  role: ({ roles }, id) => roles.includes(id),
  servicename: ({ serviceIdentities }, name) => serviceIdentities.some(({ service }) => caseFolded(service) === name),
  authmethod: ({ authMethod = '' }, name) => caseFolded(authMethod) === name,
}

function list(call: EndpointCall): Promise<HttpResponse<AclTokenShape[]>> {
  refuseFilter(call)
  const wanted = Object.entries(selections).flatMap(([name, has]) => {
    const value = caseFolded(call.query.get(name) ?? '')
    return value === '' ? [] : [(token: AclToken) => has(token, value)]
  })
  return readAcl(call, (view) => {
    if (wanted.length > 1) {
      throw new Refused('can only filter by one of policy, role, serviceName, or methodName at a time')
    }
    const rows = view.tokens().filter((token) => !isExpired(token, call.services) && (wanted[0]?.(token) ?? true))
    const secretOf = shownSecret(call)
    return { body: rows.map((token) => tokenStubShape(token, view, call.api.acl.digest, secretOf(token))) }
  })
}

function read(call: EndpointCall): Promise<HttpResponse<AclTokenShape | ExpandedTokenShape>> {
  if (call.name === '') throw new BadRequest('Missing token ID')
  const { acl, identity } = call.api
  return readAcl(call, (view) => {
    const token = liveToken(call, view, aclId(call.name, lookup))
    if (token === undefined) return notFound
    const body = tokenShape(token, view, acl.digest, shownSecret(call)(token))
    if (!call.query.has('expanded')) return { body }
    const defaults = { AgentACLDefaultPolicy: acl.defaultPolicy, AgentACLDownPolicy: acl.downPolicy }
    return {
      body: { ...body, ...expansionShape(token, view, acl.digest), ...defaults, ResolvedByAgent: identity.name },
    }
  })
}

function shownSecret(call: EndpointCall): (token: AclToken) => string {
  const maySee = mayAcl(call, 'write')
  return ({ secret = hidden }) => (maySee ? secret : hidden)
}

/** The request's token, which any token may read. Callers without a secret do not learn the default token's secret. */
function readOwn(call: EndpointCall): Promise<HttpResponse<AclTokenShape>> {
  const { acl } = call.api
  const hasSecret = requestSecret(call.query, call.request.headers) !== ''
  const look = (view: AclView) => {
    const { accessor } = accessOf(call)
    const token = accessor === anonymousAccessor ? undefined : liveToken(call, view, accessor)
    const secret = hasSecret ? (token?.secret ?? hidden) : hidden
    return token === undefined ? notFound : { body: tokenShape(token, view, acl.digest, secret) }
  }
  return readAcl(call, look, 'nothing')
}

async function createToken(call: EndpointCall): Promise<HttpResponse<AclTokenShape>> {
  const { api } = call
  const fields = await aclBody(call, tokenFields)
  const { acl: view } = (await api.read('default')).view
  const accessor = chosenAccessor(fields.text('AccessorID'), view) ?? call.services.random.uuid()
  const secret = chosenSecret(fields.text('SecretID'), view, call) ?? api.acl.newSecret()
  const hash = api.acl.digest(secret)
  if (fields.text('AuthMethod') !== '') {
    throw new Refused('AuthMethod field is disallowed outside of login')
  }
  const created = Math.round(call.services.clock.wall())
  const expires = expiryOf(fields, created)
  const local = fields.boolean('Local')
  const token = { accessor, secret, hash, created, expires, local, ...contentOf(fields, view, local) }
  return write(call, token, true)
}

/** Replaces everything but secret, expiry, auth method and `Local`: what the body leaves out is gone, as in Consul. */
async function updateToken(call: EndpointCall): Promise<HttpResponse<AclTokenShape>> {
  const fields = await aclBody(call, tokenFields)
  const given = fields.text('AccessorID')
  if (given !== '' && given !== call.name) {
    throw new BadRequest('Token Accessor ID in URL and payload do not match')
  }
  const accessor = aclId(call.name, `Failed acl token lookup by accessor: ${lookup}`)
  const { acl: view } = (await call.api.read('default')).view
  const token = liveToken(call, view, accessor)
  if (token === undefined) throw new Refused(`Cannot find token ${JSON.stringify(accessor)}`)
  expectSameSecret(fields.text('SecretID'), token, call)
  if (fields.boolean('Local') !== token.local) throw new Refused(`cannot toggle local mode of ${accessor}`)
  const method = fields.text('AuthMethod')
  if (method !== '' && method !== token.authMethod) throw new Refused(`Cannot change AuthMethod of ${accessor}`)
  const expires = expirationTime(fields)
  if (fields.duration('ExpirationTTL') !== 0 || (expires !== undefined && expires !== token.expires)) {
    throw new Refused(`Cannot change expiration time of ${accessor}`)
  }
  return write(call, { ...constantOf(token), ...contentOf(fields, view, token.local) }, false)
}

/** Makes a token with the same grants and the same expiry. */
async function cloneToken(call: EndpointCall, accessor: string): Promise<HttpResponse<AclTokenShape>> {
  const { api } = call
  const fields = await aclBody(call, tokenFields)
  const { acl: view } = (await api.read('default')).view
  const token = liveToken(call, view, aclId(accessor, lookup))
  if (token === undefined) throw new AclNotFound()
  if (token.authMethod !== undefined) throw new Refused('Cannot clone a token created from an auth method')
  const { policies, roles, serviceIdentities, nodeIdentities, templatedPolicies, local, expires } = token
  const name = fields.text('Name') || token.name
  const secret = api.acl.newSecret()
  const copy: AclTokenDefinition = {
    accessor: call.services.random.uuid(),
    secret,
    hash: api.acl.digest(secret),
    description: fields.text('Description') || token.description,
    policies,
    roles,
    serviceIdentities,
    nodeIdentities,
    ...(templatedPolicies && { templatedPolicies }),
    ...(name && { name }),
    local,
    created: Math.round(call.services.clock.wall()),
    expires,
  }
  return write(call, copy, true)
}

async function remove(call: EndpointCall): Promise<HttpResponse> {
  if (call.name === '') throw new BadRequest('Missing token ID')
  const found = parseUuid(call.name)
  if ('error' in found) throw new Refused('Accessor ID is missing or an invalid UUID')
  if (found.id === accessOf(call).accessor) {
    throw new Refused("Deletion of the request's authorization token is not permitted")
  }
  await writeAcl(call, { type: 'acl.token.delete', accessor: found.id })
  return json(call, true)
}

async function write(
  call: EndpointCall,
  token: AclTokenDefinition,
  create: boolean,
): Promise<HttpResponse<AclTokenShape>> {
  await writeAcl(call, { type: 'acl.token.set', token, create })
  const { acl: view } = call.api.view
  const written = view.token(token.accessor) ?? { ...token, createIndex: 0, modifyIndex: 0 }
  return json(call, tokenShape(written, view, call.api.acl.digest, written.secret ?? hidden))
}

/** Undefined if the token does not exist or has expired. */
function liveToken(call: EndpointCall, view: AclView, accessor: string): AclToken | undefined {
  const token = view.token(accessor)
  return token === undefined || isExpired(token, call.services) ? undefined : token
}

type TokenContent = Pick<AclTokenDefinition, 'name' | 'description' | 'roles' | keyof Grants>

/** The fields that an update replaces. */
function contentOf(fields: JsonFields, view: AclView, isLocal: boolean): TokenContent {
  const name = fields.text('Name')
  const content = {
    ...(name !== '' && { name }),
    description: fields.text('Description'),
    ...grantsOf(fields, view, 'token', isLocal),
    roles: rolesOf(fields, view),
  }
  if (fields.text('Rules') !== '') throw new Refused('Rules cannot be specified for this token')
  return content
}

function constantOf({ accessor, hash, secret, local, created, expires, authMethod, isCopy }: AclToken) {
  const login = { ...(authMethod !== undefined && { authMethod }), ...(isCopy && { isCopy }) }
  // The anonymous token has no hash; the state keeps that.
  return {
    accessor,
    hash: hash || '0'.repeat(64),
    ...(secret !== undefined && { secret }),
    local,
    created,
    expires,
    ...login,
  }
}

function expectSameSecret(given: string, token: AclToken, { api }: EndpointCall): void {
  if (given === '' || given === hidden) return
  const isSame = token.hash === '' ? given === token.secret : api.acl.digest(given) === token.hash
  if (!isSame) throw new Refused('Changing a tokens SecretID is not permitted')
}

/** The prefix of the ids that Consul reserves. */
const reserved = '00000000-0000-0000-0000-0000000000'

/** Undefined if the client leaves the choice to us. @throws Refused */
function chosenAccessor(given: string, view: AclView): string | undefined {
  if (given === '') return undefined
  const accessor = aclId(given, `Failed acl token lookup by accessor: ${lookup}`)
  if (view.token(accessor) !== undefined) throw new Refused('Invalid Token: AccessorID is already in use')
  expectFree(accessor)
  return accessor
}

/** Undefined if the client leaves the choice to us. @throws Refused, never with the secret in its message */
function chosenSecret(given: string, view: AclView, { api }: EndpointCall): string | undefined {
  if (given === '') return undefined
  if ('error' in parseUuid(given)) throw new Refused('Invalid Token: SecretID is not a valid UUID')
  if (view.tokenByHash(api.acl.digest(given)) !== undefined) {
    throw new Refused('Invalid Token: SecretID is already in use')
  }
  expectFree(given)
  return given
}

function expectFree(id: string): void {
  if (!id.startsWith(reserved)) return
  throw new Refused(`Invalid Token: UUIDs with the prefix ${JSON.stringify(reserved)} are reserved`)
}
