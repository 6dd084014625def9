/** What a container would mount on another host, and whether that host has the paths. */
import { posix } from 'node:path'
import { isNeverData } from 'registry/data-paths'
import type { Host } from 'rollcall-core/engine/hosts'
import type { MountList } from 'rollcall-core/model/backups/mount-list'
import type { MountPoint } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { listOf, union } from 'rollcall-core/model/lists'
import { hostState } from 'rollcall-core/model/placement/drained-hosts'
import { dataModesOn } from 'rollcall-core/model/project-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { identityOfSpecification } from 'rollcall-core/model/revision'
import { isSharedPath } from 'rollcall-core/model/shared-data'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectState } from '../projects/project-state.ts'

export function mountsOn(
  { state }: Pick<LockedProject, 'state'>,
  host: Pick<Host, 'name'>,
  specification: ContainerSpecification,
  withReadOnlyData: boolean,
): MountList {
  const { number, directory } = identityOfSpecification(specification)
  const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[host.name] }
  const mounts = requestedMounts(specification.request).flatMap(({ type, source, target, read_only }): MountPoint[] => {
    const mount = specification.projectMounts.find(
      ({ path }) => type === 'bind' && posix.resolve(directory, path) === source,
    )
    if (mount?.isData === false) return []
    const RW = !read_only || (withReadOnlyData && (type === 'volume' || mount !== undefined))
    const origin =
      type === 'volume' ? { Name: source, Source: '' } : { Source: mount ? pathOnHost(place, mount) : source }
    return [{ Type: type, ...origin, Destination: posix.resolve(target), RW }]
  })
  return { number, mounts }
}

/** Docker would replace a missing path with an empty directory. `provideShares` checks the shared paths. */
export async function requireHostPaths(
  resources: Resources,
  deployment: LockedProject,
  host: Host,
  specifications: readonly ContainerSpecification[],
): Promise<void> {
  const mounts = specifications.flatMap((each) => mountsOn(deployment, host, each, true).mounts)
  const written = mounts.flatMap(({ RW, Source }) => (RW && Source ? Source : []))
  const paths = union(
    mounts.flatMap(({ RW, Source }) =>
      RW || written.some((each) => `${Source}/`.startsWith(`${each}/`)) ? [] : Source,
    ),
  )
  const modes = dataModesOn(deployment.state.name, deployment.state.record, host.name)
  const required = specifications
    .flatMap(({ request }) => requestedMounts(request))
    .flatMap(({ source, mustExist }) => (mustExist ? source : []))
  await requirePaths(
    resources,
    deployment,
    host,
    paths.filter((path) => !isSharedPath(modes, path)),
    { required },
  )
  const data = specifications.flatMap(({ projectMounts }) => projectMounts).filter(({ isData }) => isData)
  if (data.length > 0) await deployment.adoptions.verify(host, undefined, data)
}

/** @throws Refusal if `lackedPaths` finds a path */
export async function requirePaths(...args: Parameters<typeof lackedPaths>): Promise<void> {
  const [{ files, hosts }, { state }, host] = args
  const lacked = await lackedPaths(...args)
  if (lacked.length === 0) return
  const holders: string[] = []
  for (const other of hosts.all.filter((each) => each !== host && !hosts.failureOf(each)))
    if ((await files.examine(other, lacked)).some(({ hasData }) => hasData)) holders.push(other.name)
  const advice =
    holders.length > 0
      ? `Copy the files from ${holders[0]} to ${host.name}`
      : `Copy the files to ${host.name}, or create an empty directory if there were none`
  throw new Refusal(
    `project ${state.name} mounts ${listOf(lacked)} from its host, which ${host.name} lacks. ${advice}, and run the command again.`,
  )
}

interface PathComparison {
  /** The only host to compare with. A path that has no content there may be missing. */
  origin?: Host
  /** The paths that Docker would not create. */
  required?: readonly string[]
}

/**
 * The paths that have no content on the host, although they have content on a reachable host where the project mounts them. A missing path
 * also counts, unless the project is known to do without its content.
 */
export async function lackedPaths(
  { files, hosts }: Resources,
  { state }: LockedProject,
  host: Host,
  paths: readonly string[],
  { origin, required = [] }: PathComparison = {},
): Promise<string[]> {
  const facts = await files.examine(host, paths)
  const missing = origin ? [] : paths.filter((_path, at) => !facts[at]?.exists)
  const empty = paths.filter((_path, at) => !facts[at]?.hasData)
  const lacked: string[] = []
  // Some distributions lack files such as /etc/timezone.
  const dispensable = missing.filter((path) => path.startsWith('/etc/') && isNeverData(path))
  for (const other of origin ? [origin] : hosts.all.filter((each) => each !== host && !hosts.failureOf(each))) {
    const used = origin ? empty : empty.filter((path) => isUsedOn(state, other, path))
    const present = await files.examine(other, used)
    lacked.push(...used.filter((_path, at) => present[at]?.hasData))
    dispensable.push(...used.filter((_path, at) => present[at]?.exists))
  }
  // Sockets and devices never have content.
  const isNeeded = (path: string): boolean =>
    !dispensable.includes(path) || required.includes(path) || hostState.test(path) || path.startsWith('/dev/')
  return union(missing.filter(isNeeded), lacked)
}

/** After `down`, any path of a host on which the project ran counts. */
const isUsedOn = ({ containers, record }: ProjectState, { name }: Host, path: string): boolean =>
  record.containers.length === 0
    ? Object.values(record.services).some(({ replicas }) => Object.values(replicas).includes(name))
    : containers.some(
        ({ host, container }) =>
          host === name && container.Mounts?.some(({ Source }) => Source === posix.resolve(path)),
      )
