/** The faults of a history of a mirror, and the repairs between its rounds. */
import assert from 'node:assert/strict'
import type { Millis } from 'registry/model'
import type { RoundOutcome } from 'rollcall-recovery/mirror/mirror-sender'
import { usableSpace } from 'rollcall-recovery/system/programs'
import type { Random } from '../../../registry/src/io/random.ts'
import { type FileSystem, fileSystems, isInKernel, LoopDisk } from './loop-disk.ts'
import type { MirrorHost, MirrorPair } from './mirror-pair.ts'
import { type FileOperation, outsideOfProcesses } from './watched-process.ts'

export const faults = [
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
/** The history itself causes and ends a lasting fault. */
export type Fault = (typeof faults)[number] | 'lost reply' | 'lasting fault'

export const paces = ['fast', 'fast', 'fast', 'slow link', 'slow link', 'slow disks'] as const
export type Pace = (typeof paces)[number]

/** The clocks advance in such steps during a slow round. */
export const delayStep: Millis = 20_000
const delayStepsMax = 12
/** In bytes. */
export const transferSize = 36e6
/** What a broken connection may waste: the incomplete pass, and the bytes under way. */
const wasteMax = 9e6

/** What the services do during a round. */
interface Services {
  /** Runs before each file operation of the owner. */
  onOperation(operation: FileOperation): void
  /** The container has restarted during the pause. */
  onRestart(): void
  /** The round has taken another `delayStep`. Never runs in the pause. */
  onDelay(): void
}

export class MirrorFaults {
  readonly #pair: MirrorPair
  readonly #random: Random
  readonly #events: string[]
  #disks: { owner: LoopDisk; standby: LoopDisk } | undefined
  #confirmedRounds = 0
  #hasLostPower = false
  /** Whether the standby has ended the connection since the last round. The owner notices that only in its next round. */
  #isDisconnected = false

  constructor(pair: MirrorPair, random: Random, events: string[]) {
    this.#pair = pair
    this.#random = random
    this.#events = events
    pair.links.window = 64_000
  }

  /** Undefined unless the hosts are on loop devices. */
  get disks(): { owner: LoopDisk; standby: LoopDisk } | undefined {
    return this.#disks
  }

  /** Puts both hosts on loop devices. @param base gets the images */
  mountDisks(base: string, fileSystem: FileSystem | 'mixed'): void {
    const { owner, standby } = this.#pair
    const types =
      fileSystem === 'mixed' ? this.#random.shuffle(fileSystems.filter(isInKernel)) : [fileSystem, fileSystem]
    const mount = ({ name }: MirrorHost, point: string): LoopDisk => {
      const type = types.pop() as FileSystem
      const blockSize = type !== 'btrfs' && this.#random.chance(0.3) ? 1024 : 4096
      this.#events.push(`the ${name} has ${type} with blocks of ${blockSize} bytes`)
      return new LoopDisk(`${base}/${name}.image`, point, type, blockSize)
    }
    // On a disk of its own, the mirror gains nothing from the flush of a record.
    const point = standby.root + (this.#random.chance(0.5) ? '/srv' : '')
    this.#disks = { owner: mount(owner, `${owner.root}/srv`), standby: mount(standby, point) }
    standby.install()
    standby.usableSpace = usableSpace
  }

  async unmountDisks(): Promise<void> {
    await this.#disks?.owner.unmount()
    await this.#disks?.standby.unmount()
  }

  /** Fails if a round without a fault has a problem. @param send runs the round, and again if it only finds the connection closed */
  async round(fault: Fault, pace: Pace, services: Services, send: () => Promise<RoundOutcome>): Promise<RoundOutcome> {
    this.#followOwner(fault, services)
    this.#prepare(fault)
    this.#slowDown(pace, services)
    const first = await send()
    const isRepeated = this.#isDisconnected && first.problem?.kind === 'failing' && fault === 'no fault'
    const outcome = isRepeated ? await send() : first
    const { confirmed, problem } = outcome
    this.#pair.links.onSend = () => {}
    this.#isDisconnected = false
    this.#events.push(`  ${confirmed ? `confirmed ${this.#pair.answeredAt - confirmed.age}` : problem?.text}`)
    if (fault === 'no fault') assert.equal(problem, undefined, `a round without a fault has failed: ${problem?.text}`)
    if (confirmed) this.#confirmedRounds++
    return outcome
  }

  /** Call after each round, so that the mirror can be read. @param round runs a round without a fault */
  async recoverFrom(fault: Fault, round: () => Promise<unknown>): Promise<void> {
    const pair = this.#pair
    // While the owner is connected, only its next round repeats an application that has failed.
    if (fault === 'standby is full' && this.#random.chance(0.5)) pair.stop(pair.standby)
    const needsRound = fault === 'standby is full' && !pair.standby.process.isStopped
    await this.#recover()
    if (needsRound) await pair.standBy().then(round)
  }

  /**
   * Breaks the connection again and again until a round has brought `transferSize` new bytes. Fails if much of the data travels twice.
   * @param round runs a round with a lasting fault, and returns whether the standby has confirmed it
   */
  async interruptTransfer(round: () => Promise<boolean>): Promise<void> {
    const { links } = this.#pair
    const before = links.sentBytes
    for (let breaks = 0, isConfirmed = false; !isConfirmed; breaks++) {
      links.byteLimit = links.sentBytes + this.#random.between(1.5 * wasteMax, 2.5 * wasteMax)
      isConfirmed = await round()
      const sent = links.sentBytes - before
      assert.ok(
        sent <= 1.01 * transferSize + breaks * wasteMax,
        `an interrupted transfer of ${transferSize} bytes has sent ${sent} bytes after ${breaks} breaks`,
      )
    }
  }

  /** The standby may stop several times meanwhile, and loses its power afterwards. @returns the time of the data */
  async takeOver(): Promise<Millis> {
    const pair = this.#pair
    for (let stops = this.#random.between(0, 4); ; stops--) {
      await this.#repair()
      this.#events.push('takeover')
      if (stops > 0) this.#stopStandbyWithin(60)
      const at = await pair.take().catch((error) => assert.ok(pair.standby.process.isStopped, error))
      if (at === undefined || pair.standby.process.isStopped) continue
      this.#cutPower()
      await this.#repair()
      return at
    }
  }

  #followOwner(fault: Fault, services: Services): void {
    const random = this.#random
    const pair = this.#pair
    const stopsAt = fault === 'owner stops' ? random.between(1, 600) : 0
    let mayRestart = fault === 'container restarts'
    let count = 0
    pair.owner.process.onOperation = (operation) => {
      if (++count === stopsAt) pair.stop(pair.owner)
      if (pair.isFrozen && mayRestart && random.chance(0.05)) {
        mayRestart = false
        pair.containerStarts++
        services.onRestart()
      }
      services.onOperation(operation)
    }
  }

  #prepare(fault: Fault): void {
    const random = this.#random
    const { owner, standby, links } = this.#pair
    if (fault === 'broken connection') links.byteLimit = links.sentBytes + Math.floor(2 ** (6 + 12 * random.fraction()))
    if (fault === 'lost reply') this.#loseReply()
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
        if (this.#disks === undefined) standby.process.isDiskFull = true
        else this.#disks.standby.fill()
      })
  }

  /** A slow link takes time for each byte, and a slow disk for each change. */
  #slowDown(pace: Pace, services: Services): void {
    const pair = this.#pair
    let steps = 0
    let delay: Millis = 0
    const spend = (duration: Millis): void => {
      delay += duration
      for (; steps < Math.min(delayStepsMax, Math.floor(delay / delayStep)) && !pair.isFrozen; steps++)
        outsideOfProcesses(services.onDelay)
    }
    if (pace === 'slow link') {
      const bytesPerSecond = this.#random.pick([300, 3000, 10_000]) as number
      pair.links.onSend = (bytes) => spend((1000 * bytes) / bytesPerSecond)
    }
    if (pace !== 'slow disks') return
    for (const { process } of [pair.owner, pair.standby]) {
      const { onOperation } = process
      process.onOperation = (operation) => {
        onOperation(operation)
        if (operation.isChange) spend(1000)
      }
    }
  }

  /** Breaks the connection while the standby writes the record of the round. */
  #loseReply(): void {
    const { owner, standby, links } = this.#pair
    standby.process.onOperation = ({ name, args }: FileOperation) => {
      if (name === 'rename' && `${args[1]}`.endsWith('/mirrors/shop.json')) links.unplug(owner.name)
    }
  }

  #stopStandbyWithin(operations: number): void {
    this.#atOperation(this.#pair.standby, operations, () => {
      this.#pair.stop(this.#pair.standby)
      if (this.#random.chance(0.7)) this.#cutPower()
    })
  }

  #cutPower(): void {
    if (!this.#disks?.standby.canLosePower || this.#hasLostPower) return
    this.#events.push('  the standby loses its power')
    this.#pair.stop(this.#pair.standby)
    this.#disks.standby.cutPower(this.#random.chance(0.5))
    this.#hasLostPower = true
  }

  async #restorePower(): Promise<void> {
    if (!this.#hasLostPower) return
    await this.#disks?.standby.restorePower()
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
      this.#events.push(`  the fault precedes ${name} ${args[0]}`)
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
      host.usableSpace = this.#disks ? usableSpace : () => 1e12
    }
    this.#disks?.standby.free()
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
}
