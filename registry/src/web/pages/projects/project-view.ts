/** A project as pages show it: the shape that the API returns, with the project's problems and a flat list of its containers. */
import { catalogSpelling } from '../../../api/container-reports.ts'
import type { ProjectShape, ProjectStatus } from '../../../api/project-shapes.ts'
import type { ClusterState } from '../../../diagnosis/cluster-state.ts'
import type { Phrase } from '../../../diagnosis/phrase.ts'
import type { Problem } from '../../../diagnosis/problems/problem.ts'
import { projectShape } from '../../../diagnosis/projects/project-shapes.ts'
import type { ProjectState } from '../../../diagnosis/projects/project-state.ts'
import type { Topic } from '../../../store/view.ts'
import { type ContainerRow, containerRows } from './container-rows.ts'

export interface ProjectView {
  shape: ProjectShape
  containers: ContainerRow[]
  problems: Problem[]
  /** '' if nothing runs and nothing is wrong. */
  status: ProjectStatus | ''
  summary: Phrase
}

/** The topics from which projects and their problems are computed. Only polling notices a host that gossip has lost. */
export const projectTopics: readonly Topic[] = [
  { kind: 'containerReports' },
  { kind: 'nodes' },
  { kind: 'services' },
  { kind: 'checks' },
  { kind: 'notices' },
]

/** @param problems all problems of the cluster, the worst first */
export function projectViews(
  { projects }: Pick<ClusterState, 'projects'>,
  problems: readonly Problem[],
): ProjectView[] {
  if (projects.length === 0) return []
  const single = problems.flatMap((each) => each.parts?.() ?? each)
  return projects.map((project) => projectView(project, single))
}

function projectView(project: ProjectState, all: readonly Problem[]): ProjectView {
  const shape = projectShape(project)
  const containers = containerRows(project, shape)
  const registered = new Set(project.services.map(({ qualifiedName }) => catalogSpelling(qualifiedName)))
  const unknownHosts = new Set(containers.flatMap(({ shape }) => (shape.Status === 'unknown' ? shape.Host : [])))
  const problems = all.filter(({ project: owner, service, host }) => {
    if (owner !== undefined) return owner === project.name
    return service === undefined ? host !== undefined && unknownHosts.has(host) : registered.has(service)
  })
  const view = { shape, containers, problems, status: shape.Status, summary: shape.Summary }
  if (shape.Status !== 'passing') return view
  // Failed lookups and failing health checks of the catalog do not show in the state of containers.
  const [first] = problems
  if (first !== undefined)
    return { ...view, status: first.tone === 'bad' ? 'critical' : 'warning', summary: first.title }
  return shape.Services.some(({ Ready }) => Ready > 0) ? view : { ...view, status: '' }
}
