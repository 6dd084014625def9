/** Gathers the facts about an image name from the hosts, and keeps the name's record current. */

import { filterQuery } from 'rollcall-core/engine/filters'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { composeIdentity, projectLabel } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Cluster } from '../../engine/cluster.ts'
import { type ImageRecord, ImageRecords } from '../../store/image-records.ts'
import { isIdOf, parseImageName } from './image-name.ts'
import { findImage, type NamedUse, namedUsesOf, withVersion } from './image-uses.ts'
import { chooseVersion, currentRecord, entryOf, type HostImage, type ImageFacts } from './version-choice.ts'
import { type ImageDetails, isSameVersion, spareNameOf, type Version, versionOf } from './versions.ts'

/** Tells an image of the user from an image that Rollcall may prune. */
export interface Origin {
  /** The hosts on which the user has created the image. Default: the hosts whose previous image did not come from Rollcall. */
  owners?: readonly Host[]
  /** The image that had the name before a build or a load, which can have that same image as its result. */
  formerId?: string | undefined
}

export class ImageVersions {
  /** Grows with each pull, build, load and tag of this process. */
  assignmentCount = 0
  readonly #cluster: Cluster
  readonly #records: ImageRecords
  readonly #queues = new SerialQueues()
  /** Compose asks for all its images at once. */
  #pendingUses: Promise<NamedUse[]> | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#records = new ImageRecords(cluster.registry)
  }

  facts(name: string): Promise<ImageFacts> {
    return this.#facts(name, this.#records.read(parseImageName(name).reference))
  }

  /** Records what the project's containers run, before a command can remove them. Never fails. */
  async recordProject(project: string): Promise<void> {
    if (project === '') return
    try {
      const names = union((await this.#uses()).flatMap((use) => (use.project === project ? [use.name] : [])))
      const adopt = (record: ImageRecord): void => {
        for (const entry of record.projects) entry.isAdopted ||= entry.name === project
      }
      await Promise.all(names.map((name) => this.update(name, adopt)))
    } catch (error) {
      this.#cluster.log(`Warning: cannot record the images of project ${project}: ${messageOf(error)}`)
    }
  }

  /** For a project that is deleted with all its traces. */
  async forgetProject(project: string): Promise<void> {
    const isOther = ({ name }: { name: string }): boolean => name !== project
    for (const [reference, { projects }] of await this.#records.list())
      if (!projects.every(isOther))
        await this.#records.change(reference, async (record) => ({
          ...record,
          projects: record.projects.filter(isOther),
        }))
  }

  /**
   * Records that a pull, build, load or tag through the plugin has given the name to an image on these hosts.
   * @param project '' if the request is not known to come from one project, and thus concerns all projects
   */
  async assign(
    name: string,
    hosts: readonly Host[],
    project: string,
    { owners, formerId }: Origin = {},
  ): Promise<void> {
    await this.#change(name, (facts) => {
      const images = facts.tagged.filter(({ host }) => hosts.includes(host))
      for (const { host, value } of images) {
        const { seen = [], brought } = entryOf(facts.record.hosts, host.name) ?? {}
        const former = formerId === value.Id ? versionOf(value) : seen
        const isOwner = owners?.includes(host) ?? (former.length > 0 && !isSameVersion(former, brought))
        expectVersion(facts.record, host, versionOf(value), isOwner)
      }
      const record = currentRecord(facts)
      if (images[0] === undefined) return record
      const previous = chooseVersion(facts, { project }).version
      record.version = versionOf(images[0].value)
      for (const entry of record.projects) {
        const sharesVersion = entry.isAdopted && isSameVersion(entry.version, previous)
        if (project === '' || entry.name === project || sharesVersion) entry.version = record.version
      }
      return record
    })
    this.assignmentCount++
  }

  /** Brings the record up to date, and lets `edit` change the result. Returns the facts with the written record. */
  update(name: string, edit?: (record: ImageRecord, facts: ImageFacts) => void): Promise<ImageFacts> {
    return this.#change(name, (facts) => {
      const record = currentRecord(facts)
      edit?.(record, facts)
      return record
    })
  }

  #change(name: string, change: (facts: ImageFacts) => ImageRecord): Promise<ImageFacts> {
    const { reference } = parseImageName(name)
    return this.#queues.run(reference, async () => {
      let facts!: ImageFacts
      await this.#records.change(reference, async (record) => {
        facts = await this.#facts(name, record)
        facts.record = change(facts)
        const isId = facts.tagged.some(({ value }) => isIdOf(name, value))
        const isKnown = facts.untagged.length > 0 || facts.record.hosts.some(({ seen }) => seen.length > 0)
        return isKnown && !isId ? facts.record : undefined
      })
      return facts
    })
  }

  async #facts(name: string, stored: ImageRecord | Promise<ImageRecord>): Promise<ImageFacts> {
    const { hosts } = this.#cluster
    const { reference } = parseImageName(name)
    const named = (each: string): Promise<HostImage[]> => hosts.collect(`/images/${each}/json?manifests=1`)
    const [record, tagged, all] = await Promise.all([stored, named(name), this.#uses()])
    const find = async (host: Host, id: string): Promise<ImageDetails | undefined> =>
      tagged.find((image) => image.host === host && image.value.Id === id)?.value ?? findImage(host, id)
    const uses = await Promise.all(
      all.filter((use) => parseImageName(use.name).reference === reference).map((use) => withVersion(use, find)),
    )
    const spares = record.projects
      .filter(({ version }) => !tagged.some(({ value }) => isSameVersion(versionOf(value), version)))
      .map(({ version }) => named(spareNameOf(name, version)))
    const untagged = [
      ...uses.flatMap(({ host, image }) => (image ? [{ host, value: image }] : [])),
      ...(await Promise.all(spares)).flat(),
    ].filter(({ value }) => !tagged.some((image) => image.value === value))
    return { name, record, tagged, untagged, uses, reachable: await hosts.reachable() }
  }

  #uses(): Promise<NamedUse[]> {
    const read = async (): Promise<NamedUse[]> => {
      const query = filterQuery({ label: [projectLabel] })
      const lists = await this.#cluster.hosts.collect<ContainerSummary[]>(`/containers/json?all=1&${query}`)
      const uses = lists.flatMap(({ host, value }) =>
        value
          .filter(({ Labels }) => composeIdentity(Labels)?.isOneOff === false)
          .map((each) => namedUsesOf(host, each)),
      )
      return (await Promise.all(uses))
        .flat()
        .sort((a, b) => b.container.Created - a.container.Created || a.host.name.localeCompare(b.host.name))
    }
    this.#pendingUses ??= read().finally(() => {
      this.#pendingUses = undefined
    })
    return this.#pendingUses
  }
}

/** Keeps the projects on the host from taking the arrival of the version for a user's pull. */
export function expectVersion(record: ImageRecord, { name }: Host, provided: Version, isOwner: boolean): void {
  const arrival = { provided, isArriving: true, brought: isOwner ? undefined : provided }
  const entry = entryOf(record.hosts, name)
  if (entry === undefined) record.hosts.push({ name, seen: [], ...arrival })
  else Object.assign(entry, arrival)
}
