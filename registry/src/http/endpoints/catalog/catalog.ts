/** `/v1/catalog/`: nodes and services of the cluster, and registration without an agent. */
import type { CatalogServiceShape, NodeShape } from '../../../api/shapes.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import { encode } from '../../../formats/encode-json.ts'
import type { Node, NodeDefinition, Service, ServiceDefinition } from '../../../model.ts'
import type { Command } from '../../../store/command.ts'
import { Store } from '../../../store/store.ts'
import { byBytes } from '../../../store/table.ts'
import type { CatalogReads, CatalogView, Location, TaggedName } from '../../../store/view.ts'
import { readBody } from '../../body.ts'
import { forwardRequest, isForwarded } from '../../datacenter-forwarding.ts'
import { always, type EndpointCall, type Endpoints } from '../../endpoint.ts'
import { checkLimitError, expectRoomForChecks, registeredInCatalog } from '../../json/check-limits.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { nodeSchema, serviceNodeSchema, serviceSchema } from '../../json/filter-selector.ts'
import { JsonCache } from '../../json/json-cache.ts'
import {
  cachedRowsMax,
  forEachSliced,
  jsonPieces,
  listResponse,
  piecesResponse,
  selectRows,
} from '../../json/list-response.ts'
import {
  isUnspecifiedAddress,
  metadataError,
  serviceAddresses,
  weightsError,
  weightsOf,
} from '../../json/registration.ts'
import { consulNode, nodeService, serviceNode } from '../../json/response-shapes.ts'
import { expectUsable, serviceAddress } from '../../json/service-fields.ts'
import { type HttpResponse, json, jsonText } from '../../response.ts'
import {
  effectiveConsistency,
  expectLocalDatacenter,
  nodeMetaFilter,
  parseReadOptions,
  readStore,
  type StoreRead,
  type StoreReadResult,
  versionOfRows,
} from '../../store-reads.ts'
import { catalogCheck } from './catalog-check.ts'
import { logDroppedFields } from './dropped-fields.ts'
import { nearSorter } from './near.ts'
import { writeCause } from './write-cause.ts'

/** The fields of the rows that read the catalog or health. */
export const readsCatalog = { permission: 'rows', failsWithIndex: true, refusesNamespace: true } as const
/** The fields of the rows that write the catalog. Their datacenter may be in the body. */
const writesCatalog = { permission: 'rows', datacenter: 'ignored', refusesNamespace: true } as const

export const catalogEndpoints: Endpoints = {
  'GET /v1/catalog/services': {
    summary: 'Lists all service names and their tags.',
    ...readsCatalog,
    cacheTopic: () => ({ kind: 'services' }),
    answer: services,
  },
  'GET /v1/catalog/service/:service': {
    summary: "Lists a service's instances, whether healthy or not. `?tag=` filters by tag.",
    ...readsCatalog,
    subject: 'service',
    hasWanAddresses: always,
    cacheTopic: (service) => ({ kind: 'locations', service }),
    takesId: true,
    answer: service,
  },
  'GET /v1/catalog/nodes': {
    summary: 'Lists all nodes.',
    permission: 'rows',
    failsWithIndex: true,
    hasWanAddresses: always,
    cacheTopic: () => ({ kind: 'nodes' }),
    answer: nodes,
  },
  'GET /v1/catalog/node/:node': {
    summary: 'Returns a node and its services, keyed by service ID.',
    ...readsCatalog,
    subject: 'node',
    hasWanAddresses: always,
    takesId: true,
    answer: (call) => node(call, 'map'),
  },
  'GET /v1/catalog/node-services/:node': {
    summary: 'Returns a node and a list of its services.',
    ...readsCatalog,
    subject: 'node',
    hasWanAddresses: always,
    takesId: true,
    answer: (call) => node(call, 'list'),
  },
  'GET /v1/catalog/datacenters': {
    summary: "Lists the known datacenters: the agent's datacenter first, then the others by round-trip time.",
    permission: 'open',
    datacenter: 'ignored',
    failsWithIndex: true,
    answer: async (call) => json(call, await call.api.datacenters.names()),
  },
  'PUT /v1/catalog/register': {
    summary: 'Registers a node, a service or checks directly in the catalog, without an agent.',
    ...writesCatalog,
    answer: register,
  },
  'PUT /v1/catalog/deregister': {
    summary:
      'Removes a node, a service or a check from the catalog. `service:write` is sufficient for a service and its checks.',
    ...writesCatalog,
    answer: deregister,
  },
}

