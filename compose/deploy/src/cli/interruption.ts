/** Lets a command that has stopped a service start the service again after Ctrl-C or a closed terminal. A second Ctrl-C ends the command at once. */
import { Refusal } from '../model/errors.ts'

interface Interruption {
  signal: AbortSignal
  /** Removes the signal handlers. */
  end(): void
}

/** @param canExit whether the command has nothing to undo at the moment */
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
