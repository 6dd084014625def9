/** Divides long synchronous work into turns, so that the worker's timers run meanwhile, including the limit of a pause. */
import { setImmediate as yieldToEvents } from 'node:timers/promises'
import type { Millis } from 'registry/model'

const turnMax: Millis = 10
let turnStart: Millis = 0

export const isTurnOver = (): boolean => performance.now() - turnStart > turnMax

export async function nextTurn(): Promise<void> {
  await yieldToEvents()
  turnStart = performance.now()
}
