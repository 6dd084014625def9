/**
 * The key-value store. A write that changes nothing keeps its index and wakes no watcher (Consul 1.8). A deletion leaves a
 * tombstone, so that the index of a prefix never moves back while a client may still wait on it.
 *
 * Locks are advisory: a write or deletion without a session succeeds even if another session holds the key.
 */
import type { Index, KvPair, SessionBehavior, SessionId } from '../../model.ts'
import type { Result } from '../command.ts'
import { byBytes, sortKey, Table } from '../table.ts'
import type { Indexed, KeysSnapshot } from '../view.ts'
import type { Watchers } from '../watchers.ts'
import { type LockDelay, Locks, type LocksState } from './locks.ts'
import { Pairs } from './pairs.ts'

/** Records the deletion of `key`, or of everything that begins with it, at `index`. */
export interface Tombstone {
  key: string
  index: Index
  /** When all keys with this prefix were last deleted at once; 0: never. A single tombstone stands for all of them. */
  treeIndex: Index
}

/** The complete state of the keys, for a snapshot. */
export interface KvState {
  /** The last change or deletion of any key. */
  changed: Index
  /** The pairs, without the sessions that hold them. */
  pairs: Pairs
  tombstones: Table<Tombstone>
  locks: LocksState
}

interface KvWrite {
  key: string
  value: Uint8Array
  flags: string
}

export class Kv {
  readonly #watchers: Watchers
  #pairs: Pairs
  #tombstones: Table<Tombstone>
  #changed: Index
  readonly #locks: Locks
  /** Tombstones in order of deletion, for `reap`. An entry is obsolete when its key was deleted again later. */
  #tombstoneQueue: Tombstone[]

  constructor(watchers: Watchers, state: KvState = emptyState()) {
    this.#watchers = watchers
    this.#locks = new Locks(state.locks)
    this.#pairs = state.pairs
    this.#tombstones = state.tombstones
    this.#changed = state.changed
    this.#tombstoneQueue = [...state.tombstones.rows()].sort((a, b) => a.index - b.index || byBytes(a.key, b.key))
  }

  /** The number of keys. */
  get size(): number {
    return this.#pairs.size
  }

  /** The state as a copy-on-write clone. */
  state(): KvState {
    return {
      changed: this.#changed,
      pairs: this.#pairs.clone(),
      tombstones: this.#tombstones.clone(),
      locks: this.#locks.state(),
    }
  }

  /** @returns a function that restores the current state; valid until the next `reap` */
  savepoint(): () => void {
    const { changed, pairs, tombstones } = this.state()
    const locksBack = this.#locks.savepoint()
    const queued = this.#tombstoneQueue.length
    return () => {
      this.#changed = changed
      this.#pairs = pairs
      this.#tombstones = tombstones
      locksBack()
      this.#tombstoneQueue.length = queued
    }
  }

  /** `value` false: `cas` did not match. A holder keeps the lock, but lockIndex is reset to 0 (Consul 1.8). */
  set(index: Index, write: KvWrite & { cas?: Index }): Result {
    const existing = this.#pairs.get(sortKey(write.key))
    if (write.cas !== undefined && write.cas !== (existing?.modifyIndex ?? 0)) return { value: false }
    this.#put(index, existing, write, 0)
    return { value: true }
  }

  /**
   * Sets the key and acquires the lock. The caller has checked that the session exists and that the key is not delayed. `value`
   * false: another session holds the key. The holder may acquire it again.
   */
  lock(index: Index, write: KvWrite, session: SessionId): Result {
    const { key } = write
    const holder = this.#locks.holder(key)
    if (holder !== undefined && holder !== session) return { value: false }
    const existing = this.#pairs.get(sortKey(key))
    const lockIndex = existing?.lockIndex ?? 0
    if (holder === session) this.#put(index, existing, write, lockIndex)
    else {
      this.#locks.hold(key, session)
      this.#put(index, existing, write, lockIndex + 1, true)
    }
    return { value: true }
  }

