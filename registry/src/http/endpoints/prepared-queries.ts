/**
 * `/v1/query`: prepared queries and their execution. Unlike Consul 1.8, accepts field names in snake_case, as
 * everywhere here. As in Consul, unknown fields are rejected, because they would change which instances are selected;
 * but only with a value: Go's clients send every field that they know, empty or not.
 */

import type { ReadResult } from '../../agent/agent-api.ts'
import { validateTemplate } from '../../agent/queries/queries.ts'
import type { PreparedQueryShape, QueryExecutionShape } from '../../api/shapes.ts'
import { type BadRequest, NotFound, Refused } from '../../errors.ts'
import { parseDuration } from '../../formats/duration.ts'
import { encode, sorted } from '../../formats/encode-json.ts'
import { typedTruth } from '../../formats/typed-values.ts'
import type { Instance, Millis, PreparedQuery, PreparedQueryDefinition } from '../../model.ts'
import { parseSessionId } from '../../store/kv/sessions.ts'
import { hiddenToken, missingQuery } from '../../store/prepared-queries.ts'
import { readBody } from '../body.ts'
import type { EndpointCall, Endpoints, Verb } from '../endpoint.ts'
import { decodeError, JsonFields, parseJson } from '../json/decode-json.ts'
import { jsonPieces, piecesResponse } from '../json/list-response.ts'
import { metadataPairError } from '../json/registration.ts'
import { checkServiceNode } from '../json/response-shapes.ts'
import { rejectUnknownFields } from '../json/unknown-fields.ts'
import { empty, type HttpResponse, json, text } from '../response.ts'
import {
  effectiveConsistency,
  expectLocalDatacenter,
  FailedRead,
  freshView,
  indexHeaders,
  lastContactMillis,
  parseReadOptions,
  type ReadOptions,
  readStore,
  type StoreRead,
} from '../store-reads.ts'
import { toWanAddresses } from '../wan-addresses.ts'

/** Timeout for all other datacenters together; after it the result is empty. */
const failoverTimeout: Millis = 10_000

/** Only servers can show a captured token. Everything else about queries is known everywhere. */
function needsServer({ name, api, query }: EndpointCall): boolean | Promise<boolean> {
  if (name.endsWith('/execute')) return false
  const hasToken = () => api.view.queries().value.some(({ tokenHash }) => tokenHash !== undefined)
  return query.has('stale') ? hasToken() : api.acl.catchUp().then(hasToken)
}

const readsQueries = { permission: 'rows', failsWithIndex: true, needsServer } as const

export const preparedQueryEndpoints: Endpoints = {
  'GET /v1/query': { summary: 'Lists prepared queries.', ...readsQueries, answer: list },
  'POST /v1/query': { summary: 'Creates a prepared query.', permission: 'rows', answer: create },
  'GET /v1/query/:query': {
    summary:
      'Returns a prepared query. Append `/execute` to its ID or name to run the query, or `/explain` to see the query that a template expands to.',
    ...readsQueries,
    hasWanAddresses: ({ name }) => name.endsWith('/execute'),
    allowHeader: (name) => (isRead(`/${name}`) ? 'GET' : 'GET,PUT,DELETE'),
    takesId: true,
    answer: readOne,
  },
  'PUT /v1/query/:query': {
    summary: 'Updates a prepared query.',
    permission: 'rows',
    answer: (call) => onlyRead(call, 'PUT') ?? update(call),
  },
  'DELETE /v1/query/:query': {
    summary: 'Deletes a prepared query.',
    permission: 'rows',
    answer: (call) => onlyRead(call, 'DELETE') ?? remove(call),
  },
}

function readOne(call: EndpointCall): Promise<HttpResponse> {
  const [, name = '', what] = /^(.*)\/(execute|explain)$/s.exec(call.name) ?? []
  return what === undefined ? get(call) : what === 'execute' ? execute(call, name) : explain(call, name)
}

const isRead = (path: string) => /\/(execute|explain)$/.test(path)

function onlyRead({ name }: EndpointCall, verb: Verb): HttpResponse | undefined {
  if (!isRead(name)) return undefined
  return text(405, `method ${verb} not allowed`, { Allow: 'GET' })
}

async function list(call: EndpointCall): Promise<HttpResponse<PreparedQueryShape[]>> {
  const question = { topics: [{ kind: 'queries' as const }], read: (view: ReadResult['view']) => view.queries() }
  const { value, headers } = await readWithConsistency(call, question)
  return json(call, value.map(consulQuery), headers)
}

async function get(call: EndpointCall): Promise<HttpResponse<PreparedQueryShape[]>> {
  const { value, headers } = await readWithConsistency(call, {
    topics: [{ kind: 'queries' as const }],
    read: (view: ReadResult['view']) => {
      const named = parseSessionId(call.name)
      if ('error' in named) throw new Refused(asQueryLookupError(named.error))
      return view.query(named.id)
    },
  })
  if (value === undefined) throw new NotFound('Query not found')
  return json(call, [consulQuery(value)], headers)
}

