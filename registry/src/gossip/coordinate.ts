/**
 * Network coordinates: points in a space whose distances estimate round trips. Vivaldi (Dabek, Cox, Kaashoek, Morris
 * 2004) with heights, and with Serf's dimensions and constants, so that the values mean the same to clients of Consul.
 * Pure functions on `Coordinate`, whose numbers are seconds; `vivaldi.ts` moves a coordinate by measurements.
 */
import type { Random } from '../io/random.ts'
import type { Coordinate, Millis } from '../model.ts'

/** Beyond seven, more dimensions do not help (Ledlie, Gardner, Seltzer 2007). */
export const dimensions = 8
/** The error of a node that has measured nothing, and the upper limit. */
export const errorMax = 1.5
/** The lower limit of a height, in seconds. */
const heightMin = 1e-5
/** The longest valid round trip, in seconds. Longer ones tell nothing about the distance (Serf). */
export const roundTripMax = 10
/** Points nearer than this, in seconds, count as the same. */
const samePoint = 1e-6

/** The coordinate of a node that has measured nothing. */
export function origin(): Coordinate {
  return { vector: new Array<number>(dimensions).fill(0), error: errorMax, adjustment: 0, height: heightMin }
}

/** Whether distances can be computed: eight dimensions and only finite numbers, as Consul checks. */
export function isCoordinate({ vector, error, adjustment, height }: Coordinate): boolean {
  return vector.length === dimensions && [...vector, error, adjustment, height].every(Number.isFinite)
}

/**
 * Whether a member can have reached this coordinate by measurements. Members report their own, so anything else is
 * refused: further out than the longest valid round trip, or below the minimum height.
 */
export function isCredible(coordinate: Coordinate): boolean {
  const { vector, error, adjustment, height } = coordinate
  if (!isCoordinate(coordinate)) return false
  const within = length(vector) <= roundTripMax && Math.abs(adjustment) <= roundTripMax
  return within && height >= heightMin && height <= roundTripMax && error >= 0 && error <= errorMax
}

/** The estimated round trip between two nodes, in milliseconds. Adjustments that would make it negative are ignored. */
export function distance(a: Coordinate, b: Coordinate): Millis {
  const plain = rawDistance(a, b)
  const adjusted = plain + a.adjustment + b.adjustment
  return 1000 * (adjusted > 0 ? adjusted : plain)
}

/** The coordinates of a node by network segment; '' is the default segment. */
export type CoordinatesBySegment = ReadonlyMap<string, Coordinate>

/**
 * The estimated round trip between two nodes in a segment that they share: the only segment of a node that is in one,
 * else the default segment (Consul). Undefined: they share none.
 */
export function roundTrip(a: CoordinatesBySegment, b: CoordinatesBySegment): Millis | undefined {
  const only = [b, a].find(({ size }) => size === 1)
  const segment = only === undefined ? '' : ([...only.keys()][0] ?? '')
  const [from, to] = [a.get(segment), b.get(segment)]
  return from === undefined || to === undefined ? undefined : distance(from, to)
}

/** The distance without adjustments, in seconds. */
export function rawDistance(a: Coordinate, b: Coordinate): number {
  return length(difference(a.vector, b.vector)) + a.height + b.height
}

/**
 * Moves a point away from another by `force` seconds, or towards it when that is negative. Two points at the same place
 * move apart in a random direction.
 */
export function applyForce(from: Coordinate, other: Coordinate, force: number, random: Random): Coordinate {
  const apart = difference(from.vector, other.vector)
  const gap = length(apart)
  const together = gap <= samePoint
  const [direction, scale] = together ? [anyDirection(random), 1] : [apart, 1 / gap]
  const vector = from.vector.map((each, axis) => each + (direction[axis] as number) * scale * force)
  // Vivaldi §5.4: the heights take their proportional share of the force.
  const height = together ? from.height : from.height + (force * (from.height + other.height)) / gap
  return { ...from, vector, height: Math.max(height, heightMin) }
}

/** A random unit vector. Drawn from a cube, and again in the unlikely case that the point is next to the centre. */
function anyDirection(random: Random): number[] {
  for (;;) {
    const drawn = Array.from({ length: dimensions }, () => random.fraction() - 0.5)
    const size = length(drawn)
    if (size > samePoint) return drawn.map((each) => each / size)
  }
}

function difference(a: readonly number[], b: readonly number[]): number[] {
  return a.map((each, axis) => each - (b[axis] ?? 0))
}

function length(vector: readonly number[]): number {
  let sum = 0
  for (const each of vector) sum += each * each
  return Math.sqrt(sum)
}
