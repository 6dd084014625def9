/**
 * The iptables rules that let Rollcall's Traefik connect to the sites, which are the containers with Traefik's labels in networks that
 * span hosts. Traefik joins none of these networks. The site's host decides what Traefik reaches. Pure.
 *
 * In the tunnel, Traefik has the address .0 of its host's subnet, which no container gets. Other hosts therefore recognize a restarted
 * Traefik without a quorum. No rule needs the lease, so the sites stay up while this program restarts.
 */
import { addressIn, contains, type Subnet, subnetText } from '../../subnet.ts'
import type { LocalMember } from '../containers/local-containers.ts'
import { bridge, tunnel } from '../kernel-state.ts'
import type { SpanningNetwork, SpanningPlan } from '../spanning/spanning-plan.ts'
import { type ContainerRules, jump, rejection, subchain } from './chain.ts'

/** Matches the address .0 of each host's subnet. */
export const proxyAddresses = '10.210.0.0/255.254.0.255'

/** Where a Traefik's packets arrive. */
export type ProxySource = { range: string; device: string }

/** Any of Traefik's networks may have its default route. A spanning network to which a user has connected Traefik keeps its own rules. */
export function proxySources(proxy: LocalMember | undefined, networks: readonly SpanningNetwork[]): ProxySource[] {
  return (proxy ? [{ address: proxy.address, bridge }, ...proxy.attachments] : [])
    .filter((each) => !networks.some((network) => network.bridge === each.bridge))
    .map((each) => ({ range: `${each.address}/32`, device: each.bridge }))
}

/** Must come before the rules of the networks. @param subnet this host's subnet */
export function siteRules(
  { networks, containers, proxySlices }: SpanningPlan,
  localSources: readonly ProxySource[],
  subnet: Subnet,
): Partial<ContainerRules> {
  const sites = containers.flatMap(({ isSite, addresses }) => (isSite ? addresses : []))
  if (sites.length + localSources.length === 0) return {}
  const sources = [...localSources, { range: proxyAddresses, device: tunnel }]
  const remoteSlices = [...networks.flatMap(({ remotes }) => remotes), ...proxySlices].map(({ slice }) =>
    subnetText(slice),
  )
  const skipPublishedPorts = '-m conntrack --ctstate DNAT -j RETURN'
  const filter = subchain('filter', 'SITES', [
    skipPublishedPorts,
    ...networks.flatMap(({ slice, bridge }) => [
      ...sites.filter((site) => contains(slice, site)).map((site) => `-d ${site}/32 -o ${bridge} -j ACCEPT`),
      // If a site's container has just stopped, Traefik tries the next container at once.
      `-d ${subnetText(slice)} ${jump(rejection)}`,
    ]),
    ...remoteSlices.map((slice) => `-d ${slice} ! -i ${tunnel} -o ${tunnel} -j ACCEPT`),
  ])
  const translation = subchain('nat', 'SITE-SOURCE', [
    skipPublishedPorts,
    // A container can reply to the gateway even if its default route is missing, or is in another network.
    ...networks.map(({ slice }) => `-d ${subnetText(slice)} -j MASQUERADE`),
    ...remoteSlices.map((slice) => `-d ${slice} -o ${tunnel} -j SNAT --to-source ${addressIn(subnet, 0)}`),
  ])
  return {
    chains: [filter, translation],
    forward: [
      ...sources.flatMap(({ range, device }) => [
        `-s ${range} -i ${device} ${jump(filter)}`,
        `-d ${range} -o ${device} -m conntrack --ctdir REPLY -j ACCEPT`,
      ]),
      // The main chain would let the whole network `rollcall` use these routes.
      ...proxySlices.map(({ slice }) => `-d ${subnetText(slice)} -o ${tunnel} -j DROP`),
    ],
    source: sources.map(({ range }) => `-s ${range} ${jump(translation)}`),
  }
}
