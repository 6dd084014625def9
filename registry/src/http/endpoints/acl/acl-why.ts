/**
 * `/v1/rollcall/acl/why?request=GET%20/v1/kv/a`, or `?name=web.service.consul` for DNS: what the token of this request would need for
 * that one, and which rule of which policy decides. `&accessor=ID` asks about another token. The request is tried on an agent that
 * changes nothing (`dry-run.ts`), so the answer comes from the checks themselves. One that depends on its body is sent with POST.
 */

import type { Decision, RequiredPermission } from '../../../acl/access.ts'
import { AskedAuthorizer, type CheckedPermission } from '../../../acl/asked-authorizer.ts'
import { isNameSecret } from '../../../acl/refusal-message.ts'
import { tokenAuthorizer } from '../../../acl/token-authorizer.ts'
import { authorizedApi } from '../../../agent/acl/authorized-api.ts'
import { DryRun, dryRunApi } from '../../../agent/acl/dry-run.ts'
import type { AgentApi, TokenAccess } from '../../../agent/agent-api.ts'
import type { AclReasonShape } from '../../../api/acl-shapes.ts'
import { AclNotFound, BadRequest, PermissionDenied } from '../../../errors.ts'
import { codeText } from '../../../lib/message-codes.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { bufferedRequest } from '../../request.ts'
import { parsePath, splitTarget } from '../../request-target.ts'
import { accessOf } from '../../request-token.ts'
import { type HttpResponse, json } from '../../response.ts'
import { endpointCall } from '../../router.ts'
import { FailedRead } from '../../store-reads.ts'
import { aclId, expectAcl } from './acl-requests.ts'

export const aclWhyEndpoints: Endpoints = {
  'GET /v1/rollcall/acl/why': {
    summary:
      'Explains which permissions a request (`?request=GET /v1/kv/a`) or a DNS name (`?name=`) ' +
      'requires, and which rules apply. `?accessor=` checks another token.',
    permission: 'open',
    needsAcl: true,
    answer: explain,
  },
  'POST /v1/rollcall/acl/why': {
    summary:
      'Explains the permissions for a request (`?request=`) when they depend on the request body. Send that body with this request.',
    permission: 'open',
    needsAcl: true,
    answer: explain,
  },
}

/** The outcome of a dry run. */
interface Attempt {
  refused: RequiredPermission | undefined
  /** The missing permission as its check gave it, which says whether the name is from the state. */
  missing?: RequiredPermission | undefined
  notes: string[]
}

async function explain(call: EndpointCall): Promise<HttpResponse<AclReasonShape>> {
  const { acl } = call.api
  const [request, name] = [call.query.get('request') ?? '', call.query.get('name') ?? '']
  if ((request === '') === (name === '')) {
    throw new BadRequest('specify ?request= with a request such as GET /v1/kv/a, or ?name= with a DNS name')
  }
  const own = askedToken(call, name !== '')
  const authorizer = new AskedAuthorizer(own.authorizer)
  const access: TokenAccess = { ...own, authorizer }
  const restricted = authorizedApi(dryRunApi(call.api), access)
  const attempt =
    name === '' ? await tryRequest(call, request, restricted, authorizer) : tryName(name, restricted, authorizer)
  const { asked } = authorizer
  const isRefused =
    attempt.refused !== undefined ||
    asked.some(({ need, decision }) => !decision.allowed && need.access !== 'read') ||
    (asked.length > 0 && asked.every(({ decision }) => !decision.allowed))
  // The names of rows that the token may not read stay secret, unless the request itself has them.
  const isReported = ({ need }: CheckedPermission) => need.name === '' || `${request}${name}`.includes(need.name)
  // The rights of the asking token count, not those of the token that it asks about.
  const named =
    attempt.missing && isNameSecret(attempt.missing, accessOf(call).authorizer) ? undefined : attempt.refused
  const reported = asked.filter((each) => each.decision.allowed || each.need === named || isReported(each))
  const leftOut = reported.length < asked.length ? ['Results that the token cannot read are omitted'] : []
  // Neither a request nor DNS has one of the agent's other tokens.
  const origin = access.origin as AclReasonShape['Token']['Origin']
  return json(call, {
    Token: { AccessorID: access.accessor, Description: access.description, Origin: origin },
    DefaultPolicy: acl.defaultPolicy,
    Allowed: !isRefused,
    Needs: reported.map(({ need, decision }) => permissionShape(need, decision)),
    Notes: [...reported.flatMap(manyNames), ...leftOut, ...attempt.notes],
  })
}

/** @throws PermissionDenied, AclNotFound */
function askedToken(call: EndpointCall, isDns: boolean): TokenAccess {
  const { acl, view, identity } = call.api
  const accessor = call.query.get('accessor') ?? ''
  if (accessor === '') return isDns ? acl.agentAccess('dns') : accessOf(call)
  expectAcl(call, 'read')
  const token = view.acl.token(aclId(accessor, 'failed acl token lookup'))
  if (token === undefined) throw new AclNotFound()
  const settings = { datacenter: identity.datacenter, allowsByDefault: acl.defaultPolicy === 'allow' }
  const authorizer = tokenAuthorizer(token, view.acl, settings)
  return { accessor: token.accessor, description: token.description, key: '', origin: 'request', authorizer }
}

