/** `/v1/health/`: instances with the checks that decide whether they are healthy, and checks alone. */

import type { CheckShape, ServiceEntryShape } from '../../../api/shapes.ts'
import { BadRequest } from '../../../errors.ts'
import { typedTruth } from '../../../formats/typed-values.ts'
import type { Check, Instance } from '../../../model.ts'
import { caseFolded } from '../../../store/table.ts'
import type { Indexed, StoreView, Topic } from '../../../store/view.ts'
import { always, type EndpointCall, type Endpoints } from '../../endpoint.ts'
import { checkSchema, checkServiceNodeSchema } from '../../json/filter-selector.ts'
import { JsonCache } from '../../json/json-cache.ts'
import { cachedRowsMax, type ListSource, listResponse } from '../../json/list-response.ts'
import { checkServiceNode, consulCheck } from '../../json/response-shapes.ts'
import { type HttpResponse, jsonText } from '../../response.ts'
import { nodeMetaFilter } from '../../store-reads.ts'
import { catalogRead, noteFormerName, readsCatalog } from './catalog.ts'
import { nearSorter } from './near.ts'

export const healthEndpoints: Endpoints = {
  'GET /v1/health/service/:service': {
    summary:
      "Lists a service's instances with their checks. `?passing` returns only healthy instances. `?tag=` filters by tag.",
    ...readsCatalog,
    subject: 'service',
    hasWanAddresses: always,
    cacheTopic: (service) => ({ kind: 'service', service }),
    takesId: true,
    answer: service,
  },
  'GET /v1/health/checks/:service': {
    summary: "Lists a service's checks.",
    ...readsCatalog,
    subject: 'service',
    takesId: true,
    answer: (call) =>
      checks(call, 'service name', { kind: 'service', service: call.name }, (view) => view.serviceChecks(call.name)),
  },
  'GET /v1/health/node/:node': {
    summary: 'Lists the checks of a node and its services.',
    ...readsCatalog,
    subject: 'node',
    takesId: true,
    answer: (call) =>
      checks(call, 'node name', { kind: 'node', node: call.name }, (view) => view.nodeChecks(call.name)),
  },
  'GET /v1/health/state/:state': {
    summary: 'Lists the checks in a state: `passing`, `warning`, `critical` or `any`.',
    ...readsCatalog,
    answer: (call) =>
      checks(call, 'check state', { kind: 'checks', state: call.name }, (view) =>
        view.catalogSnapshot().eachCheckInState(call.name),
      ),
  },
}

/** JSON of instances, cached for as long as the store returns the same ones. */
const instanceTexts = () => ({
  all: new JsonCache(checkServiceNode),
  passing: new JsonCache(checkServiceNode, isPassing),
})

async function service(call: EndpointCall): Promise<HttpResponse<ServiceEntryShape[]>> {
  const read = catalogRead(call)
  const { api, query } = call
  const order = nearSorter<Instance>(api, query, ({ node }) => node.name)
  const name = required(call, 'Missing service name')
  noteFormerName(call)
  const tags = query.getAll('tag')
  const datacenter = query.get('dc') ?? ''
  // As in Consul, an unknown datacenter is reported before an invalid value of `?passing`.
  const passing = (datacenter === '' || datacenter === api.identity.datacenter) && passingOnly(query)
  const meta = nodeMetaFilter(query)
  const { value: rows, headers } = await read({
    topics: [{ kind: 'service', service: name }],
    read: (view) => view.instances(name, tags),
    filterSchema: checkServiceNodeSchema,
  })
  if (order === undefined && meta === undefined && !query.get('filter') && rows.length <= cachedRowsMax) {
    const cached = call.once(instanceTexts)[passing ? 'passing' : 'all'].encode(rows)
    if (cached !== undefined) return jsonText(call, cached, headers)
  }
  const matches =
    passing || meta ? (each: Instance) => (!passing || isPassing(each)) && (!meta || meta(each.node)) : undefined
  return listResponse(
    call,
    { rows, matches, order, toJson: checkServiceNode, filterSchema: checkServiceNodeSchema },
    headers,
  )
}

async function checks(
  call: EndpointCall,
  subject: string,
  topic: Topic,
  look: (view: StoreView) => Indexed<Iterable<Check>>,
): Promise<HttpResponse<CheckShape[]>> {
  const read = catalogRead(call)
  required(call, `Missing ${subject}`)
  const meta = nodeMetaFilter(call.query)
  const order = nearSorter<Check>(call.api, call.query, ({ node }) => node)
  const { value, headers } = await read({
    topics: meta === undefined ? [topic] : [topic, { kind: 'nodes' }],
    filterSchema: checkSchema,
    read: (view): Indexed<Pick<ListSource<Check>, 'rows' | 'matches'>> => {
      const { index, value: rows } = look(view)
      if (meta === undefined) return { index, value: { rows } }
      const all = view.nodes()
      const nodes = new Set(all.value.flatMap((node) => (meta(node) ? caseFolded(node.name) : [])))
      const matches = ({ node }: Check) => nodes.has(caseFolded(node))
      return { index: Math.max(index, all.index), value: { rows, matches } }
    },
  })
  return listResponse(call, { ...value, order, toJson: consulCheck, filterSchema: checkSchema }, headers)
}

/** Every check of the instance and of its node passes; a warning is not passing. */
function isPassing(instance: Instance): boolean {
  return instance.checks.every(({ status }) => status === 'passing')
}

/** `?passing`, alone or with a boolean value. */
export function passingOnly(query: URLSearchParams): boolean {
  const value = query.get('passing')
  if (value === null) return false
  const truth = value === '' || typedTruth(value).value
  if (truth === undefined) throw new BadRequest('Invalid value for ?passing')
  return truth
}

function required({ name }: EndpointCall, missing: string): string {
  if (name === '') throw new BadRequest(missing)
  return name
}
