/**
 * `/v1/rollcall/acl/why?request=GET%20/v1/kv/a`, or `?name=web.service.consul` for DNS: what the token of this request would need for
 * that one, and which rule of which policy decides. `&accessor=ID` asks about another token. The request is tried on an agent that
 * changes nothing (`dry-run.ts`), so the answer comes from the checks themselves. One that depends on its body is sent with POST.
 */

import type { Authorizer, Decision, RequiredPermission, Resource } from '../../../acl/access.ts'
import { AskedAuthorizer, type CheckedPermission } from '../../../acl/asked-authorizer.ts'
import { isNameSecret, permissionText } from '../../../acl/refusal-message.ts'
import { tokenAuthorizer } from '../../../acl/token-authorizer.ts'
import { authorizedApi } from '../../../agent/acl/authorized-api.ts'
import { DryRun, dryRunApi } from '../../../agent/acl/dry-run.ts'
import type { AgentApi, TokenAccess } from '../../../agent/agent-api.ts'
import type { AclReasonShape } from '../../../api/acl-shapes.ts'
import { AclNotFound, BadRequest, PermissionDenied } from '../../../errors.ts'
import { codeText } from '../../../lib/message-codes.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { refuseReadOnlyColleague } from '../../read-only-colleague.ts'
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

const hidden = '<hidden>'

/** The setting of a dry run. */
interface Trial {
  /** The agent as the examined token may use it. */
  restricted: AgentApi
  /** Records the checks of the examined token. */
  authorizer: AskedAuthorizer
  /** The permissions of the token that asks. */
  caller: Authorizer
  /** The names that the question itself asks about. */
  given: Set<string>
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
  // A real request also catches up before it is refused.
  await acl.catchUp()
  const caller = accessOf(call)
  refuseReadOnlyColleague(call, caller)
  const own = askedToken(call, name !== '')
  const authorizer = new AskedAuthorizer(own.authorizer)
  const restricted = authorizedApi(dryRunApi(call.api), { ...own, authorizer })
  const trial: Trial = { restricted, authorizer, caller: caller.authorizer, given: new Set() }
  const attempt = name === '' ? await tryRequest(call, request, trial) : tryName(name, trial)
  const { asked } = authorizer
  const isRefused =
    attempt.refused !== undefined ||
    asked.some(({ need, decision }) => !decision.allowed && need.access !== 'read') ||
    (asked.length > 0 && asked.every(({ decision }) => !decision.allowed))
  // The caller's permissions decide what is reported, not those of the token that the caller asks about.
  const named = attempt.missing && isNameSecret(attempt.missing, caller.authorizer) ? undefined : attempt.refused
  const isKnown = (need: RequiredPermission) =>
    need.name === '' ||
    mayRead(trial, need) ||
    trial.given.has(need.name) ||
    (need.name === named?.name && need.resource === named.resource) ||
    (need.access !== 'read' && request.includes(need.name))
  const reported = asked.flatMap(({ need, decision, names }): CheckedPermission[] => {
    const known = [...names].filter((name) => isKnown({ ...need, name }))
    return known[0] === undefined ? [] : [{ need: { ...need, name: known[0] }, decision, names: new Set(known) }]
  })
  const leftOut = reported.length < asked.length ? ['Results that the token cannot read are omitted'] : []
  const showsToken = own.accessor === caller.accessor || caller.authorizer.allows('acl', 'read', '')
  const shown = (decision: Decision) => (showsToken ? decision : { ...decision, rule: hidden, source: hidden })
  // Neither a request nor DNS has one of the agent's other tokens.
  const Origin = own.origin as AclReasonShape['Token']['Origin']
  return json(call, {
    Token: { AccessorID: showsToken ? own.accessor : hidden, Description: showsToken ? own.description : '', Origin },
    DefaultPolicy: acl.defaultPolicy,
    Allowed: !isRefused,
    Needs: reported.map(({ need, decision }) => permissionShape(need, shown(decision))),
    Notes: [
      ...reported.flatMap(manyNames),
      ...leftOut,
      ...attempt.notes,
      ...(showsToken ? [] : ['To see this token and its rules, use a token with acl:read']),
    ],
  })
}

const mayRead = ({ caller }: Trial, need: RequiredPermission): boolean =>
  caller.decision({ ...need, access: 'read' }).allowed

/**
 * Checks the row that the question names. The rest of the check depends on whether that row exists.
 * @returns the outcome, unless both tokens may read the row
 */
function trySubject(trial: Trial, resource: Resource, name: string): Attempt | undefined {
  const need = { resource, access: 'read', name } as const
  trial.given.add(name)
  if (!trial.authorizer.ask(need).allowed) return { refused: need, notes: [] }
  if (mayRead(trial, need)) return undefined
  return { refused: undefined, notes: [`To check the results as well, use a token with ${permissionText(need)}`] }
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
async function tryRequest(call: EndpointCall, asked: string, trial: Trial): Promise<Attempt> {
  const { restricted, authorizer } = trial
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
  const service = (parsed.path.startsWith('/v1/rollcall/') && tried.query.get('service')) || ''
  const early = subject !== undefined && tried.name !== '' ? trySubject(trial, subject, tried.name) : undefined
  const decided = early ?? (service === '' ? undefined : trySubject(trial, 'service', service))
  if (decided !== undefined) return decided
  trial.given.add(tried.name)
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

function tryName(asked: string, trial: Trial): Attempt {
  const { restricted } = trial
  const { domain } = restricted.identity
  const plain = asked.replace(/\.$/, '').toLowerCase()
  const below = plain.endsWith(`.${domain}`) ? plain.slice(0, -domain.length - 1) : undefined
  const { name = '', kind = '', before = '' } = dnsName.exec(below ?? '')?.groups ?? {}
  const whole = before === '' ? name : `${before}.${name}`
  const allowed: Attempt = { refused: undefined, notes: [] }
  const tryService = (service: string): Attempt => {
    const decided = trySubject(trial, 'service', service)
    if (decided === undefined) restricted.view.instances(service)
    return decided ?? allowed
  }
  switch (kind) {
    case 'node':
      return trySubject(trial, 'node', whole) ?? allowed
    case 'service':
      return tryService(name)
    case 'query': {
      const need = { resource: 'query', access: 'read', name: whole } as const
      if (!mayRead(trial, need)) throw new PermissionDenied(undefined, need)
      const query = restricted.queries.resolve(whole)
      return query ? tryService(query.service.service) : { ...allowed, notes: ['The prepared query does not exist'] }
    }
    default:
      return {
        refused: undefined,
        notes: [`This is not a service, node or query name under ${domain}, so it does not require a token`],
      }
  }
}

function permissionShape({ resource, access, name }: RequiredPermission, { allowed, rule, source }: Decision) {
  const decided = { Rule: rule ?? null, Source: source ?? null }
  return { Resource: resource, Access: access, Name: name, Allowed: allowed, ...decided }
}

function manyNames({ need: { resource, access, name }, names }: CheckedPermission): string[] {
  if (names.size === 1) return []
  return [`${resource}:${access} is required for ${names.size} names, including ${JSON.stringify(name)}`]
}
