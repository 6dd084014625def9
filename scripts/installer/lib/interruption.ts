/** Lets a run clean up after Ctrl-C or a lost terminal. A deferred signal takes effect between two commands. */
import { Failure } from './errors.ts'

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
let isPending = false
let shields = 0

export function interrupt(): void {
  isPending = true
}

/** Throws once for each interruption, so that the cleanup can run commands. */
export function throwIfInterrupted(): void {
  if (!isPending || isShielded()) return
  isPending = false
  throw new Failure('', 130)
}

export const isShielded = (): boolean => shields > 0

export async function deferringSignals<T>(work: () => Promise<T>): Promise<T> {
  for (const signal of signals) process.on(signal, interrupt)
  try {
    return await work()
  } finally {
    for (const signal of signals) process.off(signal, interrupt)
  }
}

/** Neither the work nor its commands are interrupted. */
export function shielded<T>(work: () => Promise<T>): Promise<T> {
  shields++
  return deferringSignals(work).finally(() => shields--)
}
