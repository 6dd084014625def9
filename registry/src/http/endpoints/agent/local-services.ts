/** Services and checks registered at this agent, in the order and form that the endpoints need. */
import type { AgentApi, LocalCheck } from '../../../agent/agent-api.ts'
import type { ServiceDefinition, ServiceId } from '../../../model.ts'

/** The fields of the rows for these services and checks. */
export const ofLocalState = { datacenter: 'agent', refusesNamespace: true } as const

export function localServices(api: AgentApi): Map<ServiceId, ServiceDefinition> {
  return new Map(api.local.services().map(({ definition }) => [definition.id, definition]))
}

/** The services sorted by id, as Go prints maps. */
export function sortedServices(api: AgentApi): ServiceDefinition[] {
  return api.local
    .services()
    .map(({ definition }) => definition)
    .sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0))
}

export function sortedById(checks: readonly LocalCheck[]): LocalCheck[] {
  return checks.toSorted((a, b) => (a.result.id < b.result.id ? -1 : a.result.id > b.result.id ? 1 : 0))
}

/** The message for an unknown id, in the words of Consul 1.14. */
export function unknownIdMessage(kind: 'service' | 'check', id: string): string {
  return `Unknown ${kind} ID ${JSON.stringify(id)}. Ensure that the ${kind} ID is passed, not the ${kind} name.`
}
