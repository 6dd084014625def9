/** Maintenance mode: a critical check that keeps traffic away from a node or service until it is removed. */

import { BadRequest, NotFound } from '../../../errors.ts'
import { typedTruth } from '../../../formats/typed-values.ts'
import type { CheckDefinition } from '../../../health/check-definition.ts'
import { nodeMaintenanceId, serviceMaintenancePrefix } from '../../../model.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { permissionsOnAgent, permissionsOnLocalService } from '../../permissions.ts'
import { empty, type HttpResponse } from '../../response.ts'
import { writeCause } from '../catalog/write-cause.ts'
import { localServices, ofLocalState, unknownIdMessage } from './local-services.ts'

export const maintenanceEndpoints: Endpoints = {
  'PUT /v1/agent/maintenance': {
    summary:
      'Turns maintenance mode for the node on (`?enable=true`) or off (`?enable=false`). `?reason=` records a reason.',
    permission: permissionsOnAgent('node', 'write'),
    datacenter: 'agent',
    answer: nodeMaintenance,
  },
  'PUT /v1/agent/service/maintenance/:service_id': {
    summary:
      'Turns maintenance mode for a service on (`?enable=true`) or off (`?enable=false`). `?reason=` records a reason.',
    permission: permissionsOnLocalService('write'),
    ...ofLocalState,
    takesId: true,
    answer: serviceMaintenance,
  },
}

function nodeMaintenance(call: EndpointCall): Promise<HttpResponse> {
  const { query } = call
  return setMaintenance(call, {
    ...maintenanceCheck('node', query),
    id: nodeMaintenanceId,
    name: 'Node Maintenance Mode',
  })
}

function serviceMaintenance(call: EndpointCall): Promise<HttpResponse> {
  const { api, name, query } = call
  if (name === '') throw new BadRequest('Missing service ID')
  enableParameter(query)
  if (!localServices(api).has(name)) throw new NotFound(unknownIdMessage('service', name))
  return setMaintenance(call, {
    ...maintenanceCheck('service', query),
    id: serviceMaintenancePrefix + name,
    name: 'Service Maintenance Mode',
    serviceId: name,
  })
}

/** Enabling twice keeps the first reason, as in Consul. */
async function setMaintenance(call: EndpointCall, check: CheckDefinition): Promise<HttpResponse> {
  const { api } = call
  const enable = enableParameter(call.query)
  const on = api.local.checks().some(({ result }) => result.id === check.id)
  if (enable && !on) await api.local.registerCheck(check)
  if (!enable && on) await api.local.deregisterCheck(check.id, writeCause(call))
  return empty()
}

function enableParameter(query: URLSearchParams): boolean {
  const value = query.get('enable')
  if (value === null || value === '') throw new BadRequest('Missing value for enable')
  const truth = typedTruth(value).value
  if (truth !== undefined) return truth
  throw new BadRequest(`Invalid value for enable: ${JSON.stringify(value)}`)
}

function maintenanceCheck(what: 'node' | 'service', query: URLSearchParams): CheckDefinition {
  return {
    id: '',
    name: '',
    notes:
      query.get('reason') ||
      `Maintenance mode is enabled for this ${what}, but no reason was provided. This is a default message.`,
    serviceId: '',
    initialStatus: 'critical',
    initialOutput: '',
    successesBeforePassing: 0,
    failuresBeforeCritical: 0,
    deregisterServiceAfter: 0,
    how: { type: 'maintenance' },
  }
}
