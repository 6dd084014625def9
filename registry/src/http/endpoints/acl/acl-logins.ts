/**
 * Auth methods, binding rules, `login` and `logout`. Each datacenter has methods and rules of its own. The leader judges a login
 * (`agent/acl/logins.ts`).
 */

import { expectMappingsKept, expectValidRule } from '../../../acl/bindings.ts'
import { expectOneIssuer, invalidMethod, jwtConfig, storedJwtConfig } from '../../../acl/jwt-config.ts'
import { expectMethodWithinLimits, expectRuleWithinLimits } from '../../../acl/login-limits.ts'
import { type AuthMethodDefinition, anonymousAccessor } from '../../../acl/model.ts'
import type { AclTokenShape } from '../../../api/acl-shapes.ts'
import type { AuthMethodShape, BindingRuleShape, LoginRequestShape } from '../../../api/login-shapes.ts'
import { AclNotFound, BadRequest, PermissionDenied, Refused } from '../../../errors.ts'
import { formatDuration } from '../../../formats/duration.ts'
import type { RaftIndexes } from '../../../model.ts'
import { missingMethod, rulesOfMethod } from '../../../store/acl/logins.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { whileAclEnabled } from '../../permissions.ts'
import { requestSecret } from '../../request-token.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { consulMethod, consulRule, methodOf, ruleOf, sortedJson } from '../snapshot/login-records.ts'
import {
  aclBody,
  aclId,
  aclRead,
  aclWrite,
  decoding,
  expectAclName,
  readAcl,
  refuseFilter,
  writeAcl,
} from './acl-requests.ts'
import { tokenShape } from './acl-shapes.ts'

/** A server tries the URL of the keys, since a server will fetch from it. */
const putMethod = {
  ...aclWrite,
  needsServer: whileAclEnabled,
  answer: decoding('AuthMethod decoding failed', writeMethod),
}
const putRule = { ...aclWrite, answer: decoding('BindingRule decoding failed', writeRule) }
const open = { permission: 'open', needsAcl: true } as const
const jwtInstead = 'use type jwt, which also accepts tokens from Kubernetes and OIDC providers'
const noBrowsers = "browser logins are not supported; send the OIDC provider's JWT to POST /v1/acl/login instead"

export const aclLoginEndpoints: Endpoints = {
  'GET /v1/acl/auth-methods': {
    summary: 'Lists auth methods, without their `Config`.',
    ...aclRead,
    answer: listMethods,
  },
  'PUT /v1/acl/auth-method': { summary: 'Creates or replaces an auth method of type `jwt`.', ...putMethod },
  'GET /v1/acl/auth-method/:name': { summary: 'Returns an auth method.', ...aclRead, answer: readMethod },
  'PUT /v1/acl/auth-method/:name': { summary: 'Replaces an auth method.', ...putMethod },
  'DELETE /v1/acl/auth-method/:name': {
    summary: 'Deletes an auth method with its binding rules and its tokens.',
    ...aclWrite,
    answer: removeMethod,
  },
  'GET /v1/acl/binding-rules': {
    summary: 'Lists binding rules. `?authmethod=` filters by auth method.',
    ...aclRead,
    answer: listRules,
  },
  'PUT /v1/acl/binding-rule': { summary: 'Creates a binding rule.', ...putRule },
  'GET /v1/acl/binding-rule/:id': { summary: 'Returns a binding rule.', ...aclRead, answer: readRule },
  'PUT /v1/acl/binding-rule/:id': { summary: 'Replaces a binding rule.', ...putRule },
  'DELETE /v1/acl/binding-rule/:id': { summary: 'Deletes a binding rule.', ...aclWrite, answer: removeRule },
  'POST /v1/acl/login': {
    summary: 'Exchanges the JWT in `BearerToken` for an ACL token, using the binding rules of `AuthMethod`.',
    ...open,
    answer: decoding('Failed to decode request body', login),
  },
  'POST /v1/acl/logout': {
    summary: "Deletes the request's token, if a login created it.",
    ...open,
    changesShared: (call) => call.api.acl.primary?.hasTokens === true && ownToken(call)?.local === false,
    answer: logout,
  },
  'POST /v1/acl/oidc/:path': {
    summary: 'Returns an error, because browser logins are not supported.',
    ...open,
    answer: () => Promise.reject(new PermissionDenied(`ACL not found: ${noBrowsers}`)),
  },
}

