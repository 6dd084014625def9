/** What the plugin keeps and learns in the registry about networks: the table of subnets, and the announcements of the hosts. */

import { isDeepStrictEqual } from 'node:util'
import { type PortOwner, readPortOwners } from 'registrator/following-ports'
import { type Subnet, subnetText } from 'registrator/subnet'
import { type Client, nextIndex, textOf } from 'registry/client'
import { type Millis, privateNetworkService } from 'registry/model'
import { readProjects } from 'registry/projects'
import {
  type AddressClaim,
  claimKey,
  type HostNetworks,
  type NetworkEndpoint,
  readEndpoints,
  readNetworks,
  routeKey,
} from 'registry/spanning-networks'
import { during } from 'rollcall-core/engine/activities'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import type { Network, Part } from './parts.ts'
import { parseTable } from './stored-table.ts'
import { parsePool, poolKey, type SubnetEntry, type SubnetTable, tableKey, withEntry } from './subnet-table.ts'

interface Announcement {
  address: string
  /** Undefined if the host cannot join networks that span hosts. */
  networks: HostNetworks | undefined
  endpoints: NetworkEndpoint[]
  portOwners: PortOwner[]
  /** The projects in the host's `--projects` list. */
  listedProjects: string[]
}

/** The hosts of the private network, by name. */
export type Announcements = ReadonlyMap<string, Announcement>

const routeTimeout: Millis = 30_000

export class NetworkRegistry {
  readonly #client: Client

  constructor(client: Client) {
    this.#client = client
  }

  /** Needs no leader. */
  async announcements(): Promise<Announcements> {
    return (await this.#readAnnouncements({})).value
  }

  /** Needs no leader. */
  async table(): Promise<SubnetTable> {
    return parseTable(await this.#client.kv.text(tableKey, { stale: true })).table
  }

  async pool(): Promise<Subnet> {
    return parsePool(await this.#client.kv.text(poolKey, { stale: true }))
  }

  /** Stores the entry that `change` returns. Calls `change` again if another client has changed the table in the meantime. */
  async update(
    name: string,
    change: (table: SubnetTable, unreadableRanges: Subnet[]) => SubnetEntry | undefined,
  ): Promise<SubnetEntry | undefined> {
    try {
      for (;;) {
        const { value: pair } = await this.#client.kv.get(tableKey)
        const { table, unreadable } = parseTable(pair && textOf(pair))
        for (const each of unreadable) if (each.name === name) throw each.fault
        const entry = change(
          table,
          unreadable.flatMap(({ range }) => range ?? []),
        )
        if (entry === undefined || table.some((each) => isDeepStrictEqual(each, entry))) return entry
        const text = JSON.stringify([...unreadable.map(({ value }) => value), ...withEntry(table, entry)])
        if (await this.#client.kv.put(tableKey, text, { cas: pair?.ModifyIndex ?? 0 })) return entry
      }
    } catch (error) {
      if (error instanceof PluginError) throw error
      throw new PluginError(503, `cannot record the network ${name} in the registry: ${messageOf(error)}`, {
        cause: error,
      })
    }
  }

  /** Waits until `host` and each other host of these networks have routes to each other. @throws PluginError after a timeout */
  untilRouted(host: string, networks: readonly Network[]): Promise<void> {
    return this.#untilApplied(networks, 'is not ready', (network, announcements) =>
      hostsWithoutRoutes(host, network, announcements),
    )
  }

  /** Waits until each reachable host of these networks has applied its network's claim. @throws PluginError after a timeout */
  untilForwarded(name: string, claims: ReadonlyMap<Network, AddressClaim>): Promise<void> {
    return this.#untilApplied(
      [...claims.keys()],
      `does not forward the addresses of ${name}`,
      (network, announcements) => {
        const key = claimKey(claims.get(network) as AddressClaim)
        return network.parts
          .map(({ host }) => host.name)
          .filter((host) => announcements.get(host)?.networks?.forwarded.includes(key) === false)
      },
    )
  }

  async #untilApplied(
    networks: readonly Network[],
    problem: string,
    lateHosts: (network: Network, announcements: Announcements) => string[],
  ): Promise<void> {
    const deadline = performance.now() + routeTimeout
    for (let index = 0; ;) {
      const wait = Math.ceil(deadline - performance.now())
      const result = await during('Waiting for the routes between the hosts', () =>
        this.#readAnnouncements(index === 0 ? {} : { index, wait: Math.max(wait, 1) }),
      )
      const [pending] = networks.flatMap((network) => {
        const late = lateHosts(network, result.value)
        return late.length === 0 ? [] : { name: network.name, late }
      })
      if (pending === undefined) return
      if (wait <= 0)
        throw new PluginError(
          504,
          `the network ${pending.name} ${problem} on ${pending.late.join(' and ')} after ${routeTimeout / 1000} s. Run "registry network" to see the state of the private network`,
        )
      index = nextIndex(index, result.index)
    }
  }

  async #readAnnouncements(options: {
    index?: number
    wait?: Millis
  }): Promise<{ index: number; value: Announcements }> {
    const { index, value } = await this.#client.catalog.service(privateNetworkService, { ...options, stale: true })
    const entries = value.map(({ Node, ServiceAddress: address, ServiceMeta: meta }): [string, Announcement] => [
      Node,
      {
        address,
        networks: readNetworks(meta),
        endpoints: readEndpoints(meta),
        portOwners: readPortOwners(meta),
        listedProjects: readProjects(Node, meta).projects,
      },
    ])
    return { index, value: new Map(entries) }
  }
}

/** The hosts that keep a container on `host` from starting. A host that has left the private network is not among them. */
function hostsWithoutRoutes(host: string, { parts }: Network, announcements: Announcements): string[] {
  const networksOf = (part: Part) => announcements.get(part.host.name)?.networks
  const joined = parts.filter(networksOf)
  const own = joined.find((part) => part.host.name === host)
  if (own === undefined) return []
  // The announcement may be about an earlier part with the same slice.
  const isUnknown = (part: Part) => !networksOf(part)?.parts.some(({ localId }) => part.details.Id.startsWith(localId))
  const lacksRoute = (from: Part, to: Part) =>
    from !== to &&
    !networksOf(from)?.routed.includes(routeKey({ id: to.id.slice(0, 12), slice: subnetText(to.slice as Subnet) }))
  // No host can have a route to an unknown part, so only the part's own host is at fault.
  const unknown = joined.filter(isUnknown)
  const late = joined.filter((part) =>
    part === own ? joined.some((other) => lacksRoute(own, other)) : lacksRoute(part, own),
  )
  return (unknown.length > 0 ? unknown : late).map((part) => part.host.name)
}
