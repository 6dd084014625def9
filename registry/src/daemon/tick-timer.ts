/** The timer that drives an agent: it fires for the ticks that the agent's schedule asks for, and sleeps through the others. */
import { type TickSchedule, tickInterval } from '../agent/tick-schedule.ts'
import type { Millis } from '../model.ts'

/**
 * @param tick gets the time, and by how much the timer was late
 * @returns a function that stops the timer
 */
export function startTickTimer(
  schedule: TickSchedule,
  clock: { now(): Millis },
  tick: (now: Millis, delay: Millis) => void,
): () => void {
  let tickedAt = clock.now()
  let plannedAt = Number.POSITIVE_INFINITY
  let timer: NodeJS.Timeout | undefined
  const fire = () => {
    tickedAt = clock.now()
    const delay = Math.max(0, tickedAt - plannedAt)
    plannedAt = Number.POSITIVE_INFINITY
    tick(tickedAt, delay)
    plan(tickedAt)
  }
  const plan = (notBefore: Millis) => {
    const intervals = Math.ceil((Math.max(schedule.dueAt, notBefore) - tickedAt) / tickInterval)
    const at = tickedAt + Math.max(1, intervals) * tickInterval
    if (at >= plannedAt) return
    plannedAt = at
    clearTimeout(timer)
    timer = setTimeout(fire, Math.max(1, Math.ceil(at - clock.now())))
  }
  schedule.onEarlier = () => plan(clock.now())
  plan(tickedAt)
  return () => {
    schedule.onEarlier = () => {}
    clearTimeout(timer)
  }
}
