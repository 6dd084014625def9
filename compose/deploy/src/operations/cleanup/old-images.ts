/** Finds and removes the images that Rollcall has brought for a project, and that nothing needs any more. docs/reference/cleanup.md has the rules. */
import type { Host } from 'rollcall-core/engine/hosts'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { listBackups } from '../../resources/backups/backup-list.ts'
import { isKeptName, keptHashOf } from '../../resources/images/kept-images.ts'
import { entryOf, type HostImage, type ImageFacts, isBrought } from '../../resources/images/version-choice.ts'
import { shortIdOf, spareNameOf, versionOf } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import { ImageRecords } from '../../store/image-records.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { ServiceVersions } from '../restores/service-versions.ts'
import { formerVersionsOf } from './old-versions.ts'

export interface OldImage {
  /** A name that the project no longer uses, or one former version of a name. */
  kind: 'name' | 'version'
  /** That of a version includes the image's ID. */
  name: string
  /** All projects that have deployed the name. The copies stay until the last of these projects has released the name. */
  projects: string[]
  copies: { host: Host; reference: string; size: number }[]
}

/** Needs all hosts. Changes no image. @param wanted the names in the Compose file @throws Refusal if the backups are unreadable */
export async function oldImagesOf(
  resources: Resources,
  deployment: LockedProject,
  wanted: readonly string[] = [],
): Promise<OldImage[]> {
  const { registry, images } = resources
  const { name: project, record, containers, otherContainers } = deployment.state
  const { revisions } = await readRevisions(registry, project)
  const inRevisions = revisions.flatMap(({ services }) => Object.values(services).flatMap((entry) => entry.images))
  const usedIds = [...containers.map(({ container }) => container), ...otherContainers.map(({ value }) => value)].map(
    ({ ImageID }) => ImageID,
  )
  const isUsed = ({ value }: HostImage): boolean =>
    usedIds.includes(value.Id) || (value.RepoTags ?? []).some(isKeptName)
  const records = await new ImageRecords(registry).list()
  const own = [...records].filter(
    ([name, { projects }]) =>
      entryOf(projects, project)?.isAdopted && /^(?!rollcall\/)[a-zA-Z0-9][\w.:@/-]*$/.test(name),
  )
  const names = own.flatMap(([name, { projects, hosts }]) => {
    if (!hosts.some(({ brought }) => brought) || wanted.includes(name)) return []
    // Each architecture has its own digest.
    const hashes = union(entryOf(projects, project)?.version, ...hosts.map(({ seen }) => seen)).map((digest) =>
      keptHashOf({ name, version: [digest] }),
    )
    return hashes.some((hash) => inRevisions.includes(hash)) ? [] : { name, hashes }
  })
  const formerVersions = await formerVersionsOf(
    resources,
    records,
    own.map(([name]) => name),
  )
  const versions = formerVersions.flatMap(({ name, image }) => {
    const hash = keptHashOf({ name, version: versionOf(image.value) })
    return isUsed(image) || inRevisions.includes(hash) ? [] : { name, image, hash }
  })
  // `up` has just recorded any backups. Before `prune`, the registry may have lost that record.
  const mayHaveBackups = wanted.length === 0 || record.backups !== undefined || record.backupEpoch !== undefined
  const hasCandidates = names.length + versions.length > 0
  const inBackups = hasCandidates && mayHaveBackups ? await backedUpImages(resources, deployment) : []
  const found: OldImage[] = []
  for (const { name, hashes } of names) {
    if (hashes.some((hash) => inBackups.includes(hash))) continue
    const facts = await images.versions.facts(name)
    if (facts.uses.length > 0 || facts.tagged.some(isUsed)) continue
    const projects = facts.record.projects.flatMap((entry) => (entry.isAdopted ? entry.name : []))
    found.push({ kind: 'name', name, projects, copies: copiesIn(facts) })
  }
  const isRemovedWithName = (name: string, { value }: HostImage): boolean =>
    found.some((each) => each.name === name && value.RepoTags?.includes(name))
  const unneeded = versions.filter(
    ({ name, image, hash }) => !inBackups.includes(hash) && !isRemovedWithName(name, image),
  )
  for (const [name, group] of Map.groupBy(unneeded, ({ name, image }) => `${name} (${shortIdOf(image.value)})`)) {
    const copies = group.map(({ image: { host, value } }) => ({ host, reference: value.Id, size: value.Size }))
    found.push({ kind: 'version', name, projects: [project], copies })
  }
  return found
}

function copiesIn(facts: ImageFacts): OldImage['copies'] {
  return [...facts.tagged, ...facts.untagged].flatMap((image) => {
    const { host, value } = image
    const spare = spareNameOf(facts.name, versionOf(value))
    const references = [
      ...(value.RepoTags?.includes(spare) ? [spare] : []),
      ...(facts.tagged.includes(image) && isBrought(facts, image) ? [facts.name] : []),
    ]
    return references.map((reference) => ({ host, reference, size: value.Size }))
  })
}

/** Docker keeps an image that has another name, and refuses to remove an image that has got a container. @returns whether copies were removed */
export async function releaseOldImage(
  { images }: Resources,
  project: string,
  { kind, name, projects, copies }: OldImage,
): Promise<boolean> {
  const removed = projects.every((each) => each === project) ? copies : []
  for (const { host, reference } of removed)
    await host.engine
      .call('DELETE', `/images/${reference}`)
      .catch((error) => error.status === 404 || Promise.reject(error))
  if (kind === 'name')
    await images.versions.update(name, (record) => {
      record.projects = record.projects.filter((entry) => entry.name !== project)
    })
  return removed.length > 0
}

/** The hashes of the images that have written the data in the backups. Reads one backup of each version, and only once. */
async function backedUpImages(resources: Resources, deployment: LockedProject): Promise<string[]> {
  const { state, recovery } = deployment
  const { name: project, record } = state
  const { backups, faults } = await listBackups(resources, recovery, { project, record })
  if (faults.length > 0) throw new Refusal(`cannot tell which images the backups need: ${faults[0]}`)
  const versions = new ServiceVersions(resources, deployment)
  const known: Record<string, string[]> = {}
  // A backup without a counter names no image.
  const described = backups.filter(({ counter }) => counter !== undefined)
  for (const [key, group] of Map.groupBy(
    described,
    ({ service, epoch, revision }) => `${service} ${epoch} ${revision}`,
  )) {
    // The newest backup may date from the middle of the next update.
    const oldest = group.at(-1) as Backup
    const read = async (): Promise<string[]> => {
      const services = await versions.inBackup(oldest)
      if (!services.has(oldest.service))
        throw new Refusal(`cannot tell which image the backups of ${oldest.service} need`)
      // Services that share data have one repository.
      return [...services.values()].flatMap(({ revision }) =>
        revision.containers.flatMap(({ images }) => images.map(keptHashOf)),
      )
    }
    const hashes = record.backupImages?.[key] ?? (await read())
    known[key] = union(hashes)
  }
  state.record.backupImages = known
  await deployment.save()
  return Object.values(known).flat()
}
