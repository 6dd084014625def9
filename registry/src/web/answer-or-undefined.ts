/** Answers of other agents, for pages that must not wait for them. */

import type { StateSurface } from '../agent/surface.ts'
import type { Millis } from '../model.ts'

const wait: Millis = 200

/** Undefined when there is none yet, or none to be had: a page that is polled asks again. */
export function answerOrUndefined<T>(surface: StateSurface, answer: Promise<T>): Promise<T | undefined> {
  return Promise.race([answer.catch(() => undefined), surface.waitForChange([], wait).then(() => undefined)])
}
