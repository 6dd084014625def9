/** Lines that follow "No service is called …": what became of it, and the command that says why a container is no service. */
import type { ServiceInstancesShape } from '../../../api/shapes.ts'
import { explainCommand } from '../../../diagnosis/dns-names.ts'

export function missingServiceLines({ LastEvent }: Pick<ServiceInstancesShape, 'LastEvent'>): string[] {
  return [
    ...(LastEvent ? [`Its last event, ${LastEvent}`] : []),
    `If its container runs, this says on that host why it is no service: ${explainCommand}`,
  ]
}
