/** The addresses at which the hosts are reachable. Only the user's machine knows the address of a host behind a provider's NAT. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { Cluster } from '../../engine/cluster.ts'
import { readMembers } from '../access/members.ts'

export class HostAddresses {
  readonly #byHost: ReadonlyMap<string, string[]>

  constructor(byHost: ReadonlyMap<string, string[]>) {
    this.#byHost = byHost
  }

  /** Leaves out the addresses that it cannot find. */
  static async read({ hosts, registry }: Pick<Cluster, 'hosts' | 'registry'>): Promise<HostAddresses> {
    const members = await readMembers(registry).catch(() => [])
    const entries = hosts.all.map(async ({ name, address }): Promise<[string, string[]]> => {
      const member = members.find((each) => each.name === name)
      return [name, [...(await resolve(address)), member?.tunnel?.publicAddress ?? member?.address ?? '']]
    })
    return new HostAddresses(new Map(await Promise.all(entries)))
  }

  /** The addresses at which a published port of this host answers. */
  ofPort(host: string, { isOnEveryHost }: { isOnEveryHost: boolean }): string[] {
    return isOnEveryHost ? [...this.#byHost.values()].flat() : (this.#byHost.get(host) ?? [])
  }
}

/** A name in a home network often has a public IPv6 address too, at which the router blocks incoming connections. */
async function resolve(name: string): Promise<string[]> {
  if (isIP(name) !== 0) return [name]
  const found = await lookup(name, { all: true }).catch(() => [])
  const ipv4 = found.filter(({ family }) => family === 4)
  return (ipv4.length > 0 ? ipv4 : found).map(({ address }) => address)
}
