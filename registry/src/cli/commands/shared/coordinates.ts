/** Network coordinates as the estimates of round trips take them. */
import type { CoordinateShape, NodeCoordinateShape } from '../../../api/shapes.ts'
import type { Coordinate } from '../../../model.ts'

/** Names match in any case. */
export function coordinatesBySegment(rows: readonly NodeCoordinateShape[], name: string): Map<string, Coordinate> {
  const named = rows.filter(({ Node }) => Node.toLowerCase() === name.toLowerCase())
  return new Map(named.map(({ Segment, Coord }) => [Segment, coordinate(Coord)]))
}

function coordinate({ Vec, Error: error, Adjustment, Height }: CoordinateShape): Coordinate {
  return { vector: Vec, error, adjustment: Adjustment, height: Height }
}
