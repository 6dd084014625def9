/** The input of the guards, which refuse a command that would expose a service or give up its protection. */
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import type { ProjectModel } from '../projects/project-planner.ts'

/** The containers that a command is about to create. */
export interface CreationPlan {
  model: ProjectModel
  /** The hosts of each service that the command may change. */
  hosts: Record<string, string[]>
  /**
   * Set when a client creates one container, which is the only check for the context and for `docker run`. The request is the truth
   * about its service, because the model may lack the user's shell variables.
   */
  request?: ContainerRequest
}
