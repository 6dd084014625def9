/**
 * `/v1/rollcall/status` and `/v1/rollcall/instances`: what needs attention, hosts and services, in the words of the web page, which makes
 * them (`diagnosis/cluster-status.ts`, `diagnosis/service-status.ts`). They never wait for a leader.
 */
import type { AgentSurface } from '../agent/surface.ts'
import { BadRequest } from '../errors.ts'
import { type Endpoint, type EndpointCall, type HttpOptions, type HttpResponse, json, text } from './endpoint.ts'
import { forEachSliced } from './list-response.ts'
import { leftOutHeader, ofThisDatacenter } from './store-reads.ts'

export function clusterStatusEndpoints(surface: AgentSurface, options: HttpOptions): Endpoint[] {
  return [
    {
      path: '/v1/rollcall/status',
      permissions: 'rows',
      verbs: { GET: ofThisDatacenter(surface, (call) => clusterStatus(surface, options, call)) },
    },
    {
      path: '/v1/rollcall/instances',
      permissions: 'rows',
      verbs: { GET: ofThisDatacenter(surface, (call) => serviceStatus(surface, options, call)) },
    },
  ]
}

async function clusterStatus(surface: AgentSurface, options: HttpOptions, call: EndpointCall): Promise<HttpResponse> {
  if (options.clusterStatus === undefined) return notHere
  let status: unknown
  await forEachSliced(call, options, await options.clusterStatus(surface), (found) => {
    status = found
  })
  return json(call, status, filteredHeader(status))
}

async function serviceStatus(surface: AgentSurface, options: HttpOptions, call: EndpointCall): Promise<HttpResponse> {
  const service = call.query.get('service') ?? ''
  if (service === '') throw new BadRequest('Missing service name: expected ?service=NAME')
  if (options.serviceStatus === undefined) return notHere
  const status = await options.serviceStatus(surface, service)
  return json(call, status, filteredHeader(status))
}

/** Agents have it; what is put together for a test may not. */
const notHere = text(500, 'this agent does not describe its cluster')

function filteredHeader(status: unknown): Record<string, string> {
  const { ResultsFilteredByACLs } = status as { ResultsFilteredByACLs: boolean }
  return leftOutHeader(ResultsFilteredByACLs ? { leftOut: true } : {})
}
