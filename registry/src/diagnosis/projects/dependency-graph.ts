/** Finds indirect dependencies. Sets of services are bits, because a project can have 1,000 services with 64 dependencies each. */

interface Dependencies {
  /** In breadth-first order. Includes the service itself if the service is part of a cycle. */
  nearestFirst: number[]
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
  return (start) => search(start, rows, new Int32Array(words))
}

const bitOf = (position: number): number => 1 << (position & 31)

function search(start: number, rows: readonly Int32Array[], reached: Int32Array): Dependencies {
  const queue = [start]
  for (const each of queue) {
    const row = rows[each] as Int32Array
    for (let word = 0; word < row.length; word++) {
      let added = (row[word] as number) & ~(reached[word] as number)
      if (added === 0) continue
      reached[word] = (reached[word] as number) | added
      // Takes the lowest bit first.
      for (; added !== 0; added &= added - 1) queue.push(word * 32 + 31 - Math.clz32(added & -added))
    }
  }
  return { nearestFirst: queue.slice(1), has: (at) => ((reached[at >> 5] as number) & bitOf(at)) !== 0 }
}
