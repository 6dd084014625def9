/**
 * Deletes the conntrack entries that a change of the NAT rules has made wrong. The kernel consults these rules only for the first packet of
 * a connection, so a steady UDP sender would go on reaching whichever container has the old address now. Pure.
 */
import type { Command } from '../network-plan.ts'
import { subchainPrefix } from './chain.ts'

/** Both arguments are rules of the table `nat`, as `iptables-save` prints them. */
export function staleConnectionPlan(before: readonly string[], after: readonly string[]): Command[] {
  const [old, current] = [translationsOf(before), translationsOf(after)]
  const input = [
    ...[...old.filters].filter((filter) => !current.filters.has(filter)),
    // A connection that arrived before its rule cannot complete.
    ...[...current.masqueraded]
      .filter((address) => !old.masqueraded.has(address))
      .flatMap((address) =>
        ['udp', 'tcp --state SYN_SENT', 'tcp --state SYN_RECV'].map((kind) => `-p ${kind} --orig-dst ${address}`),
      ),
  ].map((filter) => `-D ${filter}`)
  return input.length === 0 ? [] : [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}

/** Makes long-lived sockets that were redirected to this UDP port of the listener pass the rules again. */
export function listenerConnectionPlan(address: string, port: number): Command[] {
  const input = [`-D -p udp --reply-src ${address} --reply-port-src ${port}`]
  return [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}

/** `filters`: for each translation, the options of `conntrack` that select its entries. */
function translationsOf(rules: readonly string[]): { filters: Set<string>; masqueraded: Set<string> } {
  const found = { filters: new Set<string>(), masqueraded: new Set<string>() }
  for (const rule of rules.filter((each) => each.startsWith(`-A ${subchainPrefix}`))) {
    const [, destination, target] = /-d ([\d.]+)\/32 -j DNAT --to-destination ([\d.]+)$/.exec(rule) ?? []
    if (target !== undefined) found.filters.add(`--orig-dst ${destination} --reply-src ${target}`)
    const [, source, outside] = /-s ([\d.]+)\/32 .*-j SNAT --to-source ([\d.]+)$/.exec(rule) ?? []
    if (outside !== undefined) found.filters.add(`--orig-src ${source} --reply-dst ${outside}`)
    const [, masqueraded] = /-s \S+ -d ([\d.]+)\/32 -j MASQUERADE$/.exec(rule) ?? []
    if (masqueraded !== undefined) found.masqueraded.add(masqueraded)
  }
  return found
}
