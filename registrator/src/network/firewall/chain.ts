/** What the modules that write iptables rules have in common. They write each rule as `iptables-save` prints it. Pure. */
import type { Table } from '../kernel-state.ts'

export interface Chain {
  table: Table
  name: string
  rules: readonly string[]
  /** The first of these chains that exists jumps to this chain, before any other rule. */
  from?: readonly string[]
}

/** The rules that follow the containers. */
export interface ContainerRules {
  /** A chain comes after the chains that it jumps to. */
  chains: Chain[]
  /** Rules for the beginning of the main chain that filters. `source` and `destination` are for the two main chains of NAT. */
  forward: string[]
  source: string[]
  destination: string[]
  /** Conditions that match the packets of containers that use the tunnel through a bridge other than `rollcall0`. */
  senders: string[]
}

/** Rules for the beginning of the main chains. `guard` is for both forwarded packets and this host's own packets. */
export interface HostRules extends Omit<ContainerRules, 'senders'> {
  input: string[]
  guard: string[]
}

/** Every release removes the chains with this prefix that it does not need, so none remains after a rollback. */
export const subchainPrefix = 'ROLLCALL-P-'

/**
 * A list of the kernel's module `recent`, in which this program renews an entry. Rules that do harm when they are out of date, such as
 * those that redirect to the DNS listener, match only while the entry is fresh.
 */
export const lease = { name: 'rollcall', seconds: 2 }
export const whileLeased = `-m recent --rcheck --seconds ${lease.seconds} --name ${lease.name} --mask 0.0.0.0 --rsource`

export function subchain(table: Table, name: string, rules: readonly string[]): Chain {
  return { table, name: subchainPrefix + name, rules }
}

export const jump = ({ name }: Chain): string => `-j ${name}`

/** Makes a connection fail immediately. The kernel limits the rate of ICMP errors, but not of TCP resets. */
export const rejection = subchain('filter', 'REJECT', [
  // A late packet of a healthy connection is not translated, and must not reset that connection.
  '-m conntrack --ctstate INVALID -j DROP',
  '-p tcp -j REJECT --reject-with tcp-reset',
  '-j REJECT --reject-with icmp-port-unreachable',
])

export function mergedRules(parts: readonly Partial<ContainerRules>[]): ContainerRules {
  const all = <Key extends keyof ContainerRules>(key: Key) =>
    parts.flatMap((part): unknown[] => part[key] ?? []) as ContainerRules[Key]
  return {
    chains: [rejection, ...all('chains')],
    forward: all('forward'),
    source: all('source'),
    destination: all('destination'),
    senders: all('senders'),
  }
}
