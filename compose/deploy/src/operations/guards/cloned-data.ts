/** Keeps a clone isolated, and keeps a project that began as a clone away from the data of its source. */

import { isSystemPath } from 'rollcall-core/model/data-places'
import type { Volume } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { directoryOf, pathOnHost } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import { projectPathsOn } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { contains, type Mount, mountsOf } from 'rollcall-core/model/placement/project-data'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { boundPathOf, declaredVolume, isNetworkVolume, sharedIn } from 'rollcall-core/model/shared-data'
import { isolationObstacle } from '../../model/clones/clone-refusals.ts'
import { ownPathOf } from '../../model/clones/isolation.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { CreationPlan } from './creation-plan.ts'

/** Everything that leads to the data of a project. */
interface DataOfProject {
  volumes: Volume[]
  /** Of the hosts. */
  paths: string[]
}

export async function cloneObstacles(resources: Resources, state: ProjectState, plan: CreationPlan): Promise<string[]> {
  const { clone } = state.record
  if (clone?.isIsolated) return [isolationObstacle(state.name, clone)]
  return sourceMountObstacles(resources, state, plan)
}

/** For `down --volumes` with the file of another project. The project may be a clone that is deleted already, and has no record. */
export async function foreignVolumeObstacles(
  { records }: Resources,
  { name, record }: ProjectState,
  { volumes = {} }: ComposeProject,
): Promise<string[]> {
  const hasVolume = ({ services }: ProjectRecord, volume: string): boolean =>
    Object.values(services).some((each) => each.volumes.includes(volume))
  const foreign = Object.values(volumes).flatMap(({ name: volume = '', external }) =>
    external || hasVolume(record, volume) ? [] : volume,
  )
  const projects = foreign.length > 0 ? [...(await records.projects())] : []
  return foreign.flatMap((volume) => {
    const [owner] = projects.find(([other, each]) => other !== name && hasVolume(each, volume)) ?? []
    return owner === undefined
      ? []
      : `the Compose file names the volume ${volume}, which has data of ${owner}. To remove only what belongs to ${name}, run the command outside of the project's directory, and without -f.`
  })
}

/** Why Compose may not delete a volume if its command is unknown. Compose deletes the volumes of its file, also for another project. */
export async function clonedVolumeObstacle(
  { records }: Resources,
  owner: string,
  volume: string,
): Promise<string | undefined> {
  const [name] = [...(await records.projects())].find(([, { clone }]) => clone?.source === owner) ?? []
  return (
    name &&
    `the volume ${volume} belongs to ${owner}, and the command may be meant for its clone ${name}. Run the command with "docker rollcall compose" instead.`
  )
}

/** @throws Refusal if the project is an isolated clone, to which Compose must add nothing */
export function refuseIsolatedClone({ name, record: { clone } }: ProjectState): void {
  if (clone?.isIsolated) throw new Refusal(isolationObstacle(name, clone))
}

