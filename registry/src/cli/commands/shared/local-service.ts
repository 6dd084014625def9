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
  if (ids.length === 0) return `no service of this agent has the id or the name "${idOrName}"`
  return `${ids.length} services are called "${idOrName}"; choose one by its id: ${ids.join(', ')}`
}
