/**
 * Follows a state through blocking queries: yields it at once and after each change, also when the agent restarts or is replaced. A slow
 * consumer skips to the latest state. `watch.ts` follows the targets of Consul's watches, and `client/node/client-library.ts` any read.
 */
import type { Millis } from '../model.ts'
import { UnexpectedAnswer } from './request.ts'

export interface FollowOptions {
  /** Stops following. */
  signal: AbortSignal
  /** Rejects when `signal` fires. */
  pause(wait: Millis): Promise<unknown>
  /** Called for a failed or unusable answer. Throw to end; else it retries after `wait`. */
  onError(error: Error, wait: Millis): void
}

/** Wait time of one blocking query: below the usual idle timeout, and short enough to notice an agent that vanished. */
export const pollWait: Millis = 60_000
const retryMin: Millis = 500
const retryMax: Millis = 30_000
const absentRetryMax: Millis = 4_000

/**
 * @param read gets its last result, to wait for a change of it. Undefined at first and after a failure: the next agent may be another one
 * or have restarted, so its state has to be read at once, and is compared with the last one
 * @throws what `onError` throws
 */
export async function* follow<State extends { value: unknown }>(
  read: (last: State | undefined) => Promise<State>,
  { signal, pause, onError }: FollowOptions,
): AsyncGenerator<State, void> {
  let last: State | undefined
  let yielded: string | undefined
  for (let failures = 0; !signal.aborted;) {
    try {
      last = await read(last)
      failures = 0
    } catch (error) {
      if (signal.aborted) return
      // A missing target may appear soon.
      const most = error instanceof UnexpectedAnswer && error.status === 404 ? absentRetryMax : retryMax
      const wait = Math.min(retryMin * 2 ** failures++, most)
      onError(error as Error, wait)
      await pause(wait).catch(() => {})
      last = undefined
      continue
    }
    // A string for each value, also for undefined.
    const text = String(JSON.stringify(last.value))
    if (text === yielded) continue
    yielded = text
    yield last
  }
}
