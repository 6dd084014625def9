/**
 * Finds the hosts that hold a project's data. Records decide where they exist, and are checked against the host. Data without a record is
 * looked for on every host, so it cannot be placed while a host is unreachable.
 */

import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { isWithin } from 'rollcall-core/files/byte-paths'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import type { HostUnreachable } from 'rollcall-core/model/errors'
import { pathOnHost, projectsDirectory } from 'rollcall-core/model/host-paths'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { dataPathsOf, type HostContainer, projectPathsOn } from 'rollcall-core/model/observed-record'
import type { DataItem } from 'rollcall-core/model/placement/project-data'
import { abandonAdvice } from 'rollcall-core/model/placement/wording'
import type { ProjectRecord, ServiceRecord, VolumeRecord } from 'rollcall-core/model/project-record'
import { highestEpochOf } from 'rollcall-core/model/project-record'
import type { PathFacts } from '../../resources/files/project-files.ts'
import type { Resources } from '../../resources/resources.ts'

export interface DataLocation {
  hosts: string[]
  /** Why no container may be created with this data. */
  fault?: string
  /** The hosts on which the data is, or would be, in the project directory itself instead of Rollcall's directory. */
  inPlaceOn?: string[]
  /** The host on which the plugin runs, if the project directory there has the data. Other hosts would get a copy. */
  localHost?: string
  /** Set if several hosts have the path, and all of them on a network mount. */
  isOnNetwork?: boolean
}

interface SearchedProject {
  name: string
  directory: string
  record: ProjectRecord
  containers: readonly HostContainer[]
}

/** @param allItems includes the items that need no search */
export async function searchData(
  resources: Resources,
  project: SearchedProject,
  items: readonly DataItem[],
  allItems: readonly DataItem[],
): Promise<DataLocation[]> {
  const hasVolumes = items.some(({ kind }) => kind === 'volume')
  const volumes = hasVolumes ? await resources.records.volumes('consistent') : new Map<string, VolumeRecord>()
  const search = new DataSearch(resources, project, await resources.hosts.reachable())
  // `down` removes the copy of a secret even from a mounted directory, so only the outer path must exist.
  const isNested = ({ key }: DataItem): boolean =>
    key.startsWith('project:') &&
    allItems.some((other) => key !== other.key && (other.key === 'project:.' || key.startsWith(`${other.key}/`)))
  return Promise.all(
    items.map((item) => {
      const mustExist = !isNested(item) && project.record.dataModes?.[item.key] !== 'disposable'
      return item.kind === 'volume'
        ? search.volume(item, volumes.get(item.name), mustExist)
        : search.path(item, mustExist)
    }),
  )
}

class DataSearch {
  readonly #resources: Resources
  readonly #project: SearchedProject
  readonly #reachable: Host[]
  readonly #batches = new Map<Host, { paths: string[]; facts: Promise<PathFacts[]> }>()
  /** Why a host was left out of the search. The host may be back by the end of the search. */
  #failure: HostUnreachable | undefined

  constructor(resources: Resources, project: SearchedProject, reachable: Host[]) {
    this.#resources = resources
    this.#project = project
    this.#reachable = reachable
    this.#noteFailure()
  }

