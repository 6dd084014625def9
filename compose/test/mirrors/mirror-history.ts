/**
 * A random history of one mirror: changes of the original, rounds, faults and backups, and at last a takeover.
 *
 * Each change advances the hosts' clocks, and the history lists the original after each change. The time of a round or a backup therefore
 * names the one listing that the copy must equal. Inode numbers and timing can make two runs of a seed differ.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { Random } from '../../../registry/src/io/random.ts'
import { type History, type HistorySettings, runHistory } from './history-runner.ts'
import { delayStep, type Fault, faults, MirrorFaults, type Pace, paces, transferSize } from './mirror-faults.ts'
import { MirrorPair } from './mirror-pair.ts'
import { RoomShortage } from './room-shortage.ts'
import { SlowTables } from './slow-tables.ts'
import type { WallClock } from './wall-clock.ts'
import { assertSameListing, Writer } from './writer.ts'

/** The paths that change at random. */
const paths = ['/srv/data', '/srv/single', '/srv/uploads']
/** Only on loop devices. */
const tablesPath = '/srv/tables'
/** Holds the files of one occasion. */
const batchPath = '/srv/uploads/batch'

export const runMirrorHistory = (seed: number, settings: HistorySettings): Promise<void> =>
  runHistory(seed, (base, wallClock) => new MirrorHistory(base, wallClock, seed, settings))

class MirrorHistory implements History {
  readonly events: string[] = []
  readonly #base: string
  readonly #wallClock: WallClock
  readonly #settings: HistorySettings
  readonly #random: Random
  readonly #pair: MirrorPair
  readonly #faults: MirrorFaults
  readonly #writer: Writer
  /** The listings of the original, by their time. */
  readonly #moments = new Map<Millis, string[][]>()
  #tables: SlowTables | undefined
  /** The time of the newest round that the owner or the standby has reported. */
  #confirmedAt: Millis | undefined

  constructor(base: string, wallClock: WallClock, seed: number, settings: HistorySettings) {
    const { fileSystem } = settings
    this.#base = base
    this.#wallClock = wallClock
    this.#settings = settings
    this.#random = new Random(seed)
    this.#pair = new MirrorPair(base, fileSystem ? [...paths, tablesPath] : paths)
    this.#faults = new MirrorFaults(this.#pair, this.#random, this.events)
    // Only files of several megabytes are cloned.
    this.#writer = new Writer(base, seed, fileSystem && fileSystem !== 'ext4' ? 4_200_000 : 700_000)
  }

