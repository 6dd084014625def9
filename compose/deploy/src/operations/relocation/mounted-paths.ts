/** What a container would mount on another host, and whether that host has the paths. */
import { posix } from 'node:path'
import type { Host } from '../../engine/hosts.ts'
import type { MountList } from '../../model/backups/mount-list.ts'
import type { MountPoint } from '../../model/docker-shapes.ts'
import { Refusal } from '../../model/errors.ts'
import { pathOnHost } from '../../model/host-paths.ts'
import { union } from '../../model/observed-record.ts'
import { listOf } from '../../model/placement/wording.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import type { ContainerSpecification } from '../../model/revision.ts'
import { identityOfSpecification } from '../../model/revision.ts'
import type { Resources } from '../../resources/resources.ts'
import type { Deployment } from '../projects/deployment.ts'

export function mountsOn(
  { state }: Deployment,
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

/** Docker would replace a missing path with an empty directory. */
export async function requireHostPaths(
  { files }: Resources,
  deployment: Deployment,
  host: Host,
  specifications: readonly ContainerSpecification[],
): Promise<void> {
  const { state, adoptions } = deployment
  const mounts = specifications.flatMap((each) => mountsOn(deployment, host, each, true).mounts)
  const written = mounts.flatMap(({ RW, Source }) => (RW && Source ? Source : []))
  const paths = union(
    mounts.flatMap(({ RW, Source }) =>
      RW || written.some((each) => `${Source}/`.startsWith(`${each}/`)) ? [] : Source,
    ),
  )
  const facts = await files.examine(host, paths)
  const missing = paths.filter((_path, at) => !facts[at]?.exists)
  if (missing.length > 0)
    throw new Refusal(
      `project ${state.name} mounts ${listOf(missing)} from its host, which ${host.name} lacks. Copy the files to ${host.name}, or choose another host with --host.`,
    )
  const data = specifications.flatMap(({ projectMounts }) => projectMounts).filter(({ isData }) => isData)
  if (data.length > 0) await adoptions.verify(host, undefined, data)
}
