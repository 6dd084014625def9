/** The containers that a host has in the network `rollcall`, as Meta of its entry. Other hosts resolve their names from it. Pure. */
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

/** The longest value of Meta. Meta also holds at most 64 pairs, and the entry itself uses one. */
const valueLength = 512
const valuesMax = 63
const metaKey = (at: number): string => `members-${at + 1}`

/** Adds as many members to the Meta as fit. */
export function withMembers(
  meta: Readonly<Record<string, string>>,
  members: readonly Member[],
): Record<string, string> {
  const room = (valuesMax - Object.keys(meta).length) * valueLength
  const whole = members
    .map(({ address, id, name, aliases }) => `${[address, id, name, ...aliases].join(' ')};`)
    .join('')
  const text = whole.slice(0, room).replace(/[^;]+$/, '')
  const values = text.match(new RegExp(`.{1,${valueLength}}`, 'g')) ?? []
  return { ...meta, ...Object.fromEntries(values.map((value, at) => [metaKey(at), value])) }
}

/** Skips invalid lines, and addresses outside the host's subnet. */
export function readMembers({ meta, subnet }: HostEntry): Member[] {
  const text = Array.from({ length: valuesMax }, (_, at) => meta?.[metaKey(at)] ?? '').join('')
  return text.split(';').flatMap((line) => {
    const [address = '', id = '', name = '', ...aliases] = line.split(' ')
    const parsed = parseSubnet(address)
    const isValid = parsed !== undefined && overlaps(parsed, subnet) && /^[\d.]+( [\w.-]+){2,}$/.test(line)
    return isValid ? { address, id, name, aliases } : []
  })
}
