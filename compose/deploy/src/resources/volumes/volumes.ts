/** Volumes as one cluster-wide resource. A new volume is only a record until the first container that mounts it gets a host. */

import { randomBytes } from 'node:crypto'
import type { Host, Hosts } from 'rollcall-core/engine/hosts'
import type { InspectedVolume, Volume } from 'rollcall-core/model/docker-shapes'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { projectLabel } from 'rollcall-core/model/labels'
import { type HostContainer, namedVolumesOf } from 'rollcall-core/model/observed-record'
import type { VolumeRecord } from 'rollcall-core/model/project-record'
import { hasOptions } from 'rollcall-core/model/volume-requests'
import type { Cluster } from '../../engine/cluster.ts'
import type { Inventory, Located } from '../../engine/inventory.ts'
import { matchesFilters } from '../../engine/list-filters.ts'
import type { Records } from '../../store/records.ts'
import { recordedRequest, VolumeOptions } from '../../store/volume-options.ts'
import type { ProjectFiles } from '../files/project-files.ts'
import { copiesToRemove, type RemovalIntent, type VolumeCopy } from './volume-removal.ts'

/** Labels that would let a prune or the plugin delete a volume. A record must not set them. */
const reservedLabel = /^(com\.docker\.volume\.anonymous|rollcall\.(move|helper|deploy\..*))$/

export class Volumes {
  readonly #hosts: Hosts
  readonly #log: Cluster['log']
  readonly #inventory: Inventory
  readonly #records: Records
  readonly #files: ProjectFiles
  readonly #options: VolumeOptions

  constructor({ hosts, log }: Cluster, inventory: Inventory, records: Records, files: ProjectFiles) {
    this.#hosts = hosts
    this.#log = log
    this.#inventory = inventory
    this.#records = records
    this.#files = files
    this.#options = new VolumeOptions(hosts)
  }

  /** Includes the volumes that no container has used yet, and those of unreachable hosts. */
  async list(query: string): Promise<{ Volumes: Volume[]; Warnings: string[] }> {
    const [{ found, warnings }, records] = await Promise.all([
      this.#inventory.volumes(query),
      this.#records.volumes('stale'),
    ])
    const reachable = await this.#hosts.reachable()
    const volumes = new Map(found.map(({ value }) => [value.Name, value]))
    for (const [name, record] of records) {
      const { hosts, request } = record
      const isNew = Object.keys(hosts).length === 0
      // The name stands for the recorded copy, so a filter that matches only another copy does not count.
      let volume = found.find(({ host, value }) => value.Name === name && (isNew || hosts[host.name]))?.value
      const facts = { driver: [request.Driver || 'local'], dangling: isNew ? ['true', '1'] : [] }
      const isAbsent = !reachable.some(({ name }) => hosts[name] === 'created')
      if (isAbsent && matchesFilters(query, { id: '', names: [name], labels: request.Labels ?? {}, facts }))
        volume ??= await this.#recordedVolume(record)
      if (volume === undefined) volumes.delete(name)
      else volumes.set(name, volume)
    }
    return { Volumes: [...volumes.values()], Warnings: warnings }
  }

