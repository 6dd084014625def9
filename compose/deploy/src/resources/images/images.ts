/** Images as one cluster-wide resource. docs/reference/images.md has the rules. */

import type { Host } from 'rollcall-core/engine/hosts'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { KeptImage } from 'rollcall-core/model/revision'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Cluster } from '../../engine/cluster.ts'
import type { Terminal } from '../copy-progress.ts'
import { ComposeLabels } from './compose-labels.ts'
import { Delivery } from './delivery.ts'
import { isIdOf, parseImageName } from './image-name.ts'
import { findImage, type ImageUse } from './image-uses.ts'
import { expectVersion, ImageVersions } from './image-versions.ts'
import { isKeptName, keptNameOf } from './kept-images.ts'
import { removalHosts } from './removal.ts'
import { tag } from './transfers.ts'
import {
  choiceOf,
  chooseVersion,
  entryOf,
  type HostImage,
  hostsWithOwnImage,
  type ImageFacts,
  type ImageScope,
  isUsedByPlainCompose,
  type VersionChoice,
} from './version-choice.ts'
import type { ImageDetails } from './versions.ts'
import { architecturesIn, isSameVersion, spareNameOf, type Version, versionOf } from './versions.ts'

/** An entry of `GET /images/json`. */
interface ImageSummary {
  Id: string
  Created: number
  RepoTags: string[] | null
}

export interface ProvidedImage {
  /** The name by which the host knows the version. */
  name: string
  /** The ID on the first host that has the version. */
  id: string
  version: Version
  /** The labels that each container inherits. */
  labels?: Labels | null | undefined
}

export class Images {
  readonly versions: ImageVersions
  readonly delivery: Delivery
  readonly composeLabels = new ComposeLabels()
  readonly #cluster: Cluster
  readonly #queues = new SerialQueues()

  constructor(cluster: Cluster, terminal: Terminal = process.stderr) {
    this.#cluster = cluster
    this.versions = new ImageVersions(cluster)
    this.delivery = new Delivery(cluster, terminal)
  }

  /** The image that the name means outside a project. */
  async inspect(name: string): Promise<HostImage | undefined> {
    const facts = await this.versions.facts(name)
    return chooseVersion(facts, { project: '' }).sources.find((image) => facts.tagged.includes(image))
  }

  /** Lists each name once, with its current version. @param path the client's path and query */
  async list(path: string): Promise<unknown[]> {
    const all = (await this.#cluster.hosts.collect<ImageSummary[]>(path)).flatMap(({ value }) => value)
    const namesOf = ({ RepoTags }: ImageSummary) =>
      (RepoTags ?? []).filter((name) => name !== '<none>:<none>' && !isKeptName(name))
    const currentIds = new Map<string, string | undefined>()
    const lookups = union(all.flatMap(namesOf)).map(async (name) => {
      const [id, ...others] = new Set(all.filter(({ RepoTags }) => RepoTags?.includes(name)).map(({ Id }) => Id))
      currentIds.set(name, others.length === 0 ? id : (await this.inspect(name))?.value.Id)
    })
    await Promise.all(lookups)
    return [...Map.groupBy(all, ({ Id }) => Id)]
      .flatMap(([id, copies]) => {
        const names = [...new Set(copies.flatMap(namesOf))]
        const RepoTags = names.filter((name) => currentIds.get(name) === id)
        if (names.length === 0) return copies.slice(0, 1)
        return RepoTags.length === 0 ? [] : [{ ...(copies[0] as ImageSummary), RepoTags }]
      })
      .sort((a, b) => b.Created - a.Created)
  }

  /** @param path the client's path and query */
  async remove(name: string, path: string, scope: ImageScope): Promise<unknown[]> {
    const facts = await this.versions.update(name)
    const hosts = removalHosts(facts, scope)
    const steps: unknown[] = []
    for (const host of hosts)
      steps.push(...(await removeFrom(facts.tagged.find((each) => each.host === host) as HostImage, path)))
    const others = facts.tagged.flatMap(({ host }) => (hosts.includes(host) ? [] : [host.name])).join(' and ')
    if (others)
      this.#cluster.log(
        `Warning: ${name} stays on ${others}, where the image may have other users. To remove the image, run docker rmi there.`,
      )
    if (hosts.length === 0) throw noSuchImage(name)
    await this.versions.update(name)
    return [...new Map(steps.map((step) => [JSON.stringify(step), step])).values()]
  }

