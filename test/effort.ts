/** Randomised and large tests run with few seeds and small sizes in the default tier, and in full with `--all` and in their suite. */
const isFullEffort = process.env.ROLLCALL_TEST_EFFORT === 'full'

/** Chooses a number of seeds or a size. Keep test titles independent of the result. */
export function byEffort<T>(quick: T, full: T): T {
  return isFullEffort ? full : quick
}
