import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'

/** Edits the request. @returns a warning for each port that was withheld */
export async function withholdPublicPorts(
  _resources: Resources,
  _state: ProjectState,
  _host: Host,
  _request: ContainerRequest,
): Promise<string[]> {
  return []
}
