/**
 * Measures a mirror under the load of a shop, and prints a time line. A synchronous command during the measurement would delay the reading of
 * the standby's record, and so add to the measured age.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { type Ownership, ownershipPrefix } from 'registry/ownership'
import type { MirrorMoment } from '../../../compose/recovery/src/host/mirror-records.ts'
import { mirrorOn } from '../../docker/failover/mirror.ts'
import { median } from '../median.ts'
import { attempt, owner, print, printFigure, printStatus, standby, startCpuMeter, timeOfDay } from './hosts.ts'
import type { Shop } from './shop.ts'

export interface LoadGoals {
  /** In seconds. */
  possibleLoss?: number
  /** The 99th percentile. */
  roundPause?: Millis
  backupPause?: Millis
}

export interface Round extends MirrorMoment {
  /** The age of the previous round when the standby confirmed this round. */
  previousAge: Millis
}

/** Much shorter than a round, so that no round is missed. */
export const pollInterval: Millis = 25
const lineInterval: Millis = 15_000
/** The time line names the rounds and the gaps between writes above these values. */
const outliers = { age: 3000, pause: 25, gap: 250 }

export async function measureLoad(shop: Shop, minutes: number, goals: LoadGoals): Promise<Round[]> {
  const { cluster } = shop
  const start = Date.now()
  const duration = minutes * 60_000
  const timeLine = new TimeLine(shop)
  const watching = watchRounds(shop, timeLine, start + duration)
  const backup = setTimeout(duration / 2).then(() =>
    attempt(cluster, 'backup now', () => backUp(shop, timeLine, goals)),
  )
  const [{ rounds, lastAge }, { disarmings, loss }, unhealthy, ownerCpu, standbyCpu] = await Promise.all([
    watching,
    watchOwnership(shop, start + duration),
    countUnhealthy(shop, start + duration),
    ...([owner, standby] as const).map((host) => startCpuMeter(cluster, host).then((read) => watching.then(read))),
  ])
  const ages = rounds.map(({ previousAge }) => previousAge)
  printFigure('Possible loss', Math.max(lastAge, ...ages) / 1000, 's', goals.possibleLoss)
  printFigure('Highest possible loss that Rollcall has published', loss / 1000, 's')
  printFigure(`Median age before a round, of ${rounds.length} rounds`, median(ages) / 1000, 's')
  printRounds(rounds, duration, goals)
  printFigure('CPU of the owner', Number(ownerCpu), '% of a core')
  printFigure('CPU of the standby', Number(standbyCpu), '% of a core')
  printFigure('A service was unhealthy', unhealthy, 'times', 0)
  printFigure('The standby was disarmed', disarmings, 'times', 0)
  printWrites(shop, start)
  await printStatus(cluster)
  await backup
  return rounds
}

/** @returns also the age of the newest round at the end */
async function watchRounds(shop: Shop, timeLine: TimeLine, end: Millis): Promise<{ rounds: Round[]; lastAge: Millis }> {
  const rounds: Round[] = []
  let previous = mirrorOn(shop, standby).moment ?? assert.fail('the mirror is incomplete')
  while (Date.now() < end) {
    await setTimeout(pollInterval)
    const { moment } = mirrorOn(shop, standby)
    const age = Date.now() - previous.at
    const round = moment && moment.at !== previous.at ? { ...moment, previousAge: age } : undefined
    timeLine.note(age, round)
    if (round) rounds.push(round)
    previous = round ?? previous
  }
  return { rounds, lastAge: Date.now() - previous.at }
}

class TimeLine {
  isBackupCommandRunning = false
  readonly #shop: Shop
  #rounds: Round[] = []
  #highestAge: Millis = 0
  #printedAt: Millis = Date.now()
  #idleTime: Millis = idleTime()

  constructor(shop: Shop) {
    this.#shop = shop
  }

