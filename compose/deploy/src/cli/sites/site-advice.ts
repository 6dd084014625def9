/**
 * Gathers the facts for the advice of `up` and `plan` about a project's sites. The only requests ask for the ports of images. A project
 * causes them only if Rollcall's Traefik runs, and `up` sends them only for a new project and for the new containers of a site.
 */
import { composeIdentity } from 'rollcall-core/model/labels'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { type ImagePorts, tcpPortsIn } from '../../model/sites/http-ports.ts'
import { isSite, traefikSwitchOf } from '../../model/sites/site-labels.ts'
import { siteOverrideAdvice } from '../../model/sites/site-override.ts'
import { sitePortWarnings } from '../../model/sites/site-port-warnings.ts'
import { clashWithTraefik } from '../../model/sites/traefik-ports.ts'
import { likelyWebService } from '../../model/sites/web-service.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { containersOf, type ProjectState } from '../../operations/projects/project-state.ts'
import { imagesOfService } from '../../resources/images/project-images.ts'
import type { ImageDetails } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LocalProject } from '../commands/local-project.ts'
import { overrideFileOf } from './override-file.ts'
import { proxiesAmong } from './running-entry.ts'

type ObservedProject = Pick<LockedProject, 'planner' | 'state'>

/** What the advice must know of a project before `up` changes the project. */
export interface FormerProject {
  containers: readonly HostContainer[]
  /** Whether no deployment of the present containers has succeeded. */
  isNew: boolean
}

export function formerProjectOf(state: ProjectState): FormerProject {
  const { containers, services } = state.record
  const isNew = containers.every(({ Labels }) => services[composeIdentity(Labels)?.service ?? '']?.hasChanged)
  return { containers: containersOf(state), isNew }
}

/** Call when Compose has created the containers. */
export async function adviseAfterUp(
  resources: Resources,
  observed: ObservedProject,
  local: LocalProject,
  former: FormerProject,
): Promise<void> {
  const formerIds = former.containers.map(({ container }) => container.Id)
  const changed = local.services.filter((name) =>
    containersOf(observed.state, name).some(({ container }) => !formerIds.includes(container.Id)),
  )
  for (const warning of await siteWarnings(resources, observed, { ...local, services: changed }))
    resources.log(`Warning: ${warning}`)
  const advice = former.isNew ? await missingSiteAdvice(resources, observed, local) : undefined
  if (advice !== undefined) resources.log(`\n${advice}`)
}

/** The override for the likely web service. Undefined if the project has a site, or wants no site. */
export async function missingSiteAdvice(
  resources: Resources,
  { planner, state }: ObservedProject,
  local: LocalProject,
): Promise<string | undefined> {
  const { project, services } = local
  // A container also has the labels of its image.
  const hasSite =
    Object.values(project.services).some(isSite) ||
    state.containers.some(({ container }) => traefikSwitchOf(container.Labels))
  if (hasSite || !runsTraefik(state)) return undefined
  const web = likelyWebService(project, services, await readImagePorts(resources, local, services))
  if (web === undefined || traefikSwitchOf(project.services[web.name]?.labels) === false) return undefined
  const { hosts, networks } = await planner.survey()
  const otherLabels = state.otherContainers.map(({ value }) => value.Labels)
  return siteOverrideAdvice({ project, hosts, networks, web, file: overrideFileOf(local), otherLabels })
}

/** The advice for a refused `up`, if Traefik's ports may be the cause. One override then removes the ports and adds the site. */
export async function refusedSiteAdvice(
  resources: Resources,
  observed: ObservedProject,
  local: LocalProject,
): Promise<string | undefined> {
  if (!runsTraefik(observed.state)) return undefined
  const facts = { ...(await observed.planner.survey()), project: local.project }
  const hasClash = local.services.some((name) => clashWithTraefik(facts, name))
  return hasClash ? missingSiteAdvice(resources, observed, local) : undefined
}

/** Leaves out a site whose image no host has yet. */
export async function siteWarnings(
  resources: Resources,
  { state }: ObservedProject,
  local: LocalProject,
): Promise<string[]> {
  if (!runsTraefik(state)) return []
  const { services } = local.project
  const sites = local.services.filter((name) => traefikSwitchOf(services[name]?.labels))
  return Object.entries(await readImagePorts(resources, local, sites)).flatMap(([name, ports]) =>
    sitePortWarnings(name, services[name] as ComposeService, ports),
  )
}

const runsTraefik = ({ otherContainers }: ProjectState): boolean => proxiesAmong(otherContainers).length > 0

/** The hosts may have different images of one name, of which the newest image counts. */
async function readImagePorts(
  { hosts }: Resources,
  { project }: LocalProject,
  services: readonly string[],
): Promise<ImagePorts> {
  const entries = services.map(async (name): Promise<[string, number[]][]> => {
    const [image] = imagesOfService(project, name)
    // Advice never fails a deployment.
    const copies = await hosts.collect<ImageDetails>(`/images/${image}/json`).catch(() => [])
    const [newest] = copies.map(({ value }) => value).sort((a, b) => `${b.Created}`.localeCompare(`${a.Created}`))
    return newest?.Config ? [[name, tcpPortsIn(Object.keys(newest.Config.ExposedPorts ?? {}))]] : []
  })
  return Object.fromEntries((await Promise.all(entries)).flat())
}
