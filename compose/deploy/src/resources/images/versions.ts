/** Recognizes one version of an image on different hosts. Pure. */
import { hash } from 'node:crypto'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { parseImageName } from './image-name.ts'

/**
 * The digests by which a version is known: of its content, in registries, and in image stores. The classic store and the containerd store
 * give different IDs to the same content, and the variants for different architectures share only the digest of their index.
 */
export type Version = string[]

/** The response to `GET /images/NAME/json`. */
export interface ImageDetails {
  Id: string
  RepoTags?: string[] | null
  RepoDigests?: string[] | null
  Created?: string
  /** Empty, like all other details, if the containerd store has skipped the download of a layer that it had unpacked before. */
  Architecture: string
  Size: number
  Config?: ({ Labels?: Labels | null } & Record<string, unknown>) | null
  RootFS: { Layers?: string[] }
  /** Only in the containerd store, with `?manifests=1`. Attestations have no `ImageData`. */
  Manifests?: { ID: string; Available: boolean; ImageData?: { Platform: { architecture: string } } }[]
  /** Only in the containerd store of recent engines. */
  Identity?: { Pull?: unknown[]; Build?: unknown[] }
}

/** Engines add further keys with default values, depending on their version and store. */
const configKeys = 'Cmd Entrypoint Env ExposedPorts Healthcheck Labels Shell StopSignal User Volumes WorkingDir'

/** The digest of the content comes first. Records and labels store that digest, so its computation must not change. */
export function versionOf(image: ImageDetails): Version {
  const { Architecture, RootFS, Config, RepoDigests } = image
  const config = configKeys.split(' ').map((key) => (Object.keys(Config?.[key] ?? '').length ? Config?.[key] : ''))
  const content = Architecture
    ? [`sha256:${hash('sha256', JSON.stringify([Architecture, RootFS.Layers, config]))}`]
    : []
  return [...new Set([...content, ...idsOf(image), ...(RepoDigests ?? []).map((each) => parseImageName(each).version)])]
}

export const isSameVersion = (a: Version | undefined, b: Version | undefined): boolean =>
  a?.some((digest) => b?.includes(digest)) ?? false

export const platformManifestsOf = ({ Manifests }: ImageDetails): NonNullable<ImageDetails['Manifests']> =>
  (Manifests ?? []).filter(({ Available, ImageData }) => Available && ImageData)

/** The values that Compose may write into a container's labels for this image. */
export const idsOf = (image: ImageDetails): string[] => [image.Id, ...platformManifestsOf(image).map(({ ID }) => ID)]

/** As `docker images` shows the ID. */
export const shortIdOf = ({ Id }: Pick<ImageDetails, 'Id'>): string => Id.replace('sha256:', '').slice(0, 12)

/** The references by which a host can pull this version. Empty for an image that was built or loaded. */
export function digestsOf({ Id, RepoDigests, Config, Manifests, Identity, Architecture }: ImageDetails): string[] {
  // The containerd store lists a digest for every image, which is its ID. A pull leaves out the other platforms.
  const isPulled = Identity?.Pull?.length || Architecture === '' || Manifests?.some(({ Available }) => !Available)
  const isBuilt = Identity?.Build?.length || Config?.Labels?.['com.docker.compose.service'] !== undefined
  return (RepoDigests ?? []).filter((digest) => !digest.endsWith(Id) || isPulled || (!isBuilt && digest.includes('/')))
}

export function architecturesIn(image: ImageDetails): string[] {
  const others = platformManifestsOf(image).map(({ ImageData }) => ImageData?.Platform.architecture ?? '')
  return [...new Set([image.Architecture, ...others])].filter(Boolean)
}

/** A tag for a version that cannot have the name itself. The registrator names a service after its image's repository. */
export function spareNameOf(name: string, version: Version): string {
  const { repository, reference } = parseImageName(name)
  return `${repository}:rollcall-${hash('sha256', `${reference} ${version[0]}`).slice(0, 12)}`
}

export const isSpareName = (name: string): boolean => /:rollcall-([0-9a-f]{12}|revision-[0-9a-f]{20})$/.test(name)
