import assert from 'node:assert/strict'
import { BacklogMeter, LossMeter, retryDelay, roundInterval, smoothed, wasteDelay } from './round-schedule.ts'

const second = 1000
const limits = { lossMax: 900 * second, mirrorInterval: undefined }
const cheap = { duration: 200, pause: 100, cost: 100, hostCosts: [100] }

describe('the interval of the rounds', () => {
  it('is ten seconds for cheap rounds', () => assert.equal(roundInterval(limits, cheap), 10 * second))

  it('keeps the pauses at 2 % of the time', () =>
    assert.equal(roundInterval(limits, { ...cheap, pause: 800 }), 40 * second))

  it('spreads one long pause over the following rounds', () => {
    const pauses = [300, 300, 1500, ...Array(60).fill(300)]
    let average: number | undefined
    const intervals = pauses.map((pause) => {
      average = smoothed(average, pause)
      return roundInterval(limits, { ...cheap, pause: average })
    })
    const sum = (values: number[]) => values.reduce((one, other) => one + other)
    assert.equal(Math.max(...intervals), 22.5 * second)
    assert.equal((sum(pauses) / sum(intervals)).toFixed(4), '0.0200')
  })

  it('keeps all rounds of a host at a fifth of a core', () => {
    const hostCosts = [4000, 4000, 1000, 900]
    const shares = hostCosts.map((cost) => cost / roundInterval(limits, { ...cheap, cost, hostCosts }))
    assert.equal(shares.reduce((sum, share) => sum + share).toFixed(3), '0.200')
  })

  it('exceeds the budgets to keep max-data-loss', () => {
    const round = { ...cheap, duration: 5 * second, pause: 4 * second }
    assert.equal(roundInterval({ ...limits, lossMax: 60 * second }, round), 25 * second)
  })

  it('never freezes for more than half of the time', () => {
    const round = { ...cheap, duration: 40 * second, pause: 9 * second }
    assert.equal(roundInterval({ ...limits, lossMax: 60 * second }, round), 18 * second)
  })

  it('follows mirror-interval instead of the budgets', () =>
    assert.equal(roundInterval({ ...limits, mirrorInterval: 3 * second }, { ...cheap, pause: 800 }), 3 * second))

  it('grows after failures, and keeps the budget after a pause that was too long', () => {
    assert.deepEqual(
      [1, 2, 3, 20].map((failures) => retryDelay(failures, 0) / second),
      [1, 2, 4, 60],
    )
    assert.equal(retryDelay(1, 10 * second), 500 * second)
  })

  it('keeps repeated work at a fifth of a core, from the second failure on', () => {
    assert.equal(retryDelay(1, 0, 30 * second), second)
    assert.equal(retryDelay(2, 0, 30 * second), 150 * second)
  })

  it('keeps discarded transfers at a tenth of the time', () => assert.equal(wasteDelay(60 * second), 540 * second))
})

describe('the published loss', () => {
  it('stays ahead of the age of a mirror whose round does not end', () => {
    const meter = new LossMeter()
    assert.equal(meter.loss(0), 0)
    meter.confirm(0, 10 * second, 0, false)
    const published = new Set<number>()
    for (let now = 0; now < 3600 * second; now += second) {
      assert.ok(meter.loss(now) > now)
      published.add(meter.loss(now))
    }
    assert.ok(published.size < 40, `${published.size} writes`)
  })

  it('remembers a slow round for 15 minutes', () => {
    const meter = new LossMeter()
    meter.confirm(0, 10 * second, 0, false)
    const losses = new Map<number, number>()
    for (let now = 40; now <= 1000; now += 10) {
      meter.confirm(now * second, 10 * second, now * second, false)
      losses.set(now, meter.loss(now * second) / second)
    }
    assert.equal(losses.get(900), 45)
    assert.equal(losses.get(1000), 15)
  })
})

describe('the published backlog', () => {
  let meter: BacklogMeter
  beforeEach(() => {
    meter = new BacklogMeter()
    meter.note({ waiting: 1234e6, delivered: 0 }, 0)
  })

  it('has no duration until some data has arrived', () =>
    assert.deepEqual(meter.backlog, { bytes: 1200e6, duration: undefined }))

  it('includes the interruptions in the rate', () => {
    meter.note({ waiting: 1200e6, delivered: 20e6 }, 10 * second)
    assert.equal(meter.backlog?.duration, 600 * second)
    meter.note({ waiting: 1200e6, delivered: 20e6 }, 20 * second)
    assert.equal(meter.backlog?.duration, 1200 * second)
  })

  it('changes only by a fifth or more', () => {
    meter.note({ waiting: 1200e6, delivered: 20e6 }, 10 * second)
    meter.note({ waiting: 1000e6, delivered: 220e6 }, 110 * second)
    assert.deepEqual(meter.backlog, { bytes: 1200e6, duration: 600 * second })
    meter.note({ waiting: 900e6, delivered: 320e6 }, 160 * second)
    assert.deepEqual(meter.backlog, { bytes: 900e6, duration: 450 * second })
  })

  it('loses its duration after five minutes without progress', () => {
    meter.note({ waiting: 1200e6, delivered: 20e6 }, 10 * second)
    meter.note({ waiting: 1200e6, delivered: 20e6 }, 310 * second)
    assert.deepEqual(meter.backlog, { bytes: 1200e6, duration: undefined })
  })

  it('measures the rate anew when the count of delivered bytes starts over', () => {
    meter.note({ waiting: 1200e6, delivered: 500e6 }, 400 * second)
    meter.note({ waiting: 1200e6, delivered: 0 }, 410 * second)
    meter.note({ waiting: 1200e6, delivered: 20e6 }, 420 * second)
    assert.equal(meter.backlog?.duration, 600 * second)
  })

  it('ends below a megabyte', () => {
    meter.note({ waiting: 0.9e6, delivered: 1233e6 }, 10 * second)
    assert.equal(meter.backlog, undefined)
  })
})
