/**
 * `/v1/txn`: up to 128 operations on keys and the catalog, applied atomically. Transactions that only read bypass the
 * log, like other reads.
 */
import type { KvOperation } from '../../api/shapes.ts'
import { BadRequest } from '../../errors.ts'
import { readBase64 } from '../../formats/base64.ts'
import { encode } from '../../formats/encode-json.ts'
import type { Applied } from '../../store/command.ts'
import type { Operation, OperationResult, ReadOperation } from '../../store/operation.ts'
import { caseFolded } from '../../store/table.ts'
import { readBody, transactionLimit, valueLimit } from '../body.ts'
import type { Answer, EndpointCall, Endpoints } from '../endpoint.ts'
import { expectRoomForChecks, registeredInCatalog } from '../json/check-limits.ts'
import { decodeError, JsonFields, parseJsonExactly } from '../json/decode-json.ts'
import { jsonPieces, piecesResponse } from '../json/list-response.ts'
import { isUnspecifiedAddress } from '../json/registration.ts'
import { consulCheck, consulNode, nodeService } from '../json/response-shapes.ts'
import { expectUsable } from '../json/service-fields.ts'
import { type HttpResponse, json, text } from '../response.ts'
import { expectLocalDatacenter, freshView, lastContactMillis, parseReadOptions } from '../store-reads.ts'
import { catalogService, missingServiceName, nodeIdError, uuidError } from './catalog/catalog.ts'
import { catalogCheck } from './catalog/catalog-check.ts'
import { logDroppedFields } from './catalog/dropped-fields.ts'
import { writeCause } from './catalog/write-cause.ts'
import { consulPair } from './kv.ts'
import { type OptionalRead, readTransaction, writeTransaction } from './optional-reads.ts'

/** Limit of operations in a transaction, as in Consul from 1.14 on; 64 before. */
const operationsMax = 128
/** Limit of `get-tree` operations that read the same key. */
const overlapsMax = 4

export const txnEndpoints: Endpoints = {
  'PUT /v1/txn': {
    summary:
      'Applies up to 128 operations on keys, nodes, services and checks atomically. The token needs permission for every operation.',
    permission: 'rows',
    bodyLimit: transactionLimit,
    answer: txn,
  },
}

async function txn(call: EndpointCall): Promise<HttpResponse> {
  const { api } = call
  const bytes = await readBody(call)
  const given = withTxnErrors(() => listOf(bytes))
  if (given.length > operationsMax) {
    return text(413, `Transaction contains too many operations (${given.length} > ${operationsMax})`)
  }
  const read = withTxnErrors(() => given.flatMap((each) => operationOf(each, api.identity.datacenter)))
  const { bytes: valueMax } = valueLimit(call.settings)
  for (const each of read) {
    const size = 'value' in each ? each.value.length : 0
    if (size > valueMax && 'key' in each) {
      return text(413, `Value for key ${JSON.stringify(each.key)} is too large (${size} > ${valueMax} bytes)`)
    }
  }
  // Operations that are invalid whatever the state is; the state is not read.
  const wrong = read.flatMap((each, operation) => ('wrong' in each ? [{ operation, what: each.wrong }] : []))
  const operations = read.flatMap((each) => ('wrong' in each ? [] : [each]))
  expectFewOverlaps(operations)
  const refused: Applied | undefined = wrong.length === 0 ? undefined : { value: false, errors: wrong }
  if (read.every((each) => ('wrong' in each ? each.reads : readsOnly(each)))) {
    return answerReads(call, operations as (ReadOperation | OptionalRead)[], refused)
  }
  expectLocalDatacenter(call)
  expectRoomOnNodes(call, operations)
  const done =
    refused ??
    (await writeTransaction(api.view, operations, (all) =>
      api.write({ type: 'txn', operations: all, cause: writeCause(call) }),
    ))
  if (done.value && operations.some(({ type }) => !type.startsWith('kv.'))) logDroppedFields(call, given, 'node')
  return resultResponse(call, done)
}

/** The trees are read in one step, which must not cost much more than reading all keys once. @throws BadRequest */
function expectFewOverlaps(operations: readonly (Operation | OptionalRead)[]): void {
  const prefixes = operations.flatMap((each) => (each.type === 'kv.tree' ? [each.key] : []))
  const repeated = prefixes.find((key) => prefixes.filter((prefix) => key.startsWith(prefix)).length > overlapsMax)
  if (repeated === undefined) return
  throw new BadRequest(
    `more than ${overlapsMax} get-tree operations read the keys under ${JSON.stringify(repeated)}; read each tree only once`,
  )
}

/** @throws BadRequest */
function expectRoomOnNodes({ api }: EndpointCall, operations: readonly (Operation | OptionalRead)[]): void {
  const writes = operations.filter((each) => each.type === 'service.set' || each.type === 'check.set')
  for (const [node, all] of Map.groupBy(writes, ({ node }) => caseFolded(node))) {
    const services = all.flatMap((each) => (each.type === 'service.set' ? [each.service] : []))
    const checks = all.flatMap((each) => (each.type === 'check.set' ? [each.check] : []))
    expectRoomForChecks(registeredInCatalog(api.view, node), services, checks)
  }
}