  /** Sets the key and releases the lock. `value` false: the session does not hold it. */
  unlock(index: Index, write: KvWrite, session: SessionId): Result {
    const { key } = write
    if (this.#locks.holder(key) !== session) return { value: false }
    const existing = this.#pairs.get(sortKey(key))
    this.#locks.release(key)
    this.#put(index, existing, write, existing?.lockIndex ?? 0, true)
    return { value: true }
  }

  /** Adds a pair of another state, with its lockIndex and the session that holds it, if any. */
  restorePair(index: Index, write: KvWrite, lockIndex: Index, session: SessionId | undefined): void {
    const { key } = write
    this.#locks.release(key)
    if (session !== undefined) this.#locks.hold(key, session)
    this.#put(index, this.#pairs.get(sortKey(key)), write, lockIndex, true)
  }

  /** Releases or deletes the keys of a session that has ended, and starts their lock-delay. */
  sessionEnded(index: Index, session: SessionId, behavior: SessionBehavior, delay: number): string[] {
    const keys = this.#locks.keysOf(session)
    for (const key of keys) {
      this.#locks.release(key)
      const existing = this.#pairs.get(sortKey(key))
      if (existing === undefined)
        throw new Error(`session ${session} holds key ${JSON.stringify(key)}, which is absent`)
      if (behavior === 'delete') this.delete(index, key)
      else this.#put(index, existing, existing, existing.lockIndex, true)
      if (delay > 0) this.#locks.delay({ key, index, lasts: delay })
    }
    return keys
  }

  /** Ends the lock-delay of these keys. */
  endDelays(marks: readonly { key: string; index: Index }[]): Result {
    for (const { key, index } of marks) this.#locks.endDelay(key, index)
    return { value: true }
  }

  keysOf(session: SessionId): string[] {
    return this.#locks.keysOf(session)
  }

  /** Whether the key's lock-delay is running: no session can acquire it until it ends. */
  isDelayed(key: string): boolean {
    return this.#locks.isDelayed(key)
  }

  lockDelays(): LockDelay[] {
    return this.#locks.delays()
  }

  briefLockDelays(): LockDelay[] {
    return this.#locks.briefDelays()
  }

  /** Deleting a missing key succeeds, changes nothing, and matches any `cas` (Consul's kvsDeleteCAS). */
  delete(index: Index, key: string, cas?: Index): Result {
    const tableKey = sortKey(key)
    const existing = this.#pairs.get(tableKey)
    if (existing === undefined) return { value: true }
    if (cas !== undefined && cas !== existing.modifyIndex) return { value: false }
    this.#pairs.delete(tableKey)
    this.#locks.release(key)
    this.#addTombstone(index, key)
    this.#watchers.keyChanged(key)
    return { value: true }
  }

  /**
   * Deletes every key that begins with `prefix` and leaves one tombstone there. That is enough: a longer prefix is either empty
   * now, and has the index of the last change of any key, or has newer keys.
   */
  deletePrefix(index: Index, prefix: string): Result {
    const gone = this.#pairs.deletePrefix(sortKey(prefix))
    if (gone.length === 0) return { value: true }
    this.#addTombstone(index, prefix, true)
    for (const key of gone) {
      this.#locks.release(key)
      this.#watchers.keyChanged(key)
    }
    return { value: true }
  }

  /**
   * Removes tombstones up to `upTo`. The index of a prefix may move back to that of its remaining keys; no watcher is woken.
   */
  reap(upTo: Index): Result {
    let reaped = 0
    for (const tombstone of this.#tombstoneQueue) {
      if (tombstone.index > upTo) break
      reaped++
      const tableKey = sortKey(tombstone.key)
      if (this.#tombstones.get(tableKey)?.index === tombstone.index) this.#tombstones.delete(tableKey)
    }
    if (reaped > 0) this.#tombstoneQueue = this.#tombstoneQueue.slice(reaped)
    return { value: true }
  }

  pair(key: string): Indexed<KvPair | undefined> {
    const value = this.#pairs.get(sortKey(key))
    return { index: value?.modifyIndex ?? this.#tableIndex, value: value && this.#withHolder(value) }
  }

  withPrefix(prefix: string): Indexed<KvPair[]> {
    const { index, value } = this.prefixSnapshot(prefix)
    return { index, value: [...value.pairs()] }
  }

  keys(prefix: string, separator = ''): Indexed<string[]> {
    const { index, value } = this.prefixSnapshot(prefix)
    return { index, value: [...value.keys(separator)] }
  }

  keysFrom(key: string): Iterable<string> {
    return this.#pairs.keys('', sortKey(key))
  }

  prefixSnapshot(prefix: string): Indexed<KeysSnapshot> {
    const tableKey = sortKey(prefix)
    const newest = this.#pairs.newestIndex(tableKey)
    const value: KeysSnapshot = { isEmpty: newest === 0, pairs: () => [], keys: () => [] }
    if (newest > 0) {
      const state = this.state()
      value.pairs = () => pairsWithHolders(state, tableKey)
      value.keys = (separator) => foldedKeys(state.pairs.keys(tableKey), prefix.length, separator)
    }
    return { index: (prefix !== '' && this.#ownIndex(tableKey, newest)) || this.#tableIndex, value }
  }

  /**
   * The prefix whose changes end a wait for `prefix`. An unused folder has the index of all keys, and Consul ends a wait for it
   * when one of the keys changes that begin most like it. Spring relies on that: it waits for its folders one after the other.
   * Keys outside its top folder do not count. For a top folder that no key resembles, each write does, as in Consul.
   */
  awaitedPrefix(prefix: string): string {
    const tableKey = sortKey(prefix)
    const hasKeys = (length: number) => !this.#pairs.keys(tableKey.slice(0, length)).next().done
    if (hasKeys(prefix.length) || this.#ownIndex(tableKey, 0) > 0) return prefix
    // A binary search for the longest beginning that a key shares.
    let shared = prefix.slice(0, -1).indexOf('/') + 1
    let tooLong = prefix.length
    while (shared + 1 < tooLong) {
      const middle = (shared + tooLong) >> 1
      if (hasKeys(middle)) shared = middle
      else tooLong = middle
    }
    return prefix.slice(0, shared)
  }

  /** The index of the empty prefix, which covers every change; also that of an unused prefix. */
  get #tableIndex(): Index {
    return Math.max(1, this.#changed)
  }

  /**
   * The last change or deletion under a prefix. 0: it is unused, as nothing happened there since a tree above it was deleted.
   * @param newest the highest index of the keys under the prefix
   */
  #ownIndex(tableKey: string, newest: Index): Index {
    let index = newest
    this.#tombstones.eachWithPrefix(tableKey, (tombstone) => {
      index = Math.max(index, tombstone.index)
    })
    return index >= this.#treeIndexAbove(tableKey) ? index : 0
  }

  /**
   * The latest deletion of a whole tree that contains `tableKey`; each left one tombstone at its prefix. Searches from the longest
   * prefix down and skips lengths without a tombstone: a prefix can be as long as a request, and a lookup at every length would
   * take quadratic time.
   */
  #treeIndexAbove(tableKey: string): Index {
    let index = 0
    let length = tableKey.length - 1
    while (length >= 0) {
      const before = this.#tombstones.atOrBefore(tableKey.slice(0, length))
      if (before === undefined) break
      const common = commonLength(tableKey, before.key)
      if (common < before.key.length) {
        // A tombstone that shares a longer prefix with `tableKey` would sort after this one and would have been found instead.
        length = common
        continue
      }
      index = Math.max(index, before.row.treeIndex)
      length = common - 1
    }
    return index
  }

  /** Adds the session that holds the key, if any. */
  #withHolder(pair: KvPair): KvPair {
    const session = this.#locks.holder(pair.key)
    return session === undefined ? pair : { ...pair, session }
  }

  /** Stores the pair and notifies watchers, unless nothing differs and the holder is unchanged (`heldAnew`). */
  #put(
    index: Index,
    existing: KvPair | undefined,
    { key, value, flags }: KvWrite,
    lockIndex: Index,
    heldAnew = false,
  ): void {
    const same =
      existing?.flags === flags && existing.lockIndex === lockIndex && Buffer.compare(existing.value, value) === 0
    if (same && !heldAnew) return
    this.#pairs.set(sortKey(key), {
      key,
      value,
      flags,
      lockIndex,
      createIndex: existing?.createIndex ?? index,
      modifyIndex: index,
    })
    this.#changed = index
    this.#watchers.keyChanged(key)
  }

  #addTombstone(index: Index, key: string, tree = false): void {
    const treeIndex = tree ? index : (this.#tombstones.get(sortKey(key))?.treeIndex ?? 0)
    const tombstone = { key, index, treeIndex }
    this.#tombstones.set(sortKey(key), tombstone)
    this.#tombstoneQueue.push(tombstone)
    this.#changed = index
  }
}

/** The pairs in key order, each with the session that holds it. */
export function* pairsWithHolders({ pairs, locks }: KvState, prefix = ''): Generator<KvPair> {
  for (const pair of pairs.rows(prefix)) {
    const session = locks.holds.size === 0 ? undefined : locks.holds.get(sortKey(pair.key))?.session
    yield session === undefined ? pair : { ...pair, session }
  }
}

/** Keys with the same text up to the first separator after the prefix become one entry. They are neighbours in key order. */
export function* foldedKeys(keys: Iterable<string>, prefixLength: number, separator: string): Generator<string> {
  let last: string | undefined
  for (const key of keys) {
    const cut = separator === '' ? -1 : key.indexOf(separator, prefixLength)
    const name = cut < 0 ? key : key.slice(0, cut + separator.length)
    if (name !== last) yield name
    last = name
  }
}

function commonLength(one: string, other: string): number {
  const most = Math.min(one.length, other.length)
  let length = 0
  while (length < most && one.charCodeAt(length) === other.charCodeAt(length)) length++
  return length
}

function emptyState(): KvState {
  return { changed: 0, pairs: new Pairs(), tombstones: new Table(), locks: { holds: new Table(), delays: new Table() } }
}