async function readWithConsistency<T>(call: EndpointCall, question: StoreRead<T>) {
  const read = parseReadOptions(call)
  const answer = await readStore(call, question, read)
  return { ...answer, headers: { ...answer.headers, 'X-Consul-Effective-Consistency': effectiveConsistency(read) } }
}

async function create(call: EndpointCall): Promise<HttpResponse> {
  const given = queryDefinition(parseJson(await readBody(call)))
  expectLocalDatacenter(call)
  if (given.id !== '') throw new Refused('ID must be empty when creating a new prepared query')
  validateQuery(given)
  const query = { ...given, id: call.services.random.uuid() }
  await call.api.write({ type: 'query.set', query, create: true })
  return json(call, { ID: query.id })
}

async function update(call: EndpointCall): Promise<HttpResponse> {
  const given = queryDefinition(parseJson(await readBody(call)))
  expectLocalDatacenter(call)
  const id = queryIdOf(call)
  const { view } = await call.api.read('default')
  if (view.query(id).value === undefined) throw new Refused(missingQuery(call.name))
  validateQuery(given)
  await call.api.write({ type: 'query.set', query: { ...given, id }, create: false })
  return empty()
}

async function remove(call: EndpointCall): Promise<HttpResponse> {
  expectLocalDatacenter(call)
  await call.api.write({ type: 'query.delete', id: queryIdOf(call) })
  return empty()
}

async function execute(call: EndpointCall, name: string): Promise<HttpResponse<QueryExecutionShape>> {
  const { api, query, request } = call
  const read = parseReadOptions(call)
  const limit = limitOf(query.get('limit') ?? '')
  const connect = connectOf(query.get('connect') ?? '')
  const answered = await runRead(call, async () => {
    const fresh = await freshView(api, read)
    const agent = request.forwardedBy ?? api.identity.name
    const wanted = { near: query.get('near') ?? '', ip: addressOf(call), agent, limit, connect }
    return { fresh, found: await api.queries.execute(name, wanted, failoverTimeout) }
  })
  const { fresh, found } = answered
  if (found === undefined) throw new NotFound('Query not found')
  const { service, instances, ttl, datacenter, failovers } = found
  const shape = datacenter === api.identity.datacenter ? localInstance : remoteInstance
  const afar = call.settings.translateWanAddresses && datacenter !== api.identity.datacenter
  const rest = { DNS: { TTL: ttl }, Datacenter: datacenter, Failovers: failovers, ...meta(fresh, read) }
  const toJson = (each: Instance) => encode(afar ? toWanAddresses(shape(each)) : shape(each))
  const pieces = jsonPieces(`{"Service":${encode(service)},"Nodes":[`, instances, toJson, `],${encode(rest).slice(1)}`)
  return piecesResponse(call, pieces, executedHeaders(fresh, read))
}

async function explain(call: EndpointCall, name: string): Promise<HttpResponse> {
  const read = parseReadOptions(call)
  const { fresh, query } = await runRead(call, async () => {
    const fresh = await freshView(call.api, read)
    const found = call.api.queries.resolve(name)
    if (found === undefined) return { fresh, query: undefined }
    // Executing a query needs no permission on it, but reading it does; and its token may be hidden.
    const { token = '' } = fresh.view.query(found.id).value ?? {}
    return { fresh, query: { ...found, token } }
  })
  if (query === undefined) throw new NotFound('Query not found')
  return json(call, { Query: consulQuery(query), ...meta(fresh, read) }, executedHeaders(fresh, read))
}

/** Like other reads, carries index 1 when it fails after its options were parsed. */
async function runRead<T>(call: EndpointCall, act: () => Promise<T>): Promise<T> {
  try {
    expectLocalDatacenter(call)
    return await act()
  } catch (cause) {
    throw new FailedRead('the query was not executed', { cause })
  }
}

/** These reads cannot block, so the index is always 1. */
function executedHeaders(fresh: ReadResult, read: ReadOptions): Record<string, string> {
  return { ...indexHeaders(1, fresh, read), 'X-Consul-Effective-Consistency': effectiveConsistency(read) }
}

function meta(fresh: ReadResult, read: ReadOptions) {
  return {
    Index: 0,
    LastContact: Math.round(lastContactMillis(fresh) * 1e6),
    KnownLeader: fresh.knownLeader,
    ConsistencyLevel: effectiveConsistency(read),
  }
}

