/**
 * On one host, `./data` belongs to a directory. In the cluster, `./data` belongs to the project's name. Finds the cases in which the
 * difference makes data empty or shared. A certain case is a conflict, and a possible case is a warning. Pure.
 */

import { posix } from 'node:path'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels } from 'rollcall-core/model/labels'
import { listOf } from 'rollcall-core/model/lists'
import type { Placement } from 'rollcall-core/model/placement/placement-shapes'
import { contains, type Mount, mountsOf } from 'rollcall-core/model/placement/project-data'
import { describeData } from 'rollcall-core/model/placement/wording'
import type { ProjectRecord, ServiceRecord, VolumeRecord } from 'rollcall-core/model/project-record'
import type { ProjectModel } from './project-planner.ts'
import type { ProjectState } from './project-state.ts'

interface OwnershipInput extends ProjectModel {
  state: ProjectState
  placed: Placement['services']
  projects: ReadonlyMap<string, ProjectRecord>
  volumes: ReadonlyMap<string, VolumeRecord>
  /** The ID of the project directory. */
  checkout: string | undefined
  /** The keys of the data that a host has. */
  existingData: readonly string[]
  /** Whether the user's machine has a file or a directory with content at this path. */
  hasLocalData(path: string): boolean
}

/** A mount of a deployed service. */
interface Use extends Pick<ServiceRecord, 'directory' | 'checkout'> {
  project: string
  service: string
  kind: Mount['kind']
  name: string
  host: string
  /** The path on the host, or "the volume NAME". */
  place: string
}

interface Finding {
  message: string
  isCertain: boolean
}

const overlaps = (a: string, b: string): boolean => contains(a, b) || contains(b, a)
const whereIs = ({ place, host }: Use): string => `${place} on ${host}`

export function checkOwnership(input: OwnershipInput): Omit<Placement, 'services'> {
  const { project, directory, services, state, projects, volumes } = input
  const own = [...dataUses(state.name, state.record, volumes), ...copyUses(state)]
  const foreign = [...projects].flatMap(([name, record]) =>
    name === state.name || record.clone?.isIsolated ? [] : dataUses(name, record, volumes),
  )
  const result: Omit<Placement, 'services'> = { conflicts: [], warnings: [] }
  for (const mount of mountsOf(project, directory)) {
    const shared = sharedName(input, mount, own)
    // After any service has been deployed, the two projects would look like one project.
    if (shared?.isCertain) result.conflicts.push({ services: Object.keys(project.services), message: shared.message })
    if (shared?.isCertain || services?.includes(mount.service) === false) continue
    const finding = renamedProject(input, mount, foreign) ?? unseenData(input, mount, foreign) ?? shared
    if (finding?.isCertain) result.conflicts.push({ services: [mount.service], message: finding.message })
    else if (finding) result.warnings.push(finding.message)
  }
  return result
}

/** The mount starts afresh, while the same service has this data under another project name. */
function renamedProject(input: OwnershipInput, mount: Mount, foreign: readonly Use[]): Finding | undefined {
  const { project, directory, checkout, projects, existingData } = input
  if (mount.kind === 'path' || !mount.isWritable || existingData.includes(mount.key)) return undefined
  const alike = foreign.filter(
    ({ kind, name, project: other }) =>
      kind === mount.kind &&
      name === (kind === 'volume' ? mount.name.replace(`${project.name}_`, () => `${other}_`) : mount.name),
  )
  const [sameDirectory] = alike.flatMap((use): Use[] => {
    const former = projects.get(use.project)?.services[use.service]?.formerCheckouts?.find(({ id }) => id === checkout)
    if (former !== undefined) return [{ ...use, directory: former.directory }]
    return checkout !== undefined && use.checkout === checkout ? [use] : []
  })
  const mayBeRenamed = (use: Use): boolean => {
    const services =
      projects.get(use.project)?.containers.map(({ Labels }) => composeIdentity(Labels)?.service ?? '') ?? []
    return (
      services.length === 0 ||
      (services.every((name) => name in project.services) && !input.hasLocalData(use.directory ?? ''))
    )
  }
  const uses = sameDirectory
    ? [sameDirectory]
    : alike.filter((use) => use.service === mount.service && mayBeRenamed(use))
  const [use] = uses
  if (use === undefined) return undefined
  // On a host, the project directory itself can hold the data, which then follows a rename.
  const isInPlace =
    use.place === posix.resolve(use.directory ?? '/', use.name) && input.placed[mount.service]?.host === use.host
  if (isInPlace && input.hasLocalData(mount.source ?? '')) return undefined
  if (uses.some((other) => other.project !== use.project)) {
    const places = uses.map((each) => `${each.project} in ${whereIs(each)}`).join(', ')
    const message = `${mount.service} starts with new data in ${describeData(mount)}. Other projects have such data: ${places}. If this application is one of these projects, run "down", and set "name" in the Compose file to that project. Otherwise, ignore this warning.`
    return { message, isCertain: false }
  }
  // With plain Compose, a renamed project keeps its directories, but gets new volumes.
  const isCertain = use === sameDirectory && use.directory !== directory && mount.kind === 'project'
  const fact = `${use.service} of project ${use.project} has its data in ${whereIs(use)}`
  const advice = `add "name: ${use.project}" to the Compose file`
  const message = isCertain
    ? `${use.directory} is now ${directory}, so ${mount.service} would start without its data: ${fact}. To keep the data, ${advice}. To start without the data, run "docker rollcall compose -p ${use.project} down" and "docker rollcall forget ${use.project}".`
    : `${mount.service} starts with new data in ${describeData(mount)}, and ${fact}. If this is the same application under a new name, run "down", and ${advice}. Otherwise, ignore this warning.`
  return { message, isCertain }
}