async function sourceMountObstacles(
  resources: Resources,
  { name, record: { clone, services }, otherContainers }: ProjectState,
  { model: { project, directory }, hosts }: CreationPlan,
): Promise<string[]> {
  const source = clone && (await resources.records.projects()).get(clone.source)
  if (clone === undefined || source === undefined) return []
  const data = await dataOfProject(resources, clone.source, source)
  const own = Object.values(services)
  const mounts = mountsOf(project, directory)
  const devices = mounts.flatMap(
    (each) => (each.kind === 'volume' && boundPathOf(declaredVolume(project, each.name))) || [],
  )
  const obstacleOf = ({ kind, name: mounted, service }: Mount): string[] => {
    const fact = `${service} of ${name} would mount data of ${clone.source}: the ${kind} ${mounted}`
    if (kind === 'volume' && leadsToData(data, declaredVolume(project, mounted))) {
      // An external volume does not tell its key in the Compose file.
      const copy = own.flatMap(({ volumes }) => volumes).find((volume) => volume === `${name}_${mounted}`)
      const keys = copy ? `with only "name: ${copy}"` : 'without "name", "external" and "driver_opts"'
      return [`${fact}. To use the clone's copy, declare the volume ${keys}.`]
    }
    if (kind !== 'path' || devices.includes(mounted) || !overlapsData(data, mounted)) return []
    const path = ownPathOf(mounted)
    const hasCopy = own.some(({ paths }) => Object.keys(paths).some((key) => contains(key, `project:${path}`)))
    return [`${fact}. ${hasCopy ? `To use the clone's copy, mount ./${path} instead` : 'Remove the mount'}.`]
  }
  const sourceContainers = otherContainers.filter(({ value }) => source.containers.some(({ Id }) => Id === value.Id))
  const borrowed = Object.entries(project.services).flatMap(([service, { volumes_from = [] }]) =>
    volumes_from.flatMap((entry) => {
      const [, reference] = /^container:([^:]+)/.exec(entry) ?? []
      const isOfSource = sourceContainers.some(
        ({ value }) => value.Id === reference || value.Names.includes(`/${reference}`),
      )
      return isOfSource
        ? `${service} of ${name} would mount data of ${clone.source}: the volumes of ${reference}. Remove that entry of "volumes_from".`
        : []
    }),
  )
  const obstacles = union(mounts.flatMap(obstacleOf), borrowed)
  if (obstacles.length > 0) return obstacles
  // Only a host knows its symbolic links.
  await using recovery = new RecoveryHosts(resources)
  for (const host of resources.hosts.all.filter((each) => source.containers.some(({ host }) => host === each.name))) {
    const paths = mounts.flatMap(({ kind, name: path, service }) =>
      kind === 'path' && !isSystemPath(path) && hosts[service]?.includes(host.name) ? path : [],
    )
    for (const path of paths.length > 0 ? await recovery.call(host, 'pathsToData', clone.source, union(paths)) : [])
      obstacles.push(
        `${name} would mount data of ${clone.source}, to which ${path} leads on ${host.name}. Mount another path.`,
      )
  }
  return obstacles
}

export async function dataOfProject(
  { volumes }: Resources,
  name: string,
  record: ProjectRecord,
): Promise<DataOfProject> {
  const services = Object.values(record.services)
  const keys = union(...services.map(({ paths }) => Object.keys(paths)), sharedIn(record.dataModes))
  const namesOf = (kind: string): string[] =>
    keys.flatMap((key) => (key.startsWith(`${kind}:`) ? key.slice(kind.length + 1) : []))
  const own = await Promise.all(
    union(...services.map((each) => each.volumes), namesOf('volume')).map(async (Name) =>
      requestFor((await volumes.inspect(Name)) ?? { Name }),
    ),
  )
  const adopted = Object.entries(record.adoptedDirectories).flatMap(([host, adoptedDirectory]) =>
    projectPathsOn(record, host).map((path) => pathOnHost({ project: name, adoptedDirectory }, { path, isData: true })),
  )
  const bound = own.flatMap((volume) => boundPathOf(volume) ?? [])
  return { volumes: own, paths: union([directoryOf(name)], namesOf('path'), adopted, bound) }
}

/** A mount of a system path, such as `/`, is meant for the host. */
export function overlapsData({ volumes, paths }: DataOfProject, path: string): boolean {
  const isInVolume = volumes.some(({ Name }) => `${path}/`.includes(`/volumes/${Name}/`))
  return isInVolume || paths.some((each) => contains(each, path) || (contains(path, each) && !isSystemPath(path)))
}

/** Volumes with different names can lead to the same share or directory. */
function leadsToData(data: DataOfProject, volume: Volume): boolean {
  const device = boundPathOf(volume)
  if (device !== undefined && overlapsData(data, device)) return true
  const shareOf = ({ Driver, DriverOpts }: Volume): string => {
    const { device, o = '', ...others } = DriverOpts ?? {}
    const place = device ? [/\baddr=([^,]+)/.exec(o)?.[1], device.replace(/\/+$/, '')] : Object.entries(others).sort()
    return place.length > 0 ? JSON.stringify([Driver || 'local', place]) : ''
  }
  const share = isNetworkVolume(volume) ? shareOf(volume) : ''
  return data.volumes.some((each) => each.Name === volume.Name || (share !== '' && shareOf(each) === share))
}