/** @param asked `GET /v1/kv/a` */
async function tryRequest(
  call: EndpointCall,
  asked: string,
  restricted: AgentApi,
  authorizer: AskedAuthorizer,
): Promise<Attempt> {
  const [verb = '', target = ''] = asked.trim().split(/\s+/, 2)
  const method = verb.toUpperCase()
  const { path, query } = splitTarget(target)
  const parsed = parsePath(path)
  const route = parsed.kind === 'path' ? call.router.find(parsed.path) : undefined
  if (parsed.kind !== 'path' || !route?.verbs.has(method)) {
    throw new BadRequest(`unknown API request ${JSON.stringify(asked)}; specify a request such as GET /v1/kv/a`)
  }
  const request = bufferedRequest({ method, target, signal: call.request.client.signal })
  const tried = endpointCall(call, route, request, parsed.path, query)
  const { permission, subject } = tried.endpoint
  if (permission === 'open') return { refused: undefined, notes: ['This request does not require a token'] }
  const need = typeof permission === 'function' ? permission(tried) : permission
  if (need !== 'rows') {
    return { refused: authorizer.ask(need).allowed ? undefined : need, missing: need, notes: [] }
  }
  if (subject !== undefined && tried.name !== '')
    authorizer.ask({ resource: subject, access: 'read', name: tried.name })
  // The dry run must not block, nor be forwarded.
  for (const parameter of ['index', 'wait', 'dc']) tried.query.delete(parameter)
  const body = await readBody(call)
  const headers = { 'content-length': String(body.length) }
  return outcome({ ...tried, api: restricted, request: { ...request, headers, body } }, authorizer)
}

/** @throws BadRequest when more depends on the body than was asked */
async function outcome(call: EndpointCall, authorizer: AskedAuthorizer): Promise<Attempt> {
  try {
    const { stream } = await call.endpoint.answer(call)
    await stream?.cancel()
    return { refused: undefined, notes: [] }
  } catch (thrown) {
    const error = thrown instanceof FailedRead ? thrown.cause : thrown
    if (error instanceof PermissionDenied) {
      return { refused: refusedPermission(error, authorizer), missing: error.need, notes: [] }
    }
    if (error instanceof DryRun) return { refused: undefined, notes: [] }
    const { message } = error as Error
    if (error instanceof BadRequest && authorizer.asked.length === 0) {
      throw new BadRequest(
        `the permissions that this request needs depend on its body (${message}); send the body to this URL with POST ${codeText('body-required')}`,
        { cause: error },
      )
    }
    return { refused: undefined, notes: [`The request would fail: ${message}`] }
  }
}

/** The refused permission: the same object as among the questions, if it was one of them. */
function refusedPermission({ need }: PermissionDenied, authorizer: AskedAuthorizer): RequiredPermission | undefined {
  const isSame = (asked: RequiredPermission) =>
    asked.resource === need?.resource && asked.access === need.access && asked.name === need.name
  const known = authorizer.asked.find((each) => !each.decision.allowed && isSame(each.need))
  if (known !== undefined || need === undefined) return known?.need
  authorizer.ask(need)
  return need
}

/** Labels of a name that say what it is about: `web.service`, `n1.node`, `q.query`, perhaps with a datacenter behind them. */
const dnsName = /^(?:(?<before>.+)\.)?(?<name>[^.]+)\.(?<kind>service|node|query)(?:\.[^.]+)?$/i

function tryName(asked: string, restricted: AgentApi, authorizer: AskedAuthorizer): Attempt {
  const { domain } = restricted.identity
  const plain = asked.replace(/\.$/, '').toLowerCase()
  const below = plain.endsWith(`.${domain}`) ? plain.slice(0, -domain.length - 1) : undefined
  const { name = '', kind = '', before = '' } = dnsName.exec(below ?? '')?.groups ?? {}
  switch (kind) {
    case 'node':
      authorizer.ask({ resource: 'node', access: 'read', name: before === '' ? name : `${before}.${name}` })
      break
    case 'service':
      authorizer.ask({ resource: 'service', access: 'read', name })
      restricted.view.instances(name)
      break
    case 'query': {
      const query = restricted.queries.resolve(before === '' ? name : `${before}.${name}`)
      if (query === undefined) return { refused: undefined, notes: ['The prepared query does not exist'] }
      authorizer.ask({ resource: 'service', access: 'read', name: query.service.service })
      restricted.view.instances(query.service.service)
      break
    }
    default:
      return {
        refused: undefined,
        notes: [`This is not a service, node or query name under ${domain}, so it does not require a token`],
      }
  }
  return { refused: undefined, notes: [] }
}

function permissionShape({ resource, access, name }: RequiredPermission, { allowed, rule, source }: Decision) {
  const decided = { Rule: rule ?? null, Source: source ?? null }
  return { Resource: resource, Access: access, Name: name, Allowed: allowed, ...decided }
}

function manyNames({ need: { resource, access, name }, names }: CheckedPermission): string[] {
  if (names.size === 1) return []
  return [`${resource}:${access} is required for ${names.size} names, including ${JSON.stringify(name)}`]
}
