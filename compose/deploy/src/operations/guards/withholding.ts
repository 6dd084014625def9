/** A rollback, a restore or a move must not be refused in an emergency. Its containers start without what `up` would refuse. */
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { markAsEdited } from 'rollcall-core/model/revision'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { withholdSites } from './site-conflicts.ts'
import { withholdPublicPorts } from './withheld-ports.ts'

/** Edits the request, and warns of each change. */
export async function withholdExposure(
  resources: Resources,
  deployment: LockedProject,
  host: Host,
  request: ContainerRequest,
): Promise<void> {
  const warnings = [
    ...(await withholdPublicPorts(resources, deployment.state, host, request)),
    ...(await withholdSites(deployment, host, request)),
  ]
  for (const warning of warnings) deployment.warn(warning)
  // The container differs from its Compose file, so the next `up` must recreate the container.
  if (warnings.length > 0) markAsEdited(request.Labels)
}
