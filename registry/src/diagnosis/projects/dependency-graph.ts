/** Finds indirect dependencies. Sets of services are bits, because a project can have 1,000 services with 64 dependencies each. */

interface Dependencies {
  /** The first match in breadth-first order. A service in a cycle is among its own dependencies. */
  nearest(matches: (position: number) => boolean): number | undefined
  has(position: number): boolean
}

/** @param direct for each service, the positions of its direct dependencies */
export function dependencyFinder(direct: readonly (readonly number[])[]): (start: number) => Dependencies {
  const words = Math.ceil(direct.length / 32)
  const rows = direct.map((positions) => {
    const row = new Int32Array(words)
    for (const at of positions) row[at >> 5] = (row[at >> 5] as number) | bitOf(at)
    return row
  })
  // A known result replaces the service's row, so that later searches need not follow its dependencies.
  const known = new Map<number, Int32Array>()
  return (start) => {
    const { reached, queue } = search(start, rows, { known })
    // The farthest services come first, because the nearer services can then use their results.
    for (const each of queue.reverse()) known.set(each, search(each, rows, { known }).reached)
    return {
      has: (at) => ((reached[at >> 5] as number) & bitOf(at)) !== 0,
      nearest: (matches) => search(start, rows, { matches }).match,
    }
  }
}

const bitOf = (position: number): number => 1 << (position & 31)

function search(
  start: number,
  rows: readonly Int32Array[],
  { known, matches }: { known?: ReadonlyMap<number, Int32Array>; matches?: (position: number) => boolean },
): { reached: Int32Array; queue: number[]; match?: number } {
  const reached = new Int32Array((rows[start] as Int32Array).length)
  const queue = [start]
  for (const each of queue) {
    const result = known?.get(each)
    const row = result ?? (rows[each] as Int32Array)
    for (let word = 0; word < row.length; word++) {
      let added = (row[word] as number) & ~(reached[word] as number)
      if (added === 0) continue
      reached[word] = (reached[word] as number) | added
      if (result !== undefined) continue
      // Takes the lowest bit first.
      for (; added !== 0; added &= added - 1) {
        const next = word * 32 + 31 - Math.clz32(added & -added)
        if (matches?.(next)) return { reached, queue, match: next }
        queue.push(next)
      }
    }
  }
  return { reached, queue }
}
