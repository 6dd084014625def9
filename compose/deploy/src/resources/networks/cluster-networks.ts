/**
 * Finds, creates, extends and removes the parts of networks. A network exists while a reachable host has a part of it. Each step can
 * be repeated, so the next call completes an operation that was interrupted.
 */

import { randomBytes } from 'node:crypto'
import { networkName as privateNetworkName } from 'registrator/private-address'
import { overlaps, parseSubnet, type Subnet, widened } from 'registrator/subnet'
import { subnetBits } from 'registry/spanning-networks'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary, NetworkDetails, NetworkRequest } from 'rollcall-core/model/docker-shapes'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { placeholderPrefix } from 'rollcall-core/model/failover/failover-plan'
import { jobPlaceholderPrefix } from 'rollcall-core/model/jobs/job-plan'
import { projectLabel } from 'rollcall-core/model/labels'
import { listOf } from 'rollcall-core/model/lists'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Cluster } from '../../engine/cluster.ts'
import type { Announcements, NetworkRegistry } from './network-registry.ts'
import {
  canSpan,
  entryOf,
  type Network,
  networksOf,
  ordinaryId,
  type Part,
  partOf,
  partRequest,
  predefinedNames,
  requestOf,
} from './parts.ts'
import { type Allocation, allocate, rangeOf, type SubnetEntry } from './subnet-table.ts'

export interface CreatedNetwork {
  Id: string
  Warning?: string
}

export class ClusterNetworks {
  readonly #cluster: Cluster
  readonly #registry: NetworkRegistry
  readonly #queues = new SerialQueues()

  constructor(cluster: Cluster, registry: NetworkRegistry) {
    this.#cluster = cluster
    this.#registry = registry
  }

  /** @param query Docker's query string, with its `?` */
  async parts(query = ''): Promise<Part[]> {
    const lists = await this.#cluster.hosts.collect<NetworkDetails[]>(`/networks${query}`)
    return lists.flatMap(({ host, value }) => value.map((details) => partOf(host, details)))
  }

