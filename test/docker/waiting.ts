/** Waits for states of Docker hosts. Unlike `../until.ts`, a probe starts processes, so the pauses and the timeout are longer. */
import assert from 'node:assert/strict'

/** Timeout in seconds, long enough for a busy machine. */
export const patience = 300

/** A state that no waiting corrects. */
export class WrongState extends Error {}

/** What a command prints if its host is off, or if the command itself has a mistake. */
const finalFailure =
  /scripts\/hosts\.sh: \S+ is not running|: command not found|: syntax error|unknown (shorthand )?flag: /

/** `what` names the state in the failure. An error of the probe counts as "not yet", unless the error shows that the state cannot come. */
export async function until<T>(what: string, probe: () => Promise<T> | T): Promise<NonNullable<T>> {
  const began = performance.now()
  let last: unknown
  for (;;) {
    try {
      const found = await probe()
      if (found) return found
      last = undefined
    } catch (error) {
      if (error instanceof WrongState || error instanceof ReferenceError || finalFailure.test(`${error}`))
        throw new WrongState(`can no longer happen: ${what}\n${error}`, { cause: error })
      last = error
    }
    const waited = performance.now() - began
    if (waited >= patience * 1000) assert.fail(`not so within ${patience} s: ${what}${last ? `\n${last}` : ''}`)
    await new Promise((resolve) => setTimeout(resolve, Math.min(500 + waited / 5, 2000)))
  }
}