  async volume(item: DataItem, record: VolumeRecord | undefined, mustExist: boolean): Promise<DataLocation> {
    const copies = await this.#resources.hosts.collect<InspectedVolume>(`/volumes/${encodeURIComponent(item.name)}`)
    this.#noteFailure()
    const recorded = Object.keys(record?.hosts ?? {})
    if (recorded.length > 0) {
      if (!mustExist) return { hosts: recorded }
      const lost = (await this.#resources.hosts.reachable()).find(
        (host) => record?.hosts[host.name] === 'created' && !copies.some((copy) => copy.host === host),
      )
      return { hosts: recorded, ...(lost && { fault: this.#missing(item, `volume ${item.name}`, lost) }) }
    }
    // Compose creates all volumes of a project on each host where it runs, so a project that was split by hand has empty copies.
    const filled = copies.map(async ({ host, value: { Driver, Mountpoint, Options } }) => {
      const isPlain = Driver === 'local' && Object.keys(Options ?? {}).length === 0
      return !isPlain || (await this.#examine(host, Mountpoint)).hasData ? [host.name] : []
    })
    return this.#unrecorded(`volume ${item.name}`, { hosts: (await Promise.all(filled)).flat() })
  }

  async path(item: DataItem, mustExist: boolean): Promise<DataLocation> {
    const { record, containers } = this.#project
    const recorded = union(...Object.values(record.services).map(({ paths }) => paths[item.key]))
    if (recorded.length === 0) return this.#findPath(item)
    // A container keeps running when a user renames its directory, so the container proves only a path of Rollcall's own.
    const isInUse = (host: Host): boolean =>
      isWithin(this.#pathOn(host, item), projectsDirectory) &&
      containers.some(
        ({ host: name, container: { State, Mounts } }) =>
          name === host.name &&
          State === 'running' &&
          Mounts?.some(({ Source }) => Source === this.#pathOn(host, item)),
      )
    const faults = this.#reachable
      .filter((host) => mustExist && recorded.includes(host.name) && !isInUse(host))
      .map(async (host) => {
        const path = this.#pathOn(host, item)
        return (await this.#examine(host, path)).exists ? [] : [this.#missing(item, path, host)]
      })
    const [fault] = (await Promise.all(faults)).flat()
    return { hosts: recorded, ...(fault && { fault }) }
  }

  async #findPath(item: DataItem): Promise<DataLocation> {
    const { directory, record } = this.#project
    const location = { hosts: [] as string[], inPlaceOn: [] as string[] }
    const networkHosts: string[] = []
    let localHost: string | undefined
    const searches = this.#reachable.map(async (host) => {
      // The project directory on a host may have the data of the project that was cloned.
      const hasChosenDirectory =
        record.clone !== undefined ||
        projectPathsOn(record, host.name).length > 0 ||
        record.outdatedDirectories?.includes(host.name)
      const inPlace =
        item.kind === 'project' && !hasChosenDirectory ? [posix.join(directory, item.name), directory] : []
      const paths = [this.#pathOn(host, item), ...inPlace]
      const [usual, samePath, sameDirectory] = await Promise.all(paths.map((path) => this.#examine(host, path)))
      const isLocal = sameDirectory?.isLocal === true
      if (usual?.hasData || (samePath?.hasData && !isLocal)) location.hosts.push(host.name)
      if (!usual?.hasData && (samePath?.hasData || isLocal)) location.inPlaceOn.push(host.name)
      if (usual?.hasData && usual.network.share) networkHosts.push(host.name)
      if (samePath?.hasData && isLocal) localHost ??= host.name
    })
    await Promise.all(searches)
    location.hosts.sort()
    const subject = item.kind === 'project' ? `./${item.name}` : item.name
    const isOnNetwork = networkHosts.length > 1 && networkHosts.length === location.hosts.length
    return this.#unrecorded(subject, {
      ...location,
      ...(localHost && { localHost }),
      ...(isOnNetwork && { isOnNetwork }),
    })
  }

  #noteFailure(): void {
    const { hosts } = this.#resources
    this.#failure ??= hosts.all.map((host) => hosts.failureOf(host)).find(Boolean)
  }

  #unrecorded(subject: string, location: DataLocation): DataLocation {
    const failure = this.#failure
    if (failure === undefined) return location
    const advice = `Try again when ${failure.host} is back. ${abandonAdvice(failure.host)}`
    return {
      ...location,
      fault: `cannot tell whether ${failure.host} holds ${subject}, because ${failure.message}. ${advice}`,
    }
  }

  #missing({ key, kind, name }: DataItem, subject: string, host: Host): string {
    // The service may have been renamed, and a volume may have been recorded by another project.
    const hasItem = ({ volumes, paths }: ServiceRecord): boolean =>
      kind === 'volume' ? volumes.includes(name) : key in paths
    const [service] = Object.entries(this.#project.record.services).findLast(([, each]) => hasItem(each)) ?? []
    const reset =
      service === undefined
        ? `run \`docker --context rollcall volume rm ${name}\``
        : `remove the containers that mount it, and run \`docker rollcall forget ${this.#project.name} ${service}\``
    const { name: project, record, containers } = this.#project
    // A restore fills what the service's container mounts, or else what its last container has mounted.
    const own = containers.filter(({ container }) => composeIdentity(container.Labels)?.service === service)
    const isRestorable =
      highestEpochOf(record) > 0 &&
      service !== undefined &&
      (own.length === 0 || own.some(({ container }) => dataPathsOf(container, '').includes(key)))
    const restore = isRestorable
      ? `To restore the data, run \`docker rollcall restore ${project}${containers.length > 0 ? ` ${service}` : ''}\``
      : 'Restore the data'
    return `${subject} was on ${host.name}, and no longer exists there. ${restore}. If you have moved or deleted the data on purpose, ${reset}.`
  }

  #pathOn(host: Host, { kind, name }: DataItem): string {
    if (kind === 'path') return name
    const adoptedDirectory = this.#project.record.adoptedDirectories[host.name]
    return pathOnHost({ project: this.#project.name, adoptedDirectory }, { path: name, isData: true })
  }

  /** Each examination starts a container, so the paths that are asked for together share a container. */
  async #examine(host: Host, path: string): Promise<PathFacts> {
    let batch = this.#batches.get(host)
    if (batch === undefined) {
      const paths: string[] = []
      const facts = new Promise(setImmediate).then(() => {
        this.#batches.delete(host)
        const { directory } = this.#project
        return this.#resources.files.examine(host, paths, paths.includes(directory) ? directory : undefined)
      })
      batch = { paths, facts }
      this.#batches.set(host, batch)
    }
    const at = batch.paths.push(path) - 1
    return (await batch.facts)[at] as PathFacts
  }
}
