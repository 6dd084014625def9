/** Creates a copy of a container on another host. The copy has the same image and Compose labels, so the next `up` leaves it alone. */

import type { ContainerOnHost, Host } from '../../engine/hosts.ts'
import { Refusal } from '../../model/errors.ts'
import { mountsInLabels } from '../../model/labels.ts'
import { dataPathsOf, union } from '../../model/observed-record.ts'
import { contains } from '../../model/placement/project-data.ts'
import { namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import type { Resources } from '../../resources/resources.ts'
import type { CreationOptions } from '../create-container.ts'
import { createFromSpecification } from '../create-container.ts'
import type { Deployment } from '../projects/deployment.ts'
import type { Original } from './original.ts'
import { specificationOf } from './specification.ts'

interface CopyOptions extends Pick<CreationOptions, 'name' | 'overlapsPredecessor' | 'edit'> {
  /** The copies of the containers whose namespaces or volumes the original shares, by the IDs of their originals. */
  companions?: Map<string, string>
}

/** Gives the target the image and the read-only files, while the original keeps running. */
export async function prepareCopy(
  { images, files }: Resources,
  deployment: Deployment,
  original: Original,
  target: Host,
): Promise<void> {
  const { host, projectMounts } = original
  const { state } = deployment
  await requireHostPaths(files, state, original, target)
  for (const use of await namedUsesOf(host, original.summary))
    await images.provideVersion(target, await withVersion(use))
  if (projectMounts.length === 0) return
  state.record.fileHosts = union(state.record.fileHosts, [target.name])
  await deployment.save()
  const present = state.containers.flatMap((each) =>
    each.host === target.name ? mountsInLabels(each.container.Labels) : [],
  )
  const missing = projectMounts.filter(
    ({ path, isData }) =>
      !isData && !present.some((each) => each.path === path || contains(`/${each.path}`, `/${path}`)),
  )
  const mounts = missing.map((mount) => ({ ...mount, isData: false as const }))
  if (mounts.length > 0) await files.copyMounts(host, target, state.name, mounts)
}

/** Call `prepareCopy` first, and give the target the original's volumes and data. Does not start the copy. */
export async function createCopy(
  resources: Resources,
  deployment: Deployment,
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

/** Docker would replace a missing path with an empty directory. */
async function requireHostPaths(
  files: Resources['files'],
  { containers }: Deployment['state'],
  { host, name, summary, projectMounts, identity }: Original,
  target: Host,
): Promise<void> {
  const data = containers.flatMap(({ container }) => dataPathsOf(container, identity.directory))
  const paths = (summary.Mounts ?? [])
    .filter(({ Type, Source }) => Type === 'bind' && !projectMounts.some(({ source }) => source === Source))
    .map(({ Source }) => Source)
    .filter((path) => !data.some((key) => key.startsWith('path:') && contains(key.slice('path:'.length), path)))
  const [before, after] = await Promise.all([files.examine(host, paths), files.examine(target, paths)])
  const missing = paths.filter((_, at) => before[at]?.hasData && !after[at]?.hasData)
  if (missing.length === 0) return
  throw new Refusal(
    `${name} mounts ${missing.join(' and ')} from its host, which ${target.name} lacks. Copy the files to ${target.name}, and run the command again.`,
  )
}
