/**
 * Waiting for an agent that does not answer. At a terminal the command says so. A read that waits for a leader ends
 * early when none can come, because a majority of the servers is away: the agent would hold it for seven seconds or
 * more. A write is left alone, since nobody could say whether it was done.
 */
import type { Fetch, FetchInit, FetchResponse } from '../client/client.ts'
import type { Millis } from '../model.ts'
import type { ShowProgress } from './progress.ts'

interface RequestWaitOptions {
  progress: ShowProgress
  pause: (wait: Millis, signal: AbortSignal) => Promise<unknown>
  /** Whether a majority of the servers is away; asked every second. */
  isMajorityAway: () => Promise<boolean>
}

const checkInterval: Millis = 1_000

export function attended(fetch: Fetch, { progress, pause, isMajorityAway }: RequestWaitOptions): Fetch {
  return (url, init) => {
    const { host, pathname, searchParams: query } = new URL(url)
    // These requests are not answered before there is something to tell.
    if (query.has('index') || pathname === '/v1/agent/monitor') return fetch(url, init)
    const needsLeader =
      init.method === 'GET' && !/^\/v1\/(agent\/|status\/|rollcall\/(status|instances|what-if)$)/.test(pathname)
    const canEndEarly = needsLeader && !query.has('stale') && !query.has('dc')
    return progress(`Waiting for ${host}`, {}, async () =>
      canEndEarly ? await answerOrVain(fetch, url, init) : await fetch(url, init),
    )
  }

  async function answerOrVain(send: Fetch, url: string, init: FetchInit): Promise<FetchResponse> {
    const [answered, vain] = [new AbortController(), new AbortController()]
    const signals = [vain.signal, ...(init.signal === undefined ? [] : [init.signal])]
    const answer = Promise.resolve(send(url, { ...init, signal: AbortSignal.any(signals) }))
    const untilVain = async (): Promise<undefined> => {
      do await pause(checkInterval, answered.signal).catch(() => {})
      while (!answered.signal.aborted && !(await isMajorityAway()))
    }
    try {
      const first = await Promise.race([answer, untilVain()])
      if (first !== undefined) return first
    } finally {
      // Without a reason, Node would take a millisecond to create a DOMException.
      answered.abort('answered')
    }
    answer.catch(() => {})
    vain.abort()
    return noLeader
  }
}

/** The answer that the agent would give in the end. */
const noLeader: FetchResponse = { status: 500, headers: { get: () => null }, text: async () => 'No cluster leader' }
