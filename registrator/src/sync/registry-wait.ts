/** Waits at the start until the registry answers: the registrator often starts a second before the agent on its host. */
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'

/** Failures within this time are expected, and logged as information instead of errors. */
const startupGrace: Millis = 30_000

interface RegistryWaitOptions {
  /** Sends one request. @throws Error while the registry does not answer */
  ask: () => Promise<unknown>
  /** Further attempts after the first; -1: for ever. */
  attempts: number
  interval: Millis
  pause: (time: Millis) => Promise<void>
  clock: () => Millis
  log: Log
}

/** @returns false when all attempts have failed */
export async function waitForRegistry({
  ask,
  attempts,
  interval,
  pause,
  clock,
  log,
}: RegistryWaitOptions): Promise<boolean> {
  const startedAt = clock()
  let logged = ''
  for (let attempt = 0; ; attempt++) {
    try {
      await ask()
      return true
    } catch (error) {
      const { message } = error as Error
      if (attempts >= 0) {
        const isLast = attempt >= attempts
        log('error', `${message}${isLast ? '' : `, retrying every ${interval} ms`}`)
        if (isLast) return false
      } else {
        const isOrdinary = clock() - startedAt < startupGrace
        const line = `${isOrdinary ? 'waiting for the agent' : 'still waiting for the agent'}: ${message}`
        if (line !== logged) log(isOrdinary ? 'info' : 'error', line)
        logged = line
      }
      await pause(interval)
    }
  }
}
