import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { Histogram, Summary } from './counters.ts'

const spreadOf = (values: readonly number[]) => {
  const spread = new Histogram()
  for (const value of values) spread.add(value)
  return spread
}

describe('a tally', () => {
  it('knows count, sum, extremes, mean and deviation', () => {
    const { count, sum, min, max, mean, deviation } = spreadOf([2, 4, 4, 4, 5, 5, 7, 9])
    assert.deepEqual([count, sum, min, max, mean], [8, 40, 2, 9, 5])
    assert.ok(Math.abs(deviation - Math.sqrt(32 / 7)) < 1e-9)
  })

  it('of nothing and of one value has no deviation', () => {
    assert.deepEqual([new Histogram().mean, new Histogram().deviation, spreadOf([3]).deviation], [0, 0, 0])
    assert.ok(Number.isNaN(new Histogram().quantile(0.5)))
  })

  it('any quantile is within 6.3 % of the value that stands there', async () => {
    const value = fc.double({ min: 0.001, max: 1e9, noNaN: true })
    await fc.assert(
      fc.property(
        fc.array(value, { minLength: 1, maxLength: 200 }),
        fc.integer({ min: 1, max: 100 }),
        (values, percent) => {
          const sorted = [...values].sort((a, b) => a - b)
          const exact = sorted[Math.ceil((percent / 100) * sorted.length - 1e-9) - 1] as number
          const found = spreadOf(values).quantile(percent / 100)
          assert.ok(
            Math.abs(found - exact) <= exact * 0.063,
            `${percent} % of ${sorted}: ${found}, expected about ${exact}`,
          )
        },
      ),
    )
  })

  it('takes zero, and what is beyond all measure', () => {
    const spread = spreadOf([0, 1e300])
    assert.deepEqual(
      [...spread.values()],
      [
        { value: 0, count: 1 },
        { value: 1e300, count: 1 },
      ],
    )
  })

  it('many of the same are as if each had been added', () => {
    const one = new Summary()
    one.add(3, 4)
    const four = new Summary()
    for (const value of [3, 3, 3, 3]) four.add(value)
    assert.deepEqual([one.count, one.sum, one.interval], [four.count, four.sum, four.interval])
  })

  it('begins anew without forgetting how much it was', () => {
    const summary = new Summary()
    summary.add(5)
    summary.startInterval()
    assert.deepEqual([summary.count, summary.sum, summary.interval], [1, 5, undefined])
    summary.add(7)
    assert.deepEqual([summary.count, summary.sum, summary.interval?.count], [2, 12, 1])
  })
})
