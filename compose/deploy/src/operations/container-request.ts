/** Turns the specification of a container into a request for one host. */
import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification, KeptImage } from 'rollcall-core/model/revision'
import { identityOfSpecification } from 'rollcall-core/model/revision'
import type { ProvidedImage } from '../resources/images/images.ts'
import { redirectImages } from '../resources/images/requested-images.ts'
import type { LockedProject } from './projects/locked-project.ts'

export type ProvideImage = (image: KeptImage) => Promise<ProvidedImage>

/** The request with the host's images and paths. */
export async function requestOn(
  { state }: LockedProject,
  specification: ContainerSpecification,
  host: Host,
  provideImage: ProvideImage,
): Promise<ContainerRequest> {
  const { request, projectMounts, images } = structuredClone(specification)
  const { directory } = identityOfSpecification(specification)
  await redirectImages(request, async (_name, target) => {
    const image = images.find((each) => each.target === target) as KeptImage
    return [image.name, await provideImage(image)]
  })
  const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[host.name] }
  for (const { type, source, redirect } of requestedMounts(request)) {
    const mount = projectMounts.find(({ path }) => type === 'bind' && posix.resolve(directory, path) === source)
    if (mount !== undefined) redirect(pathOnHost(place, mount))
  }
  return request
}
