/**
 * Allocates the subnets of networks that span hosts, and each host's slice. The table is one key in the registry. An entry outlives its
 * network, so that a network of the same name gets its subnet again, and other networks get that subnet last. Pure.
 */

import { divided, overlaps, parseSubnet, type Subnet, subnetText } from 'registrator/subnet'
import { sliceBits, subnetBits } from 'registry/spanning-networks'
import { Refusal } from 'rollcall-core/model/errors'

export const tableKey = 'rollcall/deploy/networks'
export const poolKey = 'rollcall/deploy/network-pool'
const defaultPool = '10.216.0.0/13'
/** The addresses of the network `rollcall`, and of projects that are started host by host. */
const reserved = ['10.210.0.0/15', '10.212.0.0/14'].map(rangeOf)

/** Stored: never rename a field. */
export interface SubnetEntry {
  name: string
  id: string
  subnet: string
  isInternal: boolean
  /** The host of each slice; '' if the slice is free. */
  hosts: string[]
  isRemoved?: true
}

/** At most one entry for each subnet. The least recently changed entry comes first. */
export type SubnetTable = readonly SubnetEntry[]

export interface Allocation {
  name: string
  isInternal: boolean
  /** The ID for a new network. */
  newId: string
  /** The network as its existing parts show it. */
  existing: SubnetEntry | undefined
  /** The hosts that need a slice. */
  hosts: readonly string[]
  members: readonly string[]
  pool: Subnet
  /** Ranges that are in use on some host. `network` is the name of a network that spans hosts. */
  occupied: readonly { range: Subnet; network?: string }[]
}

export function rangeOf(text: string): Subnet {
  return parseSubnet(text) as Subnet
}

export const sliceOf = ({ subnet, hosts }: SubnetEntry, host: string): Subnet =>
  divided(rangeOf(subnet), sliceBits)[hosts.indexOf(host)] as Subnet

export function parsePool(text = defaultPool): Subnet {
  const pool = parseSubnet(text.trim())
  if (pool !== undefined && pool.bits >= 8 && pool.bits <= subnetBits) return pool
  throw new Refusal(
    `the key ${poolKey} has the value "${text}"; expected an IPv4 range with a prefix length from 8 to ${subnetBits}, such as ${defaultPool}`,
  )
}

/** The network's entry, with a slice for each host. @throws Refusal if no subnet or no slice is free */
export function allocate(table: SubnetTable, wanted: Allocation): SubnetEntry {
  const { name, isInternal, existing, members } = wanted
  const recorded = table.find(({ subnet }) => subnet === existing?.subnet)
  // A host that is down may have a part, so a network that was not removed keeps its ID.
  const live = table.find((each) => each.name === name && !each.isRemoved && each.isInternal === isInternal)
  const current = live ?? (recorded === undefined ? existing : recorded.id === existing?.id ? recorded : undefined)
  const { id, subnet, hosts: before } = current ?? newEntry(table, wanted)
  const hosts = [...before]
  for (const host of wanted.hosts.filter((each) => !before.includes(each))) {
    const unused = divided(rangeOf(subnet), sliceBits).findIndex((_, at) => !hosts[at])
    const free = unused >= 0 ? unused : hosts.findIndex((each) => !members.includes(each))
    if (free < 0)
      throw new Refusal(
        `the network ${name} cannot extend to ${host}: it already spans ${hosts.length} hosts, which is the limit. Place the service on one of these hosts`,
      )
    hosts[free] = host
  }
  const { isRemoved: _, ...kept } = current ?? {}
  return { ...kept, name, id, subnet, isInternal, hosts }
}

/** Also marks other networks of the same name as removed. */
export function withEntry(table: SubnetTable, entry: SubnetEntry): SubnetTable {
  const others = table.filter(({ subnet }) => subnet !== entry.subnet)
  return [...others.map((each) => (each.name === entry.name ? { ...each, isRemoved: true as const } : each)), entry]
}

function newEntry(
  table: SubnetTable,
  { name, newId, pool, occupied }: Allocation,
): Pick<SubnetEntry, 'id' | 'subnet' | 'hosts'> {
  const taken = [...reserved, ...occupied.filter(({ network }) => network !== name).map(({ range }) => range)]
  const free = new Set(
    divided(pool, subnetBits)
      .filter((subnet) => !taken.some((range) => overlaps(range, subnet)))
      .map(subnetText),
  )
  const reusable = table.filter(({ subnet }) => free.has(subnet))
  const former = reusable.findLast((each) => each.name === name)
  for (const { subnet } of table) free.delete(subnet)
  // The parts of the last candidate were all removed directly on their hosts.
  const subnet = former?.subnet ?? [...free][0] ?? (reusable.find(({ isRemoved }) => isRemoved) ?? reusable[0])?.subnet
  if (subnet !== undefined) return { id: newId, subnet, hosts: former?.hosts ?? [] }
  throw new Refusal(
    `no subnet of ${subnetText(pool)} is free for the network ${name}. Remove unused networks, or choose another range with "registry kv put ${poolKey} RANGE"`,
  )
}
