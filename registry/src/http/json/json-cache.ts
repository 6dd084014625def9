/** Caches JSON that many clients read at once: all blocking queries for a service get the same after a change. */
import { encode } from '../../formats/encode-json.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'

/** Size limit of the cache, in characters. */
const sizeMax = 4 * 1024 * 1024
/** Characters counted for each entry: the store returns a new empty list for each read, and these must not add up. */
const overhead = 1024

export class JsonCache<Source extends object> {
  readonly #shape: (source: Source) => unknown
  readonly #texts = new BoundedCache<Source, string>(sizeMax)

  /** @param shape converts a source to what is encoded */
  constructor(shape: (source: Source) => unknown) {
    this.#shape = shape
  }

  /** Compact JSON. @param source must not change, like everything that the store returns */
  encode(source: Source): string {
    const known = this.#texts.get(source)
    if (known !== undefined) return known
    const text = encode(this.#shape(source))
    this.#texts.set(source, text, overhead + text.length)
    return text
  }
}
