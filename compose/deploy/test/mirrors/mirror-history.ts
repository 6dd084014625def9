/**
 * A random history of one mirror: changes of the original, rounds and faults, and at last a takeover.
 *
 * The hosts' clocks count the changes, and the history lists the original after each change. The time of a round therefore names the one
 * listing that the mirror must equal. Inode numbers and timing can make two runs of a seed differ.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { Random } from '../../../../registry/src/io/random.ts'
import { type History, type HistorySettings, runHistory } from './history-runner.ts'
import { type Fault, faults, MirrorFaults } from './mirror-faults.ts'
import { MirrorPair } from './mirror-pair.ts'
import { assertSameListing, Writer } from './writer.ts'

const paths = ['/srv/data', '/srv/single', '/srv/uploads']

export const runMirrorHistory = (seed: number, settings: HistorySettings): Promise<void> =>
  runHistory(seed, (base) => new MirrorHistory(base, seed, settings))

class MirrorHistory implements History {
  readonly events: string[] = []
  readonly #base: string
  readonly #settings: HistorySettings
  readonly #random: Random
  readonly #pair: MirrorPair
  readonly #faults: MirrorFaults
  readonly #writer: Writer
  readonly #realNow = Date.now
  /** The listings of the original, by their time. */
  readonly #moments: string[][][] = []
  /** The time of the newest round that the owner or the standby has reported. */
  #confirmedAt: number | undefined

  constructor(base: string, seed: number, settings: HistorySettings) {
    this.#base = base
    this.#settings = settings
    this.#random = new Random(seed)
    this.#pair = new MirrorPair(base, paths)
    this.#faults = new MirrorFaults(this.#pair, this.#random, this.events)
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
      await this.#faults.recoverFrom(fault, () => this.#round('no fault'))
      await this.#checkMirror()
    }
    if (this.#confirmedAt === undefined) await this.#round('no fault')
    this.#compare(await this.#faults.takeOver(), (path) => this.#pair.standby.root + path)
    assert.deepEqual(this.logs, [], 'the standby has logged a problem')
  }

  get logs(): string[] {
    return this.#pair.standby.logs
  }

  async close(): Promise<void> {
    await this.#pair.close()
    await this.#writer.close()
    await this.#faults.unmountDisks()
  }

  #createData(): void {
    const { owner } = this.#pair
    const { fileSystem } = this.#settings
    if (fileSystem) this.#faults.mountDisks(this.#base, fileSystem)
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
    const chance = random.pick([0, 0, 0.005, 0.02]) as number
    const onOperation = (): void => {
      if (!pair.isFrozen && random.chance(chance)) this.#change(random.between(1, 6))
    }
    const services = { onOperation, onRestart: () => this.#change(5) }
    const { confirmed } = await this.#faults.round(fault, services, () => pair.round())
    if (confirmed === undefined) return
    this.#confirmedAt = pair.time - confirmed.age
    assert.ok(this.#confirmedAt >= start, 'the round is older than its start')
  }

  async #checkMirror(): Promise<void> {
    const { moment } = await this.#pair.standBy()
    if (moment === undefined) return assert.equal(this.#confirmedAt, undefined, 'the standby has lost its mirror')
    this.#compare(moment.at, (path) => `${this.#pair.copyDirectory(path)}/tree`)
  }

  #compare(at: number, placeOf: (path: string) => string): void {
    assert.ok(at >= (this.#confirmedAt ?? 0), `the mirror has time ${at}, although ${this.#confirmedAt} was confirmed`)
    this.#confirmedAt = at
    for (const [part, path] of paths.entries()) {
      const found = this.#writer.listing(placeOf(path), true)
      assertSameListing(this.#moments[at]?.[part] ?? [], found, `the mirror of ${path} differs from time ${at}`)
    }
  }
}
