/** Multi-host Compose projects, a row each. */
import type { ProjectShape, ProjectStatus } from '../../../api/project-shapes.ts'
import { shortened } from '../../../lib/counts.ts'
import type { TextStyle } from '../../colour.ts'
import { namedColumns, tones } from './service-table.ts'

export function projectTable(
  projects: readonly Omit<ProjectShape, 'Services' | 'Notes'>[],
  style: TextStyle,
): string[] {
  const rows = projects.map(({ Name, Status, Summary, Hosts }) => [
    Name,
    shortened(Hosts.map((host) => host.Name)),
    markedStatus(Status, Summary, style),
  ])
  return rows.length === 0 ? [] : namedColumns([['Project', 'Hosts', 'State'], ...rows])
}

export function markedStatus(status: ProjectStatus | '', text: string, { health, soft }: TextStyle): string {
  return status === '' ? soft(text) : health(status === 'unknown' ? 'warn' : tones[status], text)
}
