import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { dependencyFinder } from './dependency-graph.ts'

describe('indirect dependencies', () => {
  it('are those of a plain breadth-first search, in the same order', async () => {
    const graphs = fc
      .integer({ min: 1, max: 100 })
      .chain((size) => fc.array(fc.array(fc.nat(size - 1), { maxLength: 4 }), { minLength: size, maxLength: size }))
    await fc.assert(
      fc.property(graphs, (direct) => {
        const find = dependencyFinder(direct)
        const sorted = direct.map((row) => row.toSorted((one, other) => one - other))
        for (const start of direct.keys()) {
          const expected = new Set(sorted[start])
          for (const each of expected) for (const next of sorted[each] ?? []) expected.add(next)
          const found = find(start)
          const visited: number[] = []
          found.nearest((each) => {
            visited.push(each)
            return false
          })
          assert.deepEqual(visited, [...expected])
          const isEven = (each: number) => each % 2 === 0
          assert.equal(found.nearest(isEven), visited.find(isEven))
          assert.deepEqual(new Set([...direct.keys()].filter(found.has)), expected)
        }
      }),
      { seed: 1, numRuns: 30 },
    )
  })
})
