/** The addresses at which the hosts are reachable. Only the user's machine knows the address of a host behind a provider's NAT. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { parseEndpoint, tunnelAddressOf } from 'registry/network-peers'
import type { Cluster } from './cluster.ts'

export class HostAddresses {
  readonly #byHost: ReadonlyMap<string, string[]>

  constructor(byHost: ReadonlyMap<string, string[]>) {
    this.#byHost = byHost
  }

  /** Leaves out the addresses that it cannot find. */
  static async read({ hosts, registry }: Pick<Cluster, 'hosts' | 'registry'>): Promise<HostAddresses> {
    const [members, peers] = await Promise.all([
      registry.agent.members().catch(() => undefined),
      registry.network.peers({ stale: true }).catch(() => undefined),
    ])
    const entries = hosts.all.map(async ({ name, address }): Promise<[string, string[]]> => {
      const advertised = members?.value.find(({ Name }) => Name === name)?.Addr ?? ''
      const peer = peers?.value.Hosts.find((each) => each.Name === name && tunnelAddressOf(each) === advertised)
      const endpoint = peer && parseEndpoint(peer.Endpoint)?.address
      return [name, [...(await resolve(address)), endpoint ?? advertised]]
    })
    return new HostAddresses(new Map(await Promise.all(entries)))
  }

  of(hosts: readonly string[]): string[] {
    return hosts.flatMap((host) => this.#byHost.get(host) ?? [])
  }
}

/** A name in a home network often has a public IPv6 address too, at which the router blocks incoming connections. */
async function resolve(name: string): Promise<string[]> {
  if (isIP(name) !== 0) return [name]
  const found = await lookup(name, { all: true }).catch(() => [])
  const ipv4 = found.filter(({ family }) => family === 4)
  return (ipv4.length > 0 ? ipv4 : found).map(({ address }) => address)
}