  async all(known?: Part[]): Promise<Network[]> {
    const parts = known ?? (await this.parts())
    const networks = networksOf(parts, [])
    const isUnambiguous = networks.flatMap((each) => each.parts).length === parts.length
    return isUnambiguous ? networks : networksOf(parts, await this.#registry.table())
  }

  /** The network with the running containers of each part. */
  async withContainers(network: Network, query = ''): Promise<Network> {
    const parts = network.parts.map(async (part) => ({
      ...part,
      details: (await part.host.engine.find<NetworkDetails>(`/networks/${part.details.Id}${query}`)) ?? part.details,
    }))
    return { ...network, parts: (await Promise.all(parts)) as Network['parts'] }
  }

  create(request: NetworkRequest, planned: readonly Host[] | undefined, query = ''): Promise<CreatedNetwork> {
    return this.#queues.run('changes', async () => {
      const { hosts } = this.#cluster
      const [parts, announcements] = await Promise.all([this.parts(), this.#registry.announcements()])
      if (parts.some(({ details }) => details.Name === request.Name))
        throw new PluginError(409, `network with name ${request.Name} already exists`)
      const targets = (await hosts.reachable()).filter((host) => planned?.includes(host) ?? true)
      const fallback = planned !== undefined && targets.length > 0 ? targets : [await hosts.primary()]
      const joining = (targets.length > 0 ? targets : fallback).filter(({ name }) => announcements.get(name)?.networks)
      if (canSpan(request) && joining.length > 0)
        return this.#span(request, undefined, joining, parts, announcements, query)
      const [created] = await Promise.all(fallback.map((host) => createOn(host, request, query)))
      return { ...created, Id: ordinaryId(request.Name) }
    })
  }

  /** Makes the network usable for a container of this project on this host. @returns the host's part */
  extend(name: string, host: Host, project: string | undefined): Promise<Part> {
    return this.#queues.run('changes', async () => {
      const [parts, announcements] = await Promise.all([this.parts(), this.#registry.announcements()])
      const network = findNetwork(await this.all(parts), name)
      const present = network.parts.find((part) => part.host === host)
      if (present !== undefined) return present
      const announced = announcements.get(host.name)
      if (network.isSpanning && announced?.networks !== undefined)
        await this.#span(requestOf(network), network, [host], parts, announcements)
      else {
        const isSplitByHand = !network.isSpanning && announced?.listedProjects.includes(project ?? '')
        const users = await Promise.all(
          network.parts.map(async ({ host }) => ((await containersIn(host, name)).length > 0 ? host.name : [])),
        )
        if (name === privateNetworkName || (users.flat().length > 0 && !isSplitByHand))
          throw new Refusal(
            network.isSpanning || name === privateNetworkName
              ? `${host.name} cannot join the network ${name}. Run "scripts/join.sh --secure --network" on ${host.name}, or place the service on another host`
              : `the network ${name} does not span hosts, and has containers on ${users.flat().join(' and ')}. Place the service there instead of on ${host.name}, or remove the network and create it again without its own ipam, driver or IPv6`,
          )
        if (network.isSpanning) await this.#removeParts(network)
        await createOn(host, requestOf(network))
      }
      return partOf(host, await host.engine.call('GET', `/networks/${encodeURIComponent(name)}`))
    })
  }

  remove(reference: string, query = ''): Promise<void> {
    return this.#queues.run('changes', async () => {
      const all = await this.parts()
      const found = findNetwork(await this.all(all), reference)
      const { name, id, isSpanning } = found
      if (predefinedNames.includes(name) || name === privateNetworkName)
        throw new PluginError(403, `${name} is a pre-defined network and cannot be removed`)
      const leftovers = all.filter((part) => part.details.Name === name && part.slice && part.id !== id)
      const network = await this.withContainers({ ...found, parts: [...found.parts, ...leftovers] })
      const users = network.parts
        .filter(({ details }) => Object.keys(details.Containers ?? {}).length > 0)
        .map(({ host }) => host.name)
      const reachable = (await this.#cluster.hosts.reachable()).map((host) => host.name)
      for (const [host, { endpoints }] of isSpanning ? await this.#registry.announcements() : []) {
        const isUsed = endpoints.some(
          (each) => id.startsWith(each.network) && each.address !== '' && !isPlaceholder(each.name),
        )
        if (isUsed && !reachable.includes(host) && this.#cluster.hosts.all.some((each) => each.name === host))
          users.push(`${host}, which is unreachable`)
      }
      if (users.length > 0)
        throw new PluginError(
          403,
          `error while removing network: network ${name} has active endpoints on ${users.join(' and ')}`,
        )
      if (!isSpanning && found.parts.length > 1) await requireOneOwner(found)
      await this.#removeParts(network, query)
    })
  }

  /** Records the removal first, so that nothing changes without a quorum. A part that remains revives the entry when it is extended. */
  async #removeParts({ name, id, isSpanning, parts }: Network, query = ''): Promise<void> {
    if (isSpanning)
      await this.#registry.update(name, (table) => {
        const entry = table.find((each) => each.id === id)
        return entry && { ...entry, isRemoved: true }
      })
    await Promise.all(parts.map((part) => removePart(part, query)))
  }

  async #span(
    request: NetworkRequest,
    network: Network | undefined,
    hosts: readonly Host[],
    parts: readonly Part[],
    announcements: Announcements,
    query = '',
  ): Promise<CreatedNetwork> {
    const { Name: name, Internal: isInternal = false } = request
    const pool = await this.#registry.pool()
    const allocation: Allocation = {
      name,
      isInternal,
      pool,
      newId: randomBytes(32).toString('hex'),
      existing: network && entryOf(network),
      hosts: hosts.map((host) => host.name),
      members: this.#cluster.hosts.all.map((host) => host.name),
      occupied: occupiedRanges(parts, announcements, pool),
    }
    const entry = (await this.#registry.update(name, (table, unreadable) =>
      allocate(table, { ...allocation, occupied: [...allocation.occupied, ...unreadable.map((range) => ({ range }))] }),
    )) as SubnetEntry
    const mtu = Math.min(...[...announcements.values()].flatMap(({ networks }) => networks?.mtu ?? []))
    const creations = hosts.map(async (host) => {
      const isInTheWay = ({ details, slice }: Part) =>
        details.Name === name || (slice && overlaps(slice, rangeOf(entry.subnet)))
      for (const part of parts.filter((each) => each.host === host && isInTheWay(each))) {
        const { Name, Containers } = await host.engine.call<NetworkDetails>('GET', `/networks/${part.details.Id}`)
        const isNeeded = Name !== name && (await containersIn(host, Name)).length > 0
        if (part.slice === undefined || isNeeded || Object.keys(Containers ?? {}).length > 0)
          throw new Refusal(
            `the network ${name} cannot extend to ${host.name}, which has a separate network ${Name}. On ${host.name}, remove its containers and run "docker network rm ${Name}"`,
          )
        await removePart(part)
      }
      return createOn(host, partRequest(request, entry, host.name, mtu), query)
    })
    for (const result of await Promise.allSettled(creations)) if (result.status === 'rejected') throw result.reason
    return { ...(await creations[0]), Id: entry.id }
  }
}

