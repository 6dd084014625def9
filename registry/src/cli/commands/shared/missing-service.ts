/** Details for a service that was not found: its last event, and the command that explains why a container is not registered. */
import type { ServiceInstancesShape } from '../../../api/shapes.ts'
import { explainCommand } from '../../../diagnosis/dns-names.ts'

export function missingServiceLines({ LastEvent }: Pick<ServiceInstancesShape, 'LastEvent'>): string[] {
  return [
    ...(LastEvent ? [`Last event, ${LastEvent}`] : []),
    `If the container is running, run this on its host to see why it is not registered: ${explainCommand}`,
  ]
}