  /**
   * Records the project's version of the image, and makes that version available on the host.
   * @throws PluginError 404 if no host has the version
   */
  provide(host: Host, name: string, scope: ImageScope = { project: '' }, platform = ''): Promise<ProvidedImage> {
    return this.#queues.run(`${host.name} ${parseImageName(name).reference}`, async () => {
      if (scope.project === '') {
        // `docker run` has nothing to record, and needs no quorum if its host has the image.
        const known = await this.versions.facts(name)
        const shared = chooseVersion(known, scope)
        if (hasName(host, known, shared)) return this.#deliver(host, known, shared, name, platform)
      }
      let choice!: VersionChoice
      let wantedName = name
      const facts = await this.versions.update(name, (record, before) => {
        choice = chooseVersion(before, scope)
        const { version, sources } = choice
        if (sources.length === 0) throw before.tagged.length > 0 ? lostVersion(name) : noSuchImage(name)
        wantedName = isUsedByPlainCompose(before, host, scope.project) ? spareNameOf(name, version) : name
        if (wantedName === name && !hasName(host, before, choice))
          expectVersion(record, host, version, hostsWithOwnImage(before).includes(host))
        const entry = entryOf(record.projects, scope.project)
        const use = { isAdopted: true, hosts: union(entry?.hosts, [host.name]) }
        if (entry !== undefined) Object.assign(entry, use)
        else if (scope.project !== '') record.projects.push({ name: scope.project, version, running: [], ...use })
      })
      const provided = await this.#deliver(host, facts, choice, wantedName, platform)
      if (entryOf(facts.record.hosts, host.name)?.isArriving) await this.versions.update(name)
      return provided
    })
  }

  /** Makes the version that a container uses available on the host, even if its project has another version by now. */
  async provideVersion(
    host: Host,
    use: Pick<ImageUse, 'host' | 'project' | 'name' | 'version'>,
  ): Promise<ProvidedImage> {
    const { name, project } = use
    const facts = await this.versions.facts(name)
    const isCurrent = isSameVersion(use.version, chooseVersion(facts, { project }).version)
    if (use.version.length === 0) return this.provide(host, name, { project })
    const choice = choiceOf(facts, use.version)
    if (choice.sources.length === 0) {
      throw new Refusal(
        `${use.host.name} no longer has the version of ${name} that the container runs. Run "docker rollcall compose up -d" first.`,
      )
    }
    return isCurrent
      ? this.provide(host, name, { project })
      : this.#deliver(host, facts, choice, spareNameOf(name, use.version), '')
  }

  /**
   * Makes the version of a revision available on the host. Changes neither the project's version nor the meaning of the image's name.
   * @throws Refusal if no reachable host has the version, and the host cannot pull it
   */
  async provideKept(host: Host, project: string, image: KeptImage): Promise<ProvidedImage> {
    const { name, version, digests } = image
    const keptName = keptNameOf(project, image)
    const [facts, kept] = await Promise.all([
      this.versions.facts(name),
      this.#cluster.hosts.collect<ImageDetails>(`/images/${keptName}/json?manifests=1`),
    ])
    const sources = [...choiceOf(facts, version).sources, ...kept].filter(({ value }) =>
      isSameVersion(versionOf(value), version),
    )
    const local = sources.find((each) => each.host === host)
    const handle =
      local?.value.Id ??
      (sources.length > 0
        ? await this.delivery.transfer(host, name, sources, '')
        : await this.delivery.pullAny(host, digests))
    if (handle === undefined)
      throw new Refusal(
        `no reachable host has its version of the image ${name}${digests.length > 0 ? ', and the pull failed' : ''}`,
      )
    await tag(host, handle, keptName)
    return { name: local && facts.tagged.includes(local) ? name : keptName, id: local?.value.Id ?? handle, version }
  }

  /** Makes the version that a rollback has restored the project's version, until the next pull, build or tag. */
  async assignKept(project: string, { name, version }: KeptImage): Promise<void> {
    await this.versions.update(
      name,
      (record) => void Object.assign(entryOf(record.projects, project) ?? {}, { version }),
    )
  }

  /** The architectures for which the image exists, or undefined if that is unknown. Only asked in clusters with several architectures. */
  async architecturesOf(name: string, project = ''): Promise<string[] | undefined> {
    return this.delivery.architecturesOf(name, chooseVersion(await this.versions.facts(name), { project }).sources)
  }

  /** @param wantedName the name that the image should have on the host */
  async #deliver(
    host: Host,
    facts: ImageFacts,
    { version, sources }: VersionChoice,
    wantedName: string,
    platform: string,
  ): Promise<ProvidedImage> {
    const { value: first } = sources[0] as HostImage
    const named = (name: string): ProvidedImage => ({ name, id: first.Id, version, labels: first.Config?.Labels })
    const fitting = sources.filter(({ value }) => architecturesIn(value).includes(platform.split('/')[1] ?? ''))
    const usable = fitting.length > 0 ? fitting : sources
    const previous = facts.tagged.find((image) => image.host === host)
    if (previous !== undefined && usable.includes(previous)) return named(facts.name)
    const { reference, isDigest } = parseImageName(wantedName)
    const spareName = spareNameOf(facts.name, version)
    const spare = await findImage(host, spareName)
    const present = usable.find((image) => image.host === host)?.value ?? spare
    const handle =
      present && isSameVersion(versionOf(present), version)
        ? present.Id
        : await this.delivery.transfer(host, facts.name, usable, platform)
    if (isIdOf(facts.name, first)) return named(handle)
    if (handle === reference) return named(wantedName)
    // A copy loses its digest.
    const name = isDigest ? spareName : wantedName
    for (const other of facts.record.projects) {
      if (name === facts.name && previous && isSameVersion(other.version, versionOf(previous.value)))
        await tag(host, previous.value.Id, spareNameOf(name, other.version))
    }
    await tag(host, handle, name)
    return named(name)
  }
}

/** A tag of a revision would keep the image, and would hide Docker's refusal to remove an image that is in use. */
async function removeFrom({ host, value }: HostImage, path: string): Promise<unknown[]> {
  const released: string[] = []
  try {
    for (const name of (value.RepoTags ?? []).filter((each) => isKeptName(each) && !path.includes(each))) {
      const steps = await host.engine.call<{ Deleted?: string }[]>('DELETE', `/images/${name}`)
      if (steps.some(({ Deleted }) => Deleted)) return steps
      released.push(name)
    }
    return await host.engine.call<unknown[]>('DELETE', path)
  } catch (error) {
    for (const name of released) await tag(host, value.Id, name).catch(() => {})
    throw error
  }
}

const hasName = (host: Host, { tagged }: ImageFacts, { sources }: VersionChoice): boolean =>
  tagged.some((image) => image.host === host && sources.includes(image))

export const noSuchImage = (name: string): PluginError => new PluginError(404, `No such image: ${name}`)

const lostVersion = (name: string): PluginError =>
  new PluginError(
    404,
    `No such image: ${name}. The reachable hosts have only other versions than the version that ran last. Pull or build the image.`,
  )
