/** The addresses within a host's slice: the gateway, the fixed addresses, and a small range from which Docker chooses. Pure. */
import { crc32 } from 'node:zlib'
import { addressIn, contains, type Subnet, subnetText } from '../../subnet.ts'

const fixed = { first: 2, count: 94 }

export const gatewayOf = (slice: Subnet): string => addressIn(slice, 1)

/** For one-off containers, and for containers that are started directly on the host. */
export const dynamicRangeOf = ({ first }: Subnet): string =>
  subnetText({ first: first + fixed.first + fixed.count, bits: 27 })

/**
 * The predecessor's address if it is in this slice, or else the first free address after a hash of the name, so that a container
 * usually gets the same address after `down` and `up`. Undefined if all fixed addresses are taken.
 */
export function fixedAddress(
  slice: Subnet,
  name: string,
  former: string | undefined,
  taken: ReadonlySet<string>,
): string | undefined {
  if (former !== undefined && contains(slice, former)) return former
  const start = crc32(name)
  return Array.from({ length: fixed.count }, (_, at) =>
    addressIn(slice, fixed.first + ((start + at) % fixed.count)),
  ).find((address) => !taken.has(address))
}
