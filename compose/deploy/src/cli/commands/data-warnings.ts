/** What the commands say about data that is left behind or has no backup. `status` lacks the Compose file, so the other commands record both. */
import type { Client } from 'registry/client'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { type HostContainer, serviceRecordIn } from 'rollcall-core/model/observed-record'
import { contains } from 'rollcall-core/model/placement/project-data'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { isKnownToDeclareVolume } from 'rollcall-core/model/unmounted-databases'
import type { Deployment } from '../../operations/projects/deployment.ts'
import { anonymousDatabases, detachmentText, recordDetachment } from '../../operations/projects/detached-databases.ts'
import { formerDataOf, formerDataText, recordFormerData, unusedData } from '../../operations/projects/former-data.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { postponedModeWarnings } from '../../operations/projects/mode-warnings.ts'
import type { ProjectModel } from '../../operations/projects/project-planner.ts'
import { observeProject, type ProjectState } from '../../operations/projects/project-state.ts'
import {
  sendersOf,
  uncoveredData,
  uncoveredDataText,
  unmountedDatabases,
} from '../../operations/projects/uncovered-data.ts'
import type { Resources } from '../../resources/resources.ts'
import { confirm } from '../confirmation.ts'
import { type ComposeArguments, isSet } from './compose-arguments.ts'
import type { LocalProject } from './local-project.ts'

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
    const isSender = sendersOf(state, model).includes(service)
    for (const entry of entries.filter(({ reason }) => reason === 'no-mount' || !isSender))
      deployment.warnEachTime(uncoveredDataText(service, entry))
  }
}

/** For `plan`, which has no containers that would show the volumes of the images. */
export async function unmountedDatabaseWarnings(
  { images }: Resources,
  state: ProjectState,
  model: LocalProject,
): Promise<string[]> {
  const warnings: string[] = []
  for (const [service, path] of unmountedDatabases(state, model)) {
    if (!model.services.includes(service)) continue
    const definition = model.project.services[service] ?? {}
    const image = await images.inspect(definition.image ?? '')
    const hasVolume = image
      ? Object.keys(image.value.Config?.Volumes ?? {}).some((target) => contains(target, path))
      : isKnownToDeclareVolume(definition)
    if (!hasVolume) warnings.push(uncoveredDataText(service, { reason: 'no-mount', titles: [path] }))
  }
  return warnings
}

/**
 * Call before `down` or `rm`. Only `down` asks, because `rm` has its own question.
 * @param local undefined if the command has only the project's name
 * @throws Refusal unless the user agrees that the databases in anonymous volumes start empty
 */
export async function reviewRemoval(
  resources: Resources,
  { state }: LockedProject,
  local: LocalProject | undefined,
  parsed: ComposeArguments,
): Promise<void> {
  if (isSet(parsed, 'volumes') || isSet(parsed, 'v')) return
  const project = local?.project ?? { name: state.name, services: {} }
  const isSelected = (service: string): boolean =>
    local ? local.services.includes(service) : parsed.operands.length === 0 || parsed.operands.includes(service)
  const isRemovedOrphan = (service: string): boolean => local?.removesOrphans === true && !(service in project.services)
  const databases = await anonymousDatabases(
    resources,
    state,
    project,
    (name) => isSelected(name) || isRemovedOrphan(name),
  )
  // No later `up` starts an orphan.
  const needed = databases.filter(({ service, isDisposable }) => isSelected(service) && !isDisposable)
  if (parsed.command === 'down' && needed.length > 0) {
    const text = detachmentText(project.name, needed)
    if (!process.stdin.isTTY) throw new Refusal(text)
    resources.log(`Warning: ${text}`)
    await confirm('Remove the containers anyway?', false)
  }
  recordDetachment(state, databases)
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
      .filter(({ reason }) => reason === 'no-mount' || (reason === 'remote' ? !Backup?.Notices : !Backup))
      .map((entry): DataWarning => ({ Project, Service, Kind: 'no-backup', Text: uncoveredDataText(Service, entry) }))
  })
}
