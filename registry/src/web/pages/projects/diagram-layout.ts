/**
 * Arranges a small dependency graph in rows, with each service above the services that it needs (a simple Sugiyama layout). The
 * width is that of a phone. An arrow that skips a row passes between the boxes of that row, so no arrow crosses a box.
 */

export interface Edge {
  from: string
  to: string
}

export interface Box {
  name: string
  /** The centre. */
  x: number
  /** The top edge. */
  y: number
  width: number
}

interface Layout {
  height: number
  boxes: Box[]
  /** Without the dependencies that close a cycle. */
  arrows: (Edge & { path: string })[]
}

/** A box, or the lane through which an arrow passes a row. */
interface Slot extends Box {
  lane?: Edge
}

export const diagramWidth = 360
export const boxHeight = 62
const rowGap = 40
const slotGap = 10
const boxesPerRowMax = 3
const [boxWidthMin, boxWidthMax] = [92, 150]

/** Undefined if the graph does not fit the width. */
export function diagramLayout(all: readonly Edge[]): Layout | undefined {
  const dependencies = withoutCycles(all)
  const rowOf = rowNumbers(dependencies)
  const rows: Slot[][] = []
  const slotAt = (row: number, dependency: Edge) =>
    rows[row]?.find(({ name, lane }) => (lane ? lane === dependency : [dependency.from, dependency.to].includes(name)))
  const span = ({ from, to }: Edge) => [rowOf.get(from) ?? 0, rowOf.get(to) ?? 0] as const
  for (let row = 0; row <= Math.max(...rowOf.values()); row++) {
    const boxes = [...rowOf].flatMap(([name, at]) => (at === row ? { name } : []))
    const lanes = dependencies.flatMap((lane) => (span(lane)[0] < row && row < span(lane)[1] ? { name: '', lane } : []))
    const room = diagramWidth - 2 - slotGap * (boxes.length + lanes.length - 1)
    const width = Math.min(boxWidthMax, Math.floor(room / boxes.length))
    if (width < boxWidthMin) return undefined
    // Each slot goes below the average position of the arrows that enter it, which avoids most crossings.
    const pull = ({ name, lane }: Pick<Slot, 'name' | 'lane'>) => {
      const above = (lane ? [lane] : dependencies.filter(({ to }) => to === name)).map((each) => slotAt(row - 1, each))
      return above.reduce((sum, slot) => sum + (slot?.x ?? 0), 0) / above.length || diagramWidth / 2
    }
    const half = Math.ceil(boxes.length / 2)
    const unsorted: Pick<Slot, 'name' | 'lane'>[] = [...boxes.slice(0, half), ...lanes, ...boxes.slice(half)]
    const gap = Math.min(3 * slotGap, slotGap + (room - width * boxes.length) / Math.max(1, unsorted.length - 1))
    let left = (diagramWidth - width * boxes.length - gap * (unsorted.length - 1)) / 2
    rows[row] = unsorted
      .sort((one, other) => pull(one) - pull(other))
      .map((slot) => {
        const own = slot.lane ? 0 : width
        const x = Math.round(left + own / 2)
        left += own + gap
        return { ...slot, x, y: 1 + row * (boxHeight + rowGap), width: own }
      })
  }
  const routes = dependencies.map((each) => {
    const [first, last] = span(each)
    return Array.from({ length: last - first + 1 }, (_, at) => slotAt(first + at, each) as Slot)
  })
  return {
    height: rows.length * (boxHeight + rowGap) - rowGap + 2,
    boxes: rows.flat().filter(({ lane }) => lane === undefined),
    arrows: dependencies.map((each, at) => ({ ...each, path: pathOf(routes[at] as Slot[], routes) })),
  }
}

/** Leaves out each dependency that would close a cycle. */
function withoutCycles(all: readonly Edge[]): Edge[] {
  const kept: Edge[] = []
  for (const dependency of all) {
    const reached = new Set([dependency.to])
    for (const name of reached) for (const { from, to } of kept) if (from === name) reached.add(to)
    if (!reached.has(dependency.from)) kept.push(dependency)
  }
  return kept
}

/** Fills each row with services whose dependents are all in earlier rows. */
function rowNumbers(dependencies: readonly Edge[]): Map<string, number> {
  const names = [...new Set(dependencies.flatMap(({ from, to }) => [from, to]))].sort()
  const rowOf = new Map<string, number>()
  for (let row = 0; rowOf.size < names.length; row++) {
    const ready = names.filter(
      (name) => !rowOf.has(name) && dependencies.every(({ from, to }) => to !== name || rowOf.has(from)),
    )
    for (const name of ready.slice(0, boxesPerRowMax)) rowOf.set(name, row)
  }
  return rowOf
}

/** The SVG path through the slots of a route. Arrows that share a box are spread along its edge. */
function pathOf(route: readonly Slot[], routes: readonly (readonly Slot[])[]): string {
  const port = (end: 0 | -1, next: 1 | -2) => {
    const { x, width } = route.at(end) as Slot
    const sharing = routes
      .filter((each) => each.at(end) === route.at(end))
      .sort((one, other) => (one.at(next) as Slot).x - (other.at(next) as Slot).x)
    return Math.round(
      x + (sharing.indexOf(route) - (sharing.length - 1) / 2) * Math.min(24, width / (sharing.length + 1)),
    )
  }
  const xs = route.map(({ x }, at) => (at === 0 ? port(0, 1) : at === route.length - 1 ? port(-1, -2) : x))
  const steps = route.slice(1).map(({ y, lane }, at) => {
    const [from, to, middle] = [xs[at], xs[at + 1], y - rowGap / 2 - 3]
    return `C${from} ${middle} ${to} ${middle} ${to} ${y - 7}V${lane ? y + boxHeight : y - 1}`
  })
  return `M${xs[0]} ${(route[0] as Slot).y + boxHeight}${steps.join('')}`
}
