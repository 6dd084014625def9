/** Knows which host has which container. For an unreachable host, the records of the projects stand in, with an unknown state. */

import { isIPv4 } from 'node:net'
import { parseFilters, withFilters } from 'rollcall-core/engine/filters'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerDetails, ContainerSummary, Labels } from 'rollcall-core/model/docker-shapes'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { projectLabel } from 'rollcall-core/model/labels'
import type { RecordedContainer } from 'rollcall-core/model/project-record'
import type { Located } from '../engine/inventory.ts'
import { matchesFilters } from '../engine/list-filters.ts'
import type { Resources } from '../resources/resources.ts'

export interface Owner {
  host: Host
  labels: Labels
  /** Set while the host is unreachable. */
  recorded?: RecordedContainer
}

export class ContainerDirectory {
  readonly #resources: Resources
  /** By the full ID of a container or an exec instance. */
  readonly #owners = new Map<string, Owner>()
  readonly #shownWarnings = new Set<string>()

  constructor(resources: Resources) {
    this.#resources = resources
  }

  remember(id: string, host: Host, labels: Labels): void {
    this.#owners.set(id, { host, labels })
  }

  async list(clientQuery: string): Promise<ContainerSummary[]> {
    // Only one host knows the container that these filters name, and hidden containers must not count towards the limit.
    const { before = [], since = [], ...filters } = parseFilters(clientQuery)
    const parameters = new URLSearchParams(withFilters(clientQuery, filters))
    const limit = Number(parameters.get('limit'))
    if (limit > 0) {
      parameters.delete('limit')
      parameters.set('all', '1')
    }
    const query = `?${parameters}`
    const found = await this.#withoutOutdated(
      this.#resources.inventory.containers(await this.#withNetworkNames(query)),
      ({ Labels }) => Labels,
    )
    for (const { host, value } of found) this.remember(value.Id, host, value.Labels)
    await this.#resources.networks.present(found.map(({ value }) => value))
    const unknown = (await this.#recorded())
      .filter(({ value: { Id, Names, Labels } }) => matchesFilters(query, { id: Id, names: Names, labels: Labels }))
      .map(({ value }) => unknownSummary(value))
    let all = [...found.map(withHost), ...unknown].sort((a, b) => b.Created - a.Created)
    for (const reference of before) all = await this.#createdRelativeTo(reference, -1, all)
    for (const reference of since) all = await this.#createdRelativeTo(reference, 1, all)
    return all.slice(0, limit > 0 ? limit : undefined)
  }

  /** @param reference a name, an ID or the start of an ID */
  async find(reference: string): Promise<Owner> {
    const { hosts } = this.#resources
    const known = this.#owners.get(reference)
    if (known !== undefined && hosts.failureOf(known.host) === undefined) return known
    const { owners, hasOwn } = await this.#search(reference)
    const [owner, other] = owners
    if (owner !== undefined && other === undefined) return owner
    if (owner !== undefined) {
      const names = owners.map(({ host }) => host.name).join(' and ')
      throw new Refusal(`${names} have a container ${reference}. Use the container's ID instead.`)
    }
    if (hasOwn)
      throw new Refusal(
        `container ${reference} belongs to Rollcall. Use Docker on the host itself to reach the container.`,
      )
    if (known !== undefined) throw hosts.failureOf(known.host)
    throw new PluginError(404, `No such container: ${reference}`)
  }

  async findExec(id: string): Promise<Host> {
    const host = this.#owners.get(id)?.host ?? (await this.#resources.hosts.collect(`/exec/${id}/json`))[0]?.host
    if (host === undefined) throw new PluginError(404, `No such exec instance: ${id}`)
    return host
  }

