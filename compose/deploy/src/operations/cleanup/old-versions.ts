/**
 * Finds the former versions of an image name that Rollcall has brought to a host. The tags of the revisions cover only the hosts that have
 * run a version, so nothing else removes the versions on the host that builds, or the last version on a host that a service has left.
 */
import type { Host } from 'rollcall-core/engine/hosts'
import { parseImageName } from '../../resources/images/image-name.ts'
import { findImage } from '../../resources/images/image-uses.ts'
import { entryOf, type HostImage, isBrought } from '../../resources/images/version-choice.ts'
import { type ImageDetails, isSameVersion, shortIdOf, versionOf } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ImageRecord } from '../../store/image-records.ts'

type ListedImage = Pick<ImageDetails, 'Id' | 'RepoTags' | 'RepoDigests'>

/**
 * Leaves out the versions that a project has recorded, and the images with another name. The caller checks containers, revisions and backups.
 * Drops the images that are gone from the records.
 * @param records those of all names
 */
export async function formerVersionsOf(
  resources: Resources,
  records: ReadonlyMap<string, ImageRecord>,
  names: readonly string[],
): Promise<{ name: string; image: HostImage }[]> {
  const hasSeveralVersions = (name: string): boolean =>
    new Set(records.get(name)?.hosts.flatMap(({ broughtIds = [] }) => broughtIds)).size > 1
  const changing = names.filter(hasSeveralVersions)
  if (changing.length === 0) return []
  const listings = await resources.hosts.collect<ListedImage[]>('/images/json')
  // A service that names a digest uses an image without a tag.
  const isPinned = ({ RepoDigests }: ListedImage): boolean =>
    (RepoDigests ?? []).some((digest) => records.has(parseImageName(digest).reference))
  const found: { name: string; image: HostImage }[] = []
  for (const name of changing) {
    const facts = await resources.images.versions.update(name, (record) =>
      forgetMissing(record, records.get(name), listings),
    )
    const { version = [], projects, hosts } = facts.record
    const current = [version, ...projects.flatMap((entry) => [entry.version, entry.running])].flat()
    for (const { host, value: listed } of listings)
      for (const each of listed) {
        const tags = (each.RepoTags ?? []).filter((tag) => tag !== '<none>:<none>')
        const isOwn = entryOf(hosts, host.name)?.broughtIds?.includes(shortIdOf(each))
        if (!isOwn || tags.some((tag) => tag !== name) || isPinned(each)) continue
        const value = await findImage(host, each.Id)
        if (value === undefined || isSameVersion(versionOf(value), current)) continue
        if (tags.length === 0 || isBrought(facts, { host, value })) found.push({ name, image: { host, value } })
      }
  }
  return found
}

/** @param earlier the record from before the listings. A later build is missing from the listings. */
function forgetMissing(
  record: ImageRecord,
  earlier: ImageRecord | undefined,
  listings: readonly { host: Host; value: ListedImage[] }[],
): void {
  for (const { host, value: listed } of listings) {
    const entry = entryOf(record.hosts, host.name)
    const earlierIds = entryOf(earlier?.hosts ?? [], host.name)?.broughtIds ?? []
    const present = listed.map(shortIdOf)
    if (entry?.broughtIds)
      entry.broughtIds = entry.broughtIds.filter((id) => present.includes(id) || !earlierIds.includes(id))
  }
}
