/** The containers that a host has in the network `rollcall`, as Meta of its entry. Other hosts resolve their names from it. Pure. */
import { type Meta, metaCapacity, textAsMeta, textInMeta } from 'registry/meta-text'
import { overlaps, parseSubnet } from '../../subnet.ts'
import type { HostEntry } from '../host-entries.ts'

export interface Member {
  name: string
  /** The first twelve digits of the container's id. */
  id: string
  address: string
  /** In lower case. */
  aliases: readonly string[]
}

/** Adds as many members to the Meta as fit. */
export function withMembers(meta: Meta, members: readonly Member[]): Meta {
  const whole = members
    .map(({ address, id, name, aliases }) => `${[address, id, name, ...aliases].join(' ')};`)
    .join('')
  const text = whole.slice(0, metaCapacity(meta)).replace(/[^;]+$/, '')
  return { ...meta, ...textAsMeta('members', text) }
}

/** Skips invalid lines, and addresses outside the host's subnet. */
export function readMembers({ meta, subnet }: HostEntry): Member[] {
  const lines = textInMeta('members', meta).split(';')
  return lines.flatMap((line) => {
    const [address = '', id = '', name = '', ...aliases] = line.split(' ')
    const parsed = parseSubnet(address)
    const isValid = parsed !== undefined && overlaps(parsed, subnet) && /^[\d.]+( [\w.-]+){2,}$/.test(line)
    return isValid ? { address, id, name, aliases } : []
  })
}
