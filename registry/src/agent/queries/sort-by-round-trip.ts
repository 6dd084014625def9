/** Estimated round trips between nodes, by the coordinates in the catalog, and rows sorted by them. */

import { type CoordinatesBySegment, roundTrip } from '../../gossip/coordinate.ts'
import type { Millis, NodeName } from '../../model.ts'
import { caseFolded } from '../../store/table.ts'
import type { CoordinateReads, StoreView } from '../../store/view.ts'

/** Sorts by round trip. Keeps the order of nodes without coordinates, and of all rows if `self` has none. */
export function sortByRoundTrip<Row>(
  view: StoreView,
  self: NodeName,
  rows: readonly Row[],
  nodeOf: (row: Row) => NodeName,
): Row[] {
  const roundTripTo = roundTripsFrom(view, self)
  if (roundTripTo === undefined) return [...rows]
  const estimated = rows.map((row) => ({ row, far: roundTripTo(nodeOf(row)) ?? Number.POSITIVE_INFINITY }))
  // The difference of two infinite ones would be NaN.
  estimated.sort((a, b) => (a.far === b.far ? 0 : a.far - b.far))
  return estimated.map(({ row }) => row)
}

/** Estimates the round trip to a node, as far as its coordinate is known. Undefined: that of `self` is not. */
export function roundTripsFrom(view: StoreView, self: NodeName): ((node: NodeName) => Millis | undefined) | undefined {
  const from = coordinatesOf(view, self)
  if (from.size === 0) return undefined
  const cache = new Map<NodeName, Millis | undefined>()
  return (node) => {
    // Its coordinate includes its own access link, so another node may seem nearer (and is sorted first by Consul).
    if (caseFolded(node) === caseFolded(self)) return 0
    if (!cache.has(node)) cache.set(node, roundTrip(from, coordinatesOf(view, node)))
    return cache.get(node)
  }
}

function coordinatesOf(view: CoordinateReads, node: NodeName): CoordinatesBySegment {
  return new Map(view.nodeCoordinates(node).value.map(({ segment, coordinate }) => [segment, coordinate]))
}