/** @throws Refused with the messages of Go's strconv.Atoi */
function limitOf(given: string): number {
  if (given === '') return 0
  const wrong = (why: string) => new Refused(`Bad limit: strconv.Atoi: parsing ${JSON.stringify(given)}: ${why}`)
  if (!/^[-+]?\d+$/.test(given)) throw wrong('invalid syntax')
  const limit = BigInt(given.replace('+', ''))
  if (limit < -(2n ** 63n) || limit >= 2n ** 63n) throw wrong('value out of range')
  return limit <= 0n ? 0 : Math.min(Number(limit), Number.MAX_SAFE_INTEGER)
}

function connectOf(given: string): boolean {
  const truth = typedTruth(given || 'false').value
  if (truth !== undefined) return truth
  const wrong = `strconv.ParseBool: parsing ${JSON.stringify(given)}: invalid syntax`
  throw new Refused(`Error parsing 'connect' value: ${wrong}`)
}

/** The client's address: the first one in X-Forwarded-For, or that of the connection. */
function addressOf({ request }: EndpointCall): string {
  const [forwarded = ''] = (request.headers['x-forwarded-for'] ?? '').split(',')
  if (/^[\d.]+$|:/.test(forwarded.trim())) return forwarded.trim()
  return (request.client.address ?? '').replace(/^::ffff:(?=\d+\.)/, '')
}

/** @throws Refused */
function queryIdOf({ name }: EndpointCall): string {
  const named = parseSessionId(name)
  if ('error' in named) throw new Refused(`Prepared Query lookup failed: ${asQueryLookupError(named.error)}`)
  // No query has an id that is no UUID.
  if (!named.id.includes('-')) throw new Refused(missingQuery(name))
  return named.id
}

const asQueryLookupError = (error: string) => error.replace(/^failed session lookup/, 'failed prepared query lookup')

/**
 * @param unknown whether unknown fields are an error
 * @throws BadRequest with Go's messages
 */
export function queryDefinition(body: unknown, unknown: 'refused' | 'skipped' = 'refused'): PreparedQueryDefinition {
  const whole = new JsonFields(body, 'PreparedQuery', 'structs.PreparedQuery')
  const template = whole.object('Template', 'QueryTemplateOptions.Template')
  const service = whole.object('Service', 'ServiceQuery.Service')
  const failover = service.object('Failover', 'QueryDatacenterOptions.Service.Failover')
  const dns = whole.object('DNS', 'QueryDNSOptions.DNS')
  if (unknown === 'refused') {
    rejectUnknownFields(body, knownFields.query)
    rejectUnknownFields(whole.any('Template'), knownFields.template)
    rejectUnknownFields(whole.any('Service'), knownFields.service)
    rejectUnknownFields(service.any('Failover'), knownFields.failover)
    rejectUnknownFields(whole.any('DNS'), knownFields.dns)
  }
  return {
    id: whole.text('ID'),
    name: whole.text('Name'),
    session: whole.text('Session'),
    token: whole.text('Token'),
    template: {
      type: template.text('Type'),
      regexp: template.text('Regexp'),
      removeEmptyTags: template.boolean('RemoveEmptyTags'),
    },
    service: {
      service: service.text('Service'),
      failover: { nearest: failover.integer('NearestN'), datacenters: failoverDatacenters(failover, unknown) },
      onlyPassing: service.boolean('OnlyPassing'),
      ignoreCheckIds: texts(service, 'IgnoreCheckIDs'),
      near: service.text('Near'),
      tags: texts(service, 'Tags'),
      nodeMeta: service.textMap('NodeMeta'),
      serviceMeta: service.textMap('ServiceMeta'),
      connect: service.boolean('Connect'),
    },
    dns: { ttl: dns.text('TTL') },
  }
}

function texts(fields: JsonFields, name: string): string[] | null {
  return fields.has(name) ? fields.texts(name) : null
}

/** Includes the datacenters of `Targets`, which Consul has had since 1.14. */
function failoverDatacenters(failover: JsonFields, others: 'refused' | 'skipped'): string[] | null {
  const named = texts(failover, 'Datacenters')
  const given = failover.list('Targets')
  const targets =
    others === 'refused'
      ? given.map(targetDatacenter)
      : given.map((target) => new JsonFields(target, '').text('Datacenter')).filter((datacenter) => datacenter !== '')
  if (others === 'refused' && targets.length > 0 && (named?.length || failover.integer('NearestN') !== 0)) {
    throw new Refused('Invalid prepared query: Targets cannot be populated with NearestN or Datacenters')
  }
  return targets.length === 0 ? named : [...(named ?? []), ...targets]
}

