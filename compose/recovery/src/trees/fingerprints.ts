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
    const position = this.#positionOf(value)
    return position < this.#count && this.#values[position] === value
  }

  /** @param end is not included */
  between(first: bigint, end: bigint): bigint[] {
    const found: bigint[] = []
    for (let at = this.#positionOf(first); at < this.#count && (this.#values[at] as bigint) < end; at++)
      found.push(this.#values[at] as bigint)
    return found
  }

  /** Of the first value that is not lower. */
  #positionOf(value: bigint): number {
    if (!this.#isSorted) this.#values.subarray(0, this.#count).sort()
    this.#isSorted = true
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#values[middle] as bigint) < value) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** A renamed directory leaves the ctimes of its files alone, so the path and the inode count too. */
export const fingerprintOf = (path: string, { dev, ino, ctimeNs }: BigIntStats): bigint =>
  BigInt(`0x${hash('sha256', `${dev} ${ino} ${ctimeNs} ${path}`).slice(0, 16)}`)
