/** What a container would mount on another host, and whether that host has the paths. */
import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import type { MountList } from 'rollcall-core/model/backups/mount-list'
import type { MountPoint } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { listOf, union } from 'rollcall-core/model/lists'
import { dataModesOn } from 'rollcall-core/model/project-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { identityOfSpecification } from 'rollcall-core/model/revision'
import { isSharedPath } from 'rollcall-core/model/shared-data'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'

export function mountsOn(
  { state }: LockedProject,
  host: Host,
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
  await requirePaths(
    resources,
    deployment,
    host,
    paths.filter((path) => !isSharedPath(modes, path)),
  )
  const data = specifications.flatMap(({ projectMounts }) => projectMounts).filter(({ isData }) => isData)
  if (data.length > 0) await deployment.adoptions.verify(host, undefined, data)
}

/** @throws Refusal if `lackedPaths` finds a path */
export async function requirePaths(...args: Parameters<typeof lackedPaths>): Promise<void> {
  const [, { state }, host] = args
  const lacked = await lackedPaths(...args)
  if (lacked.length > 0)
    throw new Refusal(
      `project ${state.name} mounts ${listOf(lacked)} from its host, which ${host.name} lacks. Copy the files to ${host.name}, and run the command again.`,
    )
}

/**
 * The paths that are missing on the host, or that are empty although they have content on a reachable host where the project mounts them.
 * @param origin the only host to compare with. A path that has no content there may be missing
 */
export async function lackedPaths(
  { files, hosts }: Resources,
  { state }: LockedProject,
  host: Host,
  paths: readonly string[],
  origin?: Host,
): Promise<string[]> {
  const facts = await files.examine(host, paths)
  const lacked = origin ? [] : paths.filter((_path, at) => !facts[at]?.exists)
  const empty = paths.filter((path, at) => !facts[at]?.hasData && !lacked.includes(path))
  for (const other of origin ? [origin] : hosts.all.filter((each) => each !== host && !hosts.failureOf(each))) {
    const mounts = state.containers.flatMap((each) => (each.host === other.name && each.container.Mounts) || [])
    const used = empty.filter((path) => origin || mounts.some(({ Source }) => Source === posix.resolve(path)))
    const present = await files.examine(other, used)
    lacked.push(...used.filter((_path, at) => present[at]?.hasData))
  }
  return union(lacked)
}