/** @throws BadRequest for a target that is no datacenter: there are no peers, partitions or namespaces here */
function targetDatacenter(target: unknown, nth: number): string {
  const fields = new JsonFields(target, 'QueryFailoverTarget')
  rejectUnknownFields(target, knownFields.target)
  const where = `Service.Failover.Targets[${nth}]`
  const peer = fields.text('Peer')
  if (peer !== '') {
    throw decodeError(
      `${where} specifies the peer ${JSON.stringify(peer)}, but cluster peering is not supported; specify a Datacenter instead`,
    )
  }
  for (const name of ['Partition', 'Namespace']) {
    const value = fields.text(name)
    if (value !== '' && value !== 'default') {
      throw decodeError(`${where} has the ${name} ${JSON.stringify(value)}, but only "default" is supported`)
    }
  }
  const datacenter = fields.text('Datacenter')
  if (datacenter === '') throw decodeError(`${where} must specify a Datacenter`)
  return datacenter
}

const knownFields = {
  query: ['ID', 'Name', 'Session', 'Token', 'Template', 'Service', 'DNS', 'CreateIndex', 'ModifyIndex'],
  template: ['Type', 'Regexp', 'RemoveEmptyTags'],
  service: [
    'Service',
    'Failover',
    'OnlyPassing',
    'IgnoreCheckIDs',
    'Near',
    'Tags',
    'NodeMeta',
    'ServiceMeta',
    'Connect',
  ],
  failover: ['NearestN', 'Datacenters', 'Targets'],
  target: ['Peer', 'Datacenter', 'Partition', 'Namespace'],
  dns: ['TTL'],
}

/** Validates a query by itself, in Consul's order. @throws Refused */
function validateQuery(query: PreparedQueryDefinition): void {
  const { name, template, session, token, service, dns } = query
  const wrong = (why: string) => new Refused(`Invalid prepared query: ${why}`)
  if (name === '' && template.type === '' && session === '') throw wrong('Must be bound to a session')
  if (token === hiddenToken) {
    throw wrong(`Bad Token '${token}', it looks like a query definition with a redacted token was submitted`)
  }
  if (service.service === '') throw wrong('Must provide a Service name to query')
  const { nearest } = service.failover
  if (nearest < 0) throw wrong(`Bad NearestN '${nearest}', must be >= 0`)
  const pairs = Object.entries(service.nodeMeta ?? {})
  if (pairs.length > 64) throw wrong('Node metadata cannot contain more than 64 key/value pairs')
  for (const [key, value] of pairs) {
    const problem = metadataPairError(key, value, true)
    if (problem !== undefined) throw wrong(`Couldn't load metadata pair ('${key}', '${value}'): ${problem}`)
  }
  validateTtl(dns.ttl)
  validateTemplate(query)
}

function validateTtl(ttl: string): void {
  if (ttl === '') return
  let lasts: Millis
  try {
    lasts = parseDuration(ttl)
  } catch (error) {
    throw new Refused(`Invalid prepared query: Bad DNS TTL '${ttl}': ${(error as BadRequest).message}`)
  }
  if (lasts < 0) {
    throw new Refused(`Invalid prepared query: DNS TTL '${BigInt(Math.round(lasts * 1e6))}', must be >=0`)
  }
}

/** A query in Consul's order and spelling. */
export function consulQuery(query: PreparedQuery) {
  const { template, service, dns } = query
  return {
    ID: query.id,
    Name: query.name,
    Session: query.session,
    Token: query.token,
    Template: { Type: template.type, Regexp: template.regexp, RemoveEmptyTags: template.removeEmptyTags },
    Service: {
      Service: service.service,
      Failover: { NearestN: service.failover.nearest, Datacenters: service.failover.datacenters },
      OnlyPassing: service.onlyPassing,
      IgnoreCheckIDs: service.ignoreCheckIds,
      Near: service.near,
      Tags: service.tags,
      NodeMeta: service.nodeMeta && sorted(service.nodeMeta),
      ServiceMeta: service.serviceMeta && sorted(service.serviceMeta),
      Connect: service.connect,
    },
    DNS: { TTL: dns.ttl },
    CreateIndex: query.createIndex,
    ModifyIndex: query.modifyIndex,
  }
}

/**
 * Here Consul writes null for the checks of an instance without any and for the tags of a node's check, and in results of
 * other datacenters for all empty lists.
 */
function localInstance(instance: Instance) {
  const { Node, Service, Checks } = checkServiceNode(instance)
  const checks = Checks.map((check) => (check.ServiceID === '' ? { ...check, ServiceTags: null } : check))
  return { Node, Service, Checks: checks.length === 0 ? null : checks }
}

function remoteInstance(instance: Instance) {
  const { Node, Service, Checks } = localInstance(instance)
  const orNull = (tags: string[] | null) => (tags?.length ? tags : null)
  return {
    Node,
    Service: { ...Service, Tags: orNull(Service.Tags) },
    Checks: Checks?.map((check) => ({ ...check, ServiceTags: orNull(check.ServiceTags) })) ?? null,
  }
}
