/**
 * Caches encoded replies. The key is the whole query but for its id, so RD, EDNS and the case of letters count. An entry is evicted
 * as soon as the store changes in a topic that the reply was made from, so there is no time to live here.
 */
import type { ResourceRecord } from '../../formats/dns/message.ts'
import type { Random } from '../../io/random.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'
import type { StoreView, Topic } from '../../store/view.ts'

/** The approximate size limit of the cache, in octets. */
const cacheBytesMax = 32 * 1024 * 1024
/** Approximate octets of an entry besides its packets. */
const entryOverhead = 512
/** The longest query that is cached, in octets. */
const queryMax = 128
/** The most topics of a cached reply: more would be costly to watch, and the reply evicted all the time. */
const topicsMax = 8
/** The most packets per entry. With more records than this, not every one comes first between two shuffles. */
const rotationsMax = 32
/** Approximate octets of a record and its additional records before they are encoded. */
const recordSize = 1000
/** The most queries remembered as seen once. Caching starts at the second, so floods of random names evict nothing. */
const seenOnceMax = 4096

export interface CachedReply {
  /** The approximate size in octets. */
  readonly size: number
  /** A new copy for each call: the caller writes the id of the query into it. */
  packet(): Uint8Array
}

export class FixedReply implements CachedReply {
  readonly size: number
  readonly #packet: Buffer

  constructor(packet: Uint8Array) {
    this.#packet = unpooledCopy(packet)
    this.size = packet.length
  }

  packet(): Uint8Array {
    return Buffer.from(this.#packet)
  }
}

/**
 * A reply about interchangeable instances whose records `shuffled-reply.ts` cannot move. Each comes first as often as the others:
 * there is a packet for each rotation of the records, and after a few rounds they are shuffled, and the packets encoded again.
 */
export class RotatingReply implements CachedReply {
  readonly size: number
  readonly #random: Random
  readonly #encode: (records: ResourceRecord[]) => Uint8Array
  readonly #rotations: number
  readonly #rounds: number
  #records: ResourceRecord[]
  #packets: (Buffer | undefined)[] = []
  #served = 0

  /** @param length octets of one packet */
  constructor(
    records: ResourceRecord[],
    random: Random,
    length: number,
    encode: (records: ResourceRecord[]) => Uint8Array,
  ) {
    this.#records = records
    this.#random = random
    this.#encode = encode
    this.#rotations = Math.min(records.length, rotationsMax)
    this.#rounds = records.length > rotationsMax ? 2 : 8
    this.size = length * this.#rotations + records.length * recordSize
  }

  packet(): Uint8Array {
    const rotation = this.#served % this.#rotations
    if (this.#served % (this.#rotations * this.#rounds) === 0) {
      this.#records = this.#random.shuffle(this.#records)
      this.#packets = []
    }
    this.#served++
    this.#packets[rotation] ??= unpooledCopy(this.#encode(this.#rotated(rotation)))
    return Buffer.from(this.#packets[rotation])
  }

  #rotated(rotation: number): ResourceRecord[] {
    const first = Math.floor((rotation * this.#records.length) / this.#rotations)
    return [...this.#records.slice(first), ...this.#records.slice(0, first)]
  }
}

export class ReplyCache {
  readonly #replies = new BoundedCache<string, CachedReply>(cacheBytesMax)
  readonly #seenOnce = new Set<string>()
  #view: StoreView | undefined

  /** A copy of the reply, without the id of the query; undefined: not cached. */
  find(key: string, view: StoreView): Uint8Array | undefined {
    // Another view is that of another store.
    if (view !== this.#view) {
      this.#replies.clear()
      this.#view = view
    }
    return this.#replies.get(key)?.packet()
  }

  clear(): void {
    this.#replies.clear()
  }

  /**
   * To be called in the same turn in which the store was read.
   * @param topics all topics that the reply was made from
   * @param make called when the reply is to be cached
   */
  store(key: string, topics: readonly Topic[], make: () => CachedReply): void {
    const view = this.#view
    if (view === undefined || key.length > queryMax || topics.length > topicsMax || !this.#isRepeated(key)) return
    const evict = () => {
      this.#replies.delete(key)
      // It was asked more than once, so the next reply is to be cached at once.
      this.#addSeen(key)
    }
    const unwatch = topics.map((topic) => view.watch(topic, evict))
    const reply = make()
    this.#replies.set(key, reply, entryOverhead + reply.size, () => {
      for (const end of unwatch) end()
    })
  }

  #isRepeated(key: string): boolean {
    if (this.#seenOnce.delete(key)) return true
    this.#addSeen(key)
    return false
  }

  #addSeen(key: string): void {
    if (this.#seenOnce.size >= seenOnceMax) this.#seenOnce.clear()
    this.#seenOnce.add(key)
  }
}

/** The octets of a query without its id, as Latin-1. */
export function queryText(packet: Uint8Array): string {
  return Buffer.from(packet.buffer, packet.byteOffset, packet.length).toString('latin1', 2)
}

/** A copy to keep. Node's small buffers are slices of a pool of 8 KB, and each would keep its whole pool from being collected. */
export function unpooledCopy(packet: Uint8Array): Buffer {
  return Buffer.from(new Uint8Array(packet).buffer)
}
