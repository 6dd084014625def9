/**
 * Follows the hosts that the local agent suspects of having failed. Only names use the list: a suspicion may be wrong, so it must not
 * change rules, routes or peers. While the agent gives no list, no host is suspected, and nothing is logged.
 */
import { type Client, nextIndex, UnexpectedAnswer } from 'registry/client'
import type { Millis } from 'registry/model'

interface WatchOptions {
  signal: AbortSignal
  /** Never rejects. */
  pause: (time: Millis) => Promise<void>
}

/** Wait time of a blocking query while a host is suspected. If the agent hangs, the query soon times out, which empties the list. */
const suspicionWait: Millis = 2_000
const unreachableRetry: Millis = 1_000
/** The pause after an older agent's 404, a refused token, or another error response. */
const refusedRetry: Millis = 10_000

export class SuspectedHosts {
  #hosts: ReadonlySet<string> = new Set()

  has(host: string): boolean {
    return this.#hosts.has(host)
  }

  /** Runs until the signal fires. */
  async watch(client: Pick<Client, 'suspectedHosts'>, { signal, pause }: WatchOptions): Promise<void> {
    for (let index = 0; !signal.aborted; ) {
      try {
        const result = await client.suspectedHosts({
          index,
          signal,
          ...(this.#hosts.size > 0 && { wait: suspicionWait }),
        })
        this.#hosts = new Set(result.value)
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
