/**
 * One row of the table about mirrors: a database under load, then a power cut of its host, and a handover back to that host. In this order,
 * the integrity check runs while the host returns, and the next row finds three running hosts.
 */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { mirrorOn } from '../../docker/failover/mirror.ts'
import { ownershipOf, untilOwnership } from '../../docker/failover/worker.ts'
import { addresses, type HostName, patience, until } from '../../docker/hosts.ts'
import { delayCable } from '../cable-delay.ts'
import {
  attempt,
  owner,
  print,
  printFigure,
  printPeakMemory,
  printRecoveryLogs,
  pruneOldData,
  standby,
  timeOfDay,
} from './hosts.ts'
import { type LoadGoals, measureLoad, pollInterval, type Round } from './mirror-load.ts'
import { PhotoLibrary } from './photo-library.ts'
import { checkBackupMoments, checkMirrorMoments } from './photo-moments.ts'
import { timePlainCopy } from './plain-copy.ts'
import { Shop, type ShopSettings } from './shop.ts'

export interface Row extends ShopSettings {
  minutes: number
  /** Between the standby and the other hosts, in milliseconds. */
  roundTrip: number
  /** Whether to compare the first copy with `tar`. */
  hasTar: boolean
  /** After a power cut, all data travels again before the handover. */
  hasPowerCut: boolean
  hasHandover: boolean
  /** How many rounds and how many backups have their photos checked, after the measurement of the load. */
  moments: { mirror: number; backup: number }
}

interface Goals extends LoadGoals {
  /** In seconds. */
  handover?: number
}

const smallGoals: Goals = { possibleLoss: 3, roundPause: 25, backupPause: 200, handover: 8 }
const largeGoals: Goals = { possibleLoss: 5, roundPause: 50, backupPause: 500, handover: 10 }
const firstCopyPercentMax = 150

function goalsOf({ database, megabytes, fileSystem, roundTrip, photos }: Row): Goals {
  if (database === 'sqlite' || fileSystem !== 'ext4' || roundTrip > 0 || photos.count > 0) return {}
  return megabytes <= 250 ? smallGoals : largeGoals
}

export async function measureRow(cluster: DeployCluster, name: string, row: Row): Promise<void> {
  const { database, megabytes, minutes, fileSystem, roundTrip, photos, moments } = row
  const goals = goalsOf(row)
  const shop = new Shop(cluster, name, row)
  const library = photos.count > 0 ? new PhotoLibrary(shop) : undefined
  print(`== ${database}, ${megabytes} MB on ${fileSystem}, ${minutes} minutes, ${roundTrip} ms of added round trip`)
  if (library) print(`With ${photos.count} ${photos.isWriteOnce ? 'write-once' : 'ordinary'} photos, ${photos.layout}`)
  await measureFirstCopy(shop, row)
  if (roundTrip > 0) await delayStandby(cluster, roundTrip)
  const start = Date.now()
  const rounds = (await attempt(cluster, 'the load', () => measureLoad(shop, minutes, goals))) ?? []
  await attempt(cluster, 'the checks after the load', async () => {
    if (library) printPhotoRates(library, start)
    printPeakMemory(cluster, 'after the load')
    printSizes(shop)
    await checkMirrorMoments(shop, moments.mirror)
    await checkBackupMoments(shop, moments.backup)
  })
  printRecoveryLogs(cluster)
  await untilOwnership(cluster, shop.unit, { owner, standby, isArmed: true })
  if (row.hasPowerCut) {
    await attempt(cluster, 'the power cut', () => measurePowerCut(shop, library, rounds, goals))
    cluster.boot(owner)
    await Promise.all([
      attempt(cluster, 'the integrity check', () =>
        shop.assertIntact(standby).then(() => print('The database and the uploads are intact.')),
      ),
      row.hasHandover && prepareReturn(shop, row, library),
    ])
  }
  if (!row.hasHandover) return
  const successor = row.hasPowerCut ? owner : standby
  await measureHandover(shop, successor, goals)
  library?.stopLoad()
  library?.checkLiveData('After the handover', successor, 0)
  printPeakMemory(cluster, 'after the handover')
}

async function measureFirstCopy(shop: Shop, row: Row): Promise<void> {
  const { cluster } = shop
  const directories = shop.fill()
  print('The database is filled.')
  const tar = row.hasTar ? await attempt(cluster, 'tar', () => timePlainCopy(cluster, directories)) : undefined
  if (tar !== undefined) printFigure('tar', tar, 's')
  const [seconds] = await Promise.all([
    timeFirstCopy(shop, standby, row),
    shop.deploy().then(() => print('The site is deployed.')),
  ])
  if (tar !== undefined) printFigure('First copy', (100 * seconds) / tar, '% of the time of tar', firstCopyPercentMax)
}

/** @returns the seconds from the standby's first record of the mirror until its first confirmed round, which follows a flush */
async function timeFirstCopy(shop: Shop, to: HostName, { megabytes, photos }: Row): Promise<number> {
  const deadline = Date.now() + patience * 1000 + 100 * megabytes + 2 * photos.count
  let start: number | undefined
  for (let record = mirrorOn(shop, to); !record.moment; record = mirrorOn(shop, to)) {
    if (Object.keys(record.copies).length > 0) start ??= Date.now()
    assert.ok(Date.now() < deadline, `${to} has no mirror`)
    await setTimeout(pollInterval)
  }
  const seconds = (Date.now() - (start ?? Date.now())) / 1000
  printFigure(`First copy to ${to}`, seconds, 's')
  return seconds
}