/**
 * A read of the catalog or of health with its options parsed; only these answers carry X-Consul-Effective-Consistency.
 */
type CatalogRead = <T>(question: StoreRead<T>) => Promise<StoreReadResult<T>>

/** The catalog of any peered cluster: there is no peering here. */
const emptyStore = new Store()

/** Parses the options at once, so that a bad one is answered with 400 before anything is read. */
export function catalogRead(call: EndpointCall): CatalogRead {
  const read = parseReadOptions(call)
  return async (question) => {
    // `?peer=` of later Consuls selects the catalog of a peered cluster.
    const isOfPeer = call.query.size > 0 && Boolean(call.query.get('peer'))
    const meant = isOfPeer ? { ...question, read: () => question.read(emptyStore) } : question
    const found = await readStore(call, meant)
    found.headers['X-Consul-Effective-Consistency'] = effectiveConsistency(read)
    return found
  }
}

async function nodes(call: EndpointCall): Promise<HttpResponse<NodeShape[]>> {
  const read = catalogRead(call)
  const order = nearSorter<Node>(call.api, call.query, ({ name }) => name)
  const matches = nodeMetaFilter(call.query)
  const { value, headers } = await read({
    topics: [{ kind: 'nodes' }],
    read: (view) => view.nodes(),
    ...(matches && { version: (all: Node[]) => versionOfRows(all.filter(matches), (node) => node.modifyIndex) }),
    filterSchema: nodeSchema,
  })
  return listResponse(call, { rows: value, matches, order, toJson: consulNode, filterSchema: nodeSchema }, headers)
}

async function services(call: EndpointCall): Promise<HttpResponse> {
  const read = catalogRead(call)
  const wanted = nodeMetaFilter(call.query)
  const all = wanted === undefined && !call.query.get('filter')
  const { value: catalog, headers } = await read({
    topics: all ? [{ kind: 'services' }] : [{ kind: 'services' }, { kind: 'nodes' }],
    read: (view) => {
      const value = view.catalogSnapshot()
      const { index, leftOut } = value.taggedNames()
      return { index: all ? index : Math.max(index, value.nodes().index), value, ...(leftOut && { leftOut }) }
    },
    ...(wanted && {
      version: (now: CatalogView) => versionOfRows(now.nodes().value.filter(wanted), ({ name }) => now.nodeIndex(name)),
    }),
    filterSchema: serviceNodeSchema,
  })
  // As in Consul from 1.14 on, the filter selects instances in the shape of catalog/service; 1.8 has no filter here.
  const some = { rows: locationsOn(catalog, wanted), toJson: serviceNode, filterSchema: serviceNodeSchema }
  const named = all ? catalog.taggedNames().value : namesOf(await selectRows(call, some))
  const names: TaggedName[] = []
  await forEachSliced(call, named, (some) => names.push(...some))
  names.sort(([a], [b]) => byBytes(a, b))
  const say = ([name, tags]: TaggedName) => `${encode(name)}:${encode(tags)}`
  return piecesResponse(call, jsonPieces('{', names, say, '}'), headers)
}

/** Every instance on the nodes that are wanted. */
function* locationsOn(catalog: CatalogView, wanted: (node: Node) => boolean = () => true): Generator<Location> {
  for (const node of catalog.nodes().value) {
    if (!wanted(node)) continue
    for (const service of catalog.node(node.name).value?.services ?? []) yield { node, service }
  }
}

/**
 * The services of these instances, with the tags of those instances. Yields empty lists until all instances were read.
 */
function* namesOf(locations: Iterable<Location>): Generator<TaggedName[]> {
  const tags = new Map<string, Set<string>>()
  for (const { service } of locations) {
    const known = tags.getOrInsertComputed(service.name, () => new Set())
    for (const tag of service.tags) known.add(tag)
    yield []
  }
  for (const [name, all] of tags) yield [[name, [...all]]]
}

const locationTexts = () => new JsonCache(serviceNode)

async function service(call: EndpointCall): Promise<HttpResponse<CatalogServiceShape[]>> {
  const read = catalogRead(call)
  const { api, name, query } = call
  if (name === '') throw new BadRequest('Missing service name')
  noteFormerName(call)
  const tags = query.getAll('tag')
  const meta = nodeMetaFilter(query)
  const matches = meta && (({ node }: Location) => meta(node))
  const order = nearSorter<Location>(api, query, ({ node }) => node.name)
  const { value: rows, headers } = await read({
    topics: [{ kind: 'locations', service: name }],
    read: (view) => view.locations(name, tags),
    filterSchema: serviceNodeSchema,
  })
  if (order === undefined && matches === undefined && !query.get('filter') && rows.length <= cachedRowsMax) {
    const cached = call.once(locationTexts).encode(rows)
    if (cached !== undefined) return jsonText(call, cached, headers)
  }
  return listResponse(call, { rows, matches, order, toJson: serviceNode, filterSchema: serviceNodeSchema }, headers)
}

