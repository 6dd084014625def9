/** Decides whether one disk is short of space. Pure. */
import type { Millis } from 'registry/model'
import { type DiskShortage, fillingHours, freeSpaceMin } from 'registry/resources'

interface DiskReading {
  size: number
  free: number
  /** 0 if the file system has no fixed number of inodes. */
  inodes: number
  freeInodes: number
}

const stepsPerHour = 4
/** A shortage ends only this far beyond its threshold, so that it does not come and go. */
const recoveryMargin = 1.1

export class DiskWatch {
  /** The free space at each quarter of the last hour. */
  #steps: { free: number; at: Millis }[] = []
  #shortage: DiskShortage | undefined

  update({ size, free, inodes, freeInodes }: DiskReading, now: Millis): DiskShortage | undefined {
    const last = this.#steps.at(-1)
    if (last === undefined || now - last.at >= 3_600_000 / stepsPerHour)
      this.#steps = [...this.#steps.slice(-stepsPerHour), { free, at: now }]
    const rules: [DiskShortage, left: number, threshold: number][] = [
      ['full', free, freeSpaceMin('full', size)],
      ['nearly-full', free, freeSpaceMin('nearly-full', size)],
      ['inodes', freeInodes, inodes / 50],
      ['filling', free, this.#hourlyGrowth() * fillingHours],
    ]
    this.#shortage = rules.find(([kind, left, min]) => left < min * (kind === this.#shortage ? recoveryMargin : 1))?.[0]
    return this.#shortage
  }

  /** The slowest quarter counts, because a single pull or restore is no trend. */
  #hourlyGrowth(): number {
    const rates = this.#steps.flatMap(({ free, at }, index) => {
      const next = this.#steps[index + 1]
      return next === undefined ? [] : ((free - next.free) / (next.at - at)) * 3_600_000
    })
    return rates.length < stepsPerHour ? 0 : Math.min(...rates)
  }
}
