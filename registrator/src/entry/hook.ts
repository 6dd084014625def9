/** Runs the user's entry hook, which points a cloud address or a DNS record to this host. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'

const hookTimeout: Millis = 30_000

/** Has the failure of the last run. Empty after a success, and on a host that need not run the hook. */
const resultFile = '/dev/shm/entry-hook-result'

/**
 * The hook's output may contain secrets, so it goes only to this container's log.
 * @returns the failure, which completes "The hook …"
 */
export async function runHook(file: string, timeout = hookTimeout): Promise<string | undefined> {
  // In its own process group, so that the timeout also ends the programs that the hook has started.
  const child = spawn(file, { stdio: ['ignore', 'inherit', 'inherit'], detached: true })
  let hasTimedOut = false
  const timer = setTimeout(() => {
    hasTimedOut = true
    process.kill(-(child.pid as number), 'SIGKILL')
  }, timeout)
  try {
    const [status, signal] = await once(child, 'exit')
    if (hasTimedOut) return `did not finish within ${timeout / 1000} seconds`
    return status === 0 ? undefined : signal ? `was ended by ${signal}` : `exited with status ${status}`
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    return `cannot be started (${code}); its first line must name sh, bash or node`
  } finally {
    clearTimeout(timer)
  }
}

export const saveHookResult = (failure = ''): Promise<void> => writeFile(resultFile, failure)

/** Gives up silently if the cluster has no quorum, without which no host runs the hook. @throws Error if the hook has failed */
export async function awaitHook(): Promise<void> {
  for (const deadline = Date.now() + 2 * hookTimeout; Date.now() < deadline; await pause(200)) {
    const failure = await readFile(resultFile, 'utf8').catch(() => undefined)
    if (failure) throw new Error(`the entry hook ${failure}`)
    if (failure === '') return
  }
}

/** @throws Error if the hook fails */
export async function tryHook(file: string): Promise<void> {
  const failure = await runHook(file)
  if (failure) throw new Error(`the entry hook ${failure}`)
}