  /** Names are unique in the cluster, as they are on one engine. */
  async requireFreeName(name: string): Promise<void> {
    if (name === '') return
    const plain = name.replace(/^\//, '')
    const holder = (await this.#search(encodeURIComponent(plain))).owners.find((owner) => owner.name === `/${plain}`)
    if (holder === undefined) return
    throw new Refusal(
      `Conflict. The container name "/${plain}" is already in use on ${holder.host.name}. Remove or rename that container to reuse the name.`,
    )
  }

  /** @param sign -1 for the older containers, and 1 for the newer containers */
  async #createdRelativeTo(reference: string, sign: -1 | 1, all: ContainerSummary[]): Promise<ContainerSummary[]> {
    const timeOf = async (reference: string): Promise<number> => {
      const { host, recorded } = await this.find(reference)
      return recorded?.Created ?? Date.parse((await host.engine.containers.inspect(reference)).Created) / 1000
    }
    const bound = await timeOf(encodeURIComponent(reference))
    // Lists have only whole seconds.
    const times = await Promise.all(
      all.map(({ Id, Created }) => (Created === Math.floor(bound) ? timeOf(Id) : Created)),
    )
    return all.filter((_, at) => Math.sign((times[at] as number) - bound) === sign)
  }

  /** The hosts do not know the cluster-wide IDs of networks. */
  async #withNetworkNames(query: string): Promise<string> {
    const { network: references, ...filters } = parseFilters(query)
    if (references === undefined) return query
    const nameOf = (reference: string): Promise<string> =>
      this.#resources.networks.inspect(reference).then(
        ({ Name }) => Name,
        () => reference,
      )
    return withFilters(query, { ...filters, network: await Promise.all(references.map(nameOf)) })
  }

  async #search(reference: string): Promise<{ owners: (Owner & { name: string })[]; hasOwn: boolean }> {
    const { hosts, inventory } = this.#resources
    const found = await this.#withoutOutdated(
      hosts.collect<ContainerDetails>(`/containers/${reference}/json`),
      ({ Config }) => Config.Labels,
    )
    const owners: (Owner & { name: string })[] = []
    for (const { host, value } of found) {
      if (!(await inventory.isOwn(host, value.Config)))
        owners.push({ host, labels: value.Config.Labels ?? {}, name: value.Name })
    }
    const hasOwn = owners.length < found.length
    for (const { host, value } of await this.#recorded()) {
      if (value.Names.includes(`/${reference}`) || (reference.length >= 4 && value.Id.startsWith(reference))) {
        owners.push({ host, labels: value.Labels, name: value.Names[0] ?? '', recorded: value })
      }
    }
    // As in Docker, a name wins over the start of an ID.
    const named = owners.filter(({ name }) => name === `/${reference}`)
    return { owners: named.length > 0 ? named : owners, hasOwn }
  }

  /** Compose must not find an old container that a move could not remove. Without the registry, no project can change. */
  async #withoutOutdated<T extends { Id: string }>(
    search: Promise<Located<T>[]>,
    labelsOf: (container: T) => Labels | null,
  ): Promise<Located<T>[]> {
    const records = this.#resources.records.projects().catch(() => [])
    const found = await search
    if (found.length === 0) return found
    const projects = new Map(await records)
    return found.filter(
      ({ value }) => !projects.get(labelsOf(value)?.[projectLabel] ?? '')?.outdatedContainers?.[value.Id],
    )
  }

  /** The recorded containers of the unreachable hosts. */
  async #recorded(): Promise<Located<RecordedContainer>[]> {
    const { hosts, records } = this.#resources
    const unreachable = hosts.all.filter((host) => hosts.failureOf(host) !== undefined)
    if (unreachable.length === 0) return []
    for (const host of unreachable)
      this.#warn(host.name, `the state of containers on ${host.name} is unknown. ${hosts.failureOf(host)?.message}`)
    const projects = await records.projects().catch((error) => {
      this.#warn('', `the containers of unreachable hosts are not listed: ${messageOf(error)}`)
      return []
    })
    // A record must not pass off a container of another host as part of its project.
    const containers = [...projects.values()]
      .flatMap((project) => project.containers)
      .filter(({ Id, host }) => (this.#owners.get(Id)?.host.name ?? host) === host)
    return unreachable.flatMap((host) =>
      containers.filter((each) => each.host === host.name).map((value) => ({ host, value })),
    )
  }

  #warn(subject: string, warning: string): void {
    if (!this.#shownWarnings.has(subject)) this.#resources.log(`Warning: ${warning}`)
    this.#shownWarnings.add(subject)
  }
}

/** Shows the host in the status, and its address for the ports that are published on all addresses. */
function withHost({ host, value }: Located<ContainerSummary>): ContainerSummary {
  const Ports = (value.Ports ?? []).map((port) =>
    port.IP === '0.0.0.0' && isIPv4(host.address) ? { ...port, IP: host.address } : port,
  )
  return { ...value, Ports, Status: `${value.Status} on ${host.name}` }
}

export function unknownSummary({ host, ...container }: RecordedContainer): ContainerSummary {
  const Status = `Unknown: ${host} is unreachable`
  return {
    ...container,
    ImageID: '',
    State: 'unknown',
    Status,
    Ports: [],
    Mounts: [],
    NetworkSettings: { Networks: {} },
  }
}

/** Has no health, so that an outdated record never satisfies `depends_on`. */
export function unknownDetails({ Id, Names, Image, Created, Labels }: RecordedContainer): object {
  return {
    Id,
    Name: Names[0],
    Created: new Date(Created * 1000).toISOString(),
    State: { Status: 'unknown' },
    // With a terminal, the log is plain text.
    Config: { Image, Labels, Tty: true },
    HostConfig: {},
    Mounts: [],
    NetworkSettings: { Networks: {}, Ports: {} },
  }
}
