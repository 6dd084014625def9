/** What the steps of a history with failover have in common: waiting, cutting the power, and booting. */
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { type LossEffect, recoveryPromise } from 'registry/overview'
import { advisedCommands } from '../advice.ts'
import { type FailoverDriver, takeoverAfter } from './failover-driver.ts'
import { TakeoverRules, versionsOf } from './takeover-rules.ts'
import { type User, up } from './user.ts'

export type FailoverUser = User<FailoverDriver>

interface PowerCut {
  /** As in `readPromise`. */
  effects?: LossEffect[]
  eachSecond?(seconds: number): void
}

/** In seconds, like all durations in this file. */
const protectionTimeout = 120
/** A takeover that has not happened after this time counts as absent. */
const observationTime = takeoverAfter + 15
/** What `status` may promise for a healthy mirror. After a gap, the published age stays at 20, because it falls only by a third or more. */
const mirrorLossMax = 35
const writeInterval = 5

export const ownerOf = ({ containers }: FailoverUser): string => containers[0]!.host
const isRunning = ({ containers }: FailoverUser): boolean => containers.some((each) => each.isRunning)

/** A command that leaves the data on several hosts must say how to get a standby again. */
export async function reunite(user: FailoverUser, output: string): Promise<void> {
  const isSplit = (): boolean => user.containers.some(({ host }) => host !== ownerOf(user))
  for (const line of new Set(advisedCommands(output)))
    if (isSplit() && line.startsWith('move')) await user.achieve(line)
  assert.ok(!isSplit(), 'the data is on several hosts, and no advice brings it together')
}

export async function pass({ driver, log }: FailoverUser, seconds: number): Promise<void> {
  await driver.pass(seconds).finally(() => log.push(...driver.takeLog()))
}

/** The services write, and nothing may start, stop or move. */
export async function work(user: FailoverUser, seconds: number): Promise<void> {
  const { containers } = user.model.present
  for (let remaining = seconds; remaining > 0; remaining -= writeInterval) {
    await pass(user, Math.min(remaining, writeInterval))
    user.write()
  }
  const after = user.driver.observe()
  assert.deepEqual(versionsOf(after), versionsOf(containers))
  assert.deepEqual(
    after.map(({ host }) => host),
    containers.map(({ host }) => host),
  )
}

/** The services write unless a handover has stopped or moved them. @returns whether they have written */
export function writeIfRunning(user: FailoverUser): boolean {
  const isUnchanged = isDeepStrictEqual(user.driver.observe(), user.model.present.containers)
  if (isUnchanged) user.write()
  return isUnchanged
}

/** The protection by a mirror must return without a command. */
export async function untilProtected(user: FailoverUser): Promise<void> {
  if (!isRunning(user)) await user.achieve(up)
  for (let seconds = 0; ; seconds += 5) {
    await work(user, 5)
    const overview = await user.driver.status()
    const { takeovers } = await user.driver.ownership()
    assert.equal(takeovers.find(({ lostWrites }) => lostWrites)?.lostWrites?.text, undefined)
    // `status` rightly promises nothing for a stopped service that another service needs.
    const stopped = user.containers.flatMap(({ service, isRunning }) => (isRunning ? [] : `shop-${service}`))
    for (const loss of overview.HostLosses)
      loss.Effects = loss.Effects.filter(({ Subject }) => !stopped.includes(Subject))
    const effects = overview.HostLosses.flatMap(({ Effects }) => Effects)
    const isSmall = ({ DataLossSeconds = 0, FromMirror }: LossEffect): boolean =>
      DataLossSeconds === 0 || (FromMirror === true && DataLossSeconds <= mirrorLossMax)
    if (recoveryPromise(overview) && effects.every(isSmall)) return
    assert.ok(
      seconds < protectionTimeout,
      `status promises no recovery from a mirror: ${JSON.stringify(overview.HostLosses)}`,
    )
  }
}

export async function effectsOfLoss({ driver }: FailoverUser, host: string): Promise<LossEffect[]> {
  return (await driver.status()).HostLosses.find(({ Host }) => Host === host)!.Effects
}

