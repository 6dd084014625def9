/** What the programs of the entry point share. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'

export interface EntryContext {
  client: Client
  /** The name of this host in the cluster. */
  host: string
  log: Log
  /** Fires when the process must exit. */
  signal: AbortSignal
}

/** The wait time of blocking queries. */
export const watchWait: Millis = 60_000
const retryDelay: Millis = 1_000

/**
 * Repeats the work until the process must exit, and logs each new error.
 * @param action completes "cannot …"
 * @param work returns the delay before its next run
 */
export async function repeat(
  { log, signal }: Pick<EntryContext, 'log' | 'signal'>,
  action: string,
  work: () => Promise<Millis>,
): Promise<void> {
  for (let last = ''; !signal.aborted;) {
    let delay = retryDelay
    try {
      delay = await work()
      last = ''
    } catch (error) {
      const { message } = error as Error
      if (message !== last && !signal.aborted) log('warn', `cannot ${action}, retrying: ${message}`)
      last = message
    }
    await pause(delay, undefined, { signal }).catch(() => {})
  }
}
