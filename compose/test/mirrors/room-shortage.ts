/** Leaves the standby few blocks or few inodes. A round may fail then, but must not take the room that the host keeps for its services. */
import assert from 'node:assert/strict'
import { usableSpace } from 'rollcall-recovery/system/programs'
import type { Random } from '../../../registry/src/io/random.ts'
import type { LoopDisk } from './loop-disk.ts'
import type { MirrorHost } from './mirror-pair.ts'

/** In bytes. The file system's own records need some room, and its count of the free blocks is an estimate. */
const tolerance = 1e6

export class RoomShortage {
  readonly description: string
  readonly #standby: MirrorHost
  readonly #disk: LoopDisk
  /** The bytes that no round may use. */
  readonly #reserve: number

  constructor(standby: MirrorHost, disk: LoopDisk, random: Random) {
    this.#standby = standby
    this.#disk = disk
    disk.flush()
    const { bytes, inodes } = disk.room
    const usable = usableSpace(`${standby.root}/srv`)
    this.#reserve = bytes - usable
    if (inodes < Infinity && random.chance(0.5)) {
      const left = random.between(250, 700)
      disk.addBallast({ inodes: inodes - left })
      this.description = `the standby has ${left} free inodes`
    } else {
      const left = Math.round(500_000 * 2 ** (4 * random.fraction()))
      disk.addBallast({ bytes: Math.round(usable - left) })
      this.description = `the standby can spare ${left} bytes`
    }
  }

  /** Measures the room before each file operation of the standby, and after the work. */
  async assertSpared<T>(work: () => Promise<T>): Promise<T> {
    const least = this.#disk.room
    const measure = (): void => {
      const { bytes, inodes } = this.#disk.room
      least.bytes = Math.min(least.bytes, bytes)
      least.inodes = Math.min(least.inodes, inodes)
    }
    this.#standby.watch(measure)
    const result = await work().finally(() => this.#standby.watch(() => {}))
    measure()
    assert.ok(least.inodes > 0, 'a round has taken the last inode of the standby')
    const taken = Math.round(this.#reserve - least.bytes)
    assert.ok(taken <= tolerance, `a round has taken ${taken} bytes of the standby's reserve`)
    return result
  }

  /** Can be repeated. */
  end(): void {
    this.#disk.removeBallast()
  }
}
