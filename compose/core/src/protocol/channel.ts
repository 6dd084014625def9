/** Lines, messages and raw bytes over a pair of streams. */
import type { Writable } from 'node:stream'

export class ChannelClosed extends Error {}

export class Channel {
  readonly #input: AsyncIterator<Buffer>
  readonly #output: Writable
  #buffered: Buffer = Buffer.alloc(0)

  constructor(input: AsyncIterable<Buffer>, output: Writable) {
    this.#input = input[Symbol.asyncIterator]()
    this.#output = output
  }

  /** Resolves when the stream has accepted the data. */
  write(data: string | Buffer): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#output.write(data, (cause) => (cause ? reject(new ChannelClosed(cause.message, { cause })) : resolve()))
    })
  }

  send(message: unknown): Promise<void> {
    return this.write(`${JSON.stringify(message)}\n`)
  }

  /** Sends the size as a message, and then the bytes. */
  sendFrame(bytes: Buffer): Promise<void> {
    return this.sendWith(bytes.length, [bytes])
  }

  /** Sends the message, and then the chunks. No other write gets between them. */
  sendWith(message: unknown, chunks: readonly Buffer[]): Promise<void> {
    const pieces = [`${JSON.stringify(message)}\n`, ...chunks]
    const last = pieces.pop() as string | Buffer
    this.#output.cork()
    for (const piece of pieces) this.#output.write(piece)
    const written = this.write(last)
    this.#output.uncork()
    return written
  }

  /** The bytes of the following frames. Also consumes the message that ends the frames. */
  async *frames(): AsyncIterable<Buffer> {
    for (let size = await this.receive(); typeof size === 'number'; size = await this.receive()) yield* this.bytes(size)
  }

  /** Skips empty lines, which only show that the peer is alive. */
  async receive<T>(): Promise<T> {
    for (;;) {
      const line = await this.line()
      if (line !== '') return JSON.parse(line)
    }
  }

  async line(): Promise<string> {
    const parts: Buffer[] = []
    for (;;) {
      await this.#fill()
      const end = this.#buffered.indexOf('\n')
      parts.push(this.#take(end === -1 ? this.#buffered.length : end + 1))
      if (end !== -1) return Buffer.concat(parts).toString().trim()
    }
  }

  async read(count: number): Promise<Buffer> {
    const chunks: Buffer[] = []
    for await (const chunk of this.bytes(count)) chunks.push(chunk)
    return chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
  }

  async *bytes(count: number): AsyncIterable<Buffer> {
    for (let left = count; left > 0;) {
      await this.#fill()
      const chunk = this.#take(left)
      left -= chunk.length
      yield chunk
    }
  }

  async #fill(): Promise<void> {
    while (this.#buffered.length === 0) {
      const { done, value } = await this.#input.next().catch((cause: Error) => {
        throw new ChannelClosed(cause.message, { cause })
      })
      if (done) throw new ChannelClosed('the connection was closed')
      this.#buffered = value
    }
  }

  #take(count: number): Buffer {
    const chunk = this.#buffered.subarray(0, count)
    this.#buffered = this.#buffered.subarray(chunk.length)
    return chunk
  }
}
