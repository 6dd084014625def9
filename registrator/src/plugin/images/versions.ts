/** Compares the images that several hosts have under one name. Pure. */
import type { Labels } from '../engines/docker-shapes.ts'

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
  Metadata?: { LastTagTime?: string }
  /** Only in the containerd store. */
  Manifests?: { Available: boolean; ImageData?: { Platform: { architecture: string } } }[]
}

interface Candidate {
  value: ImageDetails
  /** Whether the image is on the host that builds, tags and loads images. */
  isPrimary: boolean
  /** How many milliseconds the host's clock is ahead. */
  clockOffset: number
}

/** Engines add further keys with default values, depending on their version and store. */
const configKeys = 'Cmd Entrypoint Env ExposedPorts Healthcheck Labels Shell StopSignal User Volumes WorkingDir'

function contentOf({ Id, Architecture, RootFS, Config }: ImageDetails): string {
  if (Architecture === '') return Id
  const config = configKeys.split(' ').map((key) => Config?.[key] ?? '')
  return JSON.stringify([Architecture, RootFS.Layers, config.map((value) => (Object.keys(value).length ? value : ''))])
}

/**
 * The classic store and the containerd store give different IDs to the same content. The variants of an image for different architectures
 * have different content, but share the digest of their index.
 */
export const isSameVersion = (a: ImageDetails, b: ImageDetails): boolean =>
  contentOf(a) === contentOf(b) || (a.RepoDigests ?? []).some((digest) => b.RepoDigests?.includes(digest))

export const createdAt = ({ Created }: ImageDetails): number => Date.parse(Created ?? '') || 0

/** 0 if unknown. The classic store records no time for a pull or a load, and Docker 20.10 records none for BuildKit. */
export const taggedAt = ({ Metadata }: ImageDetails): number =>
  Math.max(Date.parse(Metadata?.LastTagTime ?? '') || 0, 0)

/**
 * The image that got the name last. The containerd store also counts the arrival of a copy as tagging, so an image that was created before
 * the primary host's image never replaces that image.
 */
export function newestOf<T extends Candidate>(candidates: readonly T[]): T | undefined {
  const primary = candidates.find(({ isPrimary }) => isPrimary)
  const time = ({ value, clockOffset }: T) => (taggedAt(value) ? taggedAt(value) - clockOffset : createdAt(value))
  return candidates
    .filter(({ value }) => primary === undefined || createdAt(value) >= createdAt(primary.value))
    .sort((a, b) => time(b) - time(a))[0]
}

/** The references by which a host can pull this version. Empty for an image that was built. */
export function digestsOf({ Id, RepoDigests, Config }: ImageDetails): string[] {
  // The containerd store lists a digest for every image, which is its ID. Compose labels the images that it builds.
  const isBuilt = Config?.Labels?.['com.docker.compose.service'] !== undefined
  return (RepoDigests ?? []).filter((digest) => !(isBuilt && digest.endsWith(Id)))
}

export function architecturesIn({ Architecture, Manifests = [] }: ImageDetails): string[] {
  const others = Manifests.flatMap(({ Available, ImageData }) =>
    Available && ImageData ? [ImageData.Platform.architecture] : [],
  )
  return [...new Set([Architecture, ...others])].filter(Boolean)
}
