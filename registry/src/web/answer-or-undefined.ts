/** Lets pages use answers of other agents without waiting for them. */

import type { StateApi } from '../agent/agent-api.ts'
import type { Millis } from '../model.ts'

const wait: Millis = 200

/** Undefined if the answer is late or fails: a polled page asks again. */
export function answerOrUndefined<T>(api: StateApi, answer: Promise<T>): Promise<T | undefined> {
  return Promise.race([answer.catch(() => undefined), api.waitForChange([], wait).then(() => undefined)])
}
