/**
 * One row of the table about mirrors: PostgreSQL under load, then a power cut of its host, and a handover back to that host. In this order,
 * the integrity check runs while the host returns, and the next row finds three running hosts.
 */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { type Ownership, ownershipPrefix } from 'registry/ownership'
import type { MirrorMoment } from '../../../compose/recovery/src/host/mirror-records.ts'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { mirrorOn } from '../../docker/failover/mirror.ts'
import { ownershipOf, untilOwnership } from '../../docker/failover/worker.ts'
import { addresses, type HostName, until } from '../../docker/hosts.ts'
import { delayCable } from '../cable-delay.ts'
import { median } from '../median.ts'
import { owner, print, printFigure, printPeakMemory, standby, startCpuMeter } from './hosts.ts'
import { PhotoLibrary } from './photo-library.ts'
import { checkBackupMoments, checkMirrorMoments } from './photo-moments.ts'
import { type FileSystem, type Photos, Shop } from './shop.ts'

export interface Row {
  megabytes: number
  minutes: number
  fileSystem: FileSystem
  /** Between the standby and the other hosts, in milliseconds. */
  roundTrip: number
  /** After a power cut, all data travels again before the handover. */
  hasPowerCut: boolean
  photos: Photos
  /** How many rounds and how many backups have their photos checked, after the measurement of the load. */
  moments: { mirror: number; backup: number }
}

/** In seconds. */
interface Goals {
  possibleLoss?: number
  takeover?: number
  handover?: number | undefined
}

interface Round extends MirrorMoment {
  /** The age of the previous round when the standby confirmed this round, in milliseconds. */
  previousAge: number
}

/** By megabytes, on ext4 without a delay. */
const goalsBySize: Record<number, Goals> = {
  250: { possibleLoss: 20, takeover: 30, handover: 10 },
  1000: { possibleLoss: 45, handover: 15 },
  5000: { possibleLoss: 240 },
}
const pollInterval = 100
/** The first round of a large database or library can outlast `until`. */
const firstRoundTimeout = 60 * 60_000

export async function measureRow(cluster: DeployCluster, name: string, row: Row): Promise<void> {
  const { megabytes, minutes, fileSystem, roundTrip, photos, moments } = row
  const goals: Goals = (fileSystem === 'ext4' && roundTrip === 0 && goalsBySize[megabytes]) || {}
  const shop = new Shop(cluster, name, megabytes, fileSystem, photos)
  const library = photos.count > 0 ? new PhotoLibrary(shop) : undefined
  print(`== ${megabytes} MB on ${fileSystem}, ${minutes} minutes, ${roundTrip} ms of added round trip`)
  if (library) print(`With ${photos.count} photos in the ${photos.layout} layout`)
  shop.fill()
  print('The database is filled.')
  await shop.deploy()
  print('The site is deployed.')
  await untilProtected(shop, owner, standby)
  printPeakMemory(cluster, 'after the first copy')
  if (roundTrip > 0) await delayStandby(cluster, roundTrip)
  const start = Date.now()
  const rounds = await measureLoad(shop, minutes, goals)
  if (library) printPhotoRates(library, start)
  printPeakMemory(cluster, 'after the load')
  await checkMirrorMoments(shop, moments.mirror)
  await checkBackupMoments(shop, moments.backup)
  await untilOwnership(cluster, shop.unit, { owner, standby, isArmed: true })
  if (row.hasPowerCut) {
    await measurePowerCut(shop, library, rounds, goals)
    cluster.boot(owner)
    shop.assertIntact(standby)
    print('The database and the uploads are intact.')
    await library?.startLoad()
    await cluster.untilRecovered()
    await untilProtected(shop, standby, owner)
  }
  const successor = row.hasPowerCut ? owner : standby
  // A handover examines every photo, so the goal for the size of the database does not apply.
  await measureHandover(shop, successor, library ? { ...goals, handover: undefined } : goals)
  library?.stopLoad()
  library?.checkLiveData('After the handover', successor, 0)
  printPeakMemory(cluster, 'after the handover')
  delayCable(cluster.hosts, standby, 0)
  await shop.compose('down --volumes')
}

