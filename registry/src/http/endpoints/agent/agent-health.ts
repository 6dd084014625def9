/** `/v1/agent/health/service/`: the health of a local service as one word and a status code, for load balancers. */

import type { AgentApi, LocalCheck, SelfApi } from '../../../agent/agent-api.ts'
import { emptyCheckDefinition } from '../../../api/check-types.ts'
import { Refused } from '../../../errors.ts'
import { isMaintenance } from '../../../health/worst-status.ts'
import type { ServiceDefinition } from '../../../model.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { agentCheck, agentService } from '../../json/response-shapes.ts'
import { permissionsOnLocalService, permissionsOnName } from '../../permissions.ts'
import { type HttpResponse, json } from '../../response.ts'
import { ofLocalState, sortedById, sortedServices } from './local-services.ts'

type Aggregated = 'passing' | 'warning' | 'critical' | 'maintenance'

const statusCode: Readonly<Record<Aggregated, number>> = { passing: 200, warning: 429, critical: 503, maintenance: 503 }
const severity: readonly Aggregated[] = ['passing', 'warning', 'critical', 'maintenance']

export const agentHealthEndpoints: Endpoints = {
  'GET /v1/agent/health/service/name/:service': {
    summary:
      "Returns a local service's health as a status code: 200 passing, 429 warning, 503 critical, 404 unknown. `?format=text` returns the status as one word.",
    permission: permissionsOnName('service', 'read'),
    ...ofLocalState,
    takesId: true,
    answer: byName,
  },
  'GET /v1/agent/health/service/id/:service_id': {
    summary: "Returns a local instance's health by ID: 200 passing, 429 warning, 503 critical, 404 unknown.",
    permission: permissionsOnLocalService('read'),
    ...ofLocalState,
    takesId: true,
    answer: byId,
  },
}

function byName(call: EndpointCall): HttpResponse {
  if (call.name === '') throw new Refused('Missing service Name')
  const found = sortedServices(call.api)
    .filter(({ name }) => name === call.name)
    .map((service) => healthOf(call.api, service))
  if (found.length === 0) return answer(call, 404, `ServiceName ${call.name} Not Found`, [])
  const worst = found.map(({ AggregatedStatus }) => AggregatedStatus).reduce(moreSevere)
  return answer(call, statusCode[worst], worst, found)
}

function byId(call: EndpointCall): HttpResponse {
  if (call.name === '') throw new Refused('Missing serviceID')
  const service = sortedServices(call.api).find(({ id }) => id === call.name)
  if (service === undefined) {
    const nothing = { AggregatedStatus: 'critical', Service: null, Checks: null }
    return answer(call, 404, `ServiceId ${call.name} not found`, nothing)
  }
  const health = healthOf(call.api, service)
  return answer(call, statusCode[health.AggregatedStatus], health.AggregatedStatus, health)
}

function healthOf(api: AgentApi, service: ServiceDefinition) {
  const checks = sortedById(api.local.healthChecks(service.id))
  const own = checks.filter(({ result }) => result.serviceId !== '')
  const first = [...own, ...checks.filter(({ result }) => result.serviceId === '')]
  return {
    AggregatedStatus: checks.map(statusOf).reduce(moreSevere, 'passing'),
    Service: agentService(service, api.identity.datacenter),
    Checks: first.map((check) => shapedCheck(api, check, service)),
  }
}

/** On these paths Consul writes the definition with all its zero values, and leaves the type empty. */
function shapedCheck(api: SelfApi, check: LocalCheck, service: ServiceDefinition) {
  const ofService = check.result.serviceId === '' ? undefined : service
  const shaped = agentCheck(api.identity.name, check, ofService)
  return {
    ...shaped,
    ServiceTags: shaped.ServiceTags.length === 0 ? null : shaped.ServiceTags,
    Type: '',
    Definition: emptyCheckDefinition,
  }
}

function statusOf(check: LocalCheck): Aggregated {
  if (isMaintenance(check.result.id)) return 'maintenance'
  const { status } = check.result
  return status === 'passing' || status === 'warning' ? status : 'critical'
}

function moreSevere(a: Aggregated, b: Aggregated): Aggregated {
  return severity.indexOf(a) >= severity.indexOf(b) ? a : b
}

/** JSON, or one word when the client asks for text. */
function answer(call: EndpointCall, status: number, reason: string, body: unknown): HttpResponse {
  // Header values are limited to printable ASCII; names are not.
  const headers = { 'X-Consul-Reason': reason.replace(/[^\x20-\x7e]/g, '?') }
  const wantsText = call.query.get('format') === 'text' || (call.request.headers.accept ?? '').startsWith('text/plain')
  if (!wantsText) return json(call, body, headers, status)
  return { status, headers: { 'Content-Type': 'text/plain', ...headers }, body: reason }
}
