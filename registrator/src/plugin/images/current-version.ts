/** Finds out which hosts have the current version of an image. Needs further requests only if the hosts have different versions. */
import type { Host, Hosts } from '../engines/hosts.ts'
import { createdAt, type ImageDetails, isSameVersion, newestOf, taggedAt } from './versions.ts'

export interface HostImage {
  host: Host
  value: ImageDetails
}

export const imagesNamed = (hosts: Hosts, name: string, query = ''): Promise<HostImage[]> =>
  hosts.collect<ImageDetails>(`/images/${name}/json${query}`)

/** The images that are the current version, in the order of the hosts. */
export async function currentVersion(hosts: Hosts, images: HostImage[]): Promise<HostImage[]> {
  const matching = (others: HostImage[]) =>
    images.filter(({ value }) => others.some((other) => isSameVersion(value, other.value)))
  // A copy has no digest, so it matches the variant for another architecture only through its source.
  const like = (image: HostImage | undefined) => matching(matching(image ? [image] : []))
  if (like(images[0]).length === images.length) return images
  const primaryHost = await hosts.primary()
  const candidates = images.map(async (image) => ({
    ...image,
    isPrimary: image.host === primaryHost,
    clockOffset: taggedAt(image.value) && (await clockOffsetOf(image.host)),
  }))
  const newest = newestOf(await Promise.all(candidates))
  const primary = images.find(({ host }) => host === primaryHost)
  return like(primary && newest && (await hasReplaced(primary, newest)) ? primary : newest)
}

async function clockOffsetOf({ engine }: Host): Promise<number> {
  const { SystemTime } = await engine.call<{ SystemTime: string }>('GET', '/info')
  return Date.parse(SystemTime) - Date.now()
}

/** For an image without a time of tagging: if its host still has the other image, the name has moved from that image to this image. */
async function hasReplaced({ host, value }: HostImage, other: HostImage): Promise<boolean> {
  if (taggedAt(value) > 0 || isSameVersion(value, other.value)) return false
  const summaries = await host.engine.call<{ Id: string; Created: number }[]>('GET', '/images/json')
  const second = Math.floor(createdAt(other.value) / 1000)
  for (const { Id } of summaries.filter(({ Created }) => Created === second)) {
    const details = await host.engine.find<ImageDetails>(`/images/${Id}/json`)
    if (details && isSameVersion(details, other.value)) return true
  }
  return false
}