/** A node by name or by id. */
async function node(call: EndpointCall, form: 'map' | 'list'): Promise<HttpResponse> {
  const read = catalogRead(call)
  if (call.name === '') throw new BadRequest('Missing node name')
  const name = call.api.view.nodeById(call.name)?.name ?? call.name
  const { value, headers } = await read({
    // The node with this id may not be there yet.
    topics: [{ kind: 'node', node: name }, ...(uuidError(call.name.toLowerCase()) ? [] : [{ kind: 'nodes' as const }])],
    read: (view) => view.node(view.nodeById(call.name)?.name ?? call.name),
    filterSchema: serviceSchema,
  })
  const services = value?.services ?? []
  const rows = await selectRows(call, { rows: services, toJson: nodeService, filterSchema: serviceSchema })
  const is = encode(value === undefined ? null : consulNode(value.node))
  const say = (service: Service) => encode(nodeService(service))
  if (form === 'map') {
    if (value === undefined) return json(call, null, headers)
    const byId = [...rows].sort((one, other) => (one.id < other.id ? -1 : 1))
    const member = (each: Service) => `${encode(each.id)}:${say(each)}`
    return piecesResponse(call, jsonPieces(`{"Node":${is},"Services":{`, byId, member, '}}'), headers)
  }
  // As in Go, an absent list is null, and one that a filter emptied is `[]`.
  const none = services.length === 0 && (value === undefined || !call.query.get('filter'))
  const texts = none ? [`{"Node":${is},"Services":null}`] : jsonPieces(`{"Node":${is},"Services":[`, rows, say, ']}')
  return piecesResponse(call, texts, headers)
}

async function register(call: EndpointCall): Promise<HttpResponse> {
  const body = await readBody(call)
  const given = parseJson(body)
  const fields = new JsonFields(given, 'RegisterRequest')
  const service = catalogService(fields.object('Service', 'NodeService.Service'))
  const tooMany = checkLimitError(fields.list('Checks').length, service, fields.text('Node'))
  if (tooMany !== undefined) throw new BadRequest(tooMany)
  const command = registerCommand(fields, call.api.identity.datacenter)
  if (command.service !== undefined)
    expectUsable(fields.object('Service', 'NodeService.Service'), command.service, 'catalog')
  const datacenter = fields.text('Datacenter') || (call.query.get('dc') ?? '')
  if (isForwarded(call, datacenter)) {
    return forwardRequest(call, { datacenter, body })
  }
  expectLocalDatacenter(call, datacenter)
  validateRegistration(command)
  expectRoomForChecks(registeredInCatalog(call.api.view, command.node.name), [service], command.checks)
  try {
    const { value } = await call.api.write({ ...command, cause: writeCause(call) })
    logDroppedFields(call, given, 'node')
    return json(call, value)
  } catch (error) {
    throw unknownServiceError(error, command, call.api.view) ?? error
  }
}

/** Names the check whose service is missing, as Consul 1.14 does. The store's own words are replicated state, and stay. */
function unknownServiceError(
  error: unknown,
  { node, service, checks }: Register,
  view: CatalogReads,
): Refused | undefined {
  if (!(error instanceof Refused && error.message.includes('Missing service registration'))) return undefined
  const { value, leftOut } = view.node(node.name)
  const known = ['', service?.id, ...(value?.services.map(({ id }) => id) ?? [])]
  const [check, another] = checks.filter(({ serviceId }) => !known.includes(serviceId))
  // The service may exist, hidden from this token.
  if (check === undefined || (leftOut && another !== undefined)) return undefined
  return new Refused(`Unknown service ID '${check.serviceId}' for check ID '${check.id}'`)
}

type Register = Extract<Command, { type: 'catalog.register' }>

