/** Turns the specification of a container into a request for one host. */
import { posix } from 'node:path'
import type { Host } from '../engine/hosts.ts'
import type { ContainerRequest } from '../model/docker-shapes.ts'
import { pathOnHost } from '../model/host-paths.ts'
import { requestedMounts } from '../model/requested-project.ts'
import type { ContainerSpecification, KeptImage } from '../model/revision.ts'
import { identityOfSpecification } from '../model/revision.ts'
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
