/** The images in a request to create a container: its own image and its image volumes. */
import { posix } from 'node:path'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { type ImageNote, imagesLabel } from './image-uses.ts'
import type { ProvidedImage } from './images.ts'

/**
 * Points the request at the provided images, and notes their versions in a label. Returns the container's own image.
 * @param provide gets the path of an image volume, or '' for the container's own image
 */
export async function redirectImages(
  request: ContainerRequest,
  provide: (name: string, target: string) => Promise<[nameInProject: string, ProvidedImage]>,
): Promise<ProvidedImage> {
  const notes: ImageNote[] = []
  const provideAndNote = async (requested: string, target: string): Promise<ProvidedImage> => {
    const [name, image] = await provide(requested, target)
    notes.push({ target, name, version: image.version })
    return image
  }
  const own = await provideAndNote(request.Image, '')
  request.Image = own.name
  for (const mount of request.HostConfig.Mounts ?? []) {
    if (mount.Type === 'image' && mount.Source)
      mount.Source = (await provideAndNote(mount.Source, posix.resolve('/', mount.Target))).name
  }
  request.Labels[imagesLabel] = JSON.stringify(notes)
  return own
}
