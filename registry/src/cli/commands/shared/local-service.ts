/** Finds services of the agent by id or name. */
import type { AgentServiceShape } from '../../../api/shapes.ts'

/** The id itself if there is such a service, or else the ids of all instances with this name. */
export function localServiceIds(services: Readonly<Record<string, AgentServiceShape>>, idOrName: string): string[] {
  if (Object.hasOwn(services, idOrName)) return [idOrName]
  const named = Object.values(services).filter(({ Service }) => Service === idOrName)
  return named.map(({ ID }) => ID)
}

/** An error message where one id was expected. */
export function serviceError(idOrName: string, ids: readonly string[]): string {
  if (ids.length === 0) return `this agent has no service with the ID or name "${idOrName}"`
  return `${ids.length} services are named "${idOrName}"; specify one of these IDs: ${ids.join(', ')}`
}
