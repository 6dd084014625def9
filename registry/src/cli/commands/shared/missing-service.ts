/** Details for a service that was not found: its last event, and the command that explains why a container is not registered. */
import type { ServiceInstancesShape } from '../../../api/shapes.ts'
import { explainCommand } from '../../../diagnosis/dns-names.ts'

export function missingServiceLines({
  LastEvent,
  InProject,
}: Pick<ServiceInstancesShape, 'LastEvent' | 'InProject'>): string[] {
  if (InProject) {
    const { Project, Service } = InProject
    return [
      `${Service.Name} is a service of the multi-host project ${Project}, and is not registered in the catalog. To see its containers, run "registry projects ${Project}".`,
    ]
  }
  return [
    ...(LastEvent ? [`Last event, ${LastEvent}`] : []),
    `If the container is running, run this on its host to see why it is not registered: ${explainCommand}`,
  ]
}
