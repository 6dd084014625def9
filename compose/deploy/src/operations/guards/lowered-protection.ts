/** An absent setting never lowers protection, because a forgotten override file looks exactly like a deleted key. */
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { protectionLabelsIn } from 'rollcall-core/model/protection-labels'
import { absenceRefusal } from '../../model/protection/absence-refusal.ts'
import { absentSettings } from '../../model/protection/absent-settings.ts'
import { withContinuedBackups } from '../../model/protection/continued-backups.ts'
import { imagesOfService } from '../../resources/images/project-images.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import type { CreationPlan } from './creation-plan.ts'

export async function loweredProtectionObstacles(
  resources: Resources,
  state: ProjectState,
  plan: CreationPlan,
): Promise<string[]> {
  const services = Object.keys(plan.hosts)
  // An invalid value is refused with its own message, and a one-off container changes no setting.
  if (services.length === 0 || plan.model.isOneOff || settingsOf(plan.model.project).faults.length > 0) return []
  // The removal of services was judged before the first container.
  const removesOrphans = plan.model.removesOrphans && plan.request === undefined
  const model = { ...withContinuedBackups(plan.model, state.record), removesOrphans }
  const labelled = absentSettings(state.record, model, services).filter(({ place }) => place === 'label')
  const project = { ...model.project, services: { ...model.project.services } }
  for (const { service } of labelled)
    project.services[service] = await withImageLabels(resources, state, model, service)
  const absent = absentSettings(state.record, { ...model, project }, services)
  return absent.length > 0 ? [absenceRefusal(state.name, absent)] : []
}

/** A container also gets the labels of its image. The present image stands in for an image that Compose has yet to pull. */
async function withImageLabels(
  { images }: Resources,
  state: ProjectState,
  { project }: ProjectModel,
  name: string,
): Promise<ComposeService> {
  const service = project.services[name]
  const [wanted = ''] = imagesOfService(project, name)
  const present = containersOf(state, name)[0]?.container.Image
  const found = (await images.inspect(wanted)) ?? (present ? await images.inspect(present) : undefined)
  return { ...service, labels: { ...protectionLabelsIn(found?.value.Config?.Labels ?? {}), ...service?.labels } }
}
