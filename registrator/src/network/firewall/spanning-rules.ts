/**
 * The iptables rules for networks that span hosts. These rules translate no addresses. Rules name the bridge as well as the addresses, and
 * WireGuard accepts from a host only that host's slices, so a forged address leads into no other network. Pure.
 */
import { contains, subnetText } from '../../subnet.ts'
import { tunnel } from '../kernel-state.ts'
import { gatewayOf, type SpanningNetwork, unusedAddresses } from '../spanning/spanning-plan.ts'
import { type Chain, type ContainerRules, jump, rejection, subchain, whileLeased } from './chain.ts'
import type { ProxySource } from './site-rules.ts'

export function spanningRules(
  networks: readonly SpanningNetwork[],
  proxySources: readonly ProxySource[],
): Partial<ContainerRules> {
  if (networks.length === 0) return {}
  const chains = networks.map(networkChain)
  // From release 28 on, Docker drops packets for a container in this table unless they come from the container's bridge.
  const direct = networks.flatMap(({ slice }) => [
    `-d ${subnetText(slice)} -i ${tunnel} -j ACCEPT`,
    ...proxySources.map(({ range, device }) => `-s ${range} -d ${subnetText(slice)} -i ${device} -j ACCEPT`),
  ])
  return {
    chains: [...chains, { ...subchain('raw', 'DIRECT', direct), from: ['PREROUTING'] }],
    forward: networks.map(({ subnet }, at) => `-d ${subnetText(subnet)} ${jump(chains[at] as Chain)}`),
    // Comes before Docker's masquerading.
    source: networks.map(
      ({ slice, subnet }) => `-s ${subnetText(slice)} -d ${subnetText(subnet)} -o ${tunnel} -j ACCEPT`,
    ),
  }
}

/** For all forwarded packets whose destination is in the network. */
function networkChain(network: SpanningNetwork): Chain {
  const { localId, bridge, subnet, slice, remotes, vacated } = network
  return subchain('filter', `N-${localId}`, [
    // Only a connection that has outlived a replaced container still has this destination. Its client would wait for a timeout.
    ...unusedAddresses(network)
      .filter((address) => contains(slice, address))
      .map((address) => `-d ${address}/32 -m conntrack --ctdir ORIGINAL ${whileLeased} ${jump(rejection)}`),
    `-i ${bridge} -o ${bridge} -j RETURN`,
    `-i ${tunnel} -o ${bridge} -m conntrack --ctstate RELATED -j ACCEPT`,
    // A gateway is another host itself. Its programs and this host's containers must not reach each other.
    ...remotes.flatMap(({ slice }) => ['-s', '-d'].map((end) => `${end} ${gatewayOf(slice)}/32 ${jump(rejection)}`)),
    `-s ${subnetText(slice)} -i ${bridge} -o ${tunnel} -j ACCEPT`,
    // The bridge would keep sending packets to the stopped container's MAC address.
    ...vacated.map(
      (address) => `-d ${address}/32 -i ${tunnel} -m conntrack --ctstate NEW ${whileLeased} ${jump(rejection)}`,
    ),
    `-s ${subnetText(subnet)} -i ${tunnel} -o ${bridge} -j ACCEPT`,
    `-o ${tunnel} -j DROP`,
    // Others come in through published ports. Docker before 28 leaves that to the policy of the chain FORWARD.
    '-m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP',
  ])
}
