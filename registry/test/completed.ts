import type { Steps } from '../src/lib/steps.ts'

/** Runs all steps without a pause, and returns their result. */
export function completed<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
  }
}
