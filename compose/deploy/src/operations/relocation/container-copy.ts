/** Creates a copy of a container on another host. The copy has the same image and Compose labels, so the next `up` leaves it alone. */

import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import { dataPathsOf } from 'rollcall-core/model/observed-record'
import { contains, type ProjectMount } from 'rollcall-core/model/placement/project-data'
import { sharedIn } from 'rollcall-core/model/shared-data'
import { namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import type { Resources } from '../../resources/resources.ts'
import type { CreationOptions } from '../create-container.ts'
import { createFromSpecification } from '../create-container.ts'
import type { ProjectWithFailover } from '../failover/project-failover.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { requirePaths } from './mounted-paths.ts'
import type { Original } from './original.ts'
import { provideShares } from './shares.ts'
import { specificationOf } from './specification.ts'

interface CopyOptions extends Pick<CreationOptions, 'name' | 'overlapsPredecessor' | 'edit'> {
  /** The copies of the containers whose namespaces or volumes the original shares, by the IDs of their originals. */
  companions?: Map<string, string>
}

/** Gives the target the image, the shared volumes and the read-only files, while the original keeps running. */
export async function prepareCopy(
  resources: Resources,
  deployment: ProjectWithFailover,
  original: Original,
  target: Host,
): Promise<void> {
  const { host, projectMounts } = original
  const { state } = deployment
  const { images, files } = resources
  if (sharedIn(state.record.dataModes).length > 0)
    await provideShares(resources, deployment, target, await specificationOf(original))
  await requirePaths(resources, deployment, target, hostPathsOf(state, original), { origin: host })
  for (const use of await namedUsesOf(host, original.summary))
    await images.provideVersion(target, await withVersion(use))
  if (projectMounts.length === 0) return
  state.record.fileHosts = union(state.record.fileHosts, [target.name])
  await deployment.save()
  const copyOf = (mount: ProjectMount): string =>
    pathOnHost({ project: state.name, adoptedDirectory: state.record.adoptedDirectories[target.name] }, mount)
  const inUse = deployment.files.mountsInUse(target).map(copyOf)
  const readOnly = projectMounts.filter(({ isData }) => !isData)
  const shared = readOnly.filter((mount) => inUse.some((path) => contains(path, copyOf(mount))))
  // The target's copy may be older than these files.
  const facts = await files.examine(target, shared.map(copyOf))
  const mounts = readOnly.filter((mount) => !facts[shared.indexOf(mount)]?.hasData)
  if (mounts.length > 0) await files.copyMounts(host, target, state.name, mounts)
}

/** Call `prepareCopy` first, and give the target the original's volumes and data. Does not start the copy. */
export async function createCopy(
  resources: Resources,
  deployment: ProjectWithFailover,
  original: Original,
  target: Host,
  { companions, ...options }: CopyOptions = {},
): Promise<ContainerOnHost> {
  const { host, summary, identity } = original
  return createFromSpecification(resources, deployment, await specificationOf(original, companions), target, {
    ...options,
    predecessor: summary,
    provideImage: (image) => resources.images.provideVersion(target, { ...image, host, project: identity.project }),
  })
}

/** The mounted paths that are neither files of the project nor data. */
function hostPathsOf({ containers }: ProjectState, { summary, projectMounts, identity }: Original): string[] {
  const data = containers.flatMap(({ container }) => dataPathsOf(container, identity.directory))
  return (summary.Mounts ?? [])
    .filter(({ Type, Source }) => Type === 'bind' && !projectMounts.some(({ source }) => source === Source))
    .map(({ Source }) => Source)
    .filter((path) => !data.some((key) => key.startsWith('path:') && contains(key.slice('path:'.length), path)))
}
