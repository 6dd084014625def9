/**
 * The addresses that containers of projects have at the tunnel. Pure.
 *
 * A host's block follows from its subnet, so it needs no claim of its own. A container keeps its address by its name, also when it is made
 * anew. An address goes to another name only when all are given, and then the one that was not in use for longest: other hosts and open
 * connections have forgotten it by then.
 */
import { overlaps, pool, type Subnet, subnetText } from '../../subnet.ts'
import type { SpanningPlan } from '../spanning/spanning-plan.ts'

/** The addresses for projects: right after `pool`, and twice its size. */
export const projectPool: Subnet = { first: 0x0ad4_0000, bits: 14 }

export const isInPools = (range: Subnet): boolean => overlaps(range, pool) || overlaps(range, projectPool)

/** The number of addresses in the block of one host. */
export const addressCount = 510

export function blockOf(subnet: Subnet): Subnet {
  return { first: projectPool.first + 2 * (subnet.first - pool.first), bits: subnet.bits - 1 }
}

/** Names with their slots in the block, the least recently used first. */
export type Slots = readonly (readonly [name: string, slot: number])[]

export const slotsFileOf = (privateKeyFile: string): string => `${privateKeyFile}.containers`

/** A damaged file counts as empty: containers get new addresses. */
export function readSlots(text: string): Slots {
  try {
    const slots = JSON.parse(text) as Slots
    const numbers = slots.map(([, slot]) => slot).sort((one, other) => one - other)
    return numbers.every((slot, at) => slot === at + 1) && numbers.length <= addressCount ? slots : []
  } catch {
    return []
  }
}

/** Containers beyond `addressCount` get none. */
export function assignSlots(running: readonly string[], before: Slots): Slots {
  const wanted = new Set(running)
  const idle = before.filter(([name]) => !wanted.has(name))
  const used = before.filter(([name]) => wanted.has(name))
  for (const [name] of used) wanted.delete(name)
  for (const name of wanted) {
    const given = idle.length + used.length
    const slot = given < addressCount ? given + 1 : idle.shift()?.[1]
    if (slot !== undefined) used.push([name, slot])
  }
  return [...idle, ...used]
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
