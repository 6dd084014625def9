/** The addresses within a host's slice: the gateway, the fixed addresses, and a small range from which Docker chooses. Pure. */
import { crc32 } from 'node:zlib'
import { fixedRange as fixed } from 'registrator/address-claims'
import { addressIn, contains, type Subnet, subnetText } from 'registrator/subnet'

export const gatewayOf = (slice: Subnet): string => addressIn(slice, 1)

/** For one-off containers, and for containers that are started directly on the host. */
export const dynamicRangeOf = ({ first }: Subnet): string =>
  subnetText({ first: first + fixed.first + fixed.count, bits: 27 })

/**
 * The first of the preferred addresses that is in this slice, or else the first free address after a hash of the name, so that a container
 * usually gets the same address after `down` and `up`. Undefined if all fixed addresses are taken.
 */
export function fixedAddress(
  slice: Subnet,
  name: string,
  preferred: readonly string[],
  taken: ReadonlySet<string>,
): string | undefined {
  const former = preferred.find((address) => contains(slice, address))
  if (former !== undefined) return former
  const start = crc32(name)
  return Array.from({ length: fixed.count }, (_, at) =>
    addressIn(slice, fixed.first + ((start + at) % fixed.count)),
  ).find((address) => !taken.has(address))
}
