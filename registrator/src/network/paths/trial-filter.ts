/**
 * Drops the packets of a peer's previous path during the trial of a better path. The filter is a set of nftables whose elements expire,
 * so a process that is killed during a trial blocks nothing for long. Pure.
 */
import { parseIpv4 } from 'registry/ip'
import type { NftChain } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'
import { addressOf, portOf } from './candidates.ts'
import { trialDuration } from './peer-path.ts'

const table = 'ip rollcall_trials'

const nft = (input: string[]): Command[] => [{ program: 'nft', args: ['--file', '-'], input }]

/** Starts or stops dropping the packets from an IPv4 endpoint. @param port this host's WireGuard port */
export function trialFilterPlan(endpoint: string, port: number, isDropped: boolean): Command[] {
  if (parseIpv4(addressOf(endpoint)) === undefined) return []
  const key = `${addressOf(endpoint)} . ${portOf(endpoint)}`
  return nft([
    `add table ${table}`,
    // With `type` instead of `typeof`, a set can crash the older nft of the host.
    `add set ${table} sources { typeof ip saddr . udp sport; flags timeout; }`,
    `add chain ${table} trials { type filter hook prerouting priority -300; }`,
    `flush chain ${table} trials`,
    `add rule ${table} trials udp dport ${port} ip saddr . udp sport @sources drop`,
    // Also before a deletion, which fails for an element that has expired.
    `add element ${table} sources { ${key} timeout ${trialDuration / 1000}s }`,
    ...(isDropped ? [] : [`delete element ${table} sources { ${key} }`]),
  ])
}

export function trialTableRemoval(chains: readonly NftChain[]): Command[] {
  return chains.some((each) => `${each.family} ${each.table}` === table) ? nft([`delete table ${table}`]) : []
}
