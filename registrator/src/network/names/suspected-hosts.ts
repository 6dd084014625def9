/**
 * Follows the hosts that the local agent suspects of having failed. A suspicion may be wrong, so it affects only names and new
 * connections. While the agent gives no list, no host is suspected, and nothing is logged.
 */
import { type Client, nextIndex, UnexpectedAnswer } from 'registry/client'
import type { Millis } from 'registry/model'

interface WatchOptions {
  signal: AbortSignal
  onSuspicion?: () => void
  /** Never rejects. */
  pause: (time: Millis) => Promise<void>
}

/** Wait time of a blocking query while a host is suspected. If the agent hangs, the query soon times out, which empties the list. */
const suspicionWait: Millis = 2_000
/** Without a wait time, the client's timeout would end the query, and a suspicion could begin during the following pause. */
const idleWait: Millis = 60_000
const unreachableRetry: Millis = 1_000
/** The pause after a refused token, or another error response. */
const refusedRetry: Millis = 10_000

export class SuspectedHosts {
  #hosts: ReadonlySet<string> = new Set()

  has(host: string): boolean {
    return this.#hosts.has(host)
  }

  /** Runs until the signal fires. */
  async watch(client: Pick<Client, 'suspectedHosts'>, { signal, pause, onSuspicion }: WatchOptions): Promise<void> {
    for (let index = 0; !signal.aborted;) {
      try {
        const result = await client.suspectedHosts({
          index,
          signal,
          wait: this.#hosts.size > 0 ? suspicionWait : idleWait,
        })
        this.#hosts = new Set(result.value)
        if (this.#hosts.size > 0) onSuspicion?.()
        index = nextIndex(index, result.index)
        // Without an index, the next query would not block.
        if (result.index === 0) await pause(unreachableRetry)
      } catch (error) {
        this.#hosts = new Set()
        index = 0
        await pause(error instanceof UnexpectedAnswer ? refusedRetry : unreachableRetry)
      }
    }
  }
}