const missing = () => empty(404)
const stamps = (row: RaftIndexes | undefined) => ({
  CreateIndex: row?.createIndex ?? 0,
  ModifyIndex: row?.modifyIndex ?? 0,
})
const currentView = async ({ api }: EndpointCall) => (await api.read('default')).view.acl

function methodName({ name }: EndpointCall): string {
  if (name === '') throw new BadRequest('Missing auth method name')
  return name
}

function ruleId({ name }: EndpointCall): string {
  if (name === '') throw new BadRequest('Missing binding rule ID')
  return aclId(name, 'failed acl binding rule lookup')
}

function listMethods(call: EndpointCall): Promise<HttpResponse<AuthMethodShape[]>> {
  refuseFilter(call)
  return readAcl(call, (view) => ({
    body: view.authMethods().map((method) => {
      const { Config: _, ...stub } = consulMethod(method)
      return { ...stub, ...stamps(method) }
    }),
  }))
}

function readMethod(call: EndpointCall): Promise<HttpResponse<AuthMethodShape>> {
  const name = methodName(call)
  return readAcl(call, (view) => {
    const method = view.authMethod(name)
    return method === undefined ? missing : { body: { ...consulMethod(method), ...stamps(method) } }
  })
}

async function writeMethod(call: EndpointCall): Promise<HttpResponse<AuthMethodShape>> {
  const { api } = call
  const known = ['Name', 'Type', 'DisplayName', 'Description', 'MaxTokenTTL', 'TokenLocality', 'Config']
  const given = methodOf(await aclBody(call, known))
  if (call.name !== '' && given.name !== '' && given.name !== call.name) {
    throw new BadRequest('AuthMethod Name in URL and payload do not match')
  }
  const name = given.name || call.name
  expectAclName('Auth Method', name)
  const view = await currentView(call)
  const former = view.authMethod(name)
  const method = { ...given, name, type: given.type || (former?.type ?? '') }
  if (former !== undefined && former.type !== method.type)
    throw new Refused('the Type field of an Auth Method is immutable')
  expectValidMethod(method, api.acl.primary?.datacenter)
  // A stored configuration may stay as it is, even if it exceeds the limits.
  const isChanged = method.config !== former?.config
  if (isChanged) expectMethodWithinLimits(method)
  if (method.type === 'jwt') {
    const config = jwtConfig(method.config)
    if (isChanged) expectOneIssuer(config)
    const formerConfig = former && storedJwtConfig(former.config)
    if (typeof formerConfig === 'object') expectMappingsKept(rulesOfMethod(view, name), formerConfig, config)
    await api.logins.expectUsable(method)
  }
  await writeAcl(call, { type: 'acl.method.set', method })
  if (method.type !== 'jwt') {
    const outcome = 'An auth method of type kubernetes is stored without its ServiceAccountJWT, and rejects all logins'
    call.services.log('warn', 'acl', `${outcome}: ${jwtInstead}`, { method: name })
  }
  return json(call, { ...consulMethod(method), ...stamps(api.view.acl.authMethod(name)) })
}

/** @param primary undefined: this datacenter has no other as its primary one */
function expectValidMethod({ type, tokenLifetime, locality }: AuthMethodDefinition, primary: string | undefined): void {
  if (type !== 'jwt' && type !== 'kubernetes') {
    throw invalidMethod(`Type should be one of: [jwt], received ${JSON.stringify(type)}; ${jwtInstead}`)
  }
  const lifetime = `MaxTokenTTL ${formatDuration(tokenLifetime)}`
  if (tokenLifetime !== 0 && tokenLifetime < 60_000) throw new Refused(`${lifetime} cannot be less than 1m0s`)
  if (tokenLifetime > 24 * 3_600_000) throw new Refused(`${lifetime} cannot be more than 24h0m0s`)
  if (!['', 'local', 'global'].includes(locality))
    throw invalidMethod("TokenLocality should be one of 'local' or 'global'")
  if (locality === 'global' && primary !== undefined) {
    throw invalidMethod(`TokenLocality 'global' can only be used in the primary datacenter, which is "${primary}"`)
  }
}

