/** The steps of a history with failover. Each begins and ends with three running hosts. */
import assert from 'node:assert/strict'
import { recoveryPromise } from 'registry/overview'
import { advisedCommands } from '../advice.ts'
import { type FailoverDriver, takeoverAfter } from './failover-driver.ts'
import { begin, type Step, steps } from './steps.ts'
import { TakeoverRules, versionsOf } from './takeover-rules.ts'
import { type User, up } from './user.ts'

type FailoverUser = User<FailoverDriver>

/** In seconds, like all durations in this file. */
const protectionTimeout = 120
/** A takeover that has not happened after this time counts as absent. */
const observationTime = takeoverAfter + 15
/** A standby looks at its backups every five seconds, and then tells the owner. */
const detectionTime = 7
const omittedSteps = ['wrong clock', 'hanging target', 'second cluster', 'lost host']

const ownerOf = ({ containers }: FailoverUser): string => containers[0]!.host
const isRunning = ({ containers }: FailoverUser): boolean => containers.some((each) => each.isRunning)

export const failoverSteps: Record<string, Step<FailoverUser>> = {
  ...Object.fromEntries(
    Object.entries(steps)
      .filter(([name]) => !omittedSteps.includes(name))
      .map(([name, step]) => [name, { ...step, run: (user: FailoverUser) => runOrdinaryStep(user, step) }]),
  ),
  takeover: { weight: 3, run: takeOver },
  'takeovers in a row': { weight: 2, run: (user) => takeOver(user).then(() => takeOver(user)) },
  'return during a takeover': { weight: 4, run: returnEarly },
  'takeover by command': {
    weight: 2,
    async run(user) {
      await untilProtected(user)
      const [host, before] = [ownerOf(user), versionsOf(user.model.present.containers)]
      const rules = await readPromise(user, host)
      await user.driver.cutPower(host)
      const { status, output } = await user.driver.type('failover --yes shop')
      assert.equal(status, 0, output)
      await untilVersions(user, before)
      checkResult(user, rules)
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
      user.driver.limitUploads(1)
      await user.driver.runSchedules()
      user.driver.limitUploads(Infinity)
      await interrupt(user, ownerOf(user))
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
    async run(user) {
      await untilProtected(user)
      const host = ownerOf(user)
      await cutPower(user, host)
      await user.achieve(`abandon --yes ${host}`)
      await user.driver.reinstall(host)
      user.model.destroy((_source, each) => each === host)
      forgetBackups(user)
      await user.achieve(`readmit --yes ${host}`)
      await untilProtected(user)
    },
  },
  handover: { weight: 4, run: (user) => handOver(user, false) },
  'clean shutdown': { weight: 2, run: (user) => handOver(user, true) },
}

export async function beginWithFailover(user: FailoverUser): Promise<void> {
  if (user.random.chance(0.5)) user.file.single = {}
  await begin(user)
}

/** The power cut can occur before the standby has a backup of the step's changes. */
async function runOrdinaryStep(user: FailoverUser, step: Step): Promise<void> {
  const start = user.log.length
  await step.run(user)
  await reunite(user, user.log.slice(start).join('\n'))
  await work(user, user.pick([1, 3, 8, 20]))
  if (user.random.chance(0.3)) await interrupt(user, user.pick([ownerOf(user), user.pick(user.hosts)]))
}

/** A command that leaves the data on several hosts must say how to get a standby again. */
async function reunite(user: FailoverUser, output: string): Promise<void> {
  const isSplit = (): boolean => user.containers.some(({ host }) => host !== ownerOf(user))
  for (const line of new Set(advisedCommands(output)))
    if (isSplit() && line.startsWith('move')) await user.achieve(line)
  assert.ok(!isSplit(), 'the data is on several hosts, and no advice brings it together')
}

async function pass({ driver, log }: FailoverUser, seconds: number): Promise<void> {
  await driver.pass(seconds).finally(() => log.push(...driver.takeLog()))
}

/** The services write, and nothing may start, stop or move. */
async function work(user: FailoverUser, seconds: number): Promise<void> {
  const { containers } = user.model.present
  for (let remaining = seconds; remaining > 0; remaining -= 10) {
    await pass(user, Math.min(remaining, 10))
    user.write()
  }
  const after = user.driver.observe()
  assert.deepEqual(versionsOf(after), versionsOf(containers))
  assert.deepEqual(
    after.map(({ host }) => host),
    containers.map(({ host }) => host),
  )
}

/** The protection must return without a command. */
async function untilProtected(user: FailoverUser): Promise<void> {
  if (!isRunning(user)) await user.achieve(up)
  for (let seconds = 0; ; seconds += 5) {
    await work(user, 5)
    const overview = await user.driver.status()
    // `status` rightly promises nothing for a stopped service that another service needs.
    const stopped = user.containers.flatMap(({ service, isRunning }) => (isRunning ? [] : `shop-${service}`))
    for (const loss of overview.HostLosses)
      loss.Effects = loss.Effects.filter(({ Subject }) => !stopped.includes(Subject))
    if (recoveryPromise(overview)) return
    assert.ok(seconds < protectionTimeout, `status promises no recovery: ${JSON.stringify(overview.HostLosses)}`)
  }
}

async function readPromise(user: FailoverUser, host: string): Promise<TakeoverRules> {
  const { Effects } = (await user.driver.status()).HostLosses.find(({ Host }) => Host === host)!
  user.log.push(`${host} loses its power. Before, status said:`)
  for (const { Subject, Text, RecoverySeconds, DataLossSeconds } of Effects)
    user.log.push(`    ${Subject} ${Text} ${JSON.stringify({ RecoverySeconds, DataLossSeconds })}`)
  for (const outcome of new Set(Effects.map(({ Outcome }) => Outcome))) user.count(`power cuts after "${outcome}"`)
  return new TakeoverRules(user.model, host, Effects, user.driver.now())
}

function checkResult(user: FailoverUser, rules: TakeoverRules): void {
  if (rules.checkResult(user.driver.observe())) user.count('checked takeovers')
  user.observe(user.driver.now())
  user.write({ onlyEmpty: true })
}

async function cutPower(user: FailoverUser, host: string): Promise<void> {
  const rules = await readPromise(user, host)
  // The standby also takes over a unit whose members are all stopped.
  const mayEndEarly = isRunning(user)
  await user.driver.cutPower(host)
  for (let seconds = 1; seconds <= observationTime; seconds++) {
    await pass(user, 1)
    if (rules.checkProgress(user.driver.observe(), seconds) && mayEndEarly) break
  }
  rules.checkProgress(user.driver.observe(), Number.MAX_VALUE)
  checkResult(user, rules)
}

/** @param expected the versions before the power cut */
async function boot(user: FailoverUser, hosts: string[], expected: string[]): Promise<void> {
  user.log.push(`The power returns on ${hosts.join(' and ')}`)
  const [bootedAt, wasDown] = [user.driver.now(), user.containers.length === 0]
  for (const host of hosts) await user.driver.boot(host)
  await untilVersions(user, expected)
  user.observe(user.driver.now())
  // An overdue backup can run before the containers are observed.
  if (wasDown) user.model.present.from = bootedAt
}

async function untilVersions(user: FailoverUser, expected: string[]): Promise<void> {
  const versions = (): string[] => versionsOf(user.driver.observe())
  await pass(user, 3)
  for (let seconds = 0; seconds < observationTime && `${versions()}` !== `${expected}`; seconds++) await pass(user, 1)
  assert.deepEqual(versions(), expected)
}

/** The host returns before or after the spare has replaced it. */
async function interrupt(user: FailoverUser, host: string): Promise<void> {
  const before = versionsOf(user.model.present.containers)
  await cutPower(user, host)
  await work(user, user.pick([0, 10, 40]))
  await boot(user, [host], before)
}

async function takeOver(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  await work(user, user.pick([0, 0, 20, 60]))
  if (user.random.chance(0.3) && steps.stop!.isPossible!(user))
    await steps.stop!.run(user).then(() => untilProtected(user))
  await interrupt(user, ownerOf(user))
}

async function returnEarly(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  const [host, before] = [ownerOf(user), versionsOf(user.model.present.containers)]
  const rules = await readPromise(user, host)
  const downtime = takeoverAfter + user.pick([-15, -5, -1.5, -1, -0.5, 0, 0.5])
  await user.driver.cutPower(host)
  await pass(user, downtime)
  if ((await user.driver.ownership()).isStarting) user.count('returns during the start')
  user.log.push(`The power returns after ${downtime} seconds`)
  await user.driver.boot(host)
  await untilVersions(user, before)
  checkResult(user, rules)
  if (downtime <= takeoverAfter - 5) assert.equal(ownerOf(user), host, 'the standby has not waited for the owner')
}

function forgetBackups({ model }: FailoverUser): void {
  model.promisedBackups.clear()
  model.lastUp = undefined
}

async function replaceDisk(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  const { standby } = await user.driver.ownership()
  await cutPower(user, standby)
  user.log.push(`${standby} returns with an empty disk`)
  await user.driver.reinstall(standby)
  user.model.destroy((_source, host) => host === standby)
  forgetBackups(user)
  await work(user, user.pick([1, 10, 60]))
  if (user.random.chance(0.7)) await interrupt(user, ownerOf(user))
  await user.achieve('protect shop')
  await untilProtected(user)
}

/** The model requires the last stamp in each mount. */
async function handOver(user: FailoverUser, isShutdown: boolean): Promise<void> {
  if (user.random.chance(0.5)) await untilProtected(user)
  const [host, before] = [ownerOf(user), versionsOf(user.model.present.containers)]
  if (isShutdown) {
    user.log.push(`${host} shuts down`)
    await user.driver.handOver(host)
    await user.driver.cutPower(host)
    await boot(user, [host], before)
  } else await user.achieve('failover --yes shop')
  assert.notEqual(ownerOf(user), host, `the data is still on ${host}`)
  assert.deepEqual(versionsOf(user.model.present.containers), before)
}
