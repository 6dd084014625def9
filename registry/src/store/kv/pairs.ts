/**
 * A sorted map of keys and values that packs many rows into each buffer (`pair-bytes.ts`), called a leaf. A B+ tree finds the
 * leaf, and a scan finds the row in it. A million keys are some ten thousand objects: garbage collection stays quick, memory is
 * little more than the data, and a snapshot copies bytes instead of encoding rows. Rows are returned as immutable values. A
 * clone shares the leaves; a table copies a shared leaf before it changes it.
 *
 * Like `Table`, it takes keys that `sortKey` made.
 */
import sorted from 'sorted-btree'
import { Corrupt } from '../../errors.ts'
import { compareText } from '../../lib/values.ts'
import type { Index, KvPair } from '../../model.ts'
import { fromSortKey, sortKey } from '../table.ts'
import { eachRow, PairReader, PairWriter } from './pair-bytes.ts'
import { copyOf, isCompact } from './value-encoding.ts'

/** The size of a leaf, unless a single row is longer. */
const leafBytes = 8 * 1024
/** Leaves with few rows left are joined into one of at most this size. */
const joinedBytes = leafBytes / 2

interface Leaf {
  /** The table that may change this leaf in place. */
  owner: object
  bytes: Buffer
  used: number
  /** Where the last row begins: most keys are added in order. */
  last: number
}

type Leaves = sorted.default<string, Leaf>

export class Pairs {
  /** The leaves, by the first key that each leaf may hold; '' for the first leaf. */
  readonly #leaves: Leaves
  #owner = {}
  #size: number
  readonly #writer = new PairWriter()
  /** Lower row indexes are reported as this one. A restore so changes the indexes of all rows at once. */
  readonly stampMin: Index
  readonly #row: PairReader
  /** The last row written or read, which is often read next. */
  #recent: { tableKey: string; pair: KvPair } | undefined

  constructor(stampMin: Index = 0, leaves: Leaves = new sorted.default(undefined, compareText), size = 0) {
    this.stampMin = stampMin
    this.#row = new PairReader(stampMin)
    this.#leaves = leaves
    this.#size = size
  }

  get size(): number {
    return this.#size
  }

