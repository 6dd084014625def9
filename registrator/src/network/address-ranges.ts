/** The address ranges that belong to the private network, and to each of its hosts. Pure. */
import { overlaps, pool, type Subnet, subnetText } from '../subnet.ts'
import type { SpanningPlan } from './spanning/spanning-plan.ts'

/** The addresses for projects: right after `pool`, and twice its size. */
export const projectPool: Subnet = { first: 0x0ad4_0000, bits: 14 }

export const isInPools = (range: Subnet): boolean => overlaps(range, pool) || overlaps(range, projectPool)

/** A host's part of `projectPool` follows from its subnet, so it needs no claim of its own. */
export function blockOf(subnet: Subnet): Subnet {
  return { first: projectPool.first + 2 * (subnet.first - pool.first), bits: subnet.bits - 1 }
}

/** The address ranges that are routed to a host: its subnet, its block if it shares a project with this host, and the slices that this host needs. */
export function rangesOf(
  { host, subnet }: { host: string; subnet: Subnet },
  shared?: { blocks: ReadonlyMap<string, Subnet>; spanning?: SpanningPlan | undefined },
): string[] {
  const { networks = [], proxySlices = [] } = shared?.spanning ?? {}
  const remotes = [...networks.flatMap((each) => each.remotes), ...proxySlices]
  const slices = remotes.filter((each) => each.host === host).map(({ slice }) => slice)
  return [subnet, shared?.blocks.get(host) ?? [], slices].flat().map(subnetText)
}