  async run(): Promise<void> {
    const random = this.#random
    const occasions = [this.#interruptTransfer, this.#lackRoom, this.#refuseAttribute]
    const roomShortageRound = random.between(1, this.#settings.rounds - 1)
    this.#createData()
    await this.#pair.standBy()
    for (let round = 1; round <= this.#settings.rounds; round++) {
      const fault = random.pick(faults) as Fault
      await this.#busyRound(fault)
      // The takeover may find the journal of the last round.
      if (round === this.#settings.rounds && this.#confirmedAt !== undefined) break
      await this.#faults.recoverFrom(fault, () => this.#busyRound('no fault'))
      await this.#checkMirror()
      if (random.chance(0.15)) for (let count = random.between(2, 4); count > 0; count--) await this.#backUp()
      if (round === roomShortageRound) await this.#lackRoom()
      if (random.chance(0.12)) await random.pick(occasions)?.call(this)
    }
    if (this.#confirmedAt === undefined) await this.#busyRound('no fault')
    this.#compareMirror(await this.#faults.takeOver(), (path) => this.#pair.standby.root + path)
    assert.deepEqual(this.logs, [], 'a host has logged a problem')
  }

  get logs(): string[] {
    return [...this.#pair.standby.logs, ...this.#pair.owner.logs]
  }

  async close(): Promise<void> {
    await this.#pair.close()
    await this.#writer.close()
    await this.#tables?.close()
    await this.#faults.unmountDisks()
  }

  #createData(): void {
    const pair = this.#pair
    const { root } = pair.owner
    const { fileSystem } = this.#settings
    if (fileSystem) this.#faults.mountDisks(this.#base, fileSystem)
    const device = this.#faults.disks?.owner.device
    if (device) {
      this.#tables = new SlowTables(this.#base, root + tablesPath, device, this.#random, () => pair.time)
      pair.containerPid = this.#tables.pid
      fs.mkdirSync(`${root}/proc`)
      fs.symlinkSync(`/proc/${pair.containerPid}`, `${root}/proc/${pair.containerPid}`)
    }
    fs.mkdirSync(`${root}/srv/data`)
    fs.mkdirSync(`${root}/srv/uploads`)
    fs.writeFileSync(`${root}/srv/single`, 'a single file')
    this.#changeFiles(3, 'create_large_file')
    this.#changeFiles(40)
  }

  async #busyRound(fault: Fault): Promise<void> {
    const onOperation = this.#beginLoad()
    await this.#round(fault, this.#random.pick(paces) as Pace, onOperation)
  }

  /** Nothing changes during this round. @returns whether the standby has confirmed the round */
  async #quietRound(fault: Fault): Promise<boolean> {
    const isConfirmed = await this.#round(fault, 'fast', () => {})
    await this.#faults.recoverFrom(fault, async () => {})
    await this.#checkMirror()
    return isConfirmed
  }

  /** @returns whether the standby has confirmed the round */
  async #round(fault: Fault, pace: Pace, onOperation: () => void): Promise<boolean> {
    const pair = this.#pair
    const start = pair.time
    this.events.push(`round with ${this.#wallClock.isAhead ? 'settled' : 'fresh'} files, ${fault}, ${pace}`)
    const onDelay = (): void => {
      this.#delay()
      this.#changeFiles(this.#random.between(0, 2))
    }
    const services = { onOperation, onRestart: () => this.#changeFiles(5), onDelay }
    const { confirmed } = await this.#faults.round(fault, pace, services, async () => {
      const outcome = await pair.round()
      if (outcome.confirmed) this.#confirmedAt = pair.answeredAt - outcome.confirmed.age
      return outcome
    })
    if (confirmed) assert.ok((this.#confirmedAt as Millis) >= start, 'the round is older than its start')
    return confirmed !== undefined
  }

  async #backUp(): Promise<void> {
    const pair = this.#pair
    pair.owner.process.onOperation = this.#beginLoad()
    // A backup judges by the ctime whether a change has preceded its flush.
    if (this.#wallClock.isAhead) this.#delay()
    this.#wallClock.isAhead = false
    const start = pair.time
    this.events.push('backup')
    const { at, placeOf, release } = await pair.backUp()
    pair.owner.process.onOperation = () => {}
    assert.ok(at >= start, 'the backup is older than its start')
    this.#compare(at, placeOf, 'the backup')
    await release()
  }

  /** Changes the original before a round or a backup. @returns what the services do before each file operation of the owner */
  #beginLoad(): () => void {
    const random = this.#random
    const tables = this.#tables
    this.#wallClock.isAhead = random.chance(0.6)
    if (random.chance(0.25)) this.#changeFiles(1, 'write_mapped')
    else if (random.chance(0.9)) this.#changeFiles(random.between(1, 20))
    if (tables) this.#change(() => tables.collectWrites(random.chance(0.7) ? 'all' : 'ended'))
    if (tables && random.chance(0.6)) this.#change(() => tables.beginWrite())
    const chance = random.pick([0, 0, 0.005, 0.02]) as number
    return () => {
      if (this.#pair.isFrozen || !random.chance(chance)) return
      if (tables && random.chance(0.03)) this.#change(() => tables.beginWrite())
      else this.#changeFiles(random.between(1, 6))
    }
  }

  /** The link fails again and again during one large transfer. */
  async #interruptTransfer(): Promise<void> {
    const count = this.#random.pick([1, 4, 40]) as number
    await this.#catchUp()
    this.#addBatch(count, transferSize / count)
    await this.#faults.interruptTransfer(() => this.#quietRound('lasting fault'))
    this.#removeBatch()
  }

  /** Many small files arrive while the standby has few blocks or few inodes. */
  async #lackRoom(): Promise<void> {
    const random = this.#random
    const disk = this.#faults.disks?.standby
    if (disk === undefined) return
    await this.#catchUp()
    const shortage = new RoomShortage(this.#pair.standby, disk, random)
    this.events.push(shortage.description)
    this.#addBatch(random.between(300, 900), 200)
    const isConfirmed = await shortage.assertSpared(() => this.#round('lasting fault', 'fast', () => {}))
    await this.#checkMirror()
    if (isConfirmed || random.chance(0.5)) shortage.end()
    else this.#removeBatch()
    await this.#quietRound('no fault')
    shortage.end()
    this.#removeBatch()
  }

  /** ext4 has only one block for the extended attributes of a file, so the standby cannot apply this round. */
  async #refuseAttribute(): Promise<void> {
    const { disks } = this.#faults
    if (disks?.standby.fileSystem !== 'ext4' || disks.owner.fileSystem !== 'xfs') return
    await this.#catchUp()
    this.#addBatch(1, 200)
    this.#change(() => this.#writer.change([this.#pair.owner.root + batchPath], 1, 'set_large_attribute'))
    await this.#round('lasting fault', 'fast', () => {})
    // The mirror may lose its moment, and the owner may learn of that only in the next round.
    this.#confirmedAt = undefined
    await this.#checkMirror()
    this.#removeBatch()
    await this.#quietRound('lasting fault')
    await this.#quietRound('no fault')
    this.#pair.standby.logs.length = 0
  }

  /** Afterwards, the next round has only the next changes to send. */
  async #catchUp(): Promise<void> {
    this.#change(() => this.#tables?.collectWrites('all') ?? [])
    await this.#quietRound('no fault')
  }

