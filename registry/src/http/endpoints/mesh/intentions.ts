/**
 * `/v1/connect/intentions`: by the names of source and destination, or by id as before Consul 1.9. Both forms change the entry
 * `service-intentions` of the destination. Intentions have no effect here: `check` says what a mesh would do.
 */
import type { IntentionRequest, IntentionShape } from '../../../api/config-shapes.ts'
import { BadRequest, PermissionDenied, Refused } from '../../../errors.ts'
import { encode } from '../../../formats/encode-json.ts'
import type { ConfigEntry } from '../../../model.ts'
import {
  type Intention,
  type IntentionQuery,
  type IntentionSource,
  intentionsKind,
  isLocalSource,
} from '../../../store/intentions.ts'
import type { StoreView } from '../../../store/view.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import type { FilterSchema } from '../../json/filter-selector.ts'
import { jsonPieces, listResponse, piecesResponse } from '../../json/list-response.ts'
import type { Permission } from '../../permissions.ts'
import { expectConnected } from '../../request.ts'
import { type HttpResponse, json, text } from '../../response.ts'
import { readStore } from '../../store-reads.ts'
import { timeShape } from '../acl/acl-shapes.ts'
import { readEntries, warnOfNoEffect } from './config-entries.ts'
import { entryFields } from './config-entry-fields.ts'
import { entryDefinition, expectDefault, expectStorable, isAction, nameError } from './config-entry-rules.ts'

const writes = { permission: 'rows', datacenter: 'checked' } as const

/** A missing destination is left to the endpoint. */
function onDestination(resource: 'service' | 'intention', access: 'read' | 'write'): Permission {
  return ({ query }) => {
    const name = query.get('destination')
    return name ? { resource, access, name: name.replace(defaultNamespace, '') } : 'rows'
  }
}

export const intentionEndpoints: Endpoints = {
  'GET /v1/connect/intentions': {
    summary: 'Lists intentions, highest precedence first. Supports `?filter`.',
    permission: 'rows',
    answer: list,
  },
  'POST /v1/connect/intentions': { summary: 'Creates an intention that has an ID.', ...writes, answer: create },
  'GET /v1/connect/intentions/match': {
    summary: 'Lists the intentions that match each `?name=`, with `?by=source` or `?by=destination`.',
    permission: 'rows',
    answer: match,
  },
  'GET /v1/connect/intentions/check': {
    summary: 'Returns whether a service mesh would allow `?source=` to connect to `?destination=`.',
    permission: onDestination('service', 'read'),
    answer: check,
  },
  'GET /v1/connect/intentions/exact': {
    summary: 'Returns the intention for `?source=` and `?destination=`.',
    permission: 'rows',
    answer: async (call) => one(call, { by: 'names', ...namesOf(call) }),
  },
  'PUT /v1/connect/intentions/exact': {
    summary: 'Creates or replaces the intention for `?source=` and `?destination=`.',
    ...writes,
    permission: onDestination('intention', 'write'),
    answer: setByNames,
  },
  'DELETE /v1/connect/intentions/exact': {
    summary: 'Deletes the intention for `?source=` and `?destination=`.',
    ...writes,
    permission: onDestination('intention', 'write'),
    answer: removeByNames,
  },
  'GET /v1/connect/intentions/:intention': {
    summary: 'Returns an intention by ID.',
    permission: 'rows',
    answer: async (call) => one(call, byId(call)),
  },
  'PUT /v1/connect/intentions/:intention': {
    summary: 'Replaces an intention by ID. The destination cannot be changed.',
    ...writes,
    answer: update,
  },
  'DELETE /v1/connect/intentions/:intention': { summary: 'Deletes an intention by ID.', ...writes, answer: remove },
}

const texts = 'ID Description SourceNS SourceName SourcePeer DestinationNS DestinationName SourceType Action'.split(' ')
const filterSchema: FilterSchema = {
  fields: { ...Object.fromEntries(texts.map((name) => [name, 'text'])), Meta: { map: 'text' }, Precedence: 'whole' },
}

async function list(call: EndpointCall): Promise<HttpResponse<IntentionShape[]>> {
  const { value, headers } = await readStore(call, {
    topics: [{ kind: 'configEntries' }],
    read: (view) => view.intentions({ by: 'nothing' }),
    filterSchema,
  })
  return listResponse(call, { rows: value, toJson: (each) => intentionShape(call, each), filterSchema }, headers)
}

async function one(call: EndpointCall, query: IntentionQuery): Promise<HttpResponse<IntentionShape>> {
  const { value, headers } = await readEntries(call, (view) => view.intentions(query))
  if (value[0] === undefined) return text(404, 'Intention not found', headers)
  return json(call, intentionShape(call, value[0]), headers)
}

