/** Which network of a container is the private one of all hosts. */
import type { Network } from '../container.ts'
import { overlaps, parseSubnet, pool } from './subnet.ts'

/** Name of the Docker network on each host. */
export const networkName = 'rollcall'

/** People may have a network of this name: its addresses are others. */
export function isPrivateNetwork({ name, address }: Pick<Network, 'name' | 'address'>): boolean {
  const place = parseSubnet(address)
  return name === networkName && place !== undefined && overlaps(place, pool)
}
