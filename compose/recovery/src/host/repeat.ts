/** The loops of the recovery process and of its worker. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { messageOf } from 'rollcall-core/model/errors'
import type { HostContext } from './context.ts'

/** Logs a failure only if it differs from the last failure. @param action completes "cannot …" */
export async function repeat(
  { log }: HostContext,
  action: string,
  interval: Millis,
  work: () => Promise<unknown>,
): Promise<never> {
  for (let last = ''; ; await pause(last === '' ? interval : Math.max(interval, 2000))) {
    const failure = await work().then(() => '', messageOf)
    if (failure !== '' && failure !== last) log('warn', `cannot ${action}, retrying: ${failure}`)
    last = failure
  }
}