/** Does not block, and returns no index. */
async function answerReads(
  call: EndpointCall,
  operations: readonly (ReadOperation | OptionalRead)[],
  refused: Applied | undefined,
): Promise<HttpResponse> {
  const read = parseReadOptions(call)
  expectLocalDatacenter(call)
  const fresh = await freshView(call.api, { ...read, cached: false })
  const { view, knownLeader } = fresh
  const lastContact = lastContactMillis(fresh)
  const done = refused ?? readTransaction(view, operations)
  const meta = {
    Index: 0,
    // A duration of Go, in nanoseconds.
    LastContact: Math.round(lastContact * 1e6),
    KnownLeader: knownLeader,
    ConsistencyLevel: '',
  }
  const headers = {
    'X-Consul-Knownleader': String(knownLeader),
    'X-Consul-Lastcontact': String(Math.round(lastContact)),
  }
  return resultResponse(call, done, meta, headers)
}

/** @param meta the fields that follow the results and the errors */
function resultResponse(
  call: EndpointCall,
  done: Applied,
  meta: object = {},
  headers?: Record<string, string>,
): Answer {
  if (done.errors !== undefined) {
    const Errors = done.errors.map(({ operation, what }) => ({ OpIndex: operation, What: what }))
    return json(call, { Results: null, Errors, ...meta }, headers, 409)
  }
  const end = `],${encode({ Errors: null, ...meta }).slice(1)}`
  const pieces = jsonPieces('{"Results":[', done.results ?? [], (each) => encode(consulResult(each)), end)
  return piecesResponse(call, pieces, headers)
}

function consulResult(result: OperationResult) {
  switch (result.type) {
    case 'kv':
      return { KV: consulPair(result.pair) }
    case 'node':
      return { Node: consulNode(result.node) }
    case 'service': {
      const shape = nodeService(result.service)
      return { Service: { ...shape, Tags: orNull(shape.Tags) } }
    }
    case 'check': {
      const shape = consulCheck(result.check)
      return { Check: { ...shape, ServiceTags: orNull(shape.ServiceTags) } }
    }
  }
}

/** Here an empty list of tags is null, unlike in the catalog. */
function orNull(tags: string[]): string[] | null {
  return tags.length === 0 ? null : tags
}

function readsOnly({ type }: Operation | OptionalRead): boolean {
  return (
    type.endsWith('.get') ||
    type === 'kv.optional' ||
    type === 'kv.tree' ||
    type === 'kv.check' ||
    type === 'kv.absent' ||
    type === 'kv.session'
  )
}

/** @throws BadRequest with the prefix of this endpoint's messages */
function withTxnErrors<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof BadRequest)) throw error
    throw new BadRequest(error.message.replace(/^Request decode failed:/, 'Failed to parse body:'), { cause: error })
  }
}

function listOf(bytes: Uint8Array): unknown[] {
  const value = parseJsonExactly(bytes)
  if (value === null) return []
  if (Array.isArray(value)) return value
  const kind = typeof value === 'boolean' ? 'bool' : typeof value
  throw decodeError(`json: cannot unmarshal ${kind} into Go value of type api.TxnOps`)
}

/** `reads`: whether Consul would treat the operation as a read. */
type InvalidOperation = { wrong: string; reads: boolean }

const kinds = ['kv', 'node', 'service', 'check'] as const

/** Empty for an empty operation. An unknown type is rejected: skipping it would do less than the client asked for. */
function operationOf(given: unknown, datacenter: string): [] | [Operation | OptionalRead | InvalidOperation] {
  const fields = new JsonFields(given, 'api.TxnOp')
  const names = given === null ? [] : Object.keys(given as object)
  const unknown = names.find((name) => !kinds.includes(name.toLowerCase() as (typeof kinds)[number]))
  if (unknown !== undefined) throw decodeError(`json: unknown field "${unknown}"`)
  // By far the most common case, which needs no look at the other types.
  const named = (names.length === 1 ? [names[0]!.toLowerCase() as (typeof kinds)[number]] : kinds).filter((kind) =>
    fields.has(kind),
  )
  if (named.length > 1) throw decodeError(`an operation must have exactly one kind, got ${named.join(' and ')}`)
  switch (named[0]) {
    case undefined:
      return []
    case 'kv':
      return [kvOperation(fields.object('KV', 'KVTxnOp.KV'))]
    case 'node':
      return [nodeOperation(fields.object('Node', 'NodeTxnOp.Node'), datacenter)]
    case 'service':
      return [serviceOperation(fields.object('Service', 'ServiceTxnOp.Service'))]
    default:
      return [checkOperation(fields.object('Check', 'CheckTxnOp.Check'))]
  }
}