  async inspect(name: string, query = ''): Promise<Volume | undefined> {
    const [found, records] = await Promise.all([this.#copies(name, query), this.#records.volumes('stale')])
    const record = records.get(name)
    const copy = found.find(({ host }) => record?.hosts[host.name]) ?? found[0]
    return copy?.value ?? (record && this.#recordedVolume(record))
  }

  async create(request: Volume): Promise<Volume> {
    const Name = request.Name || randomBytes(16).toString('hex')
    if (!/^[a-zA-Z0-9][\w.-]+$/.test(Name)) {
      throw new PluginError(400, `invalid volume name ${JSON.stringify(Name)}: use letters, digits, "_", "." and "-"`)
    }
    const existing = await this.inspect(Name)
    if (existing !== undefined) return existing
    const named = { ...request, Name }
    const recorded = recordedRequest(named)
    await this.#options.save(recorded, named)
    await this.#records.changeVolume(Name, (current) =>
      current && isCreated(current) ? current : { hosts: {}, ...current, request: recorded },
    )
    return inspectionOf(named)
  }

  /** Records that an existing container of the host mounts the volume. */
  adopt(host: string, volume: Volume): Promise<void> {
    return this.#records.changeVolume(volume.Name, (record = { request: requestFor(volume), hosts: {} }) => ({
      ...record,
      hosts: { ...record.hosts, [host]: 'created' },
      adoptedHosts: record.hosts[host] ? record.adoptedHosts : [...new Set(record.adoptedHosts).add(host)],
      forgottenHosts: undefined,
    }))
  }

  /** Records that `up` has deployed these containers, even if it has left them unchanged. */
  async confirmAdoption(containers: readonly HostContainer[]): Promise<void> {
    const mounted = containers.flatMap(({ host, container }) =>
      namedVolumesOf(container).map((name) => ({ host, name })),
    )
    if (mounted.length === 0) return
    const records = await this.#records.volumes('consistent')
    for (const { host, name } of mounted)
      if (records.get(name)?.adoptedHosts?.includes(host))
        await this.#records.changeVolume(
          name,
          (record) => record && { ...record, adoptedHosts: record.adoptedHosts?.filter((each) => each !== host) },
        )
  }

  /**
   * Creates the volume on the host, unless it exists there.
   * @param wanted applies unless an existing volume, or the request that created the volume, has options
   * @param isPerHost whether other hosts may have separate volumes of this name
   */
  async provide(host: Host, wanted: Volume, isPerHost: boolean): Promise<void> {
    const name = wanted.Name
    // Compose creates replicas in parallel. Only a record from before the lookup proves that the host should have had the volume.
    const earlierRecord = (await this.#records.volumes('consistent')).get(name)
    const [existing, copies] = await Promise.all([host.engine.volumes.find(name), this.#copies(name)])
    if (existing === undefined && earlierRecord?.hosts[host.name] === 'created') {
      throw new Refusal(`volume ${name} has just disappeared from ${host.name}`)
    }
    const request = existing ? requestFor(existing) : await this.#creationRequest(wanted, earlierRecord, copies)
    let recorded = recordedRequest(request)
    await this.#records.changeVolume(name, (record = { request: recorded, hosts: {} }) => {
      const others = Object.keys(record.hosts)
      if (!isPerHost && others.length > 0 && !others.includes(host.name)) {
        throw new Refusal(
          `volume ${name} is on ${others.join(' and ')}, so a container on ${host.name} cannot mount it`,
        )
      }
      if (hasOptions(record.request) === hasOptions(request)) recorded = record.request
      return {
        ...record,
        request: recorded,
        hosts: { [host.name]: 'planned', ...record.hosts },
        adoptedHosts: record.adoptedHosts?.filter((each) => each !== host.name),
        // A container that only visits one copy, such as a backup, does not end the separation.
        isPerHost: isPerHost || (others.length > 1 && record.isPerHost) || undefined,
      }
    })
    await this.#options.save(recorded, request)
    await this.adopt(host.name, existing ?? (await host.engine.volumes.create(request)))
  }

  /** For a volume whose data is on a share. Any host may have such a volume, and loses no data with it. */
  async provideShared(host: Host, wanted: Volume): Promise<void> {
    await this.acceptLoss(host, wanted.Name)
    await this.provide(host, wanted, true)
  }

  /** Lets `provide` create the volume again if the host no longer has the volume. */
  async acceptLoss(host: Host, name: string): Promise<void> {
    if ((await host.engine.volumes.find(name)) === undefined)
      await this.#records.changeVolume(name, (record) =>
        record?.hosts[host.name] ? { ...record, hosts: { ...record.hosts, [host.name]: 'planned' } } : record,
      )
  }

  /** Changes no volume. @throws PluginError if a host of the volume is unreachable, or if it is unclear which copy is meant */
  async planRemoval(name: string, intent: RemovalIntent): Promise<{ removed: VolumeCopy[]; kept: VolumeCopy[] }> {
    const [found, records] = await Promise.all([this.#copies(name), this.#records.volumes('consistent')])
    const record = records.get(name)
    for (const host of this.#hosts.all) {
      const failure = record?.hosts[host.name] && this.#hosts.failureOf(host)
      if (failure) throw new PluginError(503, `cannot remove volume ${name}: ${failure.message}`)
    }
    // An examination starts a container, and cannot change the result for the only, recorded copy.
    const isOnlyCopy = found.every(({ host }) => `${Object.keys(record?.hosts ?? {})}` === host.name)
    const containers = found.length > 1 ? await this.#inventory.containers() : []
    const copies = await Promise.all(
      found.map(async ({ host, value }) => ({
        host: host.name,
        isOnConnectedHost: host === this.#hosts.all[0],
        project: value.Labels?.[projectLabel],
        hasData: isOnlyCopy || (await this.#hasData(host, value)),
        user: containers
          .find((each) => each.host === host && each.value.Mounts?.some(({ Name }) => Name === name))
          ?.value.Names[0]?.slice(1),
      })),
    )
    const removed = copiesToRemove(name, record, copies, intent)
    return { removed, kept: copies.filter((copy) => !removed.includes(copy)) }
  }

  async remove(name: string, query: string, intent: RemovalIntent): Promise<void> {
    const { removed, kept } = await this.planRemoval(name, intent)
    // Each engine protects only its own copy, and `down -v SERVICE` relies on the refusal.
    for (const { host, user } of removed)
      if (user) throw new Refusal(`cannot remove volume ${name}: it is in use by ${user} on ${host}`)
    for (const host of this.#hosts.all)
      if (removed.some((copy) => copy.host === host.name)) await this.#removeCopy(host, name, query)
    await this.#options.remove(name)
    await this.#records.changeVolume(name, () => undefined)
    for (const { host } of kept.filter(({ hasData }) => hasData))
      this.#log(
        `Warning: ${host} has a separate volume ${name}, which was not removed. The next "up" would use its data.`,
      )
  }

  async #creationRequest(wanted: Volume, record: VolumeRecord | undefined, copies: Located<Volume>[]): Promise<Volume> {
    const copy = copies.find(({ host }) => record === undefined || record.hosts[host.name])
    if (copy !== undefined) return requestFor(copy.value)
    if (record === undefined) return wanted
    const saved = await this.#options.find(record.request)
    if (saved !== undefined) return saved
    if (hasOptions(record.request) && !hasOptions(wanted))
      throw new Refusal(
        `volume ${wanted.Name} was created with a driver or options that no reachable host has. Create the volume again with \`docker --context rollcall volume create\`, or set its driver_opts in the Compose file.`,
      )
    const labels = Object.entries(record.request.Labels ?? {}).filter(([label]) => !reservedLabel.test(label))
    return { ...wanted, Labels: Object.fromEntries(labels) }
  }

  /** A volume that has no copy and has lost its options does not exist, so that clients create it again. */
  async #recordedVolume(record: VolumeRecord): Promise<Volume | undefined> {
    const request = hasOptions(record.request) ? await this.#options.find(record.request) : record.request
    if (request !== undefined) return inspectionOf(request)
    return isCreated(record) ? inspectionOf({ ...record.request, DriverOpts: null }) : undefined
  }

  /** Removing a local volume leaves its device or share alone. A copy that cannot be examined counts as data. */
  async #hasData(host: Host, { Driver, Options, Mountpoint }: InspectedVolume): Promise<boolean> {
    if (Driver !== 'local') return true
    if (Options?.device) return false
    const [facts] = await this.#files.examine(host, [Mountpoint]).catch(() => [])
    return facts?.hasData ?? true
  }

  async #removeCopy(host: Host, name: string, query: string): Promise<void> {
    const mark = (state: 'planned' | 'created'): Promise<void> =>
      this.#records.changeVolume(name, (record) =>
        record?.hosts[host.name] ? { ...record, hosts: { ...record.hosts, [host.name]: state } } : record,
      )
    // If the plugin dies after the removal, the record must not demand the volume.
    await mark('planned')
    try {
      await host.engine.volumes.remove(name, query)
    } catch (error) {
      if (error instanceof PluginError && error.status === 409) await mark('created')
      throw error
    }
  }

  async #copies(name: string, query = ''): Promise<Located<InspectedVolume>[]> {
    const copies = await this.#hosts.collect<InspectedVolume>(`/volumes/${encodeURIComponent(name)}${query}`)
    for (const { host, value } of copies) {
      if (await this.#inventory.isOwn(host, value)) {
        throw new Refusal(`volume ${name} belongs to Rollcall. Use Docker on the host itself to reach the volume.`)
      }
    }
    return copies
  }
}

export function requestFor(volume: Volume & { Options?: Record<string, string> | null }): Volume {
  const { Name, Driver = 'local', Labels = null, Options = null } = volume
  return { Name, Driver, Labels, DriverOpts: Options }
}

const isCreated = ({ hosts }: VolumeRecord): boolean => Object.values(hosts).includes('created')

const inspectionOf = ({ Name, Driver, Labels, DriverOpts }: Volume): Volume & Record<string, unknown> => ({
  Name,
  Driver: Driver || 'local',
  Labels: Labels ?? null,
  Options: DriverOpts ?? null,
  Mountpoint: '',
  Scope: 'local',
})
