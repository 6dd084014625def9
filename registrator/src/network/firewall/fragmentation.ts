/**
 * Lets the host fragment UDP datagrams that are too large for the tunnel. A container in a network with the usual MTU of 1500 marks
 * them "don't fragment", and learns the tunnel's MTU only by losing one. iptables cannot clear that flag, so this is a rule of nftables. Pure.
 */
import { pool, subnetText } from '../../subnet.ts'
import { projectPool } from '../containers/tunnel-addresses.ts'
import type { NftChain } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'

const table = 'rollcall'

/** @param mtu undefined removes the rule */
export function fragmentationPlan(mtu: number | undefined, chains: readonly NftChain[]): Command[] {
  // The name holds the setting, so that the list of chains is enough to compare.
  const name = mtu === undefined ? undefined : `fragment_${mtu}`
  const existing = chains.find((each) => each.family === 'ip' && each.table === table)
  if (existing?.name === name) return []
  const ranges = [pool, projectPool].map(subnetText).join(', ')
  const creation = [
    `add table ip ${table}`,
    // After destination NAT, so that replies match, too.
    `add chain ip ${table} ${name} { type filter hook prerouting priority 0; }`,
    `add rule ip ${table} ${name} ip daddr { ${ranges} } ip protocol udp ip length > ${mtu} ip frag-off set 0`,
  ]
  const input = [
    ...(existing === undefined ? [] : [`delete table ip ${table}`]),
    ...(name === undefined ? [] : creation),
  ]
  return [{ program: 'nft', args: ['--file', '-'], input }]
}
