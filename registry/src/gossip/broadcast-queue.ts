/**
 * Broadcasts that wait to be piggybacked on gossip packets (memberlist's TransmitLimitedQueue). Each is sent a limited
 * number of times. The least sent go first (SWIM §4.1), and of those the newest. A broadcast replaces an older one
 * about the same member, so the queue holds at most one per member.
 */
interface Broadcast {
  about: string
  bytes: Uint8Array
  /** Sent for the last time, or replaced. */
  over: boolean
}

/** After this many broadcasts that do not fit the remaining room, `take` stops looking for one that does. */
const misfitsMax = 8

export class BroadcastQueue {
  readonly #items = new Map<string, Broadcast>()
  /** The broadcasts by number of transmissions, newest last. Entries that are `over` are skipped when reached. */
  readonly #byTransmits: Broadcast[][] = []
  /** An upper bound for the number of entries that are `over`. */
  #replaced = 0
  readonly #max: number

  /** @param max the most broadcasts in the queue; beyond it the oldest is dropped */
  constructor(max = Number.POSITIVE_INFINITY) {
    this.#max = max
  }

  get size(): number {
    return this.#items.size
  }

  has(about: string): boolean {
    return this.#items.has(about)
  }

  /** @param bytes the encoded message */
  queue(about: string, bytes: Uint8Array): void {
    this.#supersede(this.#items.get(about))
    if (this.#items.size >= this.#max) this.#supersede(this.#items.values().next().value)
    const item = { about, bytes, over: false }
    this.#items.set(about, item)
    this.#sent(0).push(item)
  }

  /** Returns what fits into `room` bytes and counts it as sent. A broadcast is dropped after `limit` transmissions. */
  take(room: number, limit: number): Uint8Array[] {
    const taken: Uint8Array[] = []
    let left = room
    let misfits = 0
    /** The broadcasts taken, by number of earlier transmissions. Put back at the end, so that nothing is taken twice. */
    const again: Broadcast[][] = []
    for (let times = 0; times < this.#byTransmits.length; times++) {
      const waiting = this.#sent(times)
      const passed: Broadcast[] = []
      const chosen: Broadcast[] = []
      while (left > 0 && misfits < misfitsMax) {
        const item = waiting.pop()
        if (item === undefined) break
        if (item.over) continue
        if (item.bytes.length > left) {
          passed.push(item)
          misfits++
          continue
        }
        left -= item.bytes.length
        taken.push(item.bytes)
        if (times + 1 < limit) chosen.push(item)
        else this.#drop(item)
      }
      putBack(passed, waiting)
      again.push(chosen)
    }
    for (const [times, items] of again.entries()) if (items.length > 0) putBack(items, this.#sent(times + 1))
    return taken
  }

  /** Drops a broadcast that is still in `#byTransmits`. */
  #supersede(item: Broadcast | undefined): void {
    if (item === undefined) return
    this.#drop(item)
    if (++this.#replaced > this.#items.size) this.#sweep()
  }

  #drop(item: Broadcast): void {
    item.over = true
    this.#items.delete(item.about)
  }

  /** Removes entries that are `over`: under load, those with many transmissions are rarely reached. */
  #sweep(): void {
    for (const [times, items] of this.#byTransmits.entries())
      this.#byTransmits[times] = items.filter(({ over }) => !over)
    this.#replaced = 0
  }

  #sent(times: number): Broadcast[] {
    while (this.#byTransmits.length <= times) this.#byTransmits.push([])
    return this.#byTransmits[times] as Broadcast[]
  }
}

/** Restores the order: the first that was popped becomes the last again. */
function putBack(items: Broadcast[], waiting: Broadcast[]): void {
  for (let position = items.length - 1; position >= 0; position--) waiting.push(items[position] as Broadcast)
}
