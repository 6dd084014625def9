/** A project as pages show it: the shape that the API returns, with the project's problems and a flat list of its containers. */

import type { ProjectShape } from '../../../api/project-shapes.ts'
import type { Problem } from '../../../diagnosis/problems/problem.ts'
import { problemsOf, projectShape } from '../../../diagnosis/projects/project-shapes.ts'
import type { ProjectState } from '../../../diagnosis/projects/project-state.ts'
import { mapSteps, type Steps } from '../../../lib/steps.ts'
import { deploymentTopics } from '../../../store/deployments.ts'
import type { Topic } from '../../../store/view.ts'
import { type ContainerRow, containerRows } from './container-rows.ts'

export interface ProjectView {
  shape: ProjectShape
  containers: ContainerRow[]
  problems: Problem[]
}

/** The topics from which projects and their problems are computed. Only polling notices a host that gossip has lost. */
export const projectTopics: readonly Topic[] = [
  { kind: 'containerReports' },
  { kind: 'nodes' },
  { kind: 'services' },
  { kind: 'checks' },
  { kind: 'notices' },
  ...deploymentTopics,
]

/** @param problems all problems of the cluster, the worst first */
export function projectViewSteps(
  projects: readonly ProjectState[],
  problems: readonly Problem[],
): Steps<ProjectView[]> {
  return mapSteps(projects, (project) => {
    const own = problemsOf(project, problems)
    const shape = projectShape(project, own)
    return { shape, containers: containerRows(project, shape), problems: own }
  })
}
