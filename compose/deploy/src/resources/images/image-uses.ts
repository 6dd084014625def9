/** Finds out under which name a container got each of its images, and which version that was. */
import { parseJsonText } from 'registry/json-text'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary, Labels } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import * as z from 'zod/mini'
import { versionSchema } from '../../store/image-records.ts'
import { type ImageDetails, isSpareName, type Version, versionOf } from './versions.ts'

/** JSON: a list of `ImageNote`s. Docker does not tell the version of an image volume, or of an image that a rebuild has removed. */
export const imagesLabel = 'rollcall.deploy.images'
export const composeImageLabel = 'com.docker.compose.image'
/** `TARGET=ID,...` */
export const composeVolumesLabel = 'com.docker.compose.image-volume-digest'

const notesSchema = z.array(z.object({ target: z.string(), name: z.string(), version: versionSchema }))

export type ImageNote = z.infer<typeof notesSchema>[number]

export interface NamedUse {
  host: Host
  container: ContainerSummary
  project: string
  /** The path of an image volume, or '' for the container's own image. */
  target: string
  name: string
}

export interface ImageUse extends NamedUse {
  /** Empty if unknown. */
  version: Version
  /** Undefined if the host no longer has the image. */
  image: ImageDetails | undefined
}

export async function namedUsesOf(host: Host, container: ContainerSummary): Promise<NamedUse[]> {
  const { Id, Image, Labels, Mounts } = container
  const project = composeIdentity(Labels)?.project ?? ''
  // A container lists its image by ID once the name has moved to another image.
  const details = /^(sha256:|[0-9a-f]{12,64}$)/.test(Image) ? await host.engine.containers.find(Id) : undefined
  const own = { Name: details?.Config.Image ?? Image, Destination: '' }
  return [own, ...(Mounts ?? []).filter(({ Type }) => Type === 'image')].map(({ Name = '', Destination: target }) => {
    const name = (isSpareName(Name) && noteOf(Labels, target)?.name) || Name
    return { host, container, project, target, name }
  })
}

/** Labels come last, because programs such as Watchtower copy them to a container with another image. */
export async function withVersion(use: NamedUse, find: typeof findImage = findImage): Promise<ImageUse> {
  const { ImageID, ImageManifestDescriptor, Labels } = use.container
  const labelled = noteOf(Labels, use.target)?.version ?? [composeIdOf(use) ?? '']
  const ids = use.target === '' ? [ImageID, ImageManifestDescriptor?.digest ?? ''] : []
  const version = [...new Set([...labelled, ...ids])].filter((each) => /^sha256:\w+$/.test(each))
  for (const id of use.target === '' ? [ImageID] : version) {
    const image = await find(use.host, id)
    if (image !== undefined) return { ...use, image, version: versionOf(image) }
  }
  return { ...use, image: undefined, version }
}

export const findImage = ({ engine }: Host, name: string): Promise<ImageDetails | undefined> =>
  engine.find<ImageDetails>(`/images/${name}/json?manifests=1`)

/** The ID that Compose saw when it created the container. */
export function composeIdOf({ container: { Labels }, target }: NamedUse): string | undefined {
  if (target === '') return Labels[composeImageLabel]
  const entry = Labels[composeVolumesLabel]?.split(',').find((each) => each.startsWith(`${target}=`))
  return entry?.slice(target.length + 1)
}

export function noteOf(labels: Labels, target: string): ImageNote | undefined {
  try {
    return notesSchema.parse(parseJsonText(labels[imagesLabel] ?? '[]')).find((note) => note.target === target)
  } catch {
    // A label of one container must not stop the commands of all projects.
    return undefined
  }
}
