/** Repeats a request of a command that follows the cluster for a while. */
import { UnexpectedAnswer } from '../../../client/client.ts'
import { timing } from '../../../client/node/command-timing.ts'
import type { Millis } from '../../../model.ts'

const timeout: Millis = 20_000
const pause: Millis = 300

/** Retries while the error matches `passing`: busy hosts may lose their leader for a moment. */
export async function patiently<T>(ask: () => Promise<T>, passing = /No cluster leader/): Promise<T> {
  const end = timing.now() + timeout
  for (;;) {
    try {
      return await ask()
    } catch (error) {
      if (!(error instanceof UnexpectedAnswer) || !passing.test(error.text) || timing.now() > end) throw error
      await timing.pause(pause)
    }
  }
}
