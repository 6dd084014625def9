/**
 * Keeps packets for other hosts' containers from following the default route, unencrypted, when their route into the tunnel is
 * missing. Unreachable routes do that, and a chain does it again: a network manager deletes routes, a firewall reload deletes
 * rules, and a VPN's policy routing comes before both routes. Neither ends with this program. Pure.
 */
import { overlaps, pool, type Subnet, subnetText } from '../../subnet.ts'
import { projectPool } from '../address-ranges.ts'
import { bridge, guardMetric, type Route, type Routing, tunnel } from '../kernel-state.ts'
import { type Chain, subchain } from './chain.ts'

/** Broader routes, such as the two halves that a VPN uses, are default routes. */
const specificBitsMin = 8

/**
 * The ranges to block. That is a whole pool, unless the host reaches something else in it: then only the subnets that hosts have or had.
 * @param assigned the subnets and blocks of the hosts
 * @param endpoints the public addresses of the hosts
 */
export function guardedRanges(kernel: Routing, assigned: readonly Subnet[], endpoints: readonly Subnet[]): Subnet[] {
  const foreign = [...otherRoutes(kernel).map(({ subnet }) => subnet), ...endpoints]
  const routed = kernel.routes.filter(({ device }) => device === tunnel).map(({ subnet }) => subnet)
  // A subnet that no host has any more must not hide a part of a local network.
  const former = [...kernel.unreachable, ...routed].filter((each) => !isShared(each, kernel))
  return [pool, projectPool].flatMap((range) => {
    const used = [...former, ...assigned].filter((each) => overlaps(each, range))
    if (range === projectPool && used.length === 0) return []
    if (!foreign.some((each) => overlaps(each, range))) return [range]
    const subnets = used.filter(({ bits }) => bits > range.bits).sort((one, other) => one.first - other.first)
    return [...new Map(subnets.map((each) => [subnetText(each), each])).values()]
  })
}

/**
 * The subnets of networks that span hosts, except those in which this host reaches something else. They need no rule in the chain: on
 * a host of the network, the route to the bridge keeps their packets from leaving.
 */
export function guardedSubnets(kernel: Routing, subnets: readonly Subnet[], endpoints: readonly Subnet[]): Subnet[] {
  const broader = (subnet: Subnet) =>
    otherRoutes(kernel)
      .map((each) => each.subnet)
      .filter(({ bits }) => bits < subnet.bits && bits >= projectPool.bits)
  const free = subnets.filter((subnet) => ![...broader(subnet), ...endpoints].some((each) => overlaps(each, subnet)))
  return [...new Map(free.map((each) => [each.first, each])).values()].sort((one, other) => one.first - other.first)
}

export const routesFileOf = (privateKeyFile: string): string => `${privateKeyFile}.routes`

/** Lines for `ip -batch`. A range is added before the range that it replaces is deleted. */
export function guardRouteLines(wanted: readonly Subnet[], actual: readonly Subnet[]): string[] {
  const missing = (all: readonly Subnet[], present: readonly Subnet[]) =>
    all.map(subnetText).filter((range) => !present.map(subnetText).includes(range))
  const route = (verb: string) => (range: string) => `route ${verb} unreachable ${range} metric ${guardMetric}`
  return [...missing(wanted, actual).map(route('replace')), ...missing(actual, wanted).map(route('delete'))]
}

/**
 * @param senders conditions for the containers that use the tunnel through other bridges
 * @param own this host's subnet and block
 */
export function guardChain(
  ranges: readonly Subnet[],
  kernel: Routing,
  senders: readonly string[],
  own: readonly Subnet[],
): Chain {
  // Also block the host's own replies, because an ICMP error contains the beginning of the original packet.
  const replies = own
    .filter((each) => !isShared(each, kernel))
    .map((each) => `-m conntrack --ctorigdst ${subnetText(each)}`)
  const drops = ranges.flatMap((range) => {
    const destination = `-d ${subnetText(range)}`
    // This host may need the other network. The health check reports the conflict.
    const conditions = isShared(range, kernel)
      ? [`-i ${bridge}`, ...new Set(senders), ...replies].map((each) => each.replace(/-[im] /, `${destination} $&`))
      : [destination]
    return conditions.map((each) => `${each} -j DROP`)
  })
  return subchain('filter', 'GUARD', [...[tunnel, bridge, 'lo'].map((device) => `-o ${device} -j RETURN`), ...drops])
}

/** Whether a route to another network overlaps this range. Ignores routes that are broader than the pools. */
export function isShared(range: Subnet, kernel: { routes: readonly Route[] }): boolean {
  return otherRoutes(kernel).some(({ subnet }) => subnet.bits >= projectPool.bits && overlaps(subnet, range))
}

function otherRoutes({ routes }: { routes: readonly Route[] }): Route[] {
  return routes.filter(({ subnet, device }) => device !== tunnel && device !== bridge && subnet.bits >= specificBitsMin)
}