/** The mount names data of another project, but leads elsewhere. */
function unseenData(input: OwnershipInput, mount: Mount, foreign: readonly Use[]): Finding | undefined {
  const { project, directory, state, placed } = input
  const { source, service, kind } = mount
  const isNew = !state.containers.some(({ container }) => composeIdentity(container.Labels)?.service === service)
  if (source === undefined || (kind === 'project' && (!isNew || input.existingData.includes(mount.key))))
    return undefined
  const namesOf = ({ place, name, directory: base }: Use): string[] => [
    place,
    ...(base ? [posix.resolve(base, name)] : []),
    // A teammate has the two projects next to each other in another directory.
    ...(base && kind === 'path' ? [posix.resolve(directory, '..', posix.basename(base), name)] : []),
  ]
  const uses = foreign.filter((use) => use.kind !== 'volume' && namesOf(use).some((path) => overlaps(path, source)))
  const isCopied = !mount.isWritable && (kind === 'project' || project.parentPaths?.includes(source))
  const isSeen = (use: Use): boolean => !isCopied && overlaps(use.place, source) && placed[service]?.host === use.host
  const [use] = uses
  if (use === undefined || placed[service] === undefined || uses.some(isSeen)) return undefined
  const isProjectData =
    use.kind === 'project' && use.name !== '.' && namesOf(use).some((path) => contains(path, source))
  return {
    message: `${service} mounts ${source}, but does not see there what project ${use.project} writes. That data is in ${whereIs(use)}. To share the data, mount that absolute path, and give ${service} the label rollcall.host=${use.host}.`,
    isCertain:
      isNew &&
      kind === 'path' &&
      isProjectData &&
      !input.hasLocalData(source) &&
      !input.existingData.includes(mount.key),
  }
}

/** The mount leads to what another directory has deployed under the same project name. */
function sharedName(input: OwnershipInput, mount: Mount, own: readonly Use[]): Finding | undefined {
  const { project, directory, checkout, state } = input
  const isFromHere = (origin: Pick<Use, 'directory' | 'checkout'>): boolean =>
    (origin.directory || directory) === directory || (checkout !== undefined && origin.checkout === checkout)
  const recorded = state.record.services[mount.service]
  if (mount.kind === 'path' || (recorded?.directory && isFromHere(recorded))) return undefined
  const uses = own.filter(
    (use) =>
      !isFromHere(use) &&
      use.kind === mount.kind &&
      overlaps(posix.resolve(directory, use.name), posix.resolve(directory, mount.name)),
  )
  const isUnrelated = Object.keys(project.services).every((name) => !state.record.services[name]?.directory)
  const use = uses.find(
    ({ service }) =>
      (recorded === undefined && !(service in project.services)) || (mount.isWritable && mount.kind === 'project'),
  )
  if (use === undefined) return undefined
  const fact = `${whereIs(use)}, which belongs to ${listOf(uses.map(({ service }) => service))} from ${use.directory}`
  const advice = `If that directory is another project than ${directory}, set another "name" in the Compose file.`
  // With plain Compose, two projects of one name also share their volumes.
  const isCertain = isUnrelated && mount.kind === 'project'
  const message = isCertain
    ? `${mount.service} would use ${fact}, because both projects are named ${project.name}. ${advice} If you have renamed the service, run "docker rollcall compose down --remove-orphans" and "docker rollcall forget ${project.name} ${use.service}", which keep the data.`
    : `${mount.service} uses the existing ${mount.isWritable ? 'data' : 'files'} in ${whereIs(use)}, last deployed from ${use.directory}. If that directory holds a different application, give each application its own project name.`
  return { message, isCertain }
}

function dataUses(project: string, record: ProjectRecord, volumes: OwnershipInput['volumes']): Use[] {
  return Object.entries(record.services).flatMap(([service, { directory, checkout, paths, volumes: names }]) => {
    const items = [
      ...Object.entries(paths),
      ...names.map((name) => [`volume:${name}`, Object.keys(volumes.get(name)?.hosts ?? {})] as const),
    ]
    return items.flatMap(([key, hosts]) =>
      hosts.map((host): Use => {
        const [kind, name] = key.split(/:(.*)/s) as [Use['kind'], string]
        const adoptedDirectory = record.adoptedDirectories[host]
        const place =
          kind === 'project'
            ? pathOnHost({ project, adoptedDirectory }, { path: name, isData: true })
            : kind === 'path'
              ? name
              : `the volume ${name}`
        return { project, service, directory, checkout, kind, name, host, place }
      }),
    )
  })
}

/** The read-only copies, which exist as long as their containers. */
function copyUses({ name: project, record, containers }: ProjectState): Use[] {
  return containers.flatMap(({ host, container: { Labels } }) => {
    const service = composeIdentity(Labels)?.service ?? ''
    const { directory, checkout } = record.services[service] ?? {}
    return mountsInLabels(Labels)
      .filter(({ isData }) => !isData)
      .map((mount): Use => {
        const place = pathOnHost({ project, adoptedDirectory: undefined }, mount)
        return { project, service, directory, checkout, kind: 'project', name: mount.path, host, place }
      })
  })
}
