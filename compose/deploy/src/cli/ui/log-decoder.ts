/** Splits Docker's response to `logs?timestamps=1` into lines. Keeps at most one shortened line for each output stream. */
import { StringDecoder } from 'node:string_decoder'
import type { LogEntry } from 'registry/container-logs'

/** Includes the timestamp. After 16,384 bytes of a line, Docker inserts another timestamp, even within a character. */
const lineBytesMax = 16_000
/** A timestamp and 16,384 bytes. A shorter frame ends its line, although some logging drivers omit the line break. */
const fullFrameSize = 31 + 16_384
const headerSize = 8
const timestamp = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d{9})(Z|[+-]\d\d:\d\d) /

export class LogDecoder {
  /** By the number of the output stream. */
  readonly #unfinishedLines = new Map<number, Buffer>()
  #unfinishedHeader: Buffer = Buffer.alloc(0)
  #stream = 1
  #frameBytesLeft: number
  #isShortFrame = false
  #time = '0000000000.000000000'

  /** @param hasTty the output of a container with a TTY has no frames */
  constructor(hasTty: boolean) {
    this.#frameBytesLeft = hasTty ? Number.POSITIVE_INFINITY : 0
  }

  /** @returns the lines that the chunk completes */
  write(chunk: Buffer): LogEntry[] {
    const entries: LogEntry[] = []
    let rest = Buffer.concat([this.#unfinishedHeader, chunk])
    while (rest.length >= (this.#frameBytesLeft === 0 ? headerSize : 1)) {
      if (this.#frameBytesLeft === 0) {
        this.#stream = rest.readUInt8(0)
        this.#frameBytesLeft = rest.readUInt32BE(4)
        this.#isShortFrame = this.#frameBytesLeft < fullFrameSize
        rest = rest.subarray(headerSize)
        continue
      }
      const payload = rest.subarray(0, this.#frameBytesLeft)
      const end = payload.indexOf(0x0a)
      const line = this.#continuedLine(end < 0 ? payload : payload.subarray(0, end))
      const consumed = end < 0 ? payload.length : end + 1
      this.#frameBytesLeft -= consumed
      rest = rest.subarray(consumed)
      if (end >= 0 || (this.#isShortFrame && this.#frameBytesLeft === 0)) entries.push(this.#entry(line))
      else this.#unfinishedLines.set(this.#stream, line)
    }
    this.#unfinishedHeader = rest
    return entries
  }

  /** @returns the last lines, if they lack a line break */
  end(): LogEntry[] {
    return [...this.#unfinishedLines.values()].map((line) => this.#entry(line))
  }

  #continuedLine(bytes: Buffer): Buffer {
    const start = this.#unfinishedLines.get(this.#stream)
    this.#unfinishedLines.delete(this.#stream)
    return (start ? Buffer.concat([start, bytes]) : bytes).subarray(0, lineBytesMax + 1)
  }

  /** Docker's own errors have no timestamp, and get the time of the previous line. */
  #entry(line: Buffer): LogEntry {
    // The decoder leaves out a character that the limit splits.
    const text = line.length > lineBytesMax ? `${new StringDecoder().write(line)} [truncated]` : line.toString()
    const [prefix = '', date, nanoseconds, zone] = timestamp.exec(text) ?? []
    const seconds = Date.parse(`${date}${zone}`) / 1000
    if (seconds >= 0) this.#time = `${String(seconds).padStart(10, '0')}.${nanoseconds}`
    return [this.#time, text.slice(prefix.length).replace(/\r$/, '')]
  }
}
