/** Remembers in which state each file was copied, in eight bytes for a file. */
import { hash } from 'node:crypto'
import type { BigIntStats } from 'node:fs'

export class Fingerprints {
  #values = new BigUint64Array(64)
  #count = 0
  #isSorted = true

  add(value: bigint): void {
    if (this.#count === this.#values.length) {
      const larger = new BigUint64Array(this.#count * 2)
      larger.set(this.#values)
      this.#values = larger
    }
    this.#values[this.#count++] = value
    this.#isSorted = false
  }

  has(value: bigint): boolean {
    if (!this.#isSorted) this.#values.subarray(0, this.#count).sort()
    this.#isSorted = true
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      const found = this.#values[middle] as bigint
      if (found === value) return true
      if (found < value) low = middle + 1
      else high = middle
    }
    return false
  }
}

/** A renamed directory leaves the ctimes of its files alone, so the path and the inode count too. */
export const fingerprintOf = (path: string, { dev, ino, ctimeNs }: BigIntStats): bigint =>
  BigInt(`0x${hash('sha256', `${dev} ${ino} ${ctimeNs} ${path}`).slice(0, 16)}`)
