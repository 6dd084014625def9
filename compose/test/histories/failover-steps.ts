/** The steps of a history with failover. Each begins and ends with three running hosts. */
import assert from 'node:assert/strict'
import {
  boot,
  checkResult,
  cutPower,
  type FailoverUser,
  forgetBackups,
  interrupt,
  ownerOf,
  pass,
  readPromise,
  reinstall,
  reunite,
  untilProtected,
  untilVersions,
  work,
  writeIfRunning,
} from './failover-actions.ts'
import { takeoverAfter } from './failover-driver.ts'
import { interruptWithoutMirror, mirrorSteps } from './mirror-steps.ts'
import { mountsOf } from './model.ts'
import { perhapsPassHistoryOn, retentionSteps, returnToEarlierDisk } from './retention-steps.ts'
import { begin, type Step, steps } from './steps.ts'
import { versionsOf } from './takeover-rules.ts'

/** In seconds. A standby looks at its backups every five seconds, and then tells the owner. */
const detectionTime = 7
const omittedSteps = [
  'wrong clock',
  'hanging target',
  'second cluster',
  'lost host',
  'move to the receiver',
  'rollcall prune in a second cluster',
]

export const failoverSteps: Record<string, Step<FailoverUser>> = {
  ...Object.fromEntries(
    Object.entries({ ...steps, ...retentionSteps })
      .filter(([name]) => !omittedSteps.includes(name))
      .map(([name, step]) => [name, { ...step, run: (user: FailoverUser) => runOrdinaryStep(user, step) }]),
  ),
  ...mirrorSteps,
  takeover: { weight: 3, run: takeOver },
  'takeovers in a row': { weight: 2, run: (user) => takeOver(user).then(() => takeOver(user)) },
  'return during a takeover': { weight: 4, run: returnEarly },
  'takeover by command': {
    weight: 2,
    async run(user) {
      await untilProtected(user)
      const host = ownerOf(user)
      const before = versionsOf(user.model.present.containers)
      const rules = await readPromise(user, host)
      await user.driver.cutPower(host)
      const { status, output } = await user.driver.type('failover --yes shop')
      assert.equal(status, 0, output)
      await untilVersions(user, before)
      await checkResult(user, rules)
      await boot(user, [host], before)
    },
  },
  'two lost hosts': {
    weight: 2,
    async run(user) {
      await untilProtected(user)
      const before = versionsOf(user.model.present.containers)
      const first = user.pick(user.hosts)
      await cutPower(user, first)
      await work(user, user.pick([1, 45]))
      const second = ownerOf(user)
      await cutPower(user, second)
      await boot(user, [first, second], before)
    },
  },
  'interrupted backup': {
    weight: 3,
    async run(user) {
      await untilProtected(user)
      await user.driver.runSchedules()
      const backupAt = user.driver.now()
      user.write()
      user.driver.limitUploads(1)
      await user.driver.runSchedules()
      // The schedules have skipped a minute, for which the mirror needs its next round.
      await work(user, 10)
      await (user.random.chance(0.3) ? interrupt(user, ownerOf(user)) : interruptWithoutMirror(user, backupAt))
      user.driver.limitUploads(Infinity)
    },
  },
  'erased backups': {
    weight: 2,
    async run(user) {
      await untilProtected(user)
      const { standby } = await user.driver.ownership()
      user.log.push(`${standby} loses its backups`)
      user.driver.eraseBackups(standby)
      forgetBackups(user)
      await work(user, detectionTime + user.pick([0, 10, 40]))
      await interrupt(user, ownerOf(user))
      await untilProtected(user)
    },
  },
  'standby with a new disk': { weight: 3, run: replaceDisk },
  'abandoned owner': {
    weight: 2,
    run: (user) => untilProtected(user).then(() => abandonOwner(user)),
  },
  'earlier disk': {
    weight: 3,
    async run(user) {
      await untilProtected(user)
      await returnToEarlierDisk(user, ownerOf(user))
      await (user.random.chance(0.5) ? takeOver(user) : steps['restore the project']!.run(user))
    },
  },
  'handover and loss of the new owner': { weight: 4, run: loseNewOwner },
  handover: { weight: 4, run: (user) => handOver(user, false) },
  'clean shutdown': { weight: 2, run: (user) => handOver(user, true) },
}

