/** Lets a command end in good order after Ctrl-C. A second Ctrl-C ends the command at once. */
import { Refusal } from 'rollcall-core/model/errors'

interface Interruption {
  signal: AbortSignal
  /** Removes the signal handlers. */
  end(): void
}

/**
 * Lets a command that has stopped a service start the service again, also after the terminal has closed.
 * @param canExit whether the command has nothing to undo at the moment
 */
export function deferInterruption(
  command: string,
  log: (line: string) => void,
  canExit = (): boolean => false,
): Interruption {
  const cancellation = new AbortController()
  const signals = new Set<string>()
  const onSignal = (signal: string): void => {
    // Docker may pass Ctrl-C on as SIGTERM, so only a repeated signal means impatience.
    if (signals.has(signal) || canExit()) process.exit(130)
    if (signal !== 'SIGHUP') signals.add(signal)
    if (cancellation.signal.aborted) return
    log('\nInterrupted. Waiting until the service runs on one of the hosts.')
    cancellation.abort(new Refusal(`the ${command} was interrupted`))
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal).on('SIGHUP', onSignal)
  return {
    signal: cancellation.signal,
    end: () => void process.off('SIGINT', onSignal).off('SIGTERM', onSignal).off('SIGHUP', onSignal),
  }
}

/** Runs a last, optional step of a command that has succeeded, in place of the command's signal handlers. @returns undefined after Ctrl-C */
export async function untilInterrupted<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
  const cancellation = new AbortController()
  const { promise: interruption, resolve } = Promise.withResolvers<undefined>()
  const onSignal = (): void => {
    resolve(undefined)
    cancellation.abort()
  }
  const handlers = new Map((['SIGINT', 'SIGTERM'] as const).map((signal) => [signal, process.listeners(signal)]))
  for (const [signal, listeners] of handlers) {
    process.once(signal, onSignal)
    for (const listener of listeners) process.off(signal, listener)
  }
  try {
    return await Promise.race([interruption, work(cancellation.signal)])
  } finally {
    // After Ctrl-C, Docker's SIGTERM may still follow.
    for (const [signal, listeners] of cancellation.signal.aborted ? [] : handlers) {
      for (const listener of listeners) process.on(signal, listener)
      process.off(signal, onSignal)
    }
  }
}
