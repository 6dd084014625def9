/**
 * A sorted map on a B+ tree whose copy-on-write clones take constant time. Rows are immutable: an update replaces the row. Keys
 * sort by their UTF-8 bytes, as Consul's do.
 */
import sorted from 'sorted-btree'
import { bulkLoad } from 'sorted-btree/extended/bulkLoad.js'
import union from 'sorted-btree/extended/union.js'
import { compareText } from '../lib/values.ts'

/** Separates the parts of a compound key, so that keys with the same first parts are neighbours. Never part of a name. */
export const separator = '\0'

const beyondPlainOrder = /[\ud800-\uffff]/

/**
 * Converts a text so that comparing strings (by UTF-16 units) gives the order of their UTF-8 bytes. The orders differ only
 * between surrogates, which encode code points above U+FFFF, and U+E000 to U+FFFF: these ranges are swapped. The conversion
 * works unit by unit, so a prefix of a text gives a prefix of its key.
 */
export function sortKey(text: string): string {
  if (!beyondPlainOrder.test(text)) return text
  let key = ''
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at)
    key += String.fromCharCode(unit < 0xd800 ? unit : unit < 0xe000 ? unit + 0x2000 : unit - 0x800)
  }
  return key
}

/** The inverse of `sortKey`. */
export function fromSortKey(key: string): string {
  if (!beyondPlainOrder.test(key)) return key
  let text = ''
  for (let at = 0; at < key.length; at++) {
    const unit = key.charCodeAt(at)
    text += String.fromCharCode(unit < 0xd800 ? unit : unit < 0xf800 ? unit + 0x800 : unit - 0x2000)
  }
  return text
}

/** Compares texts by their UTF-8 bytes. */
export function byBytes(left: string, right: string): number {
  const a = sortKey(left)
  const b = sortKey(right)
  return a < b ? -1 : a > b ? 1 : 0
}

const upperCase = /[A-Z]+/g

/**
 * Case folding for names that compare case-insensitively. ASCII only, as in DNS (RFC 4343): Unicode's lower case depends on the
 * version of the runtime, and all replicas must agree.
 */
export function caseFolded(name: string): string {
  return name.replace(upperCase, (letters) => letters.toLowerCase())
}

/** The first key after all keys with this prefix; undefined when there is none. */
function afterPrefix(prefix: string): string | undefined {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const unit = prefix.charCodeAt(at)
    if (unit < 0xffff) return prefix.slice(0, at) + String.fromCharCode(unit + 1)
  }
  return undefined
}

/** Rows per tree node: the library's default. */
const nodeSize = 32

/** Keys must have passed through `sortKey`, unless they are known not to need it. */
export class Table<Row> {
  #tree: sorted.default<string, Row>

  constructor(tree: sorted.default<string, Row> = new sorted.default<string, Row>(undefined, compareText, nodeSize)) {
    this.#tree = tree
  }

  /**
   * Appends rows in key order. The cost depends on the new rows alone, because the library joins trees whose ranges do not
   * overlap. A large table can so be built in slices, and is as compact as one built at once.
   * @throws Error when a key does not sort after the one before it
   */
  append(keys: string[], rows: Row[]): void {
    const first = keys[0]
    if (first === undefined) return
    const last = this.#tree.maxKey()
    const added = bulkLoad(keys, rows, nodeSize, compareText)
    if (last === undefined) {
      this.#tree = added
      return
    }
    if (last >= first) throw new Error(`expected a key after "${last}", received "${first}"`)
    this.#tree = union.default<sorted.default<string, Row>, string, Row>(this.#tree, added, () => {
      throw new Error('duplicate key')
    })
  }

  get size(): number {
    return this.#tree.size
  }

  get(key: string): Row | undefined {
    return this.#tree.get(key)
  }

  /** The row at the key, or the closest one before it. */
  atOrBefore(key: string): { key: string; row: Row } | undefined {
    const found = this.#tree.getPairOrNextLower(key)
    return found && { key: found[0], row: found[1] }
  }

  set(key: string, row: Row): void {
    this.#tree.set(key, row)
  }

  delete(key: string): boolean {
    return this.#tree.delete(key)
  }

  /** Visits the rows with this prefix in key order; the table must not change meanwhile. */
  eachWithPrefix(prefix: string, visit: (row: Row, key: string) => void): void {
    const onFound = (key: string, row: Row): void => visit(row, key)
    const end = afterPrefix(prefix)
    if (end !== undefined) {
      this.#tree.forRange(prefix, end, false, onFound)
      return
    }
    const last = this.#tree.maxKey()
    if (last !== undefined && last >= prefix) this.#tree.forRange(prefix, last, true, onFound)
  }

  /** The rows with this prefix, in key order. Returns a new array, so the table may change while it is used. */
  withPrefix(prefix: string): Row[] {
    const rows: Row[] = []
    this.eachWithPrefix(prefix, (row) => rows.push(row))
    return rows
  }

  firstWithPrefix(prefix: string): Row | undefined {
    const found = this.#tree.getPairOrNextHigher(prefix)
    return found?.[0].startsWith(prefix) ? found[1] : undefined
  }

  hasPrefix(prefix: string): boolean {
    return this.firstWithPrefix(prefix) !== undefined
  }

  /** @returns the deleted rows, in key order */
  deletePrefix(prefix: string): Row[] {
    const keys: string[] = []
    const rows: Row[] = []
    this.eachWithPrefix(prefix, (row, key) => {
      keys.push(key)
      rows.push(row)
    })
    const first = keys[0]
    const last = keys.at(-1)
    if (first !== undefined && last !== undefined) this.#tree.deleteRange(first, last, true)
    return rows
  }

  /** All rows in key order. Iterate over a clone if the table may change meanwhile. */
  rows(): Iterable<Row> {
    return this.#tree.values()
  }

  first(): Row | undefined {
    const key = this.#tree.minKey()
    return key === undefined ? undefined : this.#tree.get(key)
  }

  last(): Row | undefined {
    const key = this.#tree.maxKey()
    return key === undefined ? undefined : this.#tree.get(key)
  }

  /** All rows in reverse key order; the table must not change meanwhile. */
  *rowsFromLast(): Generator<Row> {
    for (const [, row] of this.#tree.entriesReversed()) yield row
  }

  /** A table with the same keys and changed rows. */
  map<Other>(change: (row: Row) => Other): Table<Other> {
    return new Table(this.#tree.mapValues(change))
  }

  /** An independent copy; later changes of either do not affect the other. */
  clone(): Table<Row> {
    return new Table(this.#tree.clone())
  }
}
