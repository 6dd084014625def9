/** Keeps a project from taking the sites and the names of others. */
import { isReservedName } from 'registry/reserved-names'
import { type Host, inspect } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, Labels } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import { conflictRefusal, conflictSentences } from '../../model/claims/conflict-refusal.ts'
import {
  type ClaimConflict,
  type ContainerSettings,
  chosenNamesOf,
  claimsOfContainer,
  settingsOfService,
} from '../../model/claims/container-claims.ts'
import { hasTakenName, hidingLabels, ownCatalogNames, withheldLabels } from '../../model/claims/separated-labels.ts'
import type { ImageDetails } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import type { CreationPlan } from './creation-plan.ts'

export type ClaimingProject = Pick<LockedProject, 'state' | 'claims'>

/** @param imageLabels for the service of `plan.request`, once its image is known */
export async function siteConflictObstacles(
  resources: Resources,
  { state, claims }: ClaimingProject,
  plan: CreationPlan,
  imageLabels: Labels = {},
): Promise<string[]> {
  const projectLabels = Object.values(plan.model.project.services).map(({ labels = {} }) => labels)
  const services = claimingServices(plan).map(([service, settings]) => ({
    service,
    settings,
    wanted: claimsOfContainer({ ...settings, labels: { ...imageLabels, ...settings.labels } }, projectLabels),
  }))
  // Outside of projects, containers with one name in the catalog are one service.
  const wanted = services.flatMap((each) => each.wanted).filter(({ kind }) => state.name !== '' || kind !== 'catalog')
  const { conflicts: all, others } = await claims.request(wanted)
  const obstacles: string[] = []
  for (const { service, settings, wanted } of services) {
    const project = state.name || service
    for (const name of await newReservedNames(resources, state, service, settings))
      obstacles.push(
        `${service} asks for the service name ${JSON.stringify(name)}, which is Rollcall's own. Add a label such as SERVICE_NAME: ${project}-${name}.`,
      )
    const conflicts = all.filter(({ own }) => wanted.includes(own))
    if (conflicts.length > 0)
      obstacles.push(conflictRefusal({ project, service, settings, imageLabels, conflicts, others }))
  }
  return obstacles
}

/** The registrator gives a container with such a name another name, so a running service may keep its setting. */
async function newReservedNames(
  { hosts }: Resources,
  state: ProjectState,
  service: string,
  settings: ContainerSettings,
): Promise<string[]> {
  const names = chosenNamesOf(settings).filter(isReservedName)
  const [existing] = containersOf(state, service)
  const host = hosts.all.find(({ name }) => name === existing?.host)
  if (names.length === 0 || existing === undefined || host === undefined) return names
  const { Config } = await inspect({ host, id: existing.container.Id })
  const former = chosenNamesOf({ labels: existing.container.Labels, env: Config.Env ?? [] })
  return names.filter((name) => !former.includes(name))
}

/** Edits a request that has the labels of its image. @returns the warnings */
export async function withholdSites(
  { state, claims }: ClaimingProject,
  host: Host,
  request: ContainerRequest,
): Promise<string[]> {
  const env = request.Env ?? []
  const conflictsOf = async (labels: Labels): Promise<ClaimConflict[]> =>
    (await claims.request(claimsOfContainer({ labels, env }, claims.returningLabels))).conflicts
  const conflicts = await conflictsOf(request.Labels)
  if (conflicts.length === 0) return []
  const { service = '' } = composeIdentity(request.Labels) ?? {}
  const image = await host.engine.find<ImageDetails>(`/images/${request.Image}/json`)
  const named = { ...request.Labels, ...ownCatalogNames(state.name, { labels: request.Labels, env }, conflicts) }
  const labels = withheldLabels(named, conflicts, state.name)
  // No label can rename what the image or a variable defines, and a new name may be taken too.
  const isApart = !hasTakenName(image?.Config?.Labels ?? {}, conflicts) && (await conflictsOf(labels)).every(isHarmless)
  request.Labels = isApart ? labels : { ...named, ...hidingLabels({ labels: named, env }) }
  const outcome = isApart
    ? 'starts with names of its own, and takes no visitors from others'
    : 'starts without its sites'
  const advice = 'Run "docker rollcall plan" to see how to resolve the conflict.'
  return [[...conflictSentences(service, conflicts), `${service} ${outcome}.`, advice].join(' ')]
}

/** The other holder keeps the visitors that it has. A withheld router sends no request to the service that it names. */
const isHarmless = ({ own, overlap }: ClaimConflict): boolean =>
  overlap === 'outranked' || (own.kind === 'services' && own.definition === undefined)

/** The registrator ignores a one-off container, unless the container publishes a port. */
function claimingServices({ model, hosts, request }: CreationPlan): [service: string, ContainerSettings][] {
  const names = Object.keys(hosts)
  if (request === undefined) return names.map((name) => [name, settingsOfService(model.project.services[name] ?? {})])
  if (model.isOneOff && Object.keys(request.HostConfig.PortBindings ?? {}).length === 0) return []
  return names.map((name) => [name, { labels: request.Labels, env: request.Env ?? [] }])
}
