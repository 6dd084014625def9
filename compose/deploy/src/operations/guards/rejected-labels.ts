/** Refuses new labels with which Rollcall's Traefik would not serve a site. Sends no request. */
import { isTraefikImage, proxyContainer } from 'registry/entry-point'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { labelFaults, labelFaultText } from '../../model/sites/label-faults.ts'
import { roleOf } from '../../model/sites/service-roles.ts'
import { traefikSetupOf } from '../../model/sites/traefik-setup.ts'
import type { Resources } from '../../resources/resources.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import type { CreationPlan } from './creation-plan.ts'

export async function rejectedLabelObstacles(
  _resources: Resources,
  state: ProjectState,
  { model, hosts, request }: CreationPlan,
): Promise<string[]> {
  const others = state.otherContainers.map(({ value }) => value)
  const setup = traefikSetupOf(others.filter(isOwnProxy))
  const isOneOff = request !== undefined && composeIdentity(request.Labels)?.isOneOff
  if (setup === undefined || isOneOff || hasOtherTraefik(model.project, state)) return []
  const existing = containersOf(state).flatMap(({ container }) => labelFaults(container.Labels, setup))
  return Object.keys(hosts)
    .filter((service) => !hasUnknownLabels(state, service))
    .flatMap((service) =>
      labelFaults(request?.Labels ?? model.project.services[service]?.labels ?? {}, setup)
        .filter(({ key, reason }) => !existing.some((each) => each.key === key && each.reason === reason))
        .map((fault) => labelFaultText(service, fault)),
    )
}

const isOwnProxy = ({ Names }: ContainerSummary): boolean => Names.includes(`/${proxyContainer}`)

/** The record has no labels for Traefik, so the containers on an unreachable host may have any labels. */
const hasUnknownLabels = ({ record, unobservedHosts }: ProjectState, service: string): boolean =>
  record.containers.some(
    ({ host, Labels }) => unobservedHosts.includes(host) && composeIdentity(Labels)?.service === service,
  )

/** Whether the labels may be meant for the user's own Traefik, whose version and settings are unknown. */
function hasOtherTraefik(project: ComposeProject, { containers, otherContainers }: ProjectState): boolean {
  if (Object.entries(project.services).some(([name, service]) => roleOf(name, service) === 'traefik')) return true
  if (project.isFromContainers && containers.some(({ container }) => isTraefikImage(container.Image))) return true
  const networks = Object.values(project.networks ?? {}).map(({ name }) => name)
  return otherContainers.some(({ value }) => {
    if (!isTraefikImage(value.Image) || isOwnProxy(value) || value.State !== 'running') return false
    const readsOnlyDocker =
      /--providers\.docker/i.test(value.Command ?? '') && !/consulcatalog/i.test(value.Command ?? '')
    return (
      !readsOnlyDocker || Object.keys(value.NetworkSettings?.Networks ?? {}).some((name) => networks.includes(name))
    )
  })
}
