/** Runs the random history of one seed. On doubles, a seed always gives the same history. */
import type { Driver } from './driver.ts'
import { checkOldData } from './failover-actions.ts'
import type { FailoverDriver } from './failover-driver.ts'
import { beginWithFailover, failoverSteps } from './failover-steps.ts'
import { retentionSteps } from './retention-steps.ts'
import { begin, type Step, steps } from './steps.ts'
import { User } from './user.ts'

interface Outline<D extends Driver> {
  begin(user: User<D>): Promise<void>
  steps: Record<string, Step<User<D>>>
  /** The other steps before the last step are random. */
  firstSteps: string[]
  lastStep: string
  afterStep?(user: User<D>): void
}

/** Ends with a restore, and closes the driver. @returns `User.counts` @throws Error with the seed and the history */
export const runHistory = (
  driver: Driver,
  seed: number,
  length = 10,
  firstSteps: string[] = [],
): Promise<User['counts']> =>
  run(new User(driver, seed), seed, length, {
    begin,
    firstSteps,
    steps: { ...steps, ...retentionSteps },
    lastStep: 'restore the project',
  })

/** Like `runHistory`, but ends with a promised takeover. */
export const runFailoverHistory = (
  driver: FailoverDriver,
  seed: number,
  length = 10,
  firstSteps: string[] = [],
): Promise<User['counts']> =>
  run(new User(driver, seed), seed, length, {
    begin: beginWithFailover,
    firstSteps,
    steps: failoverSteps,
    lastStep: 'takeover',
    afterStep: checkOldData,
  })

async function run<D extends Driver>(
  user: User<D>,
  seed: number,
  length: number,
  { begin, steps, firstSteps, lastStep, afterStep }: Outline<D>,
): Promise<User['counts']> {
  try {
    await begin(user)
    await user.kept.check()
    for (let number = 1; number <= length; number++) {
      const choices = Object.entries(steps).flatMap(([name, { weight, isPossible = () => true }]) =>
        Array<string>(isPossible(user) ? weight : 0).fill(name),
      )
      const name = number === length ? lastStep : (firstSteps[number - 1] ?? user.pick(choices))
      user.log.push(`# ${number}. ${name}`)
      user.count(name)
      user.write()
      await steps[name]!.run(user)
      afterStep?.(user)
      await (number === length ? user.kept.checkAll() : user.kept.check())
    }
    return user.counts
  } catch (cause) {
    throw new Error([`seed ${seed}: ${(cause as Error).message}`, ...user.log].join('\n'), { cause })
  } finally {
    await user.driver.close()
  }
}