  #addBatch(count: number, size: number): void {
    const directory = this.#pair.owner.root + batchPath
    this.#change(() => {
      fs.mkdirSync(directory)
      for (let number = 0; number < count; number++) fs.writeFileSync(`${directory}/${number}`, randomBytes(size))
      return [`add ${count} files of ${size} bytes`]
    })
  }

  #removeBatch(): void {
    this.#change(() => {
      fs.rmSync(this.#pair.owner.root + batchPath, { recursive: true, force: true })
      return ['remove those files']
    })
  }

  #delay(): void {
    this.#pair.time += delayStep
    this.#wallClock.advance(delayStep)
    this.#change(() => [`wait ${delayStep} ms`])
  }

  get #tops(): string[] {
    return paths.map((path) => this.#pair.owner.root + path)
  }

  #changeFiles(count: number, only?: string): void {
    this.#change(() => this.#writer.change(this.#tops, count, only))
  }

  /** @param act returns what it has done */
  #change(act: () => string[]): void {
    const time = ++this.#pair.time
    const actions = act()
    this.#writer.waitForNewCtime()
    const listings = this.#tops.map((top) => this.#writer.listing(top, false))
    this.#moments.set(time, listings)
    this.events.push(`  time ${time}: ${actions.join('; ').replaceAll(/n{255}/g, 'LONG')}`)
  }

  async #checkMirror(): Promise<void> {
    const { moment } = await this.#pair.standBy()
    if (moment === undefined) return assert.equal(this.#confirmedAt, undefined, 'the standby has lost its mirror')
    this.#compareMirror(moment.at, (path) => `${this.#pair.copyDirectory(path)}/tree`)
  }

  #compareMirror(at: Millis, placeOf: (path: string) => string): void {
    assert.ok(at >= (this.#confirmedAt ?? 0), `the mirror has time ${at}, although ${this.#confirmedAt} was confirmed`)
    this.#confirmedAt = at
    this.#compare(at, placeOf, 'the mirror')
  }

  /** @param title of the copy */
  #compare(at: Millis, placeOf: (path: string) => string, title: string): void {
    for (const [part, path] of paths.entries()) {
      const found = this.#writer.listing(placeOf(path), true)
      assertSameListing(this.#moments.get(at)?.[part] ?? [], found, `${title} of ${path} differs from time ${at}`)
    }
    this.#tables?.assertHasMoment(placeOf(tablesPath), at, title)
  }
}