/** Waits until the host that has lost its power is the standby. Its old data would take too much of this machine's disk. */
async function prepareReturn(shop: Shop, row: Row, library: PhotoLibrary | undefined): Promise<void> {
  const { cluster, unit } = shop
  await library?.startLoad()
  await cluster.untilRecovered()
  await until(`${owner} receives the data`, () => Object.keys(mirrorOn(shop, owner).copies).length > 0)
  await Promise.all([timeFirstCopy(shop, owner, row), pruneOldData(cluster)])
  await untilOwnership(cluster, unit, { owner: standby, standby: owner, isArmed: true })
}

async function delayStandby({ hosts }: DeployCluster, roundTrip: number): Promise<void> {
  delayCable(hosts, standby, roundTrip)
  const connect = `TIMEFORMAT=%R; time : </dev/tcp/${addresses[standby]}/22`
  const measured = await until('the delay has an effect', () => {
    const milliseconds = Number(hosts.type(owner, connect)) * 1000
    return milliseconds >= roundTrip && milliseconds < 2 * roundTrip ? milliseconds : undefined
  })
  printFigure('Round trip', measured, 'ms')
}

function printPhotoRates(library: PhotoLibrary, since: number): void {
  const events = library.events(since)
  const seconds = (Date.now() - since) / 1000
  for (const kind of ['stored', 'deleted'])
    printFigure(`Photos ${kind}`, events.filter(({ event }) => event === kind).length / seconds, 'a second')
}

function printSizes(shop: Shop): void {
  // `du` fails if a file disappears, and still prints the total.
  const megabytes = (host: HostName, directories: string[]): number =>
    Number(
      /(\d+)\s+total$/.exec(shop.cluster.hosts.try(host, `du -scB1 ${directories.join(' ')}`).stdout.trim())?.[1],
    ) / 1e6
  const copies = Object.values(mirrorOn(shop, standby).copies).map(({ directory }) => directory)
  printFigure('Data', megabytes(owner, shop.dataDirectories(owner)), 'MB')
  printFigure('Mirror', megabytes(standby, copies), 'MB')
}

/** Cuts the power shortly before the next round is due, when the loss is greatest. */
async function measurePowerCut(
  shop: Shop,
  library: PhotoLibrary | undefined,
  rounds: readonly Round[],
  goals: Goals,
): Promise<void> {
  const { hosts } = shop.cluster
  const recentAges = rounds.slice(-3).map(({ previousAge }) => previousAge)
  const dueAge = recentAges.length > 0 ? 0.85 * Math.min(...recentAges) : 0
  const age = (): number => Date.now() - (mirrorOn(shop, standby).moment?.at ?? 0)
  const deadline = Date.now() + 2 * dueAge
  while (age() < dueAge && Date.now() < deadline) await setTimeout(pollInterval)
  hosts.must(['ip', '-n', `${hosts.set}-switch`, 'link', 'set', owner, 'down'])
  const cutAt = Date.now()
  hosts.must(['scripts/hosts.sh', 'kill', owner])
  const killedAt = Date.now()
  library?.stopLoad()
  printFigure('Age of the mirror at the power cut', (cutAt - (mirrorOn(shop, standby).moment?.at ?? 0)) / 1000, 's')
  const { at } = await until('the visitor writes again', () => shop.acknowledgements(killedAt)[0])
  printFigure('Until the site is back', (at - cutAt) / 1000, 's')
  const beforeCut = shop.acknowledgements(0).filter((each) => each.at < killedAt)
  const uploads = await shop.uploads(standby)
  const firstLost = beforeCut.find(({ upload }) => upload !== undefined && !uploads.has(upload))
  const lostSeconds = firstLost ? (beforeCut.at(-1)!.at - firstLost.at) / 1000 : 0
  const { loss } = await until('the takeover is recorded', () => ownershipOf(shop.cluster, shop.unit).takeovers[0])
  printFigure('Lost writes', lostSeconds, 's', goals.possibleLoss)
  printFigure('Loss that Rollcall reports', loss / 1000, 's')
  assert.ok(lostSeconds <= loss / 1000, 'the visitor has lost more than Rollcall reports')
  library?.checkLiveData('After the power cut', standby, Math.max(0, ...recentAges))
}

async function measureHandover(shop: Shop, successor: HostName, goals: Goals): Promise<void> {
  await until('the visitor writes', () => shop.acknowledgements(Date.now() - 1000).length > 0)
  const commandStart = Date.now()
  const start = commandStart - 2000
  print(await shop.cluster.type(`docker rollcall failover --yes ${shop.name} 2>&1`))
  const end = Date.now()
  await until('the visitor writes again', () => shop.acknowledgements(end).length > 0)
  const { from, length } = shop.gaps(start).reduce((longest, gap) => (gap.length > longest.length ? gap : longest))
  printFigure(`Time without a write in the handover, from ${timeOfDay(from)}`, length / 1000, 's', goals.handover)
  printFigure('Duration of the command', (end - commandStart) / 1000, 's')
  printRecoveryLogs(shop.cluster)
  const acknowledged = shop.acknowledgements(start)
  const uploads = await shop.uploads(successor)
  assert.deepEqual(
    acknowledged.filter(({ upload }) => upload !== undefined && !uploads.has(upload)),
    [],
  )
}