function kvOperation(fields: JsonFields<keyof KvOperation>): Operation | OptionalRead | InvalidOperation {
  const verb = fields.text('Verb')
  const key = fields.text('Key')
  const value = bytesOf(fields)
  const flags = String(fields.unsigned('Flags'))
  const index = indexOf(fields, 'Index')
  const session = fields.text('Session')
  const writes = ['set', 'cas', 'lock', 'unlock', 'delete', 'delete-tree', 'delete-cas'].includes(verb)
  if (key === '' && verb !== 'delete-tree') return { wrong: 'Must provide key', reads: !writes }
  switch (verb) {
    case 'set':
      return { type: 'kv.set', key, value, flags }
    case 'cas':
      return { type: 'kv.set', key, value, flags, cas: index }
    case 'lock':
      return { type: 'kv.lock', key, value, flags, session }
    case 'unlock':
      return { type: 'kv.unlock', key, value, flags, session }
    case 'check-session':
      return { type: 'kv.session', key, session }
    case 'get':
      return { type: 'kv.get', key }
    case 'get-or-empty':
      return { type: 'kv.optional', key }
    case 'get-tree':
      return { type: 'kv.tree', key }
    case 'check-index':
      return { type: 'kv.check', key, index }
    case 'check-not-exists':
      return { type: 'kv.absent', key }
    case 'delete':
      return { type: 'kv.delete', key }
    case 'delete-tree':
      return { type: 'kv.delete', key, recurse: true }
    case 'delete-cas':
      return { type: 'kv.delete', key, cas: index }
    default:
      return { wrong: `unknown KV verb ${JSON.stringify(verb)}`, reads: true }
  }
}

function nodeOperation(fields: JsonFields, datacenter: string): Operation | InvalidOperation {
  const verb = fields.text('Verb')
  const given = fields.object('Node', 'Node')
  const name = given.text('Node')
  const id = given.text('ID').toLowerCase()
  if (verb === 'get') {
    const bad = uuidError(id)
    if (bad === undefined) return { type: 'node.get', name, id }
    return { wrong: `node lookup by ID failed, wrong UUID: ${bad} for '${id}'`, reads: true }
  }
  const node = {
    id,
    name,
    address: given.text('Address'),
    datacenter,
    taggedAddresses: given.textMap('TaggedAddresses'),
    meta: given.textMap('Meta'),
  }
  const cas = indexOf(given, 'ModifyIndex')
  const bad = name === '' ? 'Must provide node' : nodeIdError(id)
  if (bad !== undefined) return { wrong: bad, reads: false }
  switch (verb) {
    case 'set':
      return { type: 'node.set', node }
    case 'cas':
      return { type: 'node.set', node, cas }
    case 'delete':
      return { type: 'node.delete', node: name }
    case 'delete-cas':
      return { type: 'node.delete', node: name, cas }
    default:
      return { wrong: `unknown Node verb ${JSON.stringify(verb)}`, reads: false }
  }
}

function serviceOperation(fields: JsonFields): Operation | InvalidOperation {
  const verb = fields.text('Verb')
  const node = fields.text('Node')
  const given = fields.object('Service', 'AgentService')
  if (verb === 'get') return { type: 'service.get', node, id: given.text('ID') }
  const service = catalogService(given)
  if (verb === 'set' || verb === 'cas') expectUsable(given, service, 'catalog')
  const cas = indexOf(given, 'ModifyIndex')
  const { id } = service
  const bad =
    id !== '' && service.name === ''
      ? missingServiceName
      : isUnspecifiedAddress(service.address)
        ? 'Invalid service address'
        : undefined
  if (bad !== undefined) return { wrong: bad, reads: false }
  switch (verb) {
    case 'set':
      return { type: 'service.set', node, service }
    case 'cas':
      return { type: 'service.set', node, service, cas }
    case 'delete':
      return { type: 'service.delete', node, id }
    case 'delete-cas':
      return { type: 'service.delete', node, id, cas }
    default:
      return { wrong: `unknown Service verb ${JSON.stringify(verb)}`, reads: false }
  }
}

function checkOperation(fields: JsonFields): Operation | InvalidOperation {
  const verb = fields.text('Verb')
  const given = fields.object('Check', 'HealthCheck')
  const node = given.text('Node')
  if (verb === 'get') return { type: 'check.get', node, id: given.text('CheckID') }
  // Unlike in a registration, the type is not derived from the definition.
  const check = { ...catalogCheck(given), type: given.text('Type') }
  const cas = indexOf(given, 'ModifyIndex')
  switch (verb) {
    case 'set':
      return { type: 'check.set', node, check }
    case 'cas':
      return { type: 'check.set', node, check, cas }
    case 'delete':
      return { type: 'check.delete', node, id: check.id }
    case 'delete-cas':
      return { type: 'check.delete', node, id: check.id, cas }
    default:
      return { wrong: `unknown Check verb ${JSON.stringify(verb)}`, reads: false }
  }
}

function bytesOf(fields: JsonFields): Uint8Array {
  const read = readBase64(fields.text('Value'))
  if ('illegal' in read) throw decodeError(`illegal base64 data at input byte ${read.illegal}`)
  return read.value
}

/** This cluster never issues an index above 2^53, so all such indexes are equivalent. */
function indexOf(fields: JsonFields, name: string): number {
  return Math.min(Number(fields.unsigned(name)), Number.MAX_SAFE_INTEGER)
}
