/** Runs the random history of one seed. On doubles, a seed always gives the same history. */
import type { Driver } from './driver.ts'
import { begin, steps } from './steps.ts'
import { User } from './user.ts'

/** Ends with a restore, and closes the driver. @returns `User.counts` @throws Error with the seed and the history */
export async function runHistory(driver: Driver, seed: number, length = 10): Promise<Record<string, number>> {
  const user = new User(driver, seed)
  try {
    await begin(user)
    for (let number = 1; number <= length; number++) {
      const choices = Object.entries(steps).flatMap(([name, { weight, isPossible = () => true }]) =>
        Array<string>(isPossible(user) ? weight : 0).fill(name),
      )
      const name = number === length ? 'restore the project' : user.pick(choices)
      user.log.push(`# ${number}. ${name}`)
      user.count(name)
      user.write()
      await steps[name]!.run(user)
    }
    return user.counts
  } catch (cause) {
    throw new Error([`seed ${seed}: ${(cause as Error).message}`, ...user.log].join('\n'), { cause })
  } finally {
    await driver.close()
  }
}