async function untilProtected(shop: Shop, from: HostName, to: HostName): Promise<void> {
  const start = Date.now()
  while (!mirrorOn(shop, to).moment) {
    assert.ok(Date.now() - start < firstRoundTimeout, `${to} has no mirror`)
    await setTimeout(pollInterval)
  }
  printFigure(`First copy to ${to}`, (Date.now() - start) / 1000, 's')
  await untilOwnership(shop.cluster, shop.unit, { owner: from, standby: to, isArmed: true })
  await until('the visitor writes', () => shop.acknowledgements(start).length > 0)
  print(`${to} has a mirror, and is armed.`)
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

async function measureLoad(shop: Shop, minutes: number, goals: Goals): Promise<Round[]> {
  const { cluster } = shop
  printSizes(shop, 'start')
  const engine = `unix://${cluster.hosts.disk(owner)}/run/docker.sock`
  const healthEvents = await cluster.background(
    `docker -H ${engine} events --filter container=${shop.name}-db-1 --filter event=health_status --format {{.Action}}`,
  )
  const ownerCpu = await startCpuMeter(cluster, owner)
  const standbyCpu = await startCpuMeter(cluster, standby)
  const start = Date.now()
  const duration = minutes * 60_000
  const [{ rounds, lastAge }, disarmings] = await Promise.all([
    watchRounds(shop, start + duration),
    watchDisarmings(shop, start + duration),
  ])
  const ages = rounds.map(({ previousAge }) => previousAge)
  printFigure('Possible loss', Math.max(lastAge, ...ages) / 1000, 's', goals.possibleLoss)
  printFigure(`Median age before a round, of ${rounds.length} rounds`, median(ages) / 1000, 's')
  printRounds(rounds, duration)
  printFigure('CPU of the owner', await ownerCpu(), '% of a core')
  printFigure('CPU of the standby', await standbyCpu(), '% of a core')
  printFigure('Acknowledged writes', shop.acknowledgements(start).length / ((Date.now() - start) / 1000), 'a second')
  printFigure('Longest time without a write', longestGap(shop, start), 's')
  printFigure('The database was unhealthy', healthEvents.output().match(/unhealthy/g)?.length ?? 0, 'times', 0)
  printFigure('The standby was disarmed', disarmings, 'times', 0)
  await healthEvents.stop()
  printSizes(shop, 'end')
  return rounds
}

/** Prints each round. @returns also the age of the newest round at the end */
async function watchRounds(shop: Shop, end: number): Promise<{ rounds: Round[]; lastAge: number }> {
  const rounds: Round[] = []
  let previous = mirrorOn(shop, standby).moment ?? assert.fail('the mirror is incomplete')
  while (Date.now() < end) {
    await setTimeout(pollInterval)
    const { moment } = mirrorOn(shop, standby)
    if (!moment || moment.at === previous.at) continue
    const previousAge = Date.now() - previous.at
    rounds.push({ ...moment, previousAge })
    previous = moment
    const size = (moment.bytes / 1e6).toFixed(2)
    print(
      `  Round after an age of ${(previousAge / 1000).toFixed(1)} s: ${Math.round(moment.pause)} ms of pause, ${size} MB`,
    )
  }
  return { rounds, lastAge: Date.now() - previous.at }
}

/** Follows the ownership with blocking queries. @returns how often the standby was disarmed */
async function watchDisarmings({ cluster: { network }, unit }: Shop, end: number): Promise<number> {
  const curl = `curl -fsS --noproxy '*' -H 'X-Consul-Token: ${network.managementToken}'`
  let index = 0
  let wasArmed = true
  let count = 0
  while (Date.now() < end) {
    const wait = Math.max(1, Math.min(30_000, end - Date.now()))
    const url = `http://127.0.0.1:8500/v1/kv/${ownershipPrefix}${unit}?index=${index}&wait=${wait}ms`
    const [{ ModifyIndex, Value }] = JSON.parse(await network.type('host1', `${curl} '${url}'`))
    const { isArmed, reason }: Ownership = JSON.parse(Buffer.from(Value, 'base64').toString())
    if (wasArmed && !isArmed) {
      print(`  Disarmed: ${reason}`)
      count++
    }
    wasArmed = isArmed
    index = ModifyIndex
  }
  return count
}

function printRounds(rounds: readonly Round[], duration: number): void {
  const pauses = rounds.map(({ pause }) => pause)
  const sizes = rounds.map(({ bytes }) => bytes / 1e6)
  printFigure('Median pause', median(pauses), 'ms')
  printFigure('Highest pause', Math.max(0, ...pauses), 'ms')
  printFigure('Paused', (100 * pauses.reduce((sum, pause) => sum + pause, 0)) / duration, '% of the time')
  printFigure('Median round', median(sizes), 'MB')
  printFigure('Largest round', Math.max(0, ...sizes), 'MB')
}

function printPhotoRates(library: PhotoLibrary, since: number): void {
  const events = library.events(since)
  const seconds = (Date.now() - since) / 1000
  for (const kind of ['stored', 'deleted'])
    printFigure(`Photos ${kind}`, events.filter(({ event }) => event === kind).length / seconds, 'a second')
}

function printSizes(shop: Shop, time: 'start' | 'end'): void {
  // `du` fails if a file disappears, and still prints the total.
  const megabytes = (host: HostName, directories: string[]): number =>
    Number(
      /(\d+)\s+total$/.exec(shop.cluster.hosts.try(host, `du -scB1 ${directories.join(' ')}`).stdout.trim())?.[1],
    ) / 1e6
  const copies = Object.values(mirrorOn(shop, standby).copies).map(({ directory }) => directory)
  printFigure(`Data at the ${time}`, megabytes(owner, shop.dataDirectories(owner)), 'MB')
  printFigure(`Mirror at the ${time}`, megabytes(standby, copies), 'MB')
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
  const dueAge = recentAges.length > 0 ? Math.min(...recentAges) - 500 : 0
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
  printFigure('Until the site is back', (at - cutAt) / 1000, 's', goals.takeover)
  const beforeCut = shop.acknowledgements(0).filter((each) => each.at < killedAt)
  const uploads = shop.uploads(standby)
  const firstLost = beforeCut.find(({ upload }) => upload !== undefined && !uploads.has(upload))
  const lostSeconds = firstLost ? (beforeCut.at(-1)!.at - firstLost.at) / 1000 : 0
  const { loss } = await until('the takeover is recorded', () => ownershipOf(shop.cluster, shop.unit).takeovers[0])
  printFigure('Lost writes', lostSeconds, 's', goals.possibleLoss)
  printFigure('Loss that Rollcall reports', loss / 1000, 's')
  assert.ok(lostSeconds <= loss / 1000, 'the visitor has lost more than Rollcall reports')
  library?.checkLiveData('After the power cut', standby, Math.max(0, ...recentAges))
}

async function measureHandover(shop: Shop, successor: HostName, goals: Goals): Promise<void> {
  const start = Date.now() - 1000
  print(await shop.cluster.type(`docker rollcall failover --yes ${shop.name} 2>&1`))
  const end = Date.now()
  await until('the visitor writes again', () => shop.acknowledgements(end).length > 0)
  printFigure('Time without a write in the handover', longestGap(shop, start), 's', goals.handover)
  const acknowledged = shop.acknowledgements(start)
  const uploads = shop.uploads(successor)
  assert.deepEqual(
    acknowledged.filter(({ upload }) => upload !== undefined && !uploads.has(upload)),
    [],
  )
}

/** The longest time without an acknowledgement, in seconds. */
function longestGap(shop: Shop, since: number): number {
  const times = shop.acknowledgements(since).map(({ at }) => at)
  return times.reduce((longest, at, index) => Math.max(longest, at - (times[index - 1] ?? since)), 0) / 1000
}
