/** Runs the random history of one seed. On doubles, a seed always gives the same history. */
import type { BenchDriver } from './bench-driver.ts'
import { cloneSteps, failoverCloneSteps } from './clone-steps.ts'
import { CloneUser } from './clone-user.ts'
import type { Driver } from './driver.ts'
import { checkOldData } from './failover-actions.ts'
import type { FailoverDriver } from './failover-driver.ts'
import { beginWithFailover, failoverSteps } from './failover-steps.ts'
import { retentionSteps } from './retention-steps.ts'
import type { SettingsDriver } from './settings-driver.ts'
import { beginWithSettings, SettingsUser, settingsSteps } from './settings-steps.ts'
import { begin, type Step, steps } from './steps.ts'
import { User } from './user.ts'

interface Outline<U extends User> {
  begin(user: U): Promise<void>
  steps: Record<string, Step<U>>
  /** The other steps before the last step are random. */
  firstSteps: string[]
  lastStep: string
  afterStep?(user: U): void
  end?(user: U): Promise<void>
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

/** Like `runHistory`, but also makes, replaces, tests and deletes clones. */
export const runCloneHistory = (
  driver: BenchDriver,
  seed: number,
  length = 10,
  firstSteps: string[] = [],
): Promise<User['counts']> =>
  run(new CloneUser(driver, seed), seed, length, {
    begin,
    firstSteps,
    steps: { ...steps, ...retentionSteps, ...cloneSteps },
    lastStep: 'restore the project',
    afterStep: (user) => user.checkClones(),
    end: deleteClones,
  })

/** Like `runFailoverHistory`, with the steps of clones. */
export const runFailoverCloneHistory = (
  driver: FailoverDriver,
  seed: number,
  length = 10,
  firstSteps: string[] = [],
): Promise<User['counts']> =>
  run<CloneUser<FailoverDriver>>(new CloneUser(driver, seed), seed, length, {
    begin: beginWithFailover,
    firstSteps,
    steps: { ...failoverSteps, ...failoverCloneSteps },
    lastStep: 'takeover',
    afterStep(user) {
      checkOldData(user)
      user.checkClones()
    },
    end: deleteClones,
  })

async function deleteClones(user: CloneUser): Promise<void> {
  for (const name of user.clones.keys()) await user.deleteClone(name)
}

/** Like `runHistory`, but drops and changes the keys of `x-rollcall`, and ends with a forgotten override file. */
export const runSettingsHistory = (driver: SettingsDriver, seed: number, length = 10): Promise<User['counts']> =>
  run(new SettingsUser(driver, seed), seed, length, {
    begin: beginWithSettings,
    firstSteps: [],
    steps: settingsSteps,
    lastStep: 'forget the override file',
  })

async function run<U extends User>(
  user: U,
  seed: number,
  length: number,
  { begin, steps, firstSteps, lastStep, afterStep, end }: Outline<U>,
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
    await end?.(user)
    return user.counts
  } catch (cause) {
    throw new Error([`seed ${seed}: ${(cause as Error).message}`, ...user.log].join('\n'), { cause })
  } finally {
    await user.driver.close()
  }
}
