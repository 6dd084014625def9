/** `/v1/kv/`: keys and values, and locks on keys: `?acquire=` and `?release=` name a session. */
import type { KvPairShape } from '../../api/shapes.ts'
import { BadRequest } from '../../errors.ts'
import { exact } from '../../formats/encode-json.ts'
import type { KvPair } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import { base64Of } from '../../store/kv/value-encoding.ts'
import { readBody, valueLimit } from '../body.ts'
import type { EndpointCall, Endpoints } from '../endpoint.ts'
import { listResponse } from '../json/list-response.ts'
import type { Permission } from '../permissions.ts'
import { empty, type HttpResponse, json } from '../response.ts'
import { expectLocalDatacenter, FailedRead, parseReadOptions, parseUint64, readStore } from '../store-reads.ts'

/** `Flags` is a number of 64 bits here, which the client reads as text. */
type SentPair = Omit<KvPairShape, 'Flags'>

/** A list has the keys that the token may read. */
const readOfKeys: Permission = ({ name, query }) =>
  query.has('recurse') || query.has('keys') ? 'rows' : { resource: 'key', access: 'read', name }

const ofKeys = { refusesNamespace: true, bodyLimit: valueLimit } as const

export const kvEndpoints: Endpoints = {
  'GET /v1/kv/:key': {
    summary:
      'Reads a key; the value is base64-encoded. `?raw` returns only the value. `?recurse` returns all keys under ' +
      'a prefix that the token can read. `?keys` returns only key names, up to `?separator=`.',
    permission: readOfKeys,
    ...ofKeys,
    cacheTopic: (key) => ({ kind: 'key', key }),
    answer: get,
  },
  'PUT /v1/kv/:key': {
    summary:
      'Sets a key to the request body. `?cas=INDEX` writes only if the key is unchanged ' +
      'since that index. `?acquire=SESSION` and `?release=SESSION` acquire and release a ' +
      "lock. `?flags=` stores a number for the client's use.",
    permission: 'rows',
    ...ofKeys,
    answer: put,
  },
  'DELETE /v1/kv/:key': {
    summary:
      'Deletes a key. `?recurse` deletes all keys under a prefix. `?cas=INDEX` deletes only if the key is unchanged since that index.',
    permission: 'rows',
    ...ofKeys,
    answer: remove,
  },
}

async function get(call: EndpointCall): Promise<HttpResponse<SentPair[] | string[]>> {
  const read = parseReadOptions(call)
  const { query, name: key } = call
  const keys = query.has('keys')
  const recurse = query.has('recurse')
  try {
    // Consul's precedence: keys before recurse before raw.
    if (keys || recurse) {
      const { value, headers } = await readStore(
        call,
        { topics: [{ kind: 'prefix', prefix: key, orNearest: true }], read: (view) => view.keysSnapshot(key) },
        read,
      )
      if (value.isEmpty && (key !== '' || !keys)) return empty(404, headers)
      if (!keys) return listResponse(call, { rows: value.pairs(), toJson: consulPair }, headers)
      // Consul also accepts its former misspelling.
      const separator = query.get('separator') ?? query.get('seperator') ?? ''
      return listResponse(call, { rows: value.keys(separator), toJson: String }, headers)
    }
    requireKey(key)
    const { value, headers } = await readStore(
      call,
      { topics: [{ kind: 'key', key }], read: (view) => view.kv(key) },
      read,
    )
    if (value === undefined) return empty(404, headers)
    return query.has('raw') ? raw(value, headers) : json(call, [consulPair(value)], headers)
  } catch (error) {
    // Unlike those of the catalog, failed reads of KV carry no index.
    throw error instanceof FailedRead ? error.cause : error
  }
}

async function put(call: EndpointCall): Promise<HttpResponse> {
  const { api, query, name: key } = call
  requireKey(key)
  const { flags, cas } = query.size === 0 ? { flags: '0' } : putParameters(call)
  const value = await readBody(call)
  const command = putCommand(query, { key, value, flags }, cas)
  return json(call, (await api.write(command)).value)
}

function putParameters(call: EndpointCall): { flags: string; cas?: number | undefined } {
  const { query } = call
  refuseConflict(query, ['cas', 'acquire', 'release'])
  const flags = query.has('flags') ? parseUint64(query.get('flags') ?? '') : '0'
  const cas = casOf(query)
  expectLocalDatacenter(call)
  return { flags, cas }
}

function putCommand(
  query: URLSearchParams,
  pair: { key: string; value: Uint8Array; flags: string },
  cas: number | undefined,
): Command {
  const acquire = query.get('acquire')
  if (acquire !== null) return { type: 'kv.lock', ...pair, session: acquire }
  const release = query.get('release')
  if (release !== null) return { type: 'kv.unlock', ...pair, session: release }
  return { type: 'kv.set', ...pair, ...(cas !== undefined && { cas }) }
}

async function remove(call: EndpointCall): Promise<HttpResponse> {
  const { api, query, name: key } = call
  const recurse = query.has('recurse')
  if (!recurse) requireKey(key)
  refuseConflict(query, ['recurse', 'cas'])
  const cas = casOf(query)
  expectLocalDatacenter(call)
  const command: Command = { type: 'kv.delete', key, ...(cas !== undefined && { cas }), ...(recurse && { recurse }) }
  return json(call, (await api.write(command)).value)
}

function requireKey(key: string): void {
  if (key === '') throw new BadRequest('Missing key name')
}

/** @throws BadRequest when more than one of these parameters is there */
function refuseConflict(query: URLSearchParams, names: readonly string[]): void {
  if (query.size < 2 || names.filter((name) => query.has(name)).length < 2) return
  const all = new URLSearchParams(query)
  all.sort()
  throw new BadRequest(`Conflicting flags: ${all}`)
}

/**
 * This cluster never issues an index above 2^53. As a number, such an index matches nothing, which is the right answer.
 */
function casOf(query: URLSearchParams): number | undefined {
  return query.has('cas') ? Number(parseUint64(query.get('cas') ?? '')) : undefined
}

/** A pair in Consul's order and spelling; an empty value is null. */
export function consulPair(pair: KvPair) {
  return {
    LockIndex: pair.lockIndex,
    Key: pair.key,
    Flags: exact(pair.flags),
    Value: pair.value.length === 0 ? null : base64Of(pair.value),
    ...(pair.session !== undefined && { Session: pair.session }),
    CreateIndex: pair.createIndex,
    ModifyIndex: pair.modifyIndex,
  }
}

function raw(pair: KvPair, headers: Record<string, string>): HttpResponse<never> {
  return {
    status: 200,
    headers: {
      'Content-Type': 'text/plain',
      // The stored bytes are arbitrary: browsers must neither guess their type nor run them.
      'X-Content-Type-Options': 'nosniff',
      'Content-Security-Policy': 'sandbox',
      ...headers,
    },
    body: pair.value,
  }
}
