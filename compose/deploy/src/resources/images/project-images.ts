/** The images of a Compose project, and what to tell the user about their versions. */

import { union } from 'rollcall-core/model/lists'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { Records } from '../../store/records.ts'
import { parseImageName } from './image-name.ts'
import { chooseVersion, type HostImage, type ImageFacts, type VersionChoice } from './version-choice.ts'
import { digestsOf, isSameVersion } from './versions.ts'

export interface PlannedProject {
  project: ComposeProject
  /** The hosts of each selected service. */
  hosts: Record<string, string[]>
}

/** The references of the service's image, its image volumes and the images of its hooks. */
export function imagesOfService({ name: project, services }: ComposeProject, service: string): string[] {
  const { image = `${project}-${service}`, volumes = [], pre_start = [] } = services[service] ?? {}
  const mounted = volumes.flatMap(({ type, source }) => (type === 'image' && source ? [source] : []))
  const hooks = pre_start.flatMap((hook) => (hook as { image?: string }).image ?? [])
  return [image, ...mounted, ...hooks].map((name) => parseImageName(name).reference)
}

const servicesWith = ({ project, hosts }: PlannedProject, name: string): string[] =>
  Object.keys(hosts).filter((service) => imagesOfService(project, service).includes(parseImageName(name).reference))

export const plannedHosts = (planned: PlannedProject, name: string): string[] =>
  union(...servicesWith(planned, name).map((service) => planned.hosts[service]))

export async function plannedVersion(
  records: Records,
  facts: ImageFacts,
  planned: PlannedProject,
): Promise<VersionChoice> {
  const hosts = plannedHosts(planned, facts.name)
  const choice = chooseVersion(facts, { project: planned.project.name, hosts })
  const isLeftover =
    facts.record.hosts.length === 0 &&
    choice.sources.some(({ value }) => digestsOf(value).length > 0) &&
    !choice.sources.some(({ host }) => hosts.includes(host.name))
  if (!isLeftover) return choice
  // The image has no recorded version. If the project has run and is down, another host's copy may be older than the project's data.
  const record = (await records.projects()).get(planned.project.name)
  const hasRun =
    record?.containers.length === 0 && servicesWith(planned, facts.name).some((each) => each in record.services)
  return hasRun ? { version: [], sources: [] } : choice
}

/** Undefined if the hosts agree. */
export function disagreementOf(
  { name, tagged, uses }: ImageFacts,
  { version, sources }: VersionChoice,
  project: string,
): string | undefined {
  const others = tagged.filter((image) => !sources.includes(image))
  if (others.length === 0) return undefined
  const describe = ({ host, value }: HostImage): string =>
    `${value.Id.replace(/.*:/, '').slice(0, 12)} on ${host.name}${value.Created ? ` (created ${value.Created.slice(0, 10)})` : ''}`
  const ignored = others.map(describe).join(' or ')
  const isChange = uses.some((use) => use.project === project && !isSameVersion(use.version, version))
  const cause = isChange
    ? "A pull, build, load or tag has changed the project's version. From now on"
    : 'Until the next pull, build or tag'
  return sources[0] === undefined
    ? `no reachable host has the project's version of ${name}, so Compose must pull or build the image. The project does not use ${ignored}.`
    : `the hosts have different versions of ${name}. ${cause}, the project uses ${describe(sources[0])}, and not ${ignored}.`
}
