/**
 * A random history of one mirror: changes of the original, rounds and faults, and at last a takeover.
 *
 * The hosts' clocks count the changes, and the history lists the original after each change. The time of a round therefore names the one
 * listing that the mirror must equal. Inode numbers and timing can make two runs of a seed differ.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { Random } from '../../../../registry/src/io/random.ts'
import { type FileSystem, LoopDisk } from './loop-disk.ts'
import { type MirrorHost, MirrorPair } from './mirror-pair.ts'
import { type FileOperation, watchFileOperations } from './watched-process.ts'
import { Writer } from './writer.ts'

export interface HistorySettings {
  rounds: number
  /** Puts both hosts on loop devices, where the disk really fills up, and the standby loses its power. */
  fileSystem?: FileSystem | undefined
}

const faults = [
  'no fault',
  'no fault',
  'no fault',
  'broken connection',
  'owner stops',
  'standby stops',
  'standby stops',
  'standby stops',
  'owner is full',
  'standby is full',
  'standby is tight',
  'container restarts',
] as const
type Fault = (typeof faults)[number]

const paths = ['/srv/data', '/srv/single', '/srv/uploads']

/** @throws an error whose first line names the seed */
export async function runMirrorHistory(seed: number, settings: HistorySettings): Promise<void> {
  const { now } = Date
  const base = fs.realpathSync(fs.mkdtempSync('/var/tmp/mirror-history-'))
  const endWatching = watchFileOperations()
  const history = new MirrorHistory(base, seed, settings)
  try {
    await history.run()
  } catch (cause) {
    const events = [...history.events, ...history.logs].join('\n').replaceAll(base, '')
    throw new Error(`seed ${seed}: ${(cause as Error).message}\n\n${events}`, { cause })
  } finally {
    Date.now = now
    await history.close().finally(endWatching)
    fs.rmSync(base, { recursive: true })
  }
}

class MirrorHistory {
  readonly events: string[] = []
  readonly #base: string
  readonly #settings: HistorySettings
  readonly #random: Random
  readonly #pair: MirrorPair
  readonly #writer: Writer
  readonly #realNow = Date.now
  /** The listings of the original, by their time. */
  readonly #moments: string[][][] = []
  #ownerDisk: LoopDisk | undefined
  #standbyDisk: LoopDisk | undefined
  #confirmedRounds = 0
  #hasLostPower = false
  /** Whether the standby has ended the connection since the last round. The owner notices that only in its next round. */
  #isDisconnected = false
  /** The time of the newest round that the owner or the standby has reported. */
  #confirmedAt: number | undefined

  constructor(base: string, seed: number, settings: HistorySettings) {
    this.#base = base
    this.#settings = settings
    this.#random = new Random(seed)
    this.#pair = new MirrorPair(base, paths)
    // Only files of several megabytes are cloned.
    this.#writer = new Writer(base, seed, settings.fileSystem === 'xfs' ? 4_200_000 : 700_000)
  }

