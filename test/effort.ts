/** Randomised and large tests run with few seeds and small sizes in the default and CI tiers, and in full with `--all`, `--part` and `--suite`. */
const isFullEffort = process.env.ROLLCALL_TEST_EFFORT === 'full'

/** Chooses a number of seeds or a size. Keep test titles independent of the result. */
export function byEffort<T>(quick: T, full: T): T {
  return isFullEffort ? full : quick
}

/** Mocha's functions, for long scenarios that exist only at full effort. Later tests must not depend on these scenarios. */
export const fullEffort = {
  describe(title: string, tests: () => void): void {
    if (isFullEffort) describe(title, tests)
  },
  it(title: string, test: () => unknown): void {
    if (isFullEffort) it(title, test)
  },
}
