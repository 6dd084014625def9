/**
 * Lets the host fragment UDP datagrams that are too large for the tunnel. A container in a network with the usual MTU of 1500 marks
 * them "don't fragment", and learns the tunnel's MTU only by losing one. iptables cannot clear that flag, and recent kernels let
 * nftables clear it only in the family `netdev`, which has a chain for each interface. Pure.
 */
import { pool, subnetText } from '../../subnet.ts'
import { projectPool } from '../address-ranges.ts'
import type { NetworkAttachment } from '../containers/local-containers.ts'
import type { NftChain } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'

/** A bridge at which packets for the tunnel arrive. Replies to masqueraded connections are addressed to its gateway. */
export type Ingress = Pick<NetworkAttachment, 'bridge' | 'gateway'>

const table = 'netdev rollcall'

export function fragmentationPlan(mtu: number, bridges: readonly Ingress[], chains: readonly NftChain[]): Command[] {
  // The name holds the settings, so that the list of chains is enough to compare.
  const wanted = new Map(bridges.map((each) => [`fragment_${mtu}_${each.bridge}_${each.gateway ?? ''}`, each]))
  const existing = chains.filter((each) => `${each.family} ${each.table}` === table).map(({ name }) => name)
  const creations = [...wanted].flatMap(([name, { bridge, gateway }]) => {
    if (existing.includes(name)) return []
    const destinations = [subnetText(pool), subnetText(projectPool), gateway ?? []].flat().join(', ')
    return [
      `add chain ${table} ${name} { type filter hook ingress device "${bridge}" priority 0; }`,
      // Fragments keep their offsets.
      `add rule ${table} ${name} ip daddr { ${destinations} } ip protocol udp ip length > ${mtu} ip frag-off 0x4000 ip frag-off set 0`,
    ]
  })
  const deletions = existing
    .filter((name) => !wanted.has(name))
    .flatMap((name) => [`flush chain ${table} ${name}`, `delete chain ${table} ${name}`])
  const changes = [...deletions, ...creations]
  return changes.length === 0 ? [] : [nft([`add table ${table}`, ...changes])]
}

const nft = (input: string[]): Command => ({ program: 'nft', args: ['--file', '-'], input })

/** The table may exist without chains, which the kernel deletes with their interfaces. */
export const fragmentationRemoval = nft([`add table ${table}`, `delete table ${table}`])