  async run(): Promise<void> {
    const random = this.#random
    this.#createData()
    await this.#pair.standBy()
    for (let round = 1; round <= this.#settings.rounds; round++) {
      const fault = random.pick(faults) as Fault
      await this.#round(fault)
      // The takeover may find the journal of the last round.
      if (round === this.#settings.rounds && this.#confirmedAt !== undefined) break
      // While the owner is connected, only its next round repeats an application that has failed.
      if (fault === 'standby is full' && random.chance(0.5)) this.#pair.stop(this.#pair.standby)
      const needsRound = fault === 'standby is full' && !this.#pair.standby.process.isStopped
      await this.#recover()
      if (needsRound) await this.#pair.standBy().then(() => this.#round('no fault'))
      await this.#checkMirror()
    }
    if (this.#confirmedAt === undefined) await this.#round('no fault')
    await this.#takeOver()
    assert.deepEqual(this.logs, [], 'the standby has logged a problem')
  }

  get logs(): string[] {
    return this.#pair.standby.logs
  }

  async close(): Promise<void> {
    await this.#pair.close()
    await this.#writer.close()
    await this.#ownerDisk?.unmount()
    await this.#standbyDisk?.unmount()
  }

  #createData(): void {
    const { owner, standby } = this.#pair
    const { fileSystem } = this.#settings
    if (fileSystem) {
      this.#ownerDisk = new LoopDisk(`${this.#base}/owner.image`, `${owner.root}/srv`, fileSystem)
      // On a disk of its own, the mirror gains nothing from the flush of a record.
      const point = standby.root + (this.#random.chance(0.5) ? '/srv' : '')
      this.#standbyDisk = new LoopDisk(`${this.#base}/standby.image`, point, fileSystem)
      standby.install()
    }
    fs.mkdirSync(`${owner.root}/srv/data`)
    fs.mkdirSync(`${owner.root}/srv/uploads`)
    fs.writeFileSync(`${owner.root}/srv/single`, 'a single file')
    this.#change(3, 'create_large_file')
    this.#change(40)
  }

  #change(count: number, only?: string): void {
    const tops = paths.map((path) => this.#pair.owner.root + path)
    const changes = this.#writer.change(tops, count, only)
    this.#pair.time = this.#moments.push(tops.map((top) => this.#writer.listing(top, false))) - 1
    this.events.push(`  time ${this.#pair.time}: ${changes.join('; ').replaceAll(/n{255}/g, 'LONG')}`)
  }

  async #round(fault: Fault): Promise<void> {
    const random = this.#random
    const pair = this.#pair
    const isSettled = random.chance(0.6)
    Date.now = () => this.#realNow() + (isSettled ? 10_000 : 0)
    this.events.push(`round with ${isSettled ? 'settled' : 'fresh'} files, ${fault}`)
    if (random.chance(0.25)) this.#change(1, 'write_mapped')
    else if (random.chance(0.9)) this.#change(random.between(1, 20))
    const start = pair.time
    this.#writeDuringRound(fault, random.pick([0, 0, 0.005, 0.02]) as number)
    this.#prepare(fault)
    const first = await pair.round()
    const { confirmed, problem } =
      this.#isDisconnected && first.problem && fault === 'no fault' ? await pair.round() : first
    this.#isDisconnected = false
    this.events.push(`  ${confirmed ? `confirmed ${pair.time - confirmed.age}` : problem?.text}`)
    if (fault === 'no fault') assert.equal(problem, undefined, `a round without a fault has failed: ${problem?.text}`)
    if (confirmed === undefined) return
    this.#confirmedRounds++
    this.#confirmedAt = pair.time - confirmed.age
    assert.ok(this.#confirmedAt >= start, 'the round is older than its start')
  }

  /** @param chance of a change before each operation of the owner */
  #writeDuringRound(fault: Fault, chance: number): void {
    const random = this.#random
    const pair = this.#pair
    const stopsAt = fault === 'owner stops' ? random.between(1, 600) : 0
    let mayRestart = fault === 'container restarts'
    let count = 0
    pair.owner.process.onOperation = () => {
      if (++count === stopsAt) pair.stop(pair.owner)
      if (pair.isFrozen && mayRestart && random.chance(0.05)) {
        mayRestart = false
        pair.containerStarts++
        this.#change(5)
      }
      if (!pair.isFrozen && random.chance(chance)) this.#change(random.between(1, 6))
    }
  }

  #prepare(fault: Fault): void {
    const random = this.#random
    const { owner, standby, links } = this.#pair
    if (fault === 'broken connection') links.byteLimit = links.sentBytes + Math.floor(2 ** (6 + 12 * random.fraction()))
    if (fault === 'standby stops') this.#stopStandbyWithin(random.pick([20, 100]) as number)
    if (fault === 'owner is full') {
      owner.process.isDiskFull = true
      owner.usableSpace = () => 0
    }
    if (fault === 'standby is tight') {
      const space = random.between(0, 300_000)
      standby.usableSpace = () => space
    }
    if (fault === 'standby is full')
      this.#atOperation(standby, 40, () => {
        if (this.#standbyDisk === undefined) standby.process.isDiskFull = true
        else this.#standbyDisk.fill()
      })
  }

  #stopStandbyWithin(operations: number): void {
    this.#atOperation(this.#pair.standby, operations, () => {
      this.#pair.stop(this.#pair.standby)
      if (this.#random.chance(0.7)) this.#cutPower()
    })
  }

  #cutPower(): void {
    if (this.#standbyDisk === undefined || this.#hasLostPower) return
    this.events.push('  the standby loses its power')
    this.#pair.stop(this.#pair.standby)
    this.#standbyDisk.cutPower(this.#random.chance(0.5))
    this.#hasLostPower = true
  }

  async #restorePower(): Promise<void> {
    if (!this.#hasLostPower) return
    await this.#standbyDisk?.unmount()
    this.#standbyDisk?.mount()
    this.#hasLostPower = false
  }

  /** Acts before one of the host's next changes to its disk. */
  #atOperation(host: MirrorHost, operations: number, act: () => void): void {
    let remaining = this.#random.between(1, operations)
    // Most faults skip the greeting, and many wait until a journal is being applied.
    const start = this.#random.pick([/^/, /journal-|swapping/, /\/tree\/|swapping/, /\/tree\/|swapping/]) as RegExp
    let isCounting = false
    host.process.onOperation = ({ name, args, isChange }: FileOperation) => {
      isCounting ||= isChange && start.test(`${args[0]}`)
      if (!isCounting || !isChange || --remaining !== 0) return
      this.events.push(`  the fault precedes ${name} ${args[0]}`)
      act()
    }
  }

  /** Ends all faults, and replaces the processes that have stopped. */
  async #repair(): Promise<void> {
    const pair = this.#pair
    pair.links.byteLimit = Infinity
    // The first round has no journal, and so its own way to the disk.
    if (this.#random.chance(this.#confirmedRounds === 1 ? 0.8 : 0.2)) this.#cutPower()
    this.#isDisconnected ||= pair.standby.process.isStopped
    for (const host of [pair.owner, pair.standby]) {
      if (host.process.isStopped)
        await pair.restart(host, host === pair.standby ? () => this.#restorePower() : undefined)
      host.process.onOperation = () => {}
      host.process.isDiskFull = false
      host.usableSpace = () => 1e12
    }
    this.#standbyDisk?.free()
  }

  /** The standby may stop again while it applies the journal that it has found. */
  async #recover(): Promise<void> {
    const { standby } = this.#pair
    const stopsAgain = standby.process.isStopped && this.#random.chance(0.5)
    await this.#repair()
    if (!stopsAgain) return
    this.#stopStandbyWithin(40)
    await this.#pair.standBy().catch((error) => assert.ok(standby.process.isStopped, error))
    await this.#repair()
  }

  async #checkMirror(): Promise<void> {
    const { moment } = await this.#pair.standBy()
    if (moment === undefined) return assert.equal(this.#confirmedAt, undefined, 'the standby has lost its mirror')
    this.#compare(moment.at, (path) => `${this.#pair.copyDirectory(path)}/tree`)
  }

  async #takeOver(): Promise<void> {
    const pair = this.#pair
    for (let stops = this.#random.between(0, 4); ; stops--) {
      await this.#repair()
      this.events.push('takeover')
      if (stops > 0) this.#stopStandbyWithin(60)
      const at = await pair.take().catch((error) => assert.ok(pair.standby.process.isStopped, error))
      if (at === undefined || pair.standby.process.isStopped) continue
      this.#cutPower()
      await this.#repair()
      return this.#compare(at, (path) => pair.standby.root + path)
    }
  }

  #compare(at: number, placeOf: (path: string) => string): void {
    assert.ok(at >= (this.#confirmedAt ?? 0), `the mirror has time ${at}, although ${this.#confirmedAt} was confirmed`)
    this.#confirmedAt = at
    for (const [part, path] of paths.entries()) {
      const expected = this.#moments[at]?.[part] ?? []
      const found = this.#writer.listing(placeOf(path), true)
      const differences = [
        ...expected.filter((line) => !found.includes(line)).map((line) => `original: ${line}`),
        ...found.filter((line) => !expected.includes(line)).map((line) => `mirror:   ${line}`),
      ]
      if (differences.length > 0)
        assert.fail(`the mirror of ${path} differs from time ${at}\n${differences.join('\n')}`)
    }
  }
}
