import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { nextTick, TickSchedule } from '../agent/tick-schedule.ts'
import type { Millis } from '../model.ts'
import { startTickTimer } from './tick-timer.ts'

/** Runs a test on a schedule that has become calm, and whose last tick was at time 0. */
function withTimer(test: (timer: ReturnType<typeof calmTimer>) => void): void {
  mock.timers.enable({ apis: ['setTimeout'] })
  try {
    test(calmTimer())
  } finally {
    mock.timers.reset()
  }
}

function calmTimer() {
  const schedule = new TickSchedule()
  const state = { now: -2_100, deadline: Number.POSITIVE_INFINITY }
  const ticks: Millis[] = []
  const delays: Millis[] = []
  const stop = startTickTimer(schedule, { now: () => state.now }, (now, delay) => {
    schedule.tick(now, () => (state.deadline > now ? state.deadline : Number.POSITIVE_INFINITY))
    if (now <= 0) return
    ticks.push(now)
    delays.push(delay)
  })
  const runUntil = (end: Millis) => {
    while (state.now < end) {
      state.now++
      mock.timers.tick(1)
    }
  }
  runUntil(0)
  return { schedule, state, ticks, delays, runUntil, stop }
}

describe('the timer of the ticks', () => {
  it('fires for every fourth tick, and for the first one after a deadline', () =>
    withTimer(({ state, ticks, runUntil }) => {
      state.deadline = 950
      runUntil(1_500)
      assert.deepEqual(ticks, [400, 800, 1_000, 1_400])
    }))

  it('fires at the next multiple of 100 ms for a request during its sleep', () =>
    withTimer(({ schedule, ticks, runUntil }) => {
      runUntil(130)
      schedule.request(nextTick)
      runUntil(210)
      schedule.request(450)
      schedule.request(5_000)
      runUntil(1_000)
      assert.deepEqual(ticks, [200, 500, 900])
    }))

  it('leaves out no tick for two seconds after a change', () =>
    withTimer(({ schedule, ticks, runUntil }) => {
      schedule.noteChange()
      runUntil(2_500)
      assert.deepEqual(ticks, [...Array.from({ length: 21 }, (_, at) => 100 * (at + 1)), 2_500])
    }))

  it('reports a stall as a delay, and its sleep as none', () =>
    withTimer(({ state, delays, runUntil }) => {
      runUntil(500)
      state.now += 2_000
      runUntil(2_800)
      assert.deepEqual(delays, [0, 2_000])
    }))

  it('does not fire after its stop, even on request', () =>
    withTimer(({ schedule, ticks, runUntil, stop }) => {
      stop()
      schedule.request(nextTick)
      runUntil(1_000)
      assert.deepEqual(ticks, [])
    }))
})
