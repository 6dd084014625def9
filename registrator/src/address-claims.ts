/**
 * A container that replaces another container inherits its addresses, so that a client that resolved a name once keeps working.
 * The plugin writes the addresses into labels, and the network process derives the container's claim from them. Pure.
 */
import { generationOf, splitPhase } from 'registry/replacements'
import { type AddressClaim, sliceBits, subnetBits } from 'registry/spanning-networks'
import { contains, parseSubnet, type Subnet, widened } from './subnet.ts'

type Labels = Record<string, string> | null | undefined

/** Each label lists addresses of all the container's networks, separated by commas. */
export const addressLabels = {
  /** Only a container that starts while its predecessor runs has this label. */
  predecessor: 'rollcall.addresses.predecessor',
  /** Begins with the predecessor's addresses. */
  inherited: 'rollcall.addresses.inherited',
} as const

/** The positions in a slice that the plugin assigns. Docker assigns the higher positions, and may reuse them at any time. */
export const fixedRange = { first: 2, count: 94 }

/** Undefined if the container has no predecessors, or no address yet. */
export function claimOf(
  container: { Id: string; Name: string; Config: { Labels?: Labels }; State: { Status?: string } },
  network: { id: string; slice: Subnet },
  address: string | undefined,
): AddressClaim | undefined {
  const { Labels } = container.Config
  const generation = generationOf(Labels)
  if (generation <= 0 || !address) return undefined
  const claim = { network: network.id.slice(0, 12), container: container.Id.slice(0, 12), generation }
  const { predecessor = address, inherited } = inheritanceIn(Labels, network.slice)
  if (splitPhase(container.Name).phase === 'starting') return { ...claim, target: predecessor, addresses: [address] }
  // A move creates the successor long before it stops the predecessor.
  if (container.State.Status === 'created') claim.generation = 0
  return { ...claim, target: address, addresses: [...new Set([address, ...inherited])] }
}

/** The addresses in a container's labels that belong to the network of this slice. */
export function inheritanceIn(labels: Labels, slice: Subnet): { predecessor: string | undefined; inherited: string[] } {
  const listed = (label: string) => (labels?.[label] ?? '').split(',').filter((each) => isFixedAddress(each, slice))
  return { predecessor: listed(addressLabels.predecessor)[0], inherited: listed(addressLabels.inherited) }
}

/** Whether this is a fixed address in any slice of the network to which `slice` belongs. */
export function isFixedAddress(address: string, slice: Subnet): boolean {
  const position = ((parseSubnet(`${address}/32`)?.first ?? 0) % 2 ** (32 - sliceBits)) - fixedRange.first
  return position >= 0 && position < fixedRange.count && contains(widened(slice, subnetBits), address)
}
