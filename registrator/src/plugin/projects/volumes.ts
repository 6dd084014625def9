/** Volumes as one cluster-wide resource. A new volume is only a record until the first container that mounts it gets a host. */
import { randomBytes } from 'node:crypto'
import type { Volume } from '../engines/docker-shapes.ts'
import type { Host, Hosts } from '../engines/hosts.ts'
import type { Inventory, Located } from '../engines/inventory.ts'
import { projectLabel } from '../engines/labels.ts'
import { PluginError, Refusal } from '../errors.ts'
import { matchesFilters } from './list-filters.ts'
import type { Records, VolumeRecord } from './records.ts'

export class Volumes {
  readonly #hosts: Hosts
  readonly #inventory: Inventory
  readonly #records: Records

  constructor(hosts: Hosts, inventory: Inventory, records: Records) {
    this.#hosts = hosts
    this.#inventory = inventory
    this.#records = records
  }

  /** Includes the volumes that no container has used yet, and those of unreachable hosts. */
  async list(query: string): Promise<Volume[]> {
    const [found, records] = await Promise.all([this.#inventory.volumes(query), this.#records.volumes('stale')])
    const reachable = await this.#hosts.reachable()
    const absent = [...records.values()]
      .filter(({ hosts }) => !reachable.some(({ name }) => hosts[name] === 'created'))
      .map(recordedVolume)
      .filter(({ Name, Labels }) => matchesFilters(query, { id: '', names: [Name], labels: Labels ?? {} }))
    return [...new Map([...absent, ...found.map(({ value }) => value)].map((each) => [each.Name, each])).values()]
  }

  async inspect(name: string): Promise<Volume | undefined> {
    const [found, records] = await Promise.all([this.#copies(name), this.#records.volumes('stale')])
    const record = records.get(name)
    const copy = found.find(({ host }) => record?.hosts[host.name]) ?? found[0]
    return copy?.value ?? (record && recordedVolume(record))
  }

  async create(request: Volume): Promise<Volume> {
    const Name = request.Name || randomBytes(16).toString('hex')
    if (!/^[a-zA-Z0-9][\w.-]+$/.test(Name)) {
      throw new PluginError(400, `invalid volume name ${JSON.stringify(Name)}: use letters, digits, "_", "." and "-"`)
    }
    const existing = await this.inspect(Name)
    if (existing !== undefined) return existing
    const record: VolumeRecord = { request: { ...request, Name }, hosts: {} }
    await this.#records.changeVolume(Name, (current) => current ?? record)
    return recordedVolume(record)
  }

  /** Records that a container of the host mounts the volume. */
  adopt(host: string, volume: Volume): Promise<void> {
    return this.#records.changeVolume(volume.Name, (record) => ({
      request: record?.request ?? requestFor(volume),
      hosts: { ...record?.hosts, [host]: 'created' },
    }))
  }

  /**
   * Creates the volume on the host, unless it exists there.
   * @param wanted applies only if the volume has no record and exists on no host
   * @param isPerHost whether other hosts may have separate volumes of this name
   */
  async provide(host: Host, wanted: Volume, isPerHost: boolean): Promise<void> {
    const name = wanted.Name
    const [existing, [copy]] = await Promise.all([host.engine.find<Volume>(`/volumes/${name}`), this.#copies(name)])
    const model = existing ?? copy?.value
    let request = model === undefined ? wanted : requestFor(model)
    await this.#records.changeVolume(name, (record = { request, hosts: {} }) => {
      const others = Object.keys(record.hosts)
      if (!isPerHost && others.length > 0 && !others.includes(host.name)) {
        throw new Refusal(
          `volume ${name} is on ${others.join(' and ')}, so a container on ${host.name} cannot mount it`,
        )
      }
      if (existing === undefined && record.hosts[host.name] === 'created') {
        throw new Refusal(`volume ${name} has just disappeared from ${host.name}`)
      }
      request = record.request
      return { request, hosts: { [host.name]: 'planned', ...record.hosts } }
    })
    await this.adopt(host.name, existing ?? (await host.engine.call<Volume>('POST', '/volumes/create', request)))
  }

  /** Removes the copies that belong together, and never an unrelated volume of the same name. */
  async remove(name: string, query: string): Promise<void> {
    const [found, records] = await Promise.all([this.#copies(name), this.#records.volumes('consistent')])
    const record = records.get(name)
    if (record === undefined && found.length === 0) throw new PluginError(404, `get ${name}: no such volume`)
    for (const host of this.#hosts.all) {
      const failure = record?.hosts[host.name] && this.#hosts.failureOf(host)
      if (failure) throw new Refusal(`cannot remove volume ${name}: ${failure.message}`)
    }
    const project = (record?.request ?? found[0]?.value)?.Labels?.[projectLabel]
    const related = found.filter(
      ({ host, value }) =>
        record?.hosts[host.name] || (project !== undefined && value.Labels?.[projectLabel] === project),
    )
    const hasRecordedHosts = Object.keys(record?.hosts ?? {}).length > 0
    if (!hasRecordedHosts && found.length > 1 && related.length < found.length) {
      const hosts = found.map(({ host }) => host.name).join(' and ')
      throw new Refusal(
        `${hosts} have separate volumes named ${name}. Run \`docker volume rm\` on the host that you mean.`,
      )
    }
    const removed = hasRecordedHosts ? related : found
    // Each engine protects only its own copy, and `down -v SERVICE` relies on the refusal.
    for (const { host, value } of removed.length > 1 ? await this.#inventory.containers() : []) {
      if (removed.some((copy) => copy.host === host) && value.Mounts?.some(({ Name }) => Name === name)) {
        throw new Refusal(`cannot remove volume ${name}: it is in use by ${value.Names[0]?.slice(1)} on ${host.name}`)
      }
    }
    for (const { host } of removed) await this.#removeCopy(host, name, query)
    await this.#records.changeVolume(name, () => undefined)
  }

  async #removeCopy(host: Host, name: string, query: string): Promise<void> {
    const mark = (state: 'planned' | 'created'): Promise<void> =>
      this.#records.changeVolume(name, (record) =>
        record?.hosts[host.name] ? { ...record, hosts: { ...record.hosts, [host.name]: state } } : record,
      )
    // If the plugin dies after the removal, the record must not demand the volume.
    await mark('planned')
    try {
      await host.engine.call('DELETE', `/volumes/${name}${query}`)
    } catch (error) {
      if (error instanceof PluginError && error.status === 409) await mark('created')
      throw error
    }
  }

  async #copies(name: string): Promise<Located<Volume>[]> {
    const copies = await this.#hosts.collect<Volume>(`/volumes/${encodeURIComponent(name)}`)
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

const recordedVolume = ({
  request: { Name, Driver, Labels, DriverOpts },
}: VolumeRecord): Volume & Record<string, unknown> => ({
  Name,
  Driver: Driver || 'local',
  Labels: Labels ?? null,
  Options: DriverOpts ?? null,
  Mountpoint: '',
  Scope: 'local',
})
