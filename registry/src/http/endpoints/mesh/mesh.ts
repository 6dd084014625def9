/**
 * Endpoints of Consul's service mesh, as Consul answers them when there is none: no proxies, gateways or certificates.
 * Clients that look for a mesh learn here that it is disabled.
 */

import { BadRequest, Refused } from '../../../errors.ts'
import type { StoreView, Topic } from '../../../store/view.ts'
import { always, type EndpointCall, type EndpointHandler, type Endpoints } from '../../endpoint.ts'
import { checkServiceNodeSchema, type FilterSchema, serviceNodeSchema } from '../../json/filter-selector.ts'
import { listResponse } from '../../json/list-response.ts'
import { permissionsOnName } from '../../permissions.ts'
import { json } from '../../response.ts'
import { FailedRead } from '../../store-reads.ts'
import { catalogRead, readsCatalog } from '../catalog/catalog.ts'
import { passingOnly } from '../catalog/health.ts'

const disabled = 'Connect must be enabled in order to use this endpoint'

const missingService = 'Missing service name'
const missingGateway = 'Missing gateway name'
const readsInstances = { ...readsCatalog, hasWanAddresses: always } as const
const ofService = { permission: permissionsOnName('service', 'read'), refusesNamespace: true } as const

export const meshEndpoints: Endpoints = {
  'GET /v1/catalog/connect/:service': {
    summary: 'Returns an empty list of proxies.',
    ...readsInstances,
    answer: nothing(missingService, serviceNodeSchema, 'of the service'),
  },
  'GET /v1/catalog/gateway-services/:gateway': {
    summary: 'Returns an empty list of gateway services.',
    ...ofService,
    failsWithIndex: true,
    answer: nothing(missingGateway, undefined, 'none'),
  },
  'GET /v1/health/connect/:service': {
    summary: 'Returns an empty list of proxies.',
    ...readsInstances,
    answer: nothing(missingService, checkServiceNodeSchema, 'of the service'),
  },
  'GET /v1/health/ingress/:service': {
    summary: 'Returns an empty list of gateways.',
    ...readsInstances,
    answer: nothing(missingService, checkServiceNodeSchema, 'none'),
  },
  'GET /v1/internal/ui/gateway-services-nodes/:gateway': {
    summary: 'Returns an empty list of gateway services.',
    ...ofService,
    answer: nothing(missingGateway, undefined, 'none'),
  },
  'GET /v1/discovery-chain/:service': {
    summary: 'Returns an error, because there is no service mesh.',
    ...ofService,
    answer: chain,
  },
  'POST /v1/discovery-chain/:service': {
    summary: 'Returns an error, because there is no service mesh.',
    ...ofService,
    answer: chain,
  },
  'GET /v1/agent/connect/ca/roots': {
    summary: 'Returns an error, because there is no service mesh.',
    permission: 'open',
    datacenter: 'agent',
    answer: () => Promise.reject(new Refused(disabled)),
  },
  'GET /v1/connect/ca/roots': {
    summary: 'Returns an error, because there is no service mesh.',
    permission: 'open',
    answer: () => Promise.reject(new FailedRead('there are no roots', { cause: new Refused(disabled) })),
  },
  'GET /v1/connect/ca/configuration': {
    summary: 'Returns an error, because there is no service mesh.',
    permission: 'open',
    answer: () => Promise.reject(new Refused(disabled)),
  },
}

/**
 * A read that finds nothing. Its options are parsed and validated as everywhere.
 * @param filterSchema undefined: Consul ignores `?filter` there
 */
function nothing(
  missing: string,
  filterSchema: FilterSchema | undefined,
  index: 'of the service' | 'none',
): EndpointHandler {
  return async (call) => {
    const read = catalogRead(call)
    const { name, query } = call
    if (name === '') throw new BadRequest(missing)
    if (filterSchema === checkServiceNodeSchema) passingOnly(query)
    const topics: Topic[] = index === 'none' ? [] : [{ kind: 'service', service: name }]
    const value: never[] = []
    const found = (view: StoreView) => ({ index: index === 'none' ? 1 : view.instances(name, []).index, value })
    const { headers } = await read({ topics, read: found, ...(filterSchema !== undefined && { filterSchema }) })
    if (filterSchema === undefined) return json(call, value, headers)
    return listResponse(call, { rows: value, toJson: String, filterSchema }, headers)
  }
}

function chain({ name }: EndpointCall): never {
  if (name === '') throw new BadRequest('Missing chain name')
  throw new FailedRead('there are no chains', { cause: new Refused(disabled) })
}
