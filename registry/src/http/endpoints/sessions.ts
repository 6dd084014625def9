/**
 * `/v1/session/`: the sessions that hold locks. Unlike Consul 1.8, accepts field names in snake_case, as everywhere
 * here.
 */

import type { SessionRequest, SessionShape } from '../../api/shapes.ts'
import { BadRequest, Refused } from '../../errors.ts'
import { formatDuration, parseDuration } from '../../formats/duration.ts'
import { type Millis, type Session, type SessionDefinition, serfHealthId } from '../../model.ts'
import { normalizedId, parseSessionId } from '../../store/kv/sessions.ts'
import type { Indexed, SessionReads, StoreView } from '../../store/view.ts'
import { readBody } from '../body.ts'
import type { EndpointCall, Endpoints } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'
import { decodeError, JsonFields, parseJson } from '../json/decode-json.ts'
import { listResponse } from '../json/list-response.ts'
import { type HttpResponse, json, text } from '../response.ts'
import { expectLocalDatacenter, readStore, versionOfRows, waitForChange } from '../store-reads.ts'

const ttlMax: Millis = 24 * 3_600_000
const ownNodeMax: Millis = 5_000
/** The default lock-delay, in nanoseconds. */
const lockDelayDefault = 15e9
/** Below this, a number means seconds, not nanoseconds (Consul's lockDelayMinThreshold). */
const secondsBelow = 1000
/**
 * The largest number of nanoseconds that fits both a double and Go's 64-bit durations: Go's clients could not parse a
 * list with a larger one.
 */
const nanosecondsMax = 2 ** 63 - 2 ** 10

const changesSessions = { permission: 'rows', refusesNamespace: true } as const
const readsSessions = { ...changesSessions, failsWithIndex: true } as const

export const sessionEndpoints: Endpoints = {
  'PUT /v1/session/create': { summary: 'Creates a session.', ...changesSessions, answer: create },
  'PUT /v1/session/destroy/:session': {
    summary: 'Destroys a session and releases its locks.',
    ...changesSessions,
    answer: destroy,
  },
  'PUT /v1/session/renew/:session': {
    summary: 'Renews a session, which restarts its TTL.',
    ...changesSessions,
    answer: renew,
  },
  'GET /v1/session/info/:session': { summary: 'Returns a session.', ...readsSessions, answer: info },
  'GET /v1/session/node/:node': {
    summary: "Lists a node's sessions.",
    ...readsSessions,
    subject: 'session',
    takesId: true,
    answer: ofNode,
  },
  'GET /v1/session/list': {
    summary: 'Lists all sessions.',
    ...readsSessions,
    answer: (call) => answerRead(call, (view) => view.sessions()),
  },
}

function info(call: EndpointCall) {
  requireSession(call.name)
  return answerRead(call, (view) => readSession(view, call.name))
}

function ofNode(call: EndpointCall) {
  if (call.name === '') throw new BadRequest('Missing node name')
  return answerRead(call, (view) => view.nodeSessions(call.name))
}

async function answerRead(
  call: EndpointCall,
  read: (view: StoreView) => Indexed<Session[]>,
): Promise<HttpResponse<SessionShape[]>> {
  const version = (sessions: Session[]) => versionOfRows(sessions, ({ createIndex }) => createIndex)
  const { value, headers } = await readStore(call, { topics: [{ kind: 'sessions' }], read, version })
  return listResponse(call, { rows: value, toJson: consulSession }, headers)
}

function readSession(view: SessionReads, name: string): Indexed<Session[]> {
  const { index, value } = view.session(normalizedId(name))
  return { index, value: value === undefined ? [] : [value] }
}

async function create(call: EndpointCall): Promise<HttpResponse<Pick<SessionShape, 'ID'>>> {
  const { api } = call
  const bytes = await readBody(call)
  const given = bytes.length === 0 ? {} : parseJson(bytes)
  const session = sessionDefinition(given, call.request.forwardedBy ?? api.identity.name, call.services)
  expectLocalDatacenter(call)
  if (session.node === '') throw new Refused('Must provide Node')
  const { behavior, ttl } = session
  if (behavior !== 'release' && behavior !== 'delete') throw new Refused(`Invalid Behavior setting '${behavior}'`)
  const lasts = ttlOf(ttl, call.settings.sessionTtlMin)
  if (session.node === api.identity.name) await waitForOwnNode(call)
  await api.write({ type: 'session.create', session: { ...session, behavior, lasts } })
  return json(call, { ID: session.id })
}

/**
 * A starting agent is not in the catalog yet. Consul rejects its sessions until then; here they wait up to
 * `ownNodeMax`.
 */
async function waitForOwnNode(call: EndpointCall): Promise<void> {
  const { name: node } = call.api.identity
  const known = () => {
    const { value, leftOut } = call.api.view.nodeChecks(node)
    // A token that may not read the node cannot see whether it is complete; the write then says so.
    return leftOut === true || value.some(({ id }) => id === serfHealthId)
  }
  if (known()) return
  await waitForChange(call, ownNodeMax, [{ kind: 'node', node }], (over) => known() || over || undefined)
}

