/**
 * `/v1/rollcall/status`, `instances` and `what-if`: problems, hosts and services, as `diagnosis/` finds them. They never
 * wait for a leader. That room is loaded at the first request: an agent that nobody asks does not need it in memory.
 */

import type { ClusterStatusShape, ServiceInstancesShape } from '../../../api/shapes.ts'
import type { WhatIfShape } from '../../../api/what-if-shape.ts'
import { BadRequest } from '../../../errors.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { forEachSliced, inSlices } from '../../json/list-response.ts'
import { type HttpResponse, json } from '../../response.ts'
import { leftOutHeader } from '../../store-reads.ts'

export const clusterStatusEndpoints: Endpoints = {
  'GET /v1/rollcall/status': {
    summary: 'Returns the problems, hosts and services that the web UI shows.',
    permission: 'rows',
    isRedacted: true,
    datacenter: 'checked',
    answer: status,
  },
  'GET /v1/rollcall/instances': {
    summary: 'Returns the instances of a service (`?service=`) as the web UI shows them.',
    permission: 'rows',
    isRedacted: true,
    datacenter: 'checked',
    answer: instances,
  },
  'GET /v1/rollcall/what-if': {
    summary:
      'Predicts how losing hosts would affect services, writes and locks. Repeat `?host=` for each host (default: this host).',
    permission: 'rows',
    isRedacted: true,
    datacenter: 'checked',
    answer: whatIf,
  },
}

async function status(call: EndpointCall): Promise<HttpResponse<ClusterStatusShape | undefined>> {
  const { clock, facts = { clock } } = call.services
  const { clusterStatusSteps } = await import('../../../diagnosis/cluster-status.ts')
  let found: ClusterStatusShape | undefined
  await forEachSliced(call, clusterStatusSteps(call.api, facts), (step) => {
    found = step
  })
  return json(call, found, filteredHeader(found))
}

async function instances(call: EndpointCall): Promise<HttpResponse<ServiceInstancesShape>> {
  const service = call.query.get('service') ?? ''
  if (service === '') throw new BadRequest('Missing service name: expected ?service=NAME')
  const { serviceStatusSteps } = await import('../../../diagnosis/service-status.ts')
  const found = await inSlices(call, serviceStatusSteps(call.api, service, call.services.clock.wall()))
  return json(call, found, filteredHeader(found))
}

async function whatIf(call: EndpointCall): Promise<HttpResponse<WhatIfShape | undefined>> {
  const hosts = call.query.has('host') ? call.query.getAll('host') : [call.api.identity.name]
  const { whatIfSteps } = await import('../../../diagnosis/what-if.ts')
  const unresponsive = await call.api.unresponsiveMembers()
  let found: WhatIfShape | undefined
  await forEachSliced(call, whatIfSteps(call.api, hosts, call.services.clock.wall(), unresponsive), (step) => {
    found = step
  })
  return json(call, found, filteredHeader(found))
}

function filteredHeader(found: { ResultsFilteredByACLs: boolean } | undefined): Record<string, string> {
  return leftOutHeader(found?.ResultsFilteredByACLs ? { leftOut: true } : {})
}
