/** The steps of a history with failover that disturb the mirror. Each begins and ends with three running hosts, and without a fault. */
import assert from 'node:assert/strict'
import type { LossEffect } from 'registry/overview'
import {
  boot,
  cutPower,
  effectsOfLoss,
  type FailoverUser,
  interrupt,
  ownerOf,
  pass,
  reunite,
  untilProtected,
  untilVersions,
  work,
  writeIfRunning,
} from './failover-actions.ts'
import { takeoverAfter } from './failover-driver.ts'
import { contains, mountsOf } from './model.ts'
import { type Step, steps } from './steps.ts'
import { versionsOf } from './takeover-rules.ts'

/** In seconds. The owner begins a round, and publishes the result. */
const roundTime = 15
/** Roughly what the owner sends for one mount in a round. */
const bytesPerMount = 700
/** The default of `max-data-loss`. */
const lossMax = 900_000
const day = 86_400_000
const changingSteps = ['update', 'update', 'failing up', 'add a mount', 'rename a volume', 'restore the project']

export const mirrorSteps: Record<string, Step<FailoverUser>> = {
  'broken rounds': { weight: 4, run: breakRounds },
  'change without rounds': { weight: 4, run: changeWithoutRounds },
  'restart during a round': { weight: 4, run: restartDuringRound },
  'full disk on the standby': { weight: 2, run: fillDisk },
  'erased mirror': { weight: 3, run: eraseMirror },
  'erased mirror and old backups': { weight: 2, run: eraseMirrorWithOldBackups },
  'replaced directory': { weight: 3, run: replaceDirectory },
  'handover with broken rounds': { weight: 4, run: breakHandover },
  'daily check': { weight: 2, run: passDay },
}

/** @returns the standby */
async function untilMirrored(user: FailoverUser): Promise<string> {
  await untilProtected(user)
  return (await user.driver.ownership()).standby
}

function limitRounds({ driver, log }: FailoverUser, bytes: number): void {
  log.push(bytes === Infinity ? 'The rounds can pass again' : `The rounds break after ${bytes} bytes`)
  driver.limitRounds(bytes)
}

const randomByte = ({ random, containers }: FailoverUser, rounds = 1): number =>
  Math.floor(random.between(0, rounds * bytesPerMount * mountsOf(containers).length))

async function breakRounds(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  limitRounds(user, randomByte(user))
  await work(user, user.pick([10, 15, 40]))
  if (user.random.chance(0.3)) {
    limitRounds(user, Infinity)
    await untilProtected(user)
  }
  await interrupt(user, ownerOf(user))
  limitRounds(user, Infinity)
}

const imagesOf = ({ containers }: FailoverUser): string[] => containers.map(({ image }) => image)

/** The mirror is recent, but has the data of the former version. */
async function changeWithoutRounds(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  limitRounds(user, 0)
  user.write()
  const start = user.log.length
  const formerImages = imagesOf(user)
  await steps[user.pick(changingSteps.filter((name) => steps[name]!.isPossible?.(user) ?? true))]!.run(user)
  await reunite(user, user.log.slice(start).join('\n'))
  // Until this write, the stamps do not tell the data of the two versions apart.
  user.write()
  if (`${imagesOf(user)}` !== `${formerImages}`) user.model.lastRestore = user.model.present.index
  await work(user, user.pick([5, 8, 8, 20]))
  await interrupt(user, ownerOf(user))
  limitRounds(user, Infinity)
}

/** A later round could hide the damage, so the rounds often stay broken until the takeover. */
async function restartDuringRound(user: FailoverUser): Promise<void> {
  const standby = await untilMirrored(user)
  const host = user.pick([ownerOf(user), standby, standby])
  const replies = Math.floor(user.random.between(0, mountsOf(user.containers).length + 2))
  user.log.push(`The recovery process of ${host} is killed after ${replies} replies to a round`)
  await user.driver.restartDuringRound(host, replies)
  if (user.random.chance(0.6)) limitRounds(user, 0)
  await work(user, user.pick([3, 8, 15]))
  await interrupt(user, ownerOf(user))
  limitRounds(user, Infinity)
}

async function fillDisk(user: FailoverUser): Promise<void> {
  const standby = await untilMirrored(user)
  user.log.push(`The disk of ${standby} is full`)
  user.driver.setDiskFull(standby, true)
  await work(user, user.pick([roundTime, 40, 70]))
  // The backups use the room that the mirror leaves to the services.
  if (user.random.chance(0.5)) await user.driver.runSchedules().then(() => work(user, 10))
  const { mirror } = await user.driver.ownership()
  assert.match(mirror?.problem?.text ?? '', /Free some space/, 'the owner does not report the full disk')
  if (user.random.chance(0.7)) await interrupt(user, ownerOf(user))
  user.log.push(`${standby} has room again`)
  user.driver.setDiskFull(standby, false)
  await untilProtected(user)
}

async function eraseMirror(user: FailoverUser): Promise<void> {
  const standby = await untilMirrored(user)
  await user.driver.runSchedules()
  const backupAt = user.driver.now()
  await work(user, user.pick([5, 25, 25]))
  if (user.random.chance(0.4)) return interruptWithoutMirror(user, backupAt)
  user.log.push(`${standby} loses its mirror`)
  user.driver.eraseMirror(standby)
  if (user.random.chance(0.7)) limitRounds(user, 0)
  await work(user, roundTime)
  await interrupt(user, ownerOf(user))
  limitRounds(user, Infinity)
}