  note(age: Millis, round: Round | undefined): void {
    this.#highestAge = Math.max(this.#highestAge, age)
    if (round) this.#rounds.push(round)
    if (Date.now() - this.#printedAt >= lineInterval) this.#printLine()
  }

  #printLine(): void {
    const rounds = this.#rounds
    const idleShare = (idleTime() - this.#idleTime) / cpus().length / (Date.now() - this.#printedAt)
    const parts = [
      `${rounds.length} rounds`,
      `age up to ${(this.#highestAge / 1000).toFixed(1)} s`,
      `pause up to ${Math.max(0, ...rounds.map(({ pause }) => pause)).toFixed(0)} ms`,
      `${(rounds.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6).toFixed(1)} MB`,
      `cores ${(100 * idleShare).toFixed(0)} % idle`,
      ...(this.isBackupCommandRunning ? ['backup now'] : []),
      ...(isResticRunning(this.#shop) ? ['restic'] : []),
    ]
    print(`  ${parts.join(', ')}`)
    for (const { at, previousAge, pause, bytes } of rounds)
      if (previousAge > outliers.age || pause > outliers.pause)
        print(
          `    ! ${timeOfDay(at)}: age ${previousAge} ms, pause ${pause.toFixed(0)} ms, ${(bytes / 1e6).toFixed(2)} MB`,
        )
    this.#rounds = []
    this.#highestAge = 0
    this.#printedAt = Date.now()
    this.#idleTime = idleTime()
  }
}

/** Without the time in which a core waits for the disk. */
const idleTime = (): Millis => cpus().reduce((sum, { times }) => sum + times.idle, 0)

function isResticRunning({ cluster: { hosts } }: Shop): boolean {
  const processes = `/proc/${readFileSync(`${hosts.disk(owner)}/init`, 'utf8').trim()}/root/proc`
  return readdirSync(processes).some((id) => {
    try {
      return readFileSync(`${processes}/${id}/comm`, 'utf8') === 'restic\n'
    } catch {
      // The process has ended, or the entry is no process.
      return false
    }
  })
}

async function backUp({ cluster, name }: Shop, timeLine: TimeLine, goals: LoadGoals): Promise<void> {
  const start = Date.now()
  timeLine.isBackupCommandRunning = true
  const output = await cluster.type(`docker rollcall backup now ${name}`).finally(() => {
    timeLine.isBackupCommandRunning = false
  })
  const pauses = [...output.matchAll(/with a pause of ([\d.]+) s/g)].map(([, seconds]) => Number(seconds) * 1000)
  assert.ok(pauses.length > 0, output)
  printFigure('Pause of the backup', Math.max(...pauses), 'ms', goals.backupPause)
  printFigure('Duration of backup now', (Date.now() - start) / 1000, 's')
}

/** Follows the ownership with blocking queries, and prints what the owner publishes about the mirror. @returns also the highest loss */
async function watchOwnership(
  { cluster: { network }, unit }: Shop,
  end: Millis,
): Promise<{ disarmings: number; loss: Millis }> {
  const curl = `curl -fsS --noproxy '*' -H 'X-Consul-Token: ${network.managementToken}'`
  let index = 0
  let wasArmed = false
  let disarmings = 0
  let loss = 0
  while (Date.now() < end) {
    const wait = Math.max(1, Math.min(30_000, end - Date.now()))
    const url = `http://127.0.0.1:8500/v1/kv/${ownershipPrefix}${unit}?index=${index}&wait=${wait}ms`
    const [{ ModifyIndex, Value }] = JSON.parse(await network.type('host1', `${curl} '${url}'`))
    const { isArmed, reason, mirror }: Ownership = JSON.parse(Buffer.from(Value, 'base64').toString())
    if (ModifyIndex !== index) print(`  ${isArmed ? 'Armed' : `Not armed (${reason})`}: ${JSON.stringify(mirror)}`)
    if (wasArmed && !isArmed) disarmings++
    loss = Math.max(loss, mirror?.loss ?? 0)
    wasArmed = isArmed
    index = ModifyIndex
  }
  return { disarmings, loss }
}

async function countUnhealthy({ cluster }: Shop, end: Millis): Promise<number> {
  const command = `docker events --until ${end / 1000} --filter event=health_status --format {{.Action}}`
  return (await cluster.network.type(owner, command)).match(/unhealthy/g)?.length ?? 0
}

function printRounds(rounds: readonly Round[], duration: Millis, goals: LoadGoals): void {
  const pauses = rounds.map(({ pause }) => pause).sort((a, b) => a - b)
  const sizes = rounds.map(({ bytes }) => bytes / 1e6)
  printFigure('Median pause', median(pauses), 'ms')
  printFigure(
    '99th percentile of the pauses',
    pauses[Math.ceil(0.99 * pauses.length) - 1] ?? NaN,
    'ms',
    goals.roundPause,
  )
  printFigure('Highest pause', Math.max(0, ...pauses), 'ms')
  printFigure('Paused', (100 * pauses.reduce((sum, pause) => sum + pause, 0)) / duration, '% of the time')
  printFigure('Median round', median(sizes), 'MB')
  printFigure('Largest round', Math.max(0, ...sizes), 'MB')
}

/** The visitor also notices the pauses of failed rounds and of scheduled backups, and a slow disk. */
function printWrites(shop: Shop, since: Millis): void {
  const gaps = shop.gaps(since)
  const longest = gaps.toSorted((a, b) => b.length - a.length).slice(0, 10)
  printFigure('Acknowledged writes', gaps.length / ((Date.now() - since) / 1000), 'a second')
  printFigure('Longest time without a write', longest[0]?.length ?? NaN, 'ms')
  for (const { from, length } of longest.sort((a, b) => a.from - b.from))
    if (length > outliers.gap) print(`    ! ${timeOfDay(from)}: no write for ${length} ms`)
}
