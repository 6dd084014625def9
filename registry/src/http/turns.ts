/** Turns of the event loop for many tasks at once, so that other requests are handled in between. */
import { inBatches } from '../io/batches.ts'

const batchSize = 64

/**
 * Implements `wakeTurn`: a change may wake thousands of blocking queries, which then continue in batches.
 * @param turn resolves when the event loop has handled what arrived
 */
export function batchedTurns(turn: () => Promise<void>): () => Promise<void> {
  let waiting: (() => void)[] = []
  let running = false
  const run = async () => {
    running = true
    while (waiting.length > 0) {
      const woken = waiting
      waiting = []
      await inBatches(woken, batchSize, turn, (wake) => wake())
      // Queries that came meanwhile continue in a later turn.
      await turn()
    }
    running = false
  }
  return () =>
    new Promise((resolve) => {
      waiting.push(resolve)
      if (!running) void run()
    })
}

/** Implements `sliceTurn`: one task per turn, in order, so ten long responses delay others no more than one. */
export function singleTurns(turn: () => Promise<void>): () => Promise<void> {
  let last = Promise.resolve()
  return () => {
    last = last.then(turn)
    return last
  }
}
