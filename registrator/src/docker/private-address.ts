/** Which network of a container is the private one of all hosts. */
import { overlaps, parseSubnet, pool } from '../subnet.ts'
import type { Network } from './container.ts'

/** Name of the Docker network on each host. */
export const networkName = 'rollcall'

/** Users may have a network of the same name, so its addresses count, too. */
export function isPrivateNetwork({ name, address }: Pick<Network, 'name' | 'address'>): boolean {
  const subnet = parseSubnet(address)
  return name === networkName && subnet !== undefined && overlaps(subnet, pool)
}
