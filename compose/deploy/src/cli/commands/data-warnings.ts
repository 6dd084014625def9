/** What `up` and `status` say about data that was left behind or has no backup. Only `up` has the Compose file, so it records both. */
import type { Client } from 'registry/client'
import { messageOf } from 'rollcall-core/model/errors'
import { type HostContainer, serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import type { Deployment } from '../../operations/projects/deployment.ts'
import { formerDataOf, formerDataText, recordFormerData, unusedData } from '../../operations/projects/former-data.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { postponedModeWarnings } from '../../operations/projects/mode-warnings.ts'
import type { ProjectModel } from '../../operations/projects/project-planner.ts'
import { observeProject } from '../../operations/projects/project-state.ts'
import { sendersOf, uncoveredData, uncoveredDataText } from '../../operations/projects/uncovered-data.ts'
import type { Resources } from '../../resources/resources.ts'

type Project = Awaited<ReturnType<Client['operator']['projects']>>['value'][number]

export interface DataWarning {
  Project: string
  Service: string
  Kind: 'left-behind' | 'no-backup'
  Text: string
}

/** Call when the containers have been observed. Never fails. @param before the project's containers before `up` */
export async function warnOfFormerData(
  resources: Resources,
  deployment: LockedProject,
  model: ProjectModel,
  before: readonly HostContainer[],
): Promise<void> {
  try {
    for (const data of await recordFormerData(resources, deployment.state, model, before))
      deployment.warn(formerDataText(data))
  } catch (error) {
    deployment.warn(`cannot look for data that the services no longer mount: ${messageOf(error)}`)
  }
}

/** Call when Compose has deployed the services, and before `warnOfUncoveredData`. */
export function recordModes(deployment: Deployment, model: ProjectModel & { services: string[] }): void {
  const changes = deployment.modes.note(model, { services: model.services, phase: 'deployed' })
  for (const warning of postponedModeWarnings(changes)) deployment.warnEachTime(warning)
}

export function warnOfUncoveredData(deployment: LockedProject, model: ProjectModel): void {
  const { state } = deployment
  for (const record of Object.values(state.record.services)) delete record.uncoveredData
  for (const [service, entries] of uncoveredData(state, model)) {
    serviceRecordIn(state.record, service).uncoveredData = entries
    // The set-up of a backup names the mounts that the backup leaves out.
    if (!sendersOf(state, model).includes(service))
      for (const entry of entries) deployment.warnEachTime(uncoveredDataText(service, entry))
  }
}

/** Contacts the hosts only if data was left behind. @param only the name of one project */
export async function dataWarnings(
  resources: Resources,
  projects: readonly Project[],
  only?: string,
): Promise<DataWarning[]> {
  const warnings: DataWarning[] = []
  for (const [name, record] of await resources.records.projects()) {
    if (name !== (only ?? name)) continue
    const project = projects.find(({ Name }) => Name === name)
    if (project) warnings.push(...backupWarnings(project, record))
    const former = formerDataOf({ record })
    if (former.length === 0) continue
    for (const data of await unusedData(resources, await observeProject(resources, name, record), former))
      warnings.push({ Project: name, Service: data.service, Kind: 'left-behind', Text: formerDataText(data) })
  }
  return warnings
}

/** Leaves out what the overview says. The agents know nothing of a volume's driver, or of the data of jobs. */
function backupWarnings({ Name: Project, Services }: Project, record: ProjectRecord): DataWarning[] {
  return Object.entries(record.services).flatMap(([Service, { uncoveredData = [] }]) => {
    const { Backup } = Services.find(({ Name }) => Name === Service) ?? {}
    return uncoveredData
      .filter(({ reason }) => (reason === 'remote' ? !Backup?.Notices : !Backup))
      .map((entry): DataWarning => ({ Project, Service, Kind: 'no-backup', Text: uncoveredDataText(Service, entry) }))
  })
}
