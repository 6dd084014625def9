/**
 * Watches one target at an agent: yields each state once, also when the agent restarts or is replaced. A slow consumer
 * skips to the latest state, but receives every user event that the agent still has. `cli/commands/watch.ts` and
 * `daemon/configured-watches.ts` run handlers with the results.
 */
import { type ApiResponse, type Client, nextIndex, UnexpectedAnswer } from './client.ts'
import { type FollowOptions, follow, pollWait } from './follow.ts'
import type { WatchTarget } from './watch-target.ts'

export interface WatchResult {
  /** X-Consul-Index; '' for targets without one. */
  index: string
  /** Integers above 2^53 are raw JSON, which JSON.stringify writes unchanged. */
  value: unknown
}

/** Ends when `signal` fires. @throws what `onError` throws */
export function watch(client: Client, target: WatchTarget, options: FollowOptions): AsyncGenerator<WatchResult, void> {
  const { signal } = options
  let lastEvent: string | undefined
  let events: { ID: string }[] | undefined
  return follow<WatchResult & { next: Omit<PollState, 'signal'> }>(async (last) => {
    const { answer, value } = await poll(client, target, { ...last?.next, signal })
    const index = answer.exactIndex ?? ''
    if (target.changeMarker === 'event') {
      const present = value as { ID: string }[]
      const fresh = present.slice(present.findIndex(({ ID }) => ID === lastEvent) + 1)
      // Without a new event the value stays the same, and is not yielded again.
      if (fresh.length > 0 || events === undefined) events = fresh
      lastEvent = present.at(-1)?.ID ?? lastEvent
      return { index, value: events, next: { index } }
    }
    if (target.changeMarker === 'hash') return { index, value, next: { hash: answer.hash! } }
    const next = nextIndex(Number(last?.next.index ?? 0), answer.index!)
    return { index, value, next: next === 0 ? {} : { index: String(next) } }
  }, options)
}

interface PollState {
  index?: string
  hash?: string
  signal: AbortSignal
}

/** @throws Unreachable, UnexpectedAnswer */
async function poll(
  client: Client,
  target: WatchTarget,
  { index, hash, signal }: PollState,
): Promise<{ answer: ApiResponse; value: unknown }> {
  const wait = index === undefined && hash === undefined ? {} : { wait: pollWait }
  const options = { signal, ...wait, ...(index === undefined ? {} : { index }) }
  const answer = await client.read(target.path, { ...target.query, hash }, options)
  const { status, text } = answer
  // Without an index or hash the next request could not block.
  const changes = target.changeMarker === 'hash' ? answer.hash : answer.exactIndex
  if (changes === undefined || (status !== 200 && status !== 404)) throw new UnexpectedAnswer(status, text)
  if (status === 404) return { answer, value: target.valueOf(undefined) }
  try {
    return { answer, value: target.valueOf(JSON.parse(text, keepDigits as (key: string, value: unknown) => unknown)) }
  } catch (error) {
    throw new UnexpectedAnswer(status, text.slice(0, 200), { cause: error })
  }
}

/** Flags have 64 bits: keeps their digits. */
function keepDigits(_: string, value: unknown, { source = '' }: { source?: string }): unknown {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value
  return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(source)
}
