/**
 * Sends new connections for an inherited address to the container that has inherited it. The client's host translates the
 * destination, so the host that once had the address need not exist. Open TCP connections stay where they are. Pure.
 */
import { crc32 } from 'node:zlib'
import { contains, subnetText } from '../../subnet.ts'
import { type KernelState, tunnel } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'
import type { Forward } from '../spanning/forwards.ts'
import type { SpanningNetwork } from '../spanning/spanning-plan.ts'
import { type ContainerRules, jump, subchain, subchainPrefix } from './chain.ts'

const bridgeTable = 'bridge rollcall'

export function forwardRules({ localId, bridge, subnet, slice, forwards }: SpanningNetwork): Partial<ContainerRules> {
  if (forwards.length === 0) return {}
  const chain = subchain('nat', `F-${localId}`, [
    // Conntrack may first see a connection in its middle.
    '-p tcp -m tcp ! --tcp-flags FIN,SYN,RST,ACK SYN -j RETURN',
    ...forwards.flatMap(({ address, target }) =>
      // A third host would drop the packet, because its source is not in this host's slice.
      [bridge, ...(contains(slice, target) ? [tunnel] : [])].map(
        (device) => `-d ${address}/32 -i ${device} -j DNAT --to-destination ${target}`,
      ),
    ),
  ])
  return {
    chains: [chain],
    destination: [`-s ${subnetText(subnet)} -d ${subnetText(subnet)} ${jump(chain)}`],
    // A container drops a packet that arrives with its own address as the source.
    source: localAddresses(
      slice,
      forwards.map(({ target }) => target),
    ).map((target) => `-s ${target}/32 -d ${target}/32 -m conntrack --ctstate DNAT -j MASQUERADE`),
  }
}

/** @param rules of the table `nat`, as `iptables-save` prints them */
export function forwardsInRules(rules: readonly string[]): Forward[] {
  return rules.flatMap((rule) => {
    const [, address, target = ''] = /-d ([\d.]+)\/32 .* --to-destination ([\d.]+)$/.exec(rule) ?? []
    return address !== undefined && rule.startsWith(`-A ${subchainPrefix}F-`) ? { address, target } : []
  })
}

/**
 * Makes the host route the frames between local containers from or to a forwarded address or a target. The bridge would bypass iptables
 * unless `br_netfilter` is loaded, and would deliver to the MAC address that the client has cached.
 */
export function diversionPlan(
  networks: readonly SpanningNetwork[],
  { nftChains, bridges }: Pick<KernelState, 'nftChains' | 'bridges'>,
): Command[] {
  const rules = networks.flatMap(({ bridge, subnet, slice, forwards }) => {
    const addresses = localAddresses(
      slice,
      forwards.flatMap(({ address, target }) => [address, target]),
    )
    const mac = bridges.find(({ name }) => name === bridge)?.mac
    if (addresses.length === 0 || mac === undefined) return []
    const [listed, all] = [`{ ${addresses.join(', ')} }`, subnetText(subnet)]
    // Many kernels cannot match the name of the bridge here. On another bridge, the new MAC address leads nowhere.
    return [`ip saddr ${listed} ip daddr ${all}`, `ip saddr ${all} ip daddr ${listed}`].map(
      (condition) =>
        `add rule ${bridgeTable} divert meta pkttype other ${condition} meta pkttype set host ether daddr set ${mac}`,
    )
  })
  const existing = nftChains.flatMap(({ family, table, name }) => (`${family} ${table}` === bridgeTable ? name : []))
  // The name of this empty chain identifies the rules, so that the list of chains is enough to compare.
  const version = `version_${crc32(`${rules}`)}`
  if (rules.length === 0 ? existing.length === 0 : existing.includes(version)) return []
  const replacement = [
    `add table ${bridgeTable}`,
    `add chain ${bridgeTable} divert { type filter hook prerouting priority -300; }`,
    `flush chain ${bridgeTable} divert`,
    ...existing.filter((name) => name !== 'divert').map((name) => `delete chain ${bridgeTable} ${name}`),
    `add chain ${bridgeTable} ${version}`,
    ...rules,
  ]
  const input = rules.length === 0 ? [`delete table ${bridgeTable}`] : replacement
  const fault = "containers may not reach a replaced container on this host at its predecessor's address"
  return [{ program: 'nft', args: ['--file', '-'], input, fault }]
}

/** With `br_netfilter`, a container that connects to an address that it has inherited needs its frames back on its own port. */
export function hairpinPlan(
  networks: readonly SpanningNetwork[],
  { bridges }: Pick<KernelState, 'bridges'>,
): Command[] {
  const input = networks
    .filter(({ slice, forwards }) => forwards.some(({ target }) => contains(slice, target)))
    .flatMap(({ bridge }) => bridges.find(({ name }) => name === bridge)?.portsWithoutHairpin ?? [])
    .map((port) => `link set dev ${port} type bridge_slave hairpin on`)
  const fault = "a container may not reach itself at its predecessor's address"
  return input.length === 0 ? [] : [{ program: 'ip', args: ['-force', '-batch', '-'], input, fault }]
}

/** Deletes the conntrack entries that would keep a steady UDP sender, or a TCP connection that cannot open, with the predecessor. */
export function forwardedFlowPlan(
  former: readonly Forward[],
  before: readonly SpanningNetwork[],
  after: readonly SpanningNetwork[],
): Command[] {
  const current = after.flatMap(({ forwards }) => forwards)
  const missingIn = (others: readonly Forward[]) => (one: Forward) =>
    !others.some(({ address, target }) => address === one.address && target === one.target)
  const changed = [...former.filter(missingIn(current)), ...current.filter(missingIn(former))]
  // A late reply of the predecessor creates an entry in the opposite direction, which the sender's datagrams then match. The predecessor's
  // host then translates instead, so such replies come from any address that the predecessor has inherited, until the predecessor ends.
  const vacant = current.filter(({ address }) => !isRunningIn(after, address))
  const successors = new Set(vacant.filter(({ address }) => isRunningIn(before, address)).map(({ target }) => target))
  const reversed = vacant.filter((forward) => successors.has(forward.target) || changed.includes(forward))
  const unanswered = changed.flatMap(({ address }) => {
    const destination = former.find((each) => each.address === address)?.target ?? address
    return isRunningIn(after, destination) ? [] : `-D -p tcp --state SYN_SENT --orig-dst ${address}`
  })
  const input = [
    ...new Set(unanswered),
    ...new Set(changed.map(({ address }) => `-D -p udp --orig-dst ${address}`)),
    ...reversed.map(({ address }) => `-D -p udp --orig-src ${address}`),
  ]
  return input.length === 0 ? [] : [{ program: 'conntrack', args: ['--load-file', '-'], input }]
}

const isRunningIn = (networks: readonly SpanningNetwork[], address: string): boolean =>
  networks.some(({ running }) => running.includes(address))

const localAddresses = (slice: SpanningNetwork['slice'], addresses: readonly string[]): string[] =>
  [...new Set(addresses)].filter((each) => contains(slice, each))
