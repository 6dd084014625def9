/** `/v1/config`: configuration entries of Consul's service mesh. They are stored and given back, and have no effect. */
import { configKinds } from '../../../agent/acl/config-permissions.ts'
import type { ConfigEntryShape } from '../../../api/config-shapes.ts'
import { BadRequest, NotFound, Refused } from '../../../errors.ts'
import type { ConfigEntry, ConfigEntryDefinition, Index } from '../../../model.ts'
import type { Indexed, StoreView } from '../../../store/view.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import type { HttpServices } from '../../http-options.ts'
import { parseJson } from '../../json/decode-json.ts'
import { listResponse } from '../../json/list-response.ts'
import { type HttpResponse, json, text } from '../../response.ts'
import { parseUint64, readStore, type StoreReadResult } from '../../store-reads.ts'
import { entryFields } from './config-entry-fields.ts'
import { entryDefinition, expectStorable, isOversized } from './config-entry-rules.ts'

export const configEntryEndpoints: Endpoints = {
  'PUT /v1/config': {
    summary:
      "Stores the entry in the request body. `?cas=INDEX` writes only if the entry's `ModifyIndex` matches; `?cas=0` writes only if the entry is new.",
    permission: 'rows',
    datacenter: 'checked',
    answer: write,
  },
  'GET /v1/config/:entry': {
    summary:
      'Returns the entry `KIND/NAME`. With only `KIND`, lists the entries of that kind. With neither, lists all entries.',
    permission: 'rows',
    takesId: true,
    answer: read,
  },
  'DELETE /v1/config/:entry': {
    summary: "Deletes the entry `KIND/NAME`. `?cas=INDEX` deletes only if the entry's `ModifyIndex` matches.",
    permission: 'rows',
    datacenter: 'checked',
    takesId: true,
    answer: remove,
  },
}

/** Warns that entries have no effect; for `call.once`. */
export function warnOfNoEffect({ log }: HttpServices): void {
  const message =
    'intentions and configuration entries are stored but have no effect: Rollcall has no service mesh, and "deny" does not block connections'
  log('warn', 'http', message)
}

/** A read that waits for changes of any entry. */
export function readEntries<T>(call: EndpointCall, read: (view: StoreView) => Indexed<T>): Promise<StoreReadResult<T>> {
  return readStore(call, { topics: [{ kind: 'configEntries' }], read })
}

async function write(call: EndpointCall): Promise<HttpResponse<boolean>> {
  const entry = decoded(await readBody(call))
  if (entry.kind === 'service-intentions') await expectOwnIds(call, entry)
  expectStorable(entry, isOversized(entry) ? await storedEntry(call, entry) : undefined)
  const { value } = await call.api.write({ type: 'config.set', entry, ...casOf(call) })
  call.once(warnOfNoEffect)
  return json(call, value === true)
}

async function storedEntry(
  { api }: EndpointCall,
  { kind, name }: ConfigEntryDefinition,
): Promise<ConfigEntry | undefined> {
  return (await api.read('default')).view.configEntry(kind, name).value
}

/** An id of the old form belongs to its destination: a copy under another name would answer for it. @throws Refused */
async function expectOwnIds(call: EndpointCall, entry: ConfigEntryDefinition): Promise<void> {
  const idsOf = (text = '{}'): string[] =>
    JSON.parse(text).Sources?.flatMap(({ LegacyID }: { LegacyID?: string }) => LegacyID || []) ?? []
  const given = idsOf(entry.json)
  if (given.length === 0) return
  const known = new Set(idsOf((await storedEntry(call, entry))?.json))
  const foreign = given.find((id) => !known.has(id))
  if (foreign !== undefined)
    throw new Refused(`LegacyID ${JSON.stringify(foreign)} does not belong to this entry; omit it`)
}

function decoded(body: Uint8Array) {
  try {
    return entryDefinition(entryFields(parseJson(body)))
  } catch (cause) {
    if (!(cause instanceof BadRequest)) throw cause
    throw new BadRequest(`Request decoding failed: ${cause.message.replace('Request decode failed: ', '')}`, { cause })
  }
}

async function read(call: EndpointCall): Promise<HttpResponse<ConfigEntryShape | ConfigEntryShape[]>> {
  const { kind, name } = named(call)
  if (name === undefined) {
    const { value, headers } = await readEntries(call, (view) => view.configEntries(kind || undefined))
    return listResponse(call, { rows: value, toJson: entryShape }, headers)
  }
  const { value, headers } = await readEntries(call, (view) => view.configEntry(kind, name))
  if (value !== undefined) return json(call, entryShape(value), headers)
  return text(404, `Config entry not found for ${JSON.stringify(kind)} / ${JSON.stringify(name)}`, headers)
}

async function remove(call: EndpointCall): Promise<HttpResponse> {
  const { kind, name } = named(call, BadRequest)
  if (name === undefined) throw new NotFound('Must provide both a kind and name to delete')
  const condition = casOf(call)
  const { value } = await call.api.write({ type: 'config.delete', kind, name, ...condition })
  return json(call, condition.cas === undefined ? {} : value === true)
}

function named({ name: path }: EndpointCall, Failure = Refused): { kind: string; name: string | undefined } {
  const [kind = '', ...rest] = path.split('/')
  if (path !== '' && !configKinds.has(kind)) throw new Failure(`invalid config entry kind: ${kind}`)
  return { kind, name: rest.length === 0 ? undefined : rest.join('/') }
}

function casOf({ query }: EndpointCall): { cas?: Index } {
  const given = query.get('cas')
  return given ? { cas: Math.min(Number(parseUint64(given)), Number.MAX_SAFE_INTEGER) } : {}
}

function entryShape({ json, createIndex, modifyIndex }: ConfigEntry): ConfigEntryShape {
  return { ...JSON.parse(json), CreateIndex: createIndex, ModifyIndex: modifyIndex }
}