/** @param datacenter the datacenter of the node, whatever the registration names */
export function registerCommand(fields: JsonFields, datacenter: string): Register {
  const node: NodeDefinition = {
    id: fields.text('ID').toLowerCase(),
    name: fields.text('Node'),
    address: fields.text('Address'),
    datacenter,
    taggedAddresses: fields.textMap('TaggedAddresses'),
    meta: fields.textMap('NodeMeta'),
  }
  const service = fields.has('Service') ? catalogService(fields.object('Service', 'NodeService.Service')) : undefined
  // In Consul's order: of two checks with one id, the last one wins, which is `Check`.
  const checks = [
    ...fields.list('Checks').map((check) => new JsonFields(check, 'HealthCheck.Checks')),
    ...(fields.has('Check') ? [fields.object('Check', 'HealthCheck.Check')] : []),
  ]
  for (const check of checks) {
    const other = check.text('Node')
    if (other !== '' && other.toLowerCase() !== node.name.toLowerCase()) {
      throw new Refused(`check node ${JSON.stringify(other)} does not match node ${JSON.stringify(node.name)}`)
    }
  }
  const skipNodeUpdate = fields.boolean('SkipNodeUpdate')
  return {
    type: 'catalog.register',
    node,
    ...(service && { service }),
    checks: checks.map(catalogCheck),
    ...(skipNodeUpdate && { skipNodeUpdate }),
  }
}

/** A service as it is registered through the catalog. @throws BadRequest */
export function catalogService(fields: JsonFields): ServiceDefinition {
  const name = fields.text('Service')
  const weights = weightsOf(fields)
  return {
    id: fields.text('ID') || name,
    name,
    tags: fields.texts('Tags'),
    address: fields.text('Address'),
    ...serviceAddress(fields),
    taggedAddresses: serviceAddresses(fields),
    meta: fields.textMap('Meta'),
    // As in Consul, invalid weights are replaced with the default.
    weights: weightsError(weights) === undefined ? weights : { passing: 1, warning: 1 },
    enableTagOverride: fields.boolean('EnableTagOverride'),
  }
}

export const missingServiceName = 'Must provide service name (Service.Service) when service ID is provided'

/** Rejects the registrations that Consul rejects before it reads its state. */
function validateRegistration({ node, service, skipNodeUpdate }: Register): void {
  if (node.name === '') throw new Refused('Must provide node')
  const badId = nodeIdError(node.id)
  if (badId !== undefined) throw new Refused(badId)
  if (node.address === '' && skipNodeUpdate !== true) {
    throw new Refused('Must provide address if SkipNodeUpdate is not set')
  }
  if (service === undefined) return
  if (service.id !== '' && service.name === '') throw new Refused(missingServiceName)
  if (isUnspecifiedAddress(service.address)) throw new Refused('Invalid service address')
  const complaint = metadataError(service.meta)
  if (service.name === '' || complaint === undefined) return
  const whose = `for node ${node.name} and serviceID ${service.id}`
  throw new Refused(`failed inserting service: Invalid Service Meta ${whose}: ${complaint}`)
}

/** Why a node cannot have this id; '' is a node without an id. */
export function nodeIdError(id: string): string | undefined {
  const bad = uuidError(id)
  return bad && `Bad node ID: ${bad}`
}

/** Why this text, in lower case, is no UUID; '' is allowed. */
export function uuidError(id: string): string | undefined {
  if (id === '' || /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) return undefined
  return `uuid string is ${id.length === 36 ? 'badly formatted' : 'wrong length'}`
}

async function deregister(call: EndpointCall): Promise<HttpResponse> {
  const body = await readBody(call)
  const fields = new JsonFields(parseJson(body), 'DeregisterRequest')
  const node = fields.text('Node')
  const serviceId = fields.text('ServiceID')
  const checkId = fields.text('CheckID')
  const datacenter = fields.text('Datacenter') || (call.query.get('dc') ?? '')
  if (isForwarded(call, datacenter)) {
    return forwardRequest(call, { datacenter, body })
  }
  expectLocalDatacenter(call, datacenter)
  if (node === '') throw new Refused('Must provide node')
  await call.api.write({
    type: 'catalog.deregister',
    node,
    ...(serviceId !== '' && { serviceId }),
    ...(serviceId === '' && checkId !== '' && { checkId }),
    cause: writeCause(call),
  })
  return json(call, true)
}

/** Notes the request if it names a service by a former name. */
export function noteFormerName({ api, name, request }: EndpointCall): void {
  if (!api.names.isFormer(name)) return
  const program = request.headers['user-agent']?.split(' ')[0]
  api.names.noteQuery(name, `${request.client.address ?? 'a client'} via HTTP${program ? ` (${program})` : ''}`)
}