export async function beginWithFailover(user: FailoverUser): Promise<void> {
  if (user.random.chance(0.5)) user.file.single = {}
  await begin(user)
}

/** The power cut can occur before the standby has a round or a backup with the step's changes. */
export async function runOrdinaryStep<U extends FailoverUser>(user: U, step: Step<U>): Promise<void> {
  const start = user.log.length
  await step.run(user)
  await reunite(user, user.log.slice(start).join('\n'))
  await work(user, user.pick([1, 3, 8, 20]))
  if (user.random.chance(0.3)) await interrupt(user, user.pick([ownerOf(user), user.pick(user.hosts)]))
}

async function takeOver(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  await user.driver.withReplyListener(
    () => void writeIfRunning(user),
    () => work(user, user.pick([0, 0, 20, 60])),
  )
  if (user.random.chance(0.3) && steps.stop!.isPossible!(user))
    await steps.stop!.run(user).then(() => untilProtected(user))
  await interrupt(user, ownerOf(user))
}

async function returnEarly(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  const host = ownerOf(user)
  const before = versionsOf(user.model.present.containers)
  const rules = await readPromise(user, host)
  const downtime = takeoverAfter + user.pick([-15, -5, -1.5, -1, -0.5, 0, 0.5])
  await user.driver.cutPower(host)
  await pass(user, downtime)
  if ((await user.driver.ownership()).isStarting) user.count('returns during the start')
  user.log.push(`The power returns after ${downtime} seconds`)
  await user.driver.boot(host)
  await untilVersions(user, before)
  await checkResult(user, rules)
  if (downtime <= takeoverAfter - 5) assert.equal(ownerOf(user), host, 'the standby has not waited for the owner')
}

async function replaceDisk(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  const { standby } = await user.driver.ownership()
  await cutPower(user, standby)
  user.log.push(`${standby} returns with an empty disk`)
  await reinstall(user, standby)
  forgetBackups(user)
  await work(user, user.pick([1, 10, 60]))
  if (user.random.chance(0.7)) await interrupt(user, ownerOf(user))
  await user.achieve('protect shop')
  await untilProtected(user)
}

/** The services write until they stop, and the model requires the last stamp in each mount. The former owner keeps no second copy. */
async function handOver(user: FailoverUser, isShutdown: boolean): Promise<void> {
  if (user.random.chance(0.5)) await untilProtected(user)
  const host = ownerOf(user)
  const before = versionsOf(user.model.present.containers)
  const write = (): void => void writeIfRunning(user)
  if (isShutdown) {
    user.log.push(`${host} shuts down`)
    await user.driver.withReplyListener(write, () => user.driver.handOver(host))
    await user.driver.cutPower(host)
    await boot(user, [host], before)
  } else await user.driver.withReplyListener(write, () => user.achieve('failover --yes shop'))
  assert.notEqual(ownerOf(user), host, `the data is still on ${host}`)
  assert.deepEqual(versionsOf(user.model.present.containers), before)
  if (user.random.chance(0.3)) return
  const stamps = mountsOf(user.containers).map(({ stamp }) => stamp)
  await untilProtected(user)
  const leftovers = user.driver.oldStamps(host).filter((stamp) => stamps.includes(stamp))
  assert.deepEqual(leftovers, [], `the old data on ${host} has not become the mirror`)
}

/** The new owner has received all earlier backups. */
async function loseNewOwner(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  await user.driver.runSchedules()
  await handOver(user, user.random.chance(0.3))
  await untilProtected(user)
  await perhapsPassHistoryOn(user)
  await untilProtected(user)
  await abandonOwner(user)
}

async function abandonOwner(user: FailoverUser): Promise<void> {
  const host = ownerOf(user)
  await user.kept.check()
  await cutPower(user, host)
  user.kept.excuseHost(host)
  user.model.promisedBackups.clear()
  await user.kept.checkAll()
  await user.achieve(`abandon --yes ${host}`)
  await reinstall(user, host)
  user.model.lastUp = undefined
  await user.achieve(`readmit --yes ${host}`)
  await untilProtected(user)
}
