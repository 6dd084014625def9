/** What the commands for backups say about their projects and services. */
import { backupLabel } from 'rollcall-core/model/backups/backup-policy'
import type { DataSet } from 'rollcall-core/model/backups/recovery-plan'
import { PluginError } from 'rollcall-core/model/errors'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import type { Resources } from '../../../resources/resources.ts'

export const labelAdvice = `Add a label such as "${backupLabel}: 1h" to the service, and run "docker rollcall compose up -d".`

/** @throws PluginError 404 */
export async function requireProject({ records }: Resources, project: string): Promise<ProjectRecord> {
  const projects = await records.projects()
  const record = projects.get(project)
  if (record !== undefined) return record
  throw new PluginError(
    404,
    `there is no project ${JSON.stringify(project)}. Recorded projects: ${[...projects.keys()].join(', ') || 'none'}. To list the projects with backups, run "docker rollcall backup ls".`,
  )
}

export const titleOf = ({ service, dataHost }: Omit<DataSet, 'project'>): string =>
  dataHost ? `${service} on ${dataHost}` : service
