/** Decides where each address of a network leads, from the claims of all its hosts. Pure. */
import type { AddressClaim } from 'registry/spanning-networks'
import { isFixedAddress } from '../../address-claims.ts'
import { contains, type Subnet } from '../../subnet.ts'

/** New connections to `address` go to `target`. */
export interface Forward {
  address: string
  target: string
}

interface NetworkAddresses {
  /** This host's slice. */
  slice: Subnet
  claims: readonly AddressClaim[]
  /** The addresses of the running containers of all hosts. */
  running: readonly string[]
  /** The addresses of this host's containers, including stopped containers. */
  assigned: readonly string[]
  /** The forwards that this host has applied before. */
  former: readonly Forward[]
}

/** For each address, the claim with the highest generation wins. */
export function forwardsOf({ slice, claims, running, assigned, former }: NetworkAddresses): Forward[] {
  const ranked = claims.toSorted(
    (one, other) => one.generation - other.generation || (one.container < other.container ? -1 : 1),
  )
  const targets = new Map<string, string>()
  for (const { generation, addresses, target } of ranked)
    for (const address of addresses) if (generation > 0 || !running.includes(address)) targets.set(address, target)
  // Docker's DNS gives local clients the address of a starting successor. They may still use it after the successor is discarded.
  for (const { address, target } of former) {
    const current = targets.get(target) ?? ([...assigned, ...running].includes(target) ? target : undefined)
    if (current && contains(slice, address) && !targets.has(address) && !assigned.includes(address))
      targets.set(address, current)
  }
  return [...targets]
    .flatMap(([address, target]) => (address !== target && isFixedAddress(address, slice) ? { address, target } : []))
    .sort((one, other) => (one.address < other.address ? -1 : 1))
}

/** A host speaks only for containers in its own slice, and leads no address out of the network or to a gateway. */
export function claimsIn(id: string, slice: Subnet, claims: readonly AddressClaim[]): AddressClaim[] {
  return claims.filter(
    ({ network, target, addresses: [own = ''] }) =>
      network === id && contains(slice, own) && (target === own || isFixedAddress(target, slice)),
  )
}