  get(tableKey: string): KvPair | undefined {
    if (this.#recent?.tableKey === tableKey) return this.#recent.pair
    const leaf = this.#leaves.getPairOrNextLower(tableKey)?.[1]
    if (leaf === undefined) return undefined
    const key = fromSortKey(tableKey)
    const at = this.#find(leaf, this.#writer.key(key))
    if (at < 0) return undefined
    const pair = this.#row.open(leaf.bytes, at).pair(key)
    // The leaf may be edited in place.
    pair.value = copyOf(pair.value)
    this.#recent = { tableKey, pair }
    return pair
  }

  set(tableKey: string, pair: KvPair): void {
    const [separator, leaf] = this.#ownLeaf(tableKey)
    const key = this.#writer.key(pair.key)
    const found = this.#find(leaf, key)
    const at = found < 0 ? ~found : found
    const end = found < 0 ? at : this.#row.open(leaf.bytes, at).end
    if (found < 0) this.#size++
    this.#writer.row(pair)
    this.#replace(separator, leaf, at, end)
    this.#recent = isCompact(pair.value) ? { tableKey, pair } : undefined
  }

  delete(tableKey: string): boolean {
    const found = this.#leaves.getPairOrNextLower(tableKey)?.[1]
    const key = fromSortKey(tableKey)
    if (found === undefined || this.#find(found, this.#writer.key(key)) < 0) return false
    this.#recent = undefined
    const [separator, leaf] = this.#ownLeaf(tableKey)
    const at = this.#find(leaf, this.#writer.key(key))
    this.#cut(separator, leaf, { from: at, to: this.#row.open(leaf.bytes, at).end })
    this.#size--
    return true
  }

  /** The highest modifyIndex under the prefix; 0 when there are no rows. */
  newestIndex(prefix: string): Index {
    let newest = 0
    for (const { row } of this.#rowsWithPrefix(prefix)) newest = Math.max(newest, row.modifyIndex)
    return newest
  }

  /**
   * The keys with this prefix, in key order. Iterate over a clone if the table may change meanwhile.
   * @param from leaves out the keys before this one, which has the prefix, too; they are not read
   */
  *keys(prefix: string, from = prefix): Generator<string> {
    for (const { row } of this.#rowsWithPrefix(prefix, from)) yield row.key
  }

  /** @returns the deleted keys, in order */
  deletePrefix(prefix: string): string[] {
    const gone: string[] = []
    const cuts: { separator: string; from: number; to: number }[] = []
    for (const { row, separator, at } of this.#rowsWithPrefix(prefix)) {
      gone.push(row.key)
      const cut = cuts.at(-1)
      if (cut?.separator === separator) cut.to = row.end
      else cuts.push({ separator, from: at, to: row.end })
    }
    this.#recent = undefined
    this.#size -= gone.length
    // From the last cut to the first: the rest of a leaf may be joined to the one before it.
    for (const { separator, from, to } of cuts.reverse()) {
      const [, leaf] = this.#ownLeaf(separator)
      this.#cut(separator, leaf, { from, to })
    }
    return gone
  }

  /** The rows in key order. Call this on a clone: the values are parts of leaves, which changes edit in place. */
  *rows(prefix = ''): Generator<KvPair> {
    for (const { row } of this.#rowsWithPrefix(prefix)) yield row.pair()
  }

  /**
   * All rows in their binary format, in portions of at least `portionBytes`. Where they are cut depends on the rows alone, so
   * equal tables give equal portions. The pieces of a portion are the leaves' own memory: call this on a clone.
   */
  *packed(portionBytes: number): Generator<{ rows: number; pieces: Uint8Array[] }> {
    const row = new PairReader()
    let pieces: Uint8Array[] = []
    let filled = 0
    let rows = 0
    for (const { bytes, used } of this.#leaves.values()) {
      let from = 0
      for (let at = 0; at < used; at = row.end) {
        row.open(bytes, at)
        rows++
        if (filled + row.end - from < portionBytes) continue
        pieces.push(bytes.subarray(from, row.end))
        yield { rows, pieces }
        pieces = []
        filled = 0
        rows = 0
        from = row.end
      }
      if (from < used) pieces.push(bytes.subarray(from, used))
      filled += used - from
    }
    if (rows > 0) yield { rows, pieces }
  }

  /** Appends rows in key order. @throws Error when a key does not sort after the one before it */
  append(pairs: readonly KvPair[]): void {
    this.appendPacked(Buffer.concat(pairs.map((pair) => this.#writer.row(pair).copy())))
  }

  /**
   * Appends rows in their binary format; copies the bytes.
   * @returns the number of rows. @throws Corrupt when the bytes are not rows in order; some rows may have been added by then
   */
  appendPacked(given: Uint8Array): number {
    const bytes = Buffer.from(given.buffer, given.byteOffset, given.length)
    let leaf = this.#leaves.size === 0 ? undefined : this.#ownLeaf(this.#leaves.maxKey() as string)[1]
    /** The previous key: its buffer and position. */
    let before = { bytes: bytes, from: 0, to: 0, any: false }
    if (leaf !== undefined) {
      const { keyAt, keyEnd } = this.#row.open(leaf.bytes, leaf.last)
      before = { bytes: leaf.bytes, from: keyAt, to: keyEnd, any: true }
    }
    let count = 0
    /** Rows from this position on are not yet copied to a leaf. */
    let from = 0
    const take = (to: number, last: number) => {
      if (leaf === undefined || to === from) return
      bytes.copy(leaf.bytes, leaf.used, from, to)
      leaf.last = leaf.used + last - from
      leaf.used += to - from
      from = to
    }
    let lastAt = 0
    eachRow(bytes, (row, at) => {
      if (before.any && row.compare(before.bytes, before.from, before.to) <= 0) {
        const key = before.bytes.toString('utf8', before.from, before.to)
        throw new Corrupt(`expected a key after "${key}", received "${row.key}"`)
      }
      before.bytes = bytes
      before.from = row.keyAt
      before.to = row.keyEnd
      before.any = true
      if (leaf === undefined || leaf.used + row.end - from > leafBytes) {
        take(at, lastAt)
        leaf = { owner: this.#owner, bytes: withRoom(nothing, Math.max(leafBytes, row.end - at)), used: 0, last: 0 }
        this.#leaves.set(this.#leaves.size === 0 ? '' : sortKey(row.key), leaf)
      } else if (leaf.bytes.length < leafBytes) {
        leaf.bytes = withRoom(leaf.bytes, leafBytes)
      }
      lastAt = at
      count++
    })
    take(bytes.length, lastAt)
    this.#size += count
    this.#recent = undefined
    return count
  }

  /** An independent copy; later changes of either do not affect the other. */
  clone(): Pairs {
    return this.stampedFrom(this.stampMin)
  }

  /** A clone that reports lower row indexes as `index`. Its cost does not depend on the number of rows. */
  stampedFrom(index: Index): Pairs {
    this.#owner = {}
    return new Pairs(index, this.#leaves.clone(), this.#size)
  }

  /** The leaf for this key, copied first if a clone shares it. */
  #ownLeaf(tableKey: string): [separator: string, leaf: Leaf] {
    const found = this.#leaves.getPairOrNextLower(tableKey)
    if (found === undefined) {
      const leaf = { owner: this.#owner, bytes: Buffer.alloc(0), used: 0, last: 0 }
      this.#leaves.set('', leaf)
      return ['', leaf]
    }
    const [separator, leaf] = found
    if (leaf.owner === this.#owner) return found
    const own = { ...leaf, owner: this.#owner, bytes: withRoom(leaf.bytes.subarray(0, leaf.used), leaf.bytes.length) }
    this.#leaves.set(separator, own)
    return [separator, own]
  }

  /** The position of the row with this key, or the complement of where it would be inserted. */
  #find({ bytes, used, last }: Leaf, { bytes: key, start, end }: PairWriter): number {
    if (used === 0) return ~0
    const row = this.#row
    const order = row.open(bytes, last).compare(key, start, end)
    if (order < 0) return ~used
    if (order === 0) return last
    for (let at = 0; at < last; at = row.end) {
      const order = row.open(bytes, at).compare(key, start, end)
      if (order === 0) return at
      if (order > 0) return ~at
    }
    return ~last
  }

  /** Replaces the bytes from `at` to `end` by the row in the writer. */
  #replace(separator: string, leaf: Leaf, at: number, end: number): void {
    const row = this.#writer
    const used = leaf.used + row.length - (end - at)
    if (used > leafBytes && leaf.used > end - at) {
      this.#split(separator, leaf, { at, end, row: row.copy() })
      return
    }
    if (used > leaf.bytes.length) leaf.bytes = withRoom(leaf.bytes.subarray(0, leaf.used), roomFor(used))
    if (at === leaf.used || (at === leaf.last && end > at)) leaf.last = at
    else leaf.last += row.length - (end - at)
    leaf.bytes.copyWithin(at + row.length, end, leaf.used)
    row.bytes.copy(leaf.bytes, at, row.start, row.end)
    leaf.used = used
    trim(leaf)
  }

  /** Splits a leaf that a new row would make too large. */
  #split(separator: string, leaf: Leaf, { at, end, row }: { at: number; end: number; row: Buffer }): void {
    const { bytes, used } = leaf
    if (at === used) {
      // A row after all others: the leaf stays full, which is right for keys added in order. The row goes to the next leaf if
      // that is nearly empty, or keys added in reverse order would each get a leaf of their own.
      const after = this.#leaves.nextHigherPair(separator)
      if (after !== undefined && row.length + after[1].used <= joinedBytes) this.#prepend(row, after)
      else this.#addLeaves(row)
      return
    }
    const all = Buffer.concat([bytes.subarray(0, at), row, bytes.subarray(end, used)])
    const cut = middle(all)
    leaf.bytes = withRoom(all.subarray(0, cut), roomFor(cut))
    leaf.used = cut
    leaf.last = lastRow(leaf.bytes, cut)
    if (cut > leafBytes && leaf.last > 0) this.#halve(separator, leaf)
    this.#addLeaves(all.subarray(cut))
  }

  /** Inserts a row before all others of the leaf. */
  #prepend(row: Buffer, [separator, leaf]: [string, Leaf]): void {
    const used = row.length + leaf.used
    const bytes = withRoom(row, roomFor(used))
    leaf.bytes.copy(bytes, row.length, 0, leaf.used)
    this.#leaves.delete(separator)
    const first = sortKey(this.#row.open(row, 0).key)
    this.#leaves.set(first, { owner: this.#owner, bytes, used, last: row.length + leaf.last })
  }

  /** Divides a leaf that a long row made too large. */
  #halve(separator: string, leaf: Leaf): void {
    const all = leaf.bytes.subarray(0, leaf.used)
    this.#leaves.delete(separator)
    this.#addLeaves(all, separator)
  }

  /** Creates as many leaves as these rows need. */
  #addLeaves(rows: Buffer, separator = sortKey(this.#row.open(rows, 0).key)): void {
    const last = lastRow(rows, rows.length)
    if (rows.length <= leafBytes || last === 0) {
      const bytes = withRoom(rows, Math.max(leafBytes, rows.length))
      this.#leaves.set(separator, { owner: this.#owner, bytes, used: rows.length, last })
      return
    }
    const cut = middle(rows)
    this.#addLeaves(rows.subarray(0, cut), separator)
    this.#addLeaves(rows.subarray(cut))
  }

  /** Removes whole rows. A leaf with little left is joined to the next one, or the previous one. */
  #cut(separator: string, leaf: Leaf, { from, to }: { from: number; to: number }): void {
    leaf.bytes.copyWithin(from, to, leaf.used)
    leaf.used -= to - from
    leaf.last = lastRow(leaf.bytes, leaf.used)
    if (leaf.used === 0) {
      this.#leaves.delete(separator)
      this.#keepFirstSeparator()
      return
    }
    trim(leaf)
    if (leaf.used > joinedBytes / 2) return
    const after = this.#leaves.nextHigherPair(separator)
    if (after !== undefined && leaf.used + after[1].used <= joinedBytes) this.#join([separator, leaf], after)
    else {
      const before = this.#leaves.nextLowerPair(separator)
      if (before !== undefined && before[1].used + leaf.used <= joinedBytes) this.#join(before, [separator, leaf])
    }
  }

  #join([separator, one]: [string, Leaf], [after, other]: [string, Leaf]): void {
    const used = one.used + other.used
    const bytes = withRoom(one.bytes.subarray(0, one.used), roomFor(used))
    other.bytes.copy(bytes, one.used, 0, other.used)
    this.#leaves.delete(after)
    this.#leaves.set(separator, { owner: this.#owner, bytes, used, last: one.used + other.last })
  }

  /** The first leaf must be found for keys that sort before all others. */
  #keepFirstSeparator(): void {
    const first = this.#leaves.minKey()
    if (first === undefined || first === '') return
    const leaf = this.#leaves.get(first) as Leaf
    this.#leaves.delete(first)
    this.#leaves.set('', leaf)
  }

  /** Yields the same object each time; it is valid until the next step. */
  *#rowsWithPrefix(
    prefix: string,
    from = prefix,
  ): Generator<{ readonly row: PairReader; readonly separator: string; readonly at: number }> {
    const row = new PairReader(this.stampMin)
    const position = { row, separator: '', at: 0 }
    const common = Buffer.from(fromSortKey(prefix))
    const start = from === prefix ? common : Buffer.from(fromSortKey(from))
    let found = this.#leaves.getPairOrNextLower(from)
    while (found !== undefined) {
      const [separator, { bytes, used }] = found
      for (let at = 0; at < used; at = row.end) {
        if (row.open(bytes, at).compare(start, 0, start.length) < 0) continue
        if (!row.startsWith(common)) return
        position.separator = separator
        position.at = at
        yield position
      }
      found = this.#leaves.nextHigherPair(separator)
    }
  }
}

const nothing = new Uint8Array(0)

/** A copy in a buffer of this length. */
function withRoom(bytes: Uint8Array, length: number): Buffer {
  // Not from Node's shared pool: a slice would keep the whole pool allocated.
  const larger = Buffer.allocUnsafeSlow(length)
  larger.set(bytes)
  return larger
}

/** Doubles, so that a growing leaf is not copied for every row, and a small table stays small. */
function roomFor(bytes: number): number {
  let room = 256
  while (room < bytes && room < leafBytes) room *= 2
  return Math.max(room, bytes)
}

/** Frees the room that a deleted long row had needed. */
function trim(leaf: Leaf): void {
  const room = roomFor(leaf.used)
  if (leaf.bytes.length > leafBytes && leaf.bytes.length > room) {
    leaf.bytes = withRoom(leaf.bytes.subarray(0, leaf.used), room)
  }
}

/** Where the last row begins; 0 for an empty leaf. */
function lastRow(bytes: Buffer, used: number): number {
  const row = new PairReader()
  let last = 0
  for (let at = 0; at < used; at = row.end) {
    row.open(bytes, at)
    last = at
  }
  return last
}

/** The boundary between rows that is nearest to the middle. Needs at least two rows. */
function middle(rows: Buffer): number {
  const row = new PairReader()
  let best = 0
  for (let at = row.open(rows, 0).end; at < rows.length; at = row.open(rows, at).end) {
    if (best === 0 || Math.abs(at - rows.length / 2) < Math.abs(best - rows.length / 2)) best = at
  }
  return best
}