/** Limits a response for several names, in which each name repeats the intentions of `*`. */
const matchesMax = 100_000

async function match(call: EndpointCall): Promise<HttpResponse<Record<string, IntentionShape[]>>> {
  const by = required(call, 'by')
  if (by !== 'source' && by !== 'destination') {
    throw new Refused("'by' parameter must be one of 'source' or 'destination'")
  }
  required(call, 'name')
  const names = [...new Set(call.query.getAll('name'))]
  const { value, headers } = await readEntries(call, (view) => {
    let count = 0
    const found = names.map((name) => {
      const intentions = view.intentions({ by, name: serviceIn(name) })
      count += intentions.value.length
      if (count <= matchesMax || names.length === 1) return intentions
      throw new BadRequest(`the ${names.length} names match more than ${matchesMax} intentions; ask for fewer names`)
    })
    return { index: found[0]!.index, value: found }
  })
  function* pieces(): Generator<string> {
    for (const [at, name] of names.entries()) {
      const open = `${at === 0 ? '{' : ','}${encode(name)}:[`
      yield* jsonPieces(open, value[at]!.value, (each) => encode(intentionShape(call, each)), ']')
    }
    yield '}'
  }
  return piecesResponse(call, pieces(), headers)
}

async function check(call: EndpointCall): Promise<HttpResponse<{ Allowed: boolean }>> {
  const { source: name, destination } = namesOf(call)
  const { value } = await readEntries(call, (view) => view.intentions({ by: 'destination', name: destination }))
  const found = value.find(({ source }) => isLocalSource(source, name) || isLocalSource(source, '*'))
  const { enabled, defaultPolicy } = call.api.acl
  const byDefault = call.settings.defaultIntentionPolicy ?? (enabled ? defaultPolicy : 'allow')
  call.once(warnOfNoEffect)
  // An intention with `Permissions` has no action, and allows no connection as a whole.
  return json(call, { Allowed: (found === undefined ? byDefault : found.source.Action) === 'allow' })
}

async function setByNames(call: EndpointCall): Promise<HttpResponse<boolean>> {
  const { source: Name, destination } = namesOf(call)
  const { Meta, SourcePeer, source } = await requested(call)
  if (Meta !== undefined) throw new Refused('Meta must not be specified')
  if (SourcePeer !== '') throw new Refused(peerRefusal)
  await changeSources(call, destination, (all) => [
    ...all.filter((each) => !isLocalSource(each, Name)),
    { ...source, Name },
  ])
  return json(call, true)
}

async function removeByNames(call: EndpointCall): Promise<HttpResponse<boolean>> {
  const { source, destination } = namesOf(call)
  await changeSources(call, destination, (all) => all.filter((each) => !isLocalSource(each, source)))
  return json(call, true)
}

async function create(call: EndpointCall): Promise<HttpResponse<{ ID: string }>> {
  const { source, destination } = await requestedWithId(call)
  const ID = call.services.random.uuid()
  const made = { ...source, LegacyID: ID, LegacyCreateTime: source.LegacyUpdateTime }
  await changeSources(call, destination, (all) => [...all, made])
  return json(call, { ID })
}

async function update(call: EndpointCall): Promise<HttpResponse<{ ID: string }>> {
  const { source, destination } = await requestedWithId(call)
  await changeById(call, 'modify', ({ LegacyCreateTime }, known) => {
    if (known === destination)
      return [{ ...source, LegacyID: call.name, ...(LegacyCreateTime && { LegacyCreateTime }) }]
    throw new Refused('Cannot modify Destination partition/namespace/name for an intention once it exists.')
  })
  return json(call, { ID: call.name })
}

async function remove(call: EndpointCall): Promise<HttpResponse<boolean>> {
  await changeById(call, 'delete', () => [])
  return json(call, true)
}

async function changeById(
  call: EndpointCall,
  verb: string,
  change: (source: IntentionSource, destination: string) => IntentionSource[],
): Promise<void> {
  const { view } = await call.api.read('default')
  const missing = new Refused(`Cannot ${verb} non-existent intention: '${call.name}'`)
  const destination = view.intentions(byId(call)).value[0]?.entry.name
  if (destination === undefined) throw missing
  await changeSources(call, destination, (all) => {
    if (!all.some(({ LegacyID }) => LegacyID === call.name)) throw missing
    return all.flatMap((each) => (each.LegacyID === call.name ? change(each, destination) : each))
  })
}

