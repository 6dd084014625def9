/** The containers of projects as a flat list, for tables and for the overview. */
import type { ProjectContainerShape, ProjectServiceShape, ProjectShape } from '../../../api/project-shapes.ts'
import { projectAddress } from '../../../diagnosis/links.ts'
import { conditionOf, conditionText } from '../../../diagnosis/projects/container-conditions.ts'
import { projectShape } from '../../../diagnosis/projects/project-shapes.ts'
import type { ProjectState } from '../../../diagnosis/projects/project-state.ts'

export interface ContainerRow {
  project: string
  service: ProjectServiceShape
  shape: ProjectContainerShape
  /** The state that the host last reported, in the words of `shape.Text`. */
  lastKnown: string
}

/** Sorted by service, host and name. */
export function containerRows(
  project: ProjectState,
  { Services }: ProjectShape = projectShape(project),
): ContainerRow[] {
  const reported = new Map(
    project.services
      .flatMap(({ containers, oneOffs }) => [...containers, ...oneOffs])
      .map((each) => [`${each.host}/${each.name}`, conditionText({ ...each, condition: conditionOf(each) })]),
  )
  return Services.flatMap((service) =>
    service.Containers.map((shape) => {
      const lastKnown = reported.get(`${shape.Host}/${shape.Name}`) ?? shape.Text
      return { project: project.name, service, shape, lastKnown }
    }),
  )
}

export const containerRowId = ({ shape }: ContainerRow): string => `container-${shape.Host}/${shape.Name}`

/** The container's row on the page of its project. */
export const containerAddress = (row: ContainerRow): string =>
  `${projectAddress(row.project)}#${encodeURIComponent(containerRowId(row))}`
