import assert from 'node:assert/strict'
import { diagramLayout, diagramWidth } from './diagram-layout.ts'

/** @param graph `ab bc`: a needs b, and b needs c */
const layoutOf = (graph: string) => diagramLayout(graph.split(' ').map(([from = '', to = '']) => ({ from, to })))

describe('layout of the dependency diagram', () => {
  for (const graph of ['ab', 'ab bc bd be ce', 'ab ac ad ae af', 'az bz cz dz ez', 'ab bc cd ad ac bd']) {
    it(`keeps the boxes of ${graph} apart, within the width, and above their dependencies`, () => {
      const { boxes, arrows } = layoutOf(graph)!
      const top = (name: string) => boxes.find((each) => each.name === name)!.y
      assert.equal(arrows.length, graph.split(' ').length)
      for (const { from, to } of arrows) assert.ok(top(from) < top(to), from + to)
      for (const box of boxes) {
        assert.ok(box.x - box.width / 2 >= 0 && box.x + box.width / 2 <= diagramWidth, box.name)
        const overlapping = boxes.filter(({ x, y }) => y === box.y && Math.abs(x - box.x) <= box.width)
        assert.deepEqual(overlapping, [box])
      }
    })
  }

  it('leaves out the arrow that closes a cycle', () => {
    assert.deepEqual(
      layoutOf('ab bc ca')?.arrows.map(({ from, to }) => from + to),
      ['ab', 'bc'],
    )
  })

  it('gives up if too many arrows must pass a row', () => {
    assert.equal(layoutOf([...'bcdefghijklmnop'].map((to) => `a${to}`).join(' ')), undefined)
  })
})
