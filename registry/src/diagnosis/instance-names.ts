/** Names of instances for people. */
import type { ServiceId } from '../model.ts'

/** The container's name if the registrator made the id: it is between host and port, `host1:web.0:8080`. */
export function instanceName(id: ServiceId): string {
  return /^[^:]+:([^:]+):\d+(:|$)/.exec(id)?.[1] ?? id
}