/** @param effects replace what `status` says, after a fault that no host can have noticed */
export async function readPromise(user: FailoverUser, host: string, effects?: LossEffect[]): Promise<TakeoverRules> {
  const Effects = effects ?? (await effectsOfLoss(user, host))
  user.log.push(`${host} loses its power. ${effects ? 'The test expects' : 'Before, status said'}:`)
  for (const { Subject, Text, RecoverySeconds, DataLossSeconds } of Effects)
    user.log.push(`    ${Subject} ${Text} ${JSON.stringify({ RecoverySeconds, DataLossSeconds })}`)
  for (const outcome of new Set(Effects.map(({ Outcome }) => Outcome))) user.count(`power cuts after "${outcome}"`)
  if (Effects.some(({ FromMirror }) => FromMirror)) user.count('power cuts after a promise for the mirror')
  return new TakeoverRules(user.model, user.driver, host, Effects)
}

export async function checkResult(user: FailoverUser, rules: TakeoverRules): Promise<void> {
  // Without a quorum, nothing can have changed.
  const ownership = await user.driver.ownership().catch(() => undefined)
  if (rules.checkResult(user.driver.observe(), ownership?.takeovers[0])) user.count('checked takeovers')
  user.observe(user.driver.now())
  user.write({ onlyEmpty: true })
}

export async function cutPower(
  user: FailoverUser,
  host: string,
  { effects, eachSecond }: PowerCut = {},
): Promise<void> {
  const rules = await readPromise(user, host, effects)
  // The standby also takes over a unit whose members are all stopped.
  const mayEndEarly = isRunning(user)
  await user.driver.cutPower(host)
  for (let seconds = 1; seconds <= observationTime; seconds++) {
    await pass(user, 1)
    eachSecond?.(seconds)
    if (rules.checkProgress(user.driver.observe(), seconds) && mayEndEarly) break
  }
  rules.checkProgress(user.driver.observe(), Number.MAX_VALUE)
  await checkResult(user, rules)
}

/** @param expected the versions before the power cut */
export async function boot(user: FailoverUser, hosts: string[], expected: string[]): Promise<void> {
  user.log.push(`The power returns on ${hosts.join(' and ')}`)
  const [bootedAt, wasDown] = [user.driver.now(), user.containers.length === 0]
  for (const host of hosts) await user.driver.boot(host)
  await untilVersions(user, expected)
  user.observe(user.driver.now())
  // An overdue backup can run before the containers are observed.
  if (wasDown) user.model.present.from = bootedAt
}

export async function untilVersions(user: FailoverUser, expected: string[]): Promise<void> {
  const versions = (): string[] => versionsOf(user.driver.observe())
  await pass(user, 3)
  for (let seconds = 0; seconds < observationTime && `${versions()}` !== `${expected}`; seconds++) await pass(user, 1)
  assert.deepEqual(versions(), expected)
}

/** The host returns before or after the spare has replaced it. */
export async function interrupt(user: FailoverUser, host: string, details?: PowerCut): Promise<void> {
  const before = versionsOf(user.model.present.containers)
  await cutPower(user, host, details)
  await work(user, user.pick([0, 10, 40]))
  await boot(user, [host], before)
}

export function forgetBackups({ model, kept }: FailoverUser): void {
  kept.excuse()
  model.promisedBackups.clear()
  model.lastUp = undefined
}

/** The old data with writes that a takeover has lost stays, whatever the later steps do. */
export function checkOldData({ driver, model }: FailoverUser): void {
  for (const [host, entries] of Map.groupBy(model.oldData, ({ host }) => host)) {
    const stamps = driver.oldStamps(host)
    for (const { source, stamp } of entries)
      assert.ok(stamps.includes(stamp), `${host} no longer has the old data of ${source} with "${stamp}"`)
  }
}

export async function reinstall({ driver, model }: FailoverUser, host: string): Promise<void> {
  await driver.reinstall(host)
  model.destroy((_source, each) => each === host)
  model.oldData = model.oldData.filter((each) => each.host !== host)
}
