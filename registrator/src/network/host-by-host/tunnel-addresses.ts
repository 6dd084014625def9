/**
 * The addresses that containers of projects have at the tunnel. Pure.
 *
 * A container keeps its address by its name, also when it is made anew. An address goes to another name only when all are given, and then
 * the one that was not in use for longest: other hosts and open connections have forgotten it by then.
 */
import type { ProjectContainer } from 'registry/projects'
import { addressIn } from '../../subnet.ts'
import { blockOf } from '../address-ranges.ts'
import type { LocalContainer, Slots } from '../containers/listed-projects.ts'
import type { HostEntry } from '../host-entries.ts'

/** The number of addresses in the block of one host. */
export const addressCount = 510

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

/** Gives each running container a tunnel address, and while addresses are left, a further address for each network after its first. */
export function withAddresses(
  containers: readonly LocalContainer[],
  { host, subnet }: HostEntry,
  before: Slots,
): { slots: Slots; addressed: ProjectContainer[]; unaddressed: number } {
  const networksOf = ({ attachments }: LocalContainer) => attachments.filter(({ isOwn }) => isOwn)
  const first = containers.filter((each) => networksOf(each).length > 0).map(({ name }) => name)
  const further = containers.flatMap((each) =>
    networksOf(each)
      .slice(1)
      .map(({ network }) => `${each.name}/${network}`),
  )
  const wanted = new Set([...first, ...further.slice(0, Math.max(0, addressCount - first.length))])
  const slots = assignSlots([...wanted], before)
  const used = slots.filter(([name]) => wanted.has(name))
  const addresses = new Map(used.map(([name, slot]) => [name, addressIn(blockOf(subnet), slot)]))
  const addressed = containers.map((container) => ({
    ...container,
    host,
    address: addresses.get(container.name) ?? '',
    networks: container.networks.map((network) => {
      const address = addresses.get(`${container.name}/${network.name}`)
      return address === undefined ? network : { ...network, address }
    }),
  }))
  return { slots, addressed, unaddressed: first.length - addressCount }
}
