/** Caches JSON that many clients read at once: all blocking queries for a service get the same after a change. */
import { encode } from '../../formats/encode-json.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'

/** Size limit of the cache, in characters. */
const sizeMax = 4 * 1024 * 1024
/** Characters counted for each entry: the store returns a new empty list for each read, and these must not add up. */
const overhead = 1024

export class JsonCache<Source extends object> {
  readonly #shape: (source: Source) => readonly unknown[]
  readonly #texts = new BoundedCache<Source, string>(sizeMax)

  /** @param shape converts a source to the list that is encoded */
  constructor(shape: (source: Source) => readonly unknown[]) {
    this.#shape = shape
  }

  /**
   * Compact JSON; undefined if it is too long for the cache, and for one step.
   * @param source must not change, like everything that the store returns
   */
  encode(source: Source): string | undefined {
    const known = this.#texts.get(source)
    if (known !== undefined) return known
    const rows: string[] = []
    let length = 0
    for (const row of this.#shape(source)) {
      const json = encode(row)
      length += json.length
      if (length > sizeMax) return undefined
      rows.push(json)
    }
    const text = `[${rows.join(',')}]`
    this.#texts.set(source, text, overhead + text.length)
    return text
  }
}