/** Writes with check-and-set, and retries after a conflict. The entry is deleted with its last source. */
async function changeSources(
  call: EndpointCall,
  name: string,
  change: (sources: IntentionSource[]) => IntentionSource[],
): Promise<void> {
  const { api, request } = call
  for (;;) {
    const known = entryToChange((await api.read('default')).view, name)
    const fields = known === undefined ? { Kind: intentionsKind, Name: name, Sources: [] } : JSON.parse(known.json)
    const Sources = change(fields.Sources)
    if (known === undefined && Sources.length === 0) return
    const cas = known?.modifyIndex ?? 0
    const entry = Sources.length === 0 ? undefined : entryDefinition(entryFields({ ...fields, Sources }))
    if (entry !== undefined) expectStorable(entry, known)
    const { value } = await api.write(
      entry === undefined
        ? { type: 'config.delete', kind: intentionsKind, name, cas }
        : { type: 'config.set', entry, cas },
    )
    if (value === true) return call.once(warnOfNoEffect)
    expectConnected(request.client)
  }
}

/** @throws PermissionDenied that asks for `write`, as `read` would not help */
function entryToChange(view: StoreView, name: string): ConfigEntry | undefined {
  try {
    return view.configEntry(intentionsKind, name).value
  } catch (error) {
    if (!(error instanceof PermissionDenied)) throw error
    throw new PermissionDenied(undefined, { resource: 'intention', access: 'write', name })
  }
}

const peerRefusal = 'SourcePeer field is not supported on this endpoint. Use config entries instead'

async function requested(call: EndpointCall) {
  const body = new JsonFields<keyof IntentionRequest | 'SourcePeer'>(parseJson(await readBody(call)), 'Intention')
  for (const field of ['SourceNS', 'DestinationNS'] as const) expectDefault(field, body.text(field))
  const [Action, Description, Permissions] = [body.text('Action'), body.text('Description'), body.list('Permissions')]
  const source: IntentionSource = {
    Name: body.text('SourceName'),
    ...(Action && { Action }),
    ...(Permissions.length > 0 && { Permissions }),
    Type: body.text('SourceType'),
    ...(Description && { Description }),
  }
  const meta = body.textMap('Meta') ?? {}
  const Meta = Object.keys(meta).length > 0 ? meta : undefined
  return { source, destination: body.text('DestinationName'), Meta, SourcePeer: body.text('SourcePeer') }
}

async function requestedWithId(call: EndpointCall) {
  const { source, destination, Meta, SourcePeer } = await requested(call)
  if (SourcePeer !== '') throw new Refused(peerRefusal)
  const errors = [
    nameError('SourceName', source.Name),
    nameError('DestinationName', destination),
    !isAction(source.Action) && "Action must be set to 'allow' or 'deny'",
    source.Permissions && 'Permissions must not be set when using the legacy APIs',
    source.Type && source.Type !== 'consul' && "SourceType must be set to 'consul'",
  ].flatMap((error) => (error ? `\t* ${error}\n` : []))
  if (errors.length > 0) {
    throw new Refused(`${errors.length} error${errors.length > 1 ? 's' : ''} occurred:\n${errors.join('')}\n`)
  }
  const LegacyUpdateTime = timeShape(call.services.clock.wall())
  return { source: { ...source, ...(Meta && { LegacyMeta: Meta }), LegacyUpdateTime }, destination }
}

function byId({ name: id }: EndpointCall): IntentionQuery {
  if (id.length === 36) return { by: 'id', id }
  throw new BadRequest('failed config entry lookup: index error: UUID must be 36 characters')
}

function required({ query }: EndpointCall, name: string): string {
  const value = query.get(name)
  if (!value) throw new Refused(`required query parameter '${name}' not set`)
  return value
}

function namesOf(call: EndpointCall): { source: string; destination: string } {
  return { source: serviceIn(required(call, 'source')), destination: serviceIn(required(call, 'destination')) }
}

/** Clients may put partition and namespace before a name. */
const defaultNamespace = /^(?:default\/){1,2}/
const serviceIn = (name: string) => name.replace(defaultNamespace, '')

function intentionShape({ api }: EndpointCall, { entry, source }: Intention): IntentionShape {
  const { LegacyID: ID, LegacyCreateTime: CreatedAt, LegacyUpdateTime: UpdatedAt } = source
  return {
    ...(ID && { CreatedAt, UpdatedAt, ID }),
    Description: source.Description || undefined,
    SourceNS: 'default',
    SourceName: source.Name,
    DestinationNS: 'default',
    DestinationName: entry.name,
    SourcePeer: source.Peer || undefined,
    SourceType: 'consul',
    Action: source.Action || undefined,
    Permissions: source.Permissions ?? undefined,
    Meta: source.LegacyMeta ?? undefined,
    Precedence: source.Precedence ?? 0,
    ...(ID && { Hash: Buffer.from(api.acl.digest(JSON.stringify(source)), 'hex').toString('base64') }),
    CreateIndex: entry.createIndex,
    ModifyIndex: entry.modifyIndex,
  }
}
