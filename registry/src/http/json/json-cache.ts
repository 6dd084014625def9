/** Caches JSON that many clients read at once: all blocking queries for a service get the same after a change. */
import { encode } from '../../formats/encode-json.ts'
import { BoundedCache } from '../../lib/bounded-cache.ts'

/** Size limit of the cache, in characters. */
const sizeMax = 4 * 1024 * 1024
/** Size limit of one text, which is encoded in one step. */
const textMax = 1024 * 1024
/** Characters counted for each entry: the store returns a new empty list for each read, and these must not add up. */
const overhead = 1024

export class JsonCache<Row> {
  readonly #toJson: (row: Row) => unknown
  readonly #matches: (row: Row) => boolean
  readonly #tooLong = new WeakSet<readonly Row[]>()
  readonly #texts = new BoundedCache<readonly Row[], string>(sizeMax)

  /** @param matches selects the rows that are encoded; by default all */
  constructor(toJson: (row: Row) => unknown, matches: (row: Row) => boolean = () => true) {
    this.#toJson = toJson
    this.#matches = matches
  }

  /**
   * Compact JSON; undefined if it is too long for one step.
   * @param source must not change, like everything that the store returns
   */
  encode(source: readonly Row[]): string | undefined {
    const known = this.#texts.get(source)
    if (known !== undefined || this.#tooLong.has(source)) return known
    const rows: string[] = []
    let length = 0
    for (const row of source) {
      if (!this.#matches(row)) continue
      const json = encode(this.#toJson(row))
      length += json.length
      if (length > textMax) {
        this.#tooLong.add(source)
        return undefined
      }
      rows.push(json)
    }
    const text = `[${rows.join(',')}]`
    this.#texts.set(source, text, overhead + text.length)
    return text
  }
}
