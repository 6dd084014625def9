/** Puts one sample of the host together, with the shortages that are problems. */
import { readdir } from 'node:fs/promises'
import type { Millis } from 'registry/model'
import type { Condition } from 'registry/notice-debouncer'
import {
  type ContainerUsage,
  type DiskUsage,
  guardingService,
  type ResourceSample,
  resourceNotices,
  sampleLimits,
} from 'registry/resources'
import { DiskWatch } from './disk-watch.ts'
import { HostFiles, type Place } from './host-files.ts'
import { type EngineContents, Inventory, type SampledContainer } from './inventory.ts'
import { KernelUsage } from './kernel-usage.ts'
import { type Measurements, SizeSurvey } from './size-survey.ts'

interface SamplerOptions {
  /** Where the host's root directory is mounted. */
  root: string
  socketPath: string
  measuresSizes: boolean
  clock(): Millis
  wall(): Millis
}

export class Sampler {
  readonly #options: SamplerOptions
  readonly #inventory: Inventory
  readonly #kernel: KernelUsage
  readonly #files: HostFiles
  readonly #sizes: SizeSurvey
  #contents: EngineContents | undefined
  #places = new Map<string, Place>()
  #diskWatches = new Map<string, DiskWatch>()

  constructor(options: SamplerOptions) {
    this.#options = options
    this.#inventory = new Inventory(options.socketPath)
    this.#kernel = new KernelUsage(options.root)
    this.#files = new HostFiles(options.root)
    this.#sizes = new SizeSurvey(options.clock)
  }

  /** CPU use and sizes are known from the second sample on. @throws Error when Docker or the host's files are not available */
  async sample(): Promise<{ sample: ResourceSample; conditions: Condition[] }> {
    const contents = await this.#inventory.read(this.#options.wall())
    if (contents !== this.#contents) {
      this.#files.readMounts()
      this.#kernel.findCgroups()
      this.#places = new Map()
      this.#contents = contents
    }
    const { containers } = contents
    const docker = await this.#locate(contents.dockerRoot)
    const volumes = await this.#volumes(containers, docker)
    const { disks, shortages } = await this.#disks([docker, ...volumes.values()])
    const sample: ResourceSample = {
      ...this.#kernel.host(),
      Disk: disks[0] === undefined ? null : Math.max(0, disks[0].Size - disks[0].Free),
      Disks: disks,
      Containers: containers.map((each) => this.#usageOf(each)),
      Volumes: [...volumes.keys()].map((Name) => ({ Name, Size: this.#sizes.sizeOf(Name) })),
    }
    if (this.#options.measuresSizes) void this.#sizes.update(this.#measurements(containers, volumes, docker))
    const endangered = shortages.flatMap(({ subject = '' }) => dataOn(subject, containers, volumes))
    // The agent cuts a long list, so the details come last.
    return { sample, conditions: [...shortages, ...(await this.#kills(containers)), ...endangered] }
  }

  async #locate(path: string): Promise<Place> {
    const place = this.#places.get(path) ?? (await this.#files.locate(path))
    this.#places.set(path, place)
    return place
  }

  /** The data of containers and then Docker's other volumes, by name. */
  async #volumes(containers: readonly SampledContainer[], docker: Place): Promise<Map<string, Place>> {
    const { path } = await this.#locate(`${docker.path}/volumes`)
    const entries = await readdir(this.#options.root + path, { withFileTypes: true })
    const others = entries
      .filter((each) => each.isDirectory())
      .map(({ name }) => ({ name, path: `${path}/${name}/_data` }))
    const volumes = new Map<string, Place>()
    for (const each of [...containers.flatMap(({ data }) => data), ...others])
      if (!volumes.has(each.name) && volumes.size < sampleLimits.volumes)
        volumes.set(each.name, await this.#locate(each.path))
    return volumes
  }

  async #disks(places: readonly Place[]): Promise<{ disks: DiskUsage[]; shortages: Condition[] }> {
    const distinct = [...new Map(places.map(({ disk }) => [disk.path, disk])).values()].slice(0, sampleLimits.disks)
    const space = await this.#files.space(distinct)
    this.#diskWatches = new Map(distinct.map(({ path }) => [path, this.#diskWatches.get(path) ?? new DiskWatch()]))
    const disks: DiskUsage[] = []
    const shortages: Condition[] = []
    for (const [path, watch] of this.#diskWatches) {
      const stats = space.get(path)
      if (!stats?.blocks) continue
      const [size, free] = [stats.blocks * stats.bsize, stats.bavail * stats.bsize]
      disks.push({ Path: path, Size: size, Free: free })
      const shortage = watch.update({ size, free, inodes: stats.files, freeInodes: stats.ffree }, this.#options.clock())
      // The size of a ZFS dataset varies, and each change of a notice is a write.
      const facts = shortage && { shortage, size: size.toPrecision(3) }
      if (facts) shortages.push({ kind: resourceNotices.disk, subject: path, facts })
    }
    return { disks, shortages }
  }

  #usageOf({ id, identity, data }: SampledContainer): ContainerUsage {
    const Volumes = data.map(({ name }) => name)
    const own = this.#sizes.sizeOf(`container ${id}`)
    const Disk = own === null ? null : Volumes.reduce((sum, name) => sum + (this.#sizes.sizeOf(name) ?? 0), own)
    return { ...identity, ...this.#kernel.container(id, this.#options.clock()), Disk, Volumes }
  }

  /** Volumes come first, so that the first size of a container is complete. */
  #measurements(containers: readonly SampledContainer[], volumes: Map<string, Place>, docker: Place): Measurements {
    const all = new Map<string, () => Promise<number>>()
    for (const [name, { path, disk }] of volumes) if (!disk.isRemote) all.set(name, () => this.#files.size(path))
    for (const { id } of containers)
      all.set(`container ${id}`, async () => {
        const logs = await this.#files.size(`${docker.path}/containers/${id}`)
        return logs + (await this.#inventory.layerSize(id))
      })
    return all
  }

  async #kills(containers: readonly SampledContainer[]): Promise<Condition[]> {
    const kills: Condition[] = []
    for (const { id, identity, isOneOff } of containers) {
      const at = this.#inventory.kills.get(id)
      if (at === undefined || isOneOff) continue
      // The container may just have been removed.
      const limit = await this.#inventory.memoryLimit(id).catch(() => 0)
      const facts = { project: identity.Project, at: `${at}`, ...(limit > 0 && { limit: `${limit}` }) }
      kills.push({ kind: resourceNotices.memory, subject: identity.Name, service: guardingService(identity), facts })
    }
    return kills
  }
}

/** Each service gets its own notice, so that ACLs can hide the service. */
function dataOn(disk: string, containers: readonly SampledContainer[], volumes: Map<string, Place>): Condition[] {
  return containers
    .filter(({ data }) => data.some(({ name }) => volumes.get(name)?.disk.path === disk))
    .map(({ identity }) => {
      const service = guardingService(identity)
      const facts = { disk, project: identity.Project }
      return { kind: resourceNotices.data, subject: `${service} ${disk}`, service, facts }
    })
}
