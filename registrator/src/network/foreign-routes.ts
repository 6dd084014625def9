/**
 * Routes of this host that have nothing to do with the private network, and are in its way. Pure.
 *
 * The kernel takes the narrower of two routes. So a broad one, such as 10.0.0.0/8 into a company's VPN, does no
 * harm: only the subnets of the private network's hosts are taken from it.
 */
import { overlaps, pool, type Subnet, subnetText } from '../subnet.ts'
import { bridge, type KernelState, type Route, tunnel } from './kernel-state.ts'

/** Which addresses of the private network are somewhere else already, as seen from this host. */
export function foreignRoutes({ routes }: Pick<KernelState, 'routes'>): Route[] {
  const isOwn = ({ device }: Route) => device === tunnel || device === bridge
  // Between two routes to the same addresses the kernel keeps the first.
  const own = new Set(routes.filter(isOwn).map(({ subnet }) => subnetText(subnet)))
  return routes.filter(
    (route) =>
      !isOwn(route) &&
      !own.has(subnetText(route.subnet)) &&
      route.subnet.bits >= pool.bits &&
      overlaps(route.subnet, pool),
  )
}

/** The route that takes packets for another host, or some of them, elsewhere. */
export function conflictingRoute(subnet: Subnet, routes: readonly Route[]): Route | undefined {
  return routes.find((route) => route.subnet.bits >= subnet.bits && overlaps(route.subnet, subnet))
}

/** Why no subnet is free, and what helps. */
export function noSubnetText(routes: readonly Route[]): string {
  const range = subnetText(pool)
  if (routes.length === 0) return `no subnet is free for this host: other hosts use all of ${range}`
  const listed = routes.map(({ subnet, device }) => `${subnetText(subnet)} to ${device}`).join(', ')
  const first = routes[0] as Route
  return `no subnet is free for this host: the private network uses ${range}, but this host routes ${listed}. Remove that route ("ip route delete ${subnetText(first.subnet)} dev ${first.device}"), or narrow it so that at least one /24 of the range is free`
}
