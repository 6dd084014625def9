/** A cache of recent values with a limit on their total size; the oldest entry is evicted first. */
export class BoundedCache<Key, Value> {
  readonly #sizeMax: number
  /** The entries, oldest first. */
  readonly #entries = new Map<Key, { value: Value; size: number; onEvicted: ((value: Value) => void) | undefined }>()
  #size = 0

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key)?.value
  }

  /**
   * Replaces the key's entry. A value larger than a quarter of the limit is not stored.
   * @param onEvicted called once when the value leaves the cache for any reason, also when it is not stored
   */
  set(key: Key, value: Value, size: number, onEvicted?: (value: Value) => void): void {
    this.delete(key)
    if (size > this.#sizeMax / 4) {
      onEvicted?.(value)
      return
    }
    this.#entries.set(key, { value, size, onEvicted })
    this.#size += size
    for (const oldest of this.#entries.keys()) {
      if (this.#size <= this.#sizeMax) break
      this.delete(oldest)
    }
  }

  clear(): void {
    for (const key of this.#entries.keys()) this.delete(key)
  }

  delete(key: Key): void {
    const entry = this.#entries.get(key)
    if (entry === undefined) return
    this.#entries.delete(key)
    this.#size -= entry.size
    entry.onEvicted?.(entry.value)
  }
}