/** Writes nothing for an unknown method, as `removeRule` does. */
async function removeMethod(call: EndpointCall): Promise<HttpResponse> {
  const name = methodName(call)
  if ((await currentView(call)).authMethod(name)) await writeAcl(call, { type: 'acl.method.delete', name })
  return json(call, true)
}

function listRules(call: EndpointCall): Promise<HttpResponse<BindingRuleShape[]>> {
  refuseFilter(call)
  const method = call.query.get('authmethod') ?? ''
  return readAcl(call, (view) => {
    const rules = method === '' ? view.bindingRules() : rulesOfMethod(view, method)
    return { body: rules.map((rule) => ({ ...consulRule(rule), ...stamps(rule) })) }
  })
}

function readRule(call: EndpointCall): Promise<HttpResponse<BindingRuleShape>> {
  const id = ruleId(call)
  return readAcl(call, (view) => {
    const rule = view.bindingRule(id)
    return rule === undefined ? missing : { body: { ...consulRule(rule), ...stamps(rule) } }
  })
}

async function writeRule(call: EndpointCall): Promise<HttpResponse<BindingRuleShape>> {
  const known = ['ID', 'Description', 'AuthMethod', 'Selector', 'BindType', 'BindName', 'BindVars']
  const given = ruleOf(await aclBody(call, known))
  if (given.id !== '' && given.id !== call.name) {
    throw new BadRequest('BindingRule ID in URL and payload do not match')
  }
  const create = call.name === ''
  const id = create ? call.services.random.uuid() : ruleId(call)
  const view = await currentView(call)
  const former = view.bindingRule(id)
  if (!create && former === undefined) throw new Refused(`cannot find binding rule ${id}`)
  const rule = { ...given, id, method: given.method || (former?.method ?? '') }
  if (rule.method === '') throw new Refused('Invalid Binding Rule: no AuthMethod is set')
  const method = view.authMethod(rule.method)
  if (method === undefined) throw new Refused(missingMethod(rule.method))
  if (method.type !== 'jwt')
    throw new Refused(`auth method "${method.name}" has type ${method.type}, which rejects all logins; ${jwtInstead}`)
  expectValidRule(rule, jwtConfig(method.config), former)
  expectRuleWithinLimits(rule, rulesOfMethod(view, rule.method))
  await writeAcl(call, { type: 'acl.rule.set', rule, create })
  return json(call, { ...consulRule(rule), ...stamps(call.api.view.acl.bindingRule(id)) })
}

async function removeRule(call: EndpointCall): Promise<HttpResponse> {
  const id = ruleId(call)
  if ((await currentView(call)).bindingRule(id)) await writeAcl(call, { type: 'acl.rule.delete', id })
  return json(call, true)
}

async function login(call: EndpointCall): Promise<HttpResponse<AclTokenShape>> {
  const { acl, logins, view } = call.api
  const fields = await aclBody<keyof LoginRequestShape>(call, ['AuthMethod', 'BearerToken', 'Meta'])
  const meta = fields.textMap('Meta') ?? {}
  const [accessor, secret] = [call.services.random.uuid(), acl.newSecret()]
  await logins.login({
    method: fields.text('AuthMethod'),
    jwt: fields.text('BearerToken').trim(),
    accessor,
    secret,
    meta: Object.keys(meta).length === 0 ? '' : sortedJson(meta),
  })
  const token = view.acl.token(accessor)
  if (token === undefined)
    throw new AclNotFound('ACL not found: the token was deleted immediately after it was created')
  return json(call, tokenShape(token, view.acl, acl.digest, secret))
}

/** The request's own token. Never the agent's default token, which a client without a token must not log out. */
function ownToken({ api: { acl, view }, query, request }: EndpointCall) {
  const secret = requestSecret(query, request.headers)
  return secret === '' ? undefined : view.acl.tokenByHash(acl.digest(secret))
}

async function logout(call: EndpointCall): Promise<HttpResponse> {
  const { api, query, request } = call
  await currentView(call)
  const token = ownToken(call)
  if (token === undefined || token.accessor === anonymousAccessor) throw new AclNotFound()
  if (!token.authMethod) throw new PermissionDenied("Permission denied: token wasn't created via login")
  const key = api.acl.signInKey(requestSecret(query, request.headers))
  await api.write({ type: 'acl.token.delete', accessor: token.accessor, logout: true }, key)
  return json(call, true)
}
