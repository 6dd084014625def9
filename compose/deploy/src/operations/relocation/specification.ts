/** Describes an existing container, so that any host can get an equal container. Changes nothing. */

import { posix } from 'node:path'
import { finishedLabel } from 'registry/container-reports'
import { injectedFilesOf } from 'rollcall-core/engine/injected-files'
import type { BackedUpContainer } from 'rollcall-core/model/backups/backed-up-containers'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { unitLabel } from 'rollcall-core/model/failover/failover-policy'
import { hostnameLabel, mountsLabel, pathsLabel, sharesDataLabel, takeoverLabel } from 'rollcall-core/model/labels'
import { moveLabel } from 'rollcall-core/model/moves/move-record'
import { dataPathsOf } from 'rollcall-core/model/observed-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import { digestsOf, type ImageDetails } from '../../resources/images/versions.ts'
import { copyRequest } from './copy-request.ts'
import type { Original } from './original.ts'

/** Labels that say how a container came to be. */
const incidentalLabels = [
  hostnameLabel,
  moveLabel,
  sharesDataLabel,
  takeoverLabel,
  unitLabel,
  'com.docker.compose.replace',
  finishedLabel,
]

/**
 * @param companions replaces the IDs of the containers whose namespaces or volumes the original shares
 * @param backedUp answers for a container that exists only in a backup
 */
export async function specificationOf(
  original: Original,
  companions?: Map<string, string>,
  backedUp?: BackedUpContainer,
): Promise<ContainerSpecification> {
  const { host, name, summary, identity } = original
  const request = clientRequestOf(original, companions)
  const projectMounts = original.projectMounts.map(({ source: _, ...mount }) => mount)
  request.Labels = {
    ...Object.fromEntries(Object.entries(request.Labels).filter(([label]) => !incidentalLabels.includes(label))),
    [mountsLabel]: JSON.stringify(projectMounts),
    [pathsLabel]: JSON.stringify(dataPathsOf(summary, identity.directory)),
  }
  const findImage =
    backedUp &&
    (async (_host: unknown, id: string) => (id === summary.ImageID ? (backedUp.image as ImageDetails) : undefined))
  const uses = await Promise.all((await namedUsesOf(host, summary)).map((use) => withVersion(use, findImage)))
  const images = uses.map(({ target, name, version, image }) => ({
    target,
    name,
    version,
    digests: image ? digestsOf(image) : [],
  }))
  return {
    name,
    request,
    projectMounts,
    images,
    injectedFiles: backedUp?.injectedFiles ?? (await injectedFilesOf(host.engine, summary)),
  }
}

/** Has the user's paths instead of the host's copies. Pure. */
export function clientRequestOf(
  original: Original,
  companions?: Map<string, string>,
  directory = original.identity.directory,
): ContainerRequest {
  const request = copyRequest(original, companions)
  for (const { type, source, redirect } of requestedMounts(request)) {
    const mount = original.projectMounts.find((each) => type === 'bind' && each.source === posix.resolve(source))
    if (mount !== undefined) redirect(posix.resolve(directory, mount.path))
  }
  return request
}
