/**
 * Deletes the conntrack entries that a change of the NAT rules has made wrong. The kernel consults these rules only for the first packet of
 * a connection, so a steady UDP sender would keep reaching the old address, even after another container has taken that address. Pure.
 */
import { type Subnet, subnetText } from '../../subnet.ts'
import type { Command } from '../network-plan.ts'
import { subchainPrefix } from './chain.ts'

/** Both arguments are rules of the table `nat`, as `iptables-save` prints them. */
export function staleConnectionPlan(before: readonly string[], after: readonly string[]): Command[] {
  const [old, current] = [translationsOf(before), translationsOf(after)]
  const input = [
    ...without(old.filters, current.filters),
    // This sender now shares another network with the receiver. An open TCP connection stays where it is.
    ...[...without(old.senders, current.senders), ...without(current.senders, old.senders)].map(
      (filter) => `-p udp ${filter}`,
    ),
    // A connection that arrived before its rule cannot complete.
    ...without(current.masqueraded, old.masqueraded).flatMap((address) =>
      ['udp', 'tcp --state SYN_SENT', 'tcp --state SYN_RECV'].map((kind) => `-p ${kind} --reply-src ${address}`),
    ),
  ].map((filter) => `-D ${filter}`)
  return input.length === 0 ? [] : [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}

/**
 * Docker puts its rules before ours when it starts. Until our rules are first again, it masquerades packets for other hosts' slices.
 * @param address this host's address in the tunnel
 */
export function masqueradedConnectionPlan(
  commands: readonly Command[],
  subnets: readonly Subnet[],
  address: string,
): Command[] {
  const isReordered = commands.some(({ input }) => input?.some((line) => line.startsWith('-I POSTROUTING ')))
  const input = subnets.map((subnet) => `-D --orig-dst ${subnetText(subnet)} --reply-dst ${address}`)
  return isReordered && input.length > 0 ? [{ program: 'conntrack', args: ['--load-file', '-'], input }] : []
}

/** Makes long-lived sockets that were redirected to this UDP port of the listener pass the rules again. */
export function listenerConnectionPlan(address: string, port: number): Command[] {
  const input = [`-D -p udp --reply-src ${address} --reply-port-src ${port}`]
  return [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}

const without = (all: Set<string>, others: Set<string>): string[] => [...all].filter((each) => !others.has(each))

/** `filters`: for each translation, the options of `conntrack` that select its entries. `senders`: the same for those that apply to one sender. */
function translationsOf(rules: readonly string[]): Record<'filters' | 'senders' | 'masqueraded', Set<string>> {
  const found = { filters: new Set<string>(), senders: new Set<string>(), masqueraded: new Set<string>() }
  for (const rule of rules.filter((each) => each.startsWith(`-A ${subchainPrefix}`))) {
    const [, destination, target] = /-d ([\d.]+)\/32 -j DNAT --to-destination ([\d.]+)$/.exec(rule) ?? []
    if (target !== undefined) found.filters.add(`--orig-dst ${destination} --reply-src ${target}`)
    const [, sender] = /-s ([\d.]+)\/32 /.exec(rule) ?? []
    if (target !== undefined && sender !== undefined)
      found.senders.add(`--orig-src ${sender} --orig-dst ${destination}`)
    const [, source, outside] = /-s ([\d.]+)\/32 .*-j SNAT --to-source ([\d.]+)$/.exec(rule) ?? []
    if (outside !== undefined) found.filters.add(`--orig-src ${source} --reply-dst ${outside}`)
    const [, masqueraded] = /-d ([\d.]+)\/32 -j MASQUERADE$/.exec(rule) ?? []
    if (masqueraded !== undefined) found.masqueraded.add(masqueraded)
  }
  return found
}
