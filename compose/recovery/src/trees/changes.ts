/**
 * The changes that one pass makes to a copy. Each change is a line of JSON, and the bytes of `blocks` follow their line. This format is
 * sent and stored; never change it.
 *
 * A pass changes each path at most once, and says what the path must be instead of what has happened to the path. The changes can therefore
 * be applied again from their beginning, after a crash at any point.
 */
import type { Metadata } from './tree.ts'

/** A new entry, the entry that has this path already, or the entry at this position of `hold`. */
export type Source = 'new' | 'kept' | number

export type Change =
  /** Comes first. Names the files that continue under other paths. */
  | [kind: 'hold', paths: string[]]
  | [kind: 'remove', path: string]
  | [kind: 'put', path: string, metadata: Metadata, source: Source]
  | [kind: 'link', path: string, existing: string]
  /** These two refer to the file of the last `put`. */
  | [kind: 'blocks', position: number, length: number]
  | [kind: 'zeros', position: number, length: number]

export type Sink = (bytes: Buffer) => Promise<void>

export const encodeChange = (change: Change): Buffer => Buffer.from(`${JSON.stringify(change)}\n`)

const batchSize = 256 * 1024

/** Joins the changes, because a write for each change would be slow. */
export class ChangeWriter {
  readonly #sink: Sink
  #parts: Buffer[] = []
  #length = 0

  constructor(sink: Sink) {
    this.#sink = sink
  }

  async add(change: Change, bytes?: Buffer): Promise<void> {
    const line = encodeChange(change)
    this.#parts.push(line, ...(bytes ? [bytes] : []))
    this.#length += line.length + (bytes?.length ?? 0)
    if (this.#length >= batchSize) await this.flush()
  }

  async flush(): Promise<void> {
    const batch = Buffer.concat(this.#parts)
    this.#parts = []
    this.#length = 0
    if (batch.length > 0) await this.#sink(batch)
  }
}