/** The standby loses its mirror after the owner has lost its power. @param backupAt the takeover must have the writes until this time */
export function interruptWithoutMirror(user: FailoverUser, backupAt: number): Promise<void> {
  const backupAge = (): number => (user.driver.now() - backupAt) / 1000
  return interruptAndErase(user, ({ FromMirror, ...effect }) => ({ ...effect, DataLossSeconds: backupAge() }))
}

/** No takeover may happen, and the services return with their host. */
async function eraseMirrorWithOldBackups(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  await user.driver.runSchedules()
  user.log.push('The backups fail for longer than max-data-loss')
  user.driver.limitUploads(0)
  user.driver.simulation.skip(lossMax)
  await work(user, roundTime + 10)
  await interruptAndErase(user, ({ Kind, Subject, Projects }) => ({
    Kind,
    Subject,
    Projects,
    Outcome: 'stops',
    Text: 'will be down',
  }))
  user.driver.limitUploads(Infinity)
}

/** @param expectation replaces what `status` has said about a service with data */
async function interruptAndErase(user: FailoverUser, expectation: (effect: LossEffect) => LossEffect): Promise<void> {
  // The standby looks at its mirror every five seconds.
  await work(user, user.pick([1, 2, 3, 4, 5]))
  const { owner, standby } = await user.driver.ownership()
  const effects = (await effectsOfLoss(user, owner)).map((each) => (each.DataLossSeconds ? expectation(each) : each))
  // The standby may notice the loss before or after it decides to take over.
  const erasedAfter = user.random.chance(0.3) ? 1 : takeoverAfter - 2
  const eachSecond = (seconds: number): void => {
    if (seconds !== erasedAfter) return
    user.log.push(`${standby} loses its mirror after ${seconds} seconds`)
    user.driver.eraseMirror(standby)
  }
  await interrupt(user, owner, { effects, eachSecond })
}

async function replaceDirectory(user: FailoverUser): Promise<void> {
  const { driver, model } = user
  const standby = await untilMirrored(user)
  const host = ownerOf(user)
  const all = mountsOf(user.containers)
  // A directory within a mount is ordinary data.
  const mount = user.pick(
    all.filter((one) => all.every(({ source }) => source === one.source || !contains(source, one.source))),
  )
  const { service } = user.containers.find(({ mounts }) => mounts.includes(mount))!
  const isInside = (source: string): boolean => contains(mount.source, source)
  // The mirror gets the present stamps.
  await pass(user, roundTime)
  const formerData = [...model.data].filter(([source]) => isInside(source))
  user.log.push(`The directory of ${mount.source} is replaced`)
  const putBack = driver.replaceDirectory(service, mount)
  model.destroy(isInside)
  model.lastUp = undefined
  user.observe(driver.now())
  user.write()
  await work(user, roundTime)
  const promised = (await effectsOfLoss(user, host)).filter(({ DataLossSeconds }) => DataLossSeconds)
  assert.deepEqual(promised, [], 'status promises a takeover, although the data was replaced')
  if (user.random.chance(0.3)) await interrupt(user, host)
  if (user.random.chance(0.5)) {
    await user.achieve('protect --accept-data shop')
    if ((await driver.ownership()).standby === standby) model.oldData.push({ ...mount, host: standby })
  } else {
    user.log.push(`The directory of ${mount.source} is put back`)
    putBack()
    model.destroy(isInside)
    for (const [source, each] of formerData) model.data.set(source, each)
    user.observe(driver.now())
  }
  // The user's decision counts like a restore: no takeover may return to the other data.
  model.lastRestore = model.present.index
  await untilProtected(user)
  if (user.random.chance(0.7)) await interrupt(user, ownerOf(user))
}

/** The handover moves all data, or the services continue. A later takeover must not count as that handover. */
async function breakHandover(user: FailoverUser): Promise<void> {
  await untilProtected(user)
  const host = ownerOf(user)
  const before = versionsOf(user.model.present.containers)
  const breaksLastRound = user.random.chance(0.6)
  if (!breaksLastRound) limitRounds(user, randomByte(user, 2))
  const writeOrBreak = (): void => {
    if (!writeIfRunning(user) && breaksLastRound) user.driver.limitRounds(0)
  }
  const { status } = await user.driver.withReplyListener(writeOrBreak, () => user.type('failover --yes shop'))
  limitRounds(user, Infinity)
  await untilVersions(user, before)
  user.observe(user.driver.now())
  assert.equal(ownerOf(user) !== host, status === 0, `the exit status is ${status}, and ${ownerOf(user)} has the data`)
  if (status === 0) return
  user.count('failed handovers')
  await untilProtected(user)
  await cutPower(user, host)
  // The former owner returns before a spare becomes the standby.
  await boot(user, [host], before)
  await untilProtected(user)
}

async function passDay(user: FailoverUser): Promise<void> {
  const { driver } = user
  const standby = await untilMirrored(user)
  const isDamaged = user.random.chance(0.5)
  user.log.push(`A day passes${isDamaged ? `, and the mirror on ${standby} gets a stray file` : ''}`)
  if (isDamaged) driver.damageMirror(standby)
  driver.simulation.skip(day)
  await work(user, roundTime)
  const { problem } = (await driver.ownership()).mirror ?? {}
  assert.equal(problem?.kind, isDamaged ? 'repaired' : undefined, `the daily check reports: ${problem?.text}`)
  await interrupt(user, ownerOf(user))
  assert.ok(!driver.hasDamagedData(), 'the daily check has not repaired the mirror')
}
