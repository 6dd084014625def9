/** `/v1/internal/ui/`: undocumented endpoints of Consul's web page, which other dashboards use too. */
import { BadRequest } from '../../../errors.ts'
import { encode } from '../../../formats/encode-json.ts'
import type { Check, Instance, Node, Service, ServiceName } from '../../../model.ts'
import { byBytes } from '../../../store/table.ts'
import type { CatalogReads, CatalogView, Indexed, Topic } from '../../../store/view.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { filterOf } from '../../json/filter.ts'
import { checkSchema, checkServiceNodeSchema, type FilterSchema, serviceSchema } from '../../json/filter-selector.ts'
import { forEachSliced, jsonPieces, listResponse, piecesResponse } from '../../json/list-response.ts'
import { checkServiceNode, consulCheck, consulNode, nodeService } from '../../json/response-shapes.ts'
import { ClientDisconnected } from '../../request.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { FailedRead, readStore } from '../../store-reads.ts'

const readsRows = { permission: 'rows', refusesNamespace: true } as const

export const uiEndpoints: Endpoints = {
  'GET /v1/internal/ui/services': {
    summary: 'Lists services with their check counts by status.',
    ...readsRows,
    answer: services,
  },
  'GET /v1/internal/ui/nodes': { summary: 'Lists nodes with their services and checks.', ...readsRows, answer: nodes },
  'GET /v1/internal/ui/node/:node': {
    summary: 'Returns a node with its services and checks.',
    ...readsRows,
    takesId: true,
    answer: node,
  },
}

async function nodes(call: EndpointCall): Promise<HttpResponse> {
  const filterSchema = nodeDetailsSchema
  const { value, headers } = await readCatalog(call, filterSchema)
  return listResponse(call, { rows: allNodeDetails(value), toJson: nodeDetails, filterSchema }, headers)
}

function readCatalog(call: EndpointCall, filterSchema: FilterSchema) {
  const topics: Topic[] = [{ kind: 'nodes' }, { kind: 'services' }, { kind: 'checks' }]
  return readStore(call, { topics, read: wholeCatalog, filterSchema })
}

/** The catalog as it is now, and the index of its last change. */
function wholeCatalog(view: CatalogReads): Indexed<CatalogView> {
  const value = view.catalogSnapshot()
  const { index } = value.eachCheckInState('any')
  return { index: Math.max(value.nodes().index, value.taggedNames().index, index), value }
}

function* allNodeDetails(catalog: CatalogView): Generator<NodeDetails> {
  for (const { name } of catalog.nodes().value) yield catalog.node(name).value as NodeDetails
}

interface NodeDetails {
  node: Node
  services: Service[]
  checks: Check[]
}

/**
 * Summaries of all services, by name. Names that differ only in case are listed separately, though they share their
 * instances.
 */
async function services(call: EndpointCall): Promise<HttpResponse> {
  const { value: catalog, headers } = await readCatalog(call, checkServiceNodeSchema)
  const known = call.once(summaryCache)
  const keep = filterOf(call, checkServiceNodeSchema)
  function* summarySteps(): Generator<Summary[]> {
    for (const instances of catalog.everyInstance()) {
      const kept: Instance[] = []
      for (const instance of keep === undefined ? [] : instances) {
        if (keep?.(checkServiceNode(instance))) kept.push(instance)
        yield []
      }
      // Usually one of thousands of services has changed: the others come from the cache.
      yield keep === undefined ? known(instances) : summaries(kept)
    }
  }
  const all: Summary[] = []
  try {
    await forEachSliced(call, summarySteps(), (found) => all.push(...found))
  } catch (error) {
    if (error instanceof ClientDisconnected) throw error
    throw new FailedRead('the filter failed', { cause: error })
  }
  all.sort((one, other) => byBytes(one.name, other.name))
  return piecesResponse(
    call,
    jsonPieces('[', all, ({ text }) => text, ']'),
    headers,
  )
}

interface Summary {
  name: ServiceName
  /** The JSON of the answer. */
  text: string
}

/** Caches summaries for as long as the store returns the same instances. */
function summaryCache(): (instances: readonly Instance[]) => Summary[] {
  const known = new WeakMap<readonly Instance[], Summary[]>()
  return (instances) => {
    if (!known.has(instances)) known.set(instances, summaries(instances))
    return known.get(instances) as Summary[]
  }
}

function summaries(instances: readonly Instance[]): Summary[] {
  const named = Map.groupBy(instances, ({ service }) => service.name)
  return [...named].map(([name, some]) => ({ name, text: encode(summary(name, some)) }))
}

async function node(call: EndpointCall): Promise<HttpResponse> {
  const { name } = call
  if (name === '') throw new BadRequest('Missing node name')
  const { value, headers } = await readStore(call, {
    topics: [{ kind: 'node', node: name }],
    read: (view) => view.node(name),
  })
  // As in Consul, without an index: clients cannot wait for a node to appear.
  return value === undefined ? empty(404) : json(call, nodeDetails(value), headers)
}

const nodeDetailsSchema: FilterSchema = {
  fields: {
    ID: 'text',
    Node: 'text',
    Address: 'text',
    TaggedAddresses: { map: 'text' },
    Meta: { map: 'text' },
    Services: { list: serviceSchema },
    Checks: { list: checkSchema },
  },
}

function nodeDetails({ node, services, checks }: NodeDetails) {
  const { ID, Node, Address, TaggedAddresses, Meta } = consulNode(node)
  return {
    ID,
    Node,
    Address,
    TaggedAddresses,
    Meta,
    Services: services.map((service) => ({ ...nodeService(service), Tags: orNull(service.tags) })),
    Checks: checks.map((check) => ({ ...consulCheck(check), ServiceTags: orNull(check.serviceTags) })),
  }
}

/** A node is listed once for each instance, and so are its checks. */
function summary(name: ServiceName, instances: readonly Instance[]) {
  const checks = instances.flatMap((instance) => instance.checks)
  const inState = (state: string) => checks.filter(({ status }) => status === state).length
  const sources = instances.flatMap(({ service }) => service.meta?.['external-source'] || [])
  return {
    Name: name,
    Tags: orNull([...new Set(instances.flatMap(({ service }) => service.tags))].sort()),
    Nodes: instances.map(({ node }) => node.name),
    InstanceCount: instances.length,
    ChecksPassing: inState('passing'),
    ChecksWarning: inState('warning'),
    ChecksCritical: inState('critical'),
    ExternalSources: orNull([...new Set(sources)]),
    GatewayConfig: {},
  }
}

/** Go's encoder writes a nil slice as null. */
function orNull<T>(list: readonly T[]): readonly T[] | null {
  return list.length === 0 ? null : list
}
