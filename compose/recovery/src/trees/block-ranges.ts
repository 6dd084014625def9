/** A set of the blocks of one file. Pure. */

/** The first block, and the block after the last. */
export type BlockRange = [first: number, end: number]

export class BlockRanges {
  #ranges: BlockRange[] = []
  /** The number of ranges after the last merge. */
  #mergedCount = 0
  #isMerged = true

  get isEmpty(): boolean {
    return this.#ranges.length === 0
  }

  /** The number of ranges in memory, which may overlap. */
  get count(): number {
    return this.#ranges.length
  }

  /** @param end Infinity for the rest of the file */
  add(first: number, end: number): void {
    if (end <= first) return
    const last = this.#ranges.at(-1)
    if (last && first >= last[0] && first <= last[1]) last[1] = Math.max(last[1], end)
    else {
      if (last && first < last[0]) this.#isMerged = false
      this.#ranges.push([first, end])
    }
    if (this.#ranges.length > 2 * this.#mergedCount + 64) this.#merge()
  }

  addAll(other: BlockRanges): void {
    for (const [first, end] of other.#ranges) this.add(first, end)
  }

  has(block: number): boolean {
    this.#merge()
    let low = 0
    for (let high = this.#ranges.length; low < high;) {
      const middle = (low + high) >>> 1
      if ((this.#ranges[middle] as BlockRange)[1] <= block) low = middle + 1
      else high = middle
    }
    return block >= (this.#ranges[low]?.[0] ?? Infinity)
  }

  /** The ranges before this block, in ascending order. No two of them overlap or touch. */
  below(limit: number): BlockRange[] {
    this.#merge()
    return this.#ranges.filter(([first]) => first < limit).map(([first, end]) => [first, Math.min(end, limit)])
  }

  #merge(): void {
    if (!this.#isMerged) {
      const merged: BlockRange[] = []
      for (const range of this.#ranges.sort(([one], [other]) => one - other)) {
        const last = merged.at(-1)
        if (last && range[0] <= last[1]) last[1] = Math.max(last[1], range[1])
        else merged.push(range)
      }
      this.#ranges = merged
    }
    this.#isMerged = true
    this.#mergedCount = this.#ranges.length
  }
}