/** @param reference a name, or the start of the ID for clients or of a part's ID. @throws PluginError 404 */
export function findNetwork(networks: readonly Network[], reference: string): Network {
  const named = networks.find(({ name }) => name === reference)
  const hasId = ({ id, parts }: Network) =>
    [id, ...parts.map(({ details }) => details.Id)].some((each) => each.startsWith(reference))
  const [found, other] = named ? [named] : networks.filter(hasId)
  if (found === undefined) throw new PluginError(404, `network ${reference} not found`)
  if (other !== undefined) throw new PluginError(400, `network ${reference} is ambiguous`)
  return found
}

const isPlaceholder = (name: string): boolean =>
  [placeholderPrefix, jobPlaceholderPrefix].some((prefix) => name.startsWith(prefix))

/** Includes stopped containers. */
export function containersIn({ engine }: Host, name: string): Promise<ContainerSummary[]> {
  return engine.containers.list({ network: [name] })
}

/** Ordinary networks of one name may belong to separate installations, whose stopped containers cannot start without their network. */
async function requireOneOwner({ name, parts }: Network): Promise<void> {
  const users = await Promise.all(parts.map(({ host }) => containersIn(host, name)))
  const projects = new Set(parts.map(({ details }) => details.Labels?.[projectLabel]))
  if (projects.size === 1 && users.flat().length === 0) return
  const hosts = listOf(parts.map(({ host }) => host.name))
  const reason = projects.size > 1 ? 'belong to different projects' : 'still have stopped containers'
  throw new PluginError(
    403,
    `${hosts} have separate networks named ${name}, which ${reason}. Run "docker network rm ${name}" on the host that you mean`,
  )
}

/** Engines before 25 allow duplicate names unless they are asked to check. */
const createOn = ({ engine }: Host, request: NetworkRequest, query = ''): Promise<CreatedNetwork> =>
  engine.call('POST', `/networks/create${query}`, { ...request, CheckDuplicate: true })

async function removePart({ host, details }: Part, query = ''): Promise<void> {
  await host.engine.call('DELETE', `/networks/${details.Id}${query}`).catch((error) => {
    if (error.status !== 404) throw error
  })
}

function occupiedRanges(parts: readonly Part[], announcements: Announcements, pool: Subnet): Allocation['occupied'] {
  const ranges = (texts: readonly (string | undefined)[], network?: string) =>
    texts
      .flatMap((text) => parseSubnet(text ?? '') ?? [])
      .map((range) => (network ? { range: widened(range, subnetBits), network } : { range }))
  return [
    ...parts.flatMap(({ details, slice }) =>
      ranges(details.IPAM?.Config?.map(({ Subnet }) => Subnet) ?? [], slice && details.Name),
    ),
    ...[...announcements.values()].flatMap(({ address, networks }) => [
      // A route that is broader than the pool, such as 10.0.0.0/8 into a VPN, only loses the subnets that are in use.
      ...ranges([address, ...(networks?.ranges ?? [])]).filter(({ range }) => range.bits >= pool.bits),
      ...(networks?.parts ?? []).flatMap(({ slice, name }) => ranges([slice], name)),
    ]),
  ]
}