async function destroy(call: EndpointCall): Promise<HttpResponse> {
  requireSession(call.name)
  expectLocalDatacenter(call)
  const named = parseSessionId(call.name)
  // No session has an id that is no UUID, and destroying an unknown session succeeds.
  if ('error' in named || !named.id.includes('-')) return json(call, true)
  return json(call, (await call.api.write({ type: 'session.destroy', id: named.id })).value)
}

async function renew(call: EndpointCall): Promise<HttpResponse<SessionShape[]>> {
  requireSession(call.name)
  expectLocalDatacenter(call)
  const session = await call.api.renewSession(normalizedId(call.name))
  if (session === undefined) return text(404, `Session id '${call.name}' not found`)
  return json(call, [consulSession(session)])
}

function requireSession(name: string): void {
  if (name === '') throw new BadRequest('Missing session')
}

type RequestedSession = Omit<SessionDefinition, 'behavior' | 'lasts'> & { behavior: string }

/** The requested session with Consul's defaults: this node, its serfHealth check, 15 s of lock-delay, and release. */
function sessionDefinition(body: unknown, node: string, { random }: HttpServices): RequestedSession {
  const fields = new JsonFields<keyof SessionRequest | 'Checks'>(body, '')
  const has = (name: string) => Object.keys(body ?? {}).some((each) => each.toLowerCase() === name.toLowerCase())
  const list = <T>(name: 'Checks' | 'NodeChecks' | 'ServiceChecks', read: () => T[], absent: T[] | null) =>
    has(name) ? (fields.has(name) ? read() : null) : absent
  const checks = list('Checks', () => fields.texts('Checks'), [serfHealthId])
  const nodeChecks = list('NodeChecks', () => fields.texts('NodeChecks'), [serfHealthId])
  const serviceChecks = list(
    'ServiceChecks',
    () => fields.list('ServiceChecks').map((each) => new JsonFields(each, 'structs.ServiceCheck').text('ID')),
    null,
  )
  const behavior = fields.text('Behavior')
  return {
    id: random.uuid(),
    name: fields.text('Name'),
    node: fields.has('Node') ? fields.text('Node') : node,
    lockDelay: lockDelayOf(body),
    behavior: behavior === '' ? 'release' : behavior,
    ttl: fields.text('TTL'),
    ...checksOf(checks ?? [], nodeChecks),
    serviceChecks,
  }
}

/** An empty list in either field means: bound to no checks (Consul's fixupEmptySessionChecks). */
function checksOf(checks: string[], nodeChecks: string[] | null): Pick<SessionDefinition, 'checks' | 'nodeChecks'> {
  if (checks.length === 0) return { checks: null, nodeChecks: [] }
  // This is the default of `Checks`.
  const unnamed = checks.length === 1 && checks[0] === serfHealthId
  const byNone = nodeChecks === null || nodeChecks.length === 0
  return { checks: unnamed || byNone ? null : checks, nodeChecks }
}

/**
 * @returns whole nanoseconds
 * @throws BadRequest with Go's messages
 */
function lockDelayOf(body: unknown): number {
  const given = Object.entries(body ?? {}).find(([name]) => /^lock_?delay$/i.test(name))?.[1]
  if (given === undefined || given === null) return lockDelayDefault
  let nanoseconds = 0
  if (typeof given === 'number') {
    if (!Number.isFinite(given)) {
      throw decodeError('json: cannot unmarshal number into Go struct field .LockDelay of type float64')
    }
    nanoseconds = Math.trunc(given)
  } else if (typeof given === 'string') {
    try {
      nanoseconds = Math.round(parseDuration(given) * 1e6)
    } catch (error) {
      throw decodeError((error as BadRequest).message)
    }
  }
  if (nanoseconds < secondsBelow) nanoseconds *= 1e9
  return Math.max(-nanosecondsMax, Math.min(nanosecondsMax, nanoseconds))
}

/** @throws Refused in Consul's words */
function ttlOf(ttl: string, ttlMin: Millis): Millis {
  if (ttl === '') return 0
  let lasts: Millis
  try {
    lasts = parseDuration(ttl)
  } catch (error) {
    throw new Refused(`Session TTL '${ttl}' invalid: ${(error as BadRequest).message}`)
  }
  if (lasts !== 0 && (lasts < ttlMin || lasts > ttlMax)) {
    const range = `[${formatDuration(ttlMin)}=${formatDuration(ttlMax)}]`
    throw new Refused(`Invalid Session TTL '${BigInt(Math.round(lasts * 1e6))}', must be between ${range}`)
  }
  return lasts
}

/** A session in Consul's order and spelling. */
export function consulSession(session: Session) {
  return {
    ID: session.id,
    Name: session.name,
    Node: session.node,
    LockDelay: session.lockDelay,
    Behavior: session.behavior,
    TTL: session.ttl,
    NodeChecks: session.nodeChecks,
    ServiceChecks: session.serviceChecks?.map((id) => ({ ID: id, Namespace: '' })) ?? null,
    ...(session.checks !== null && { Checks: session.checks }),
    CreateIndex: session.createIndex,
    ModifyIndex: session.modifyIndex,
  }
}
