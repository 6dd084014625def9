/**
 * Length-prefixed frames on a byte stream: a 4-byte length (big endian), then the body. An empty frame is the transport's own
 * ping, and its answer. After a length above `frameLengthMax` the start of the next frame is unknown, so the connection must be
 * closed.
 */

/** The longest body. Holds a batch of log entries, or a value of 512 KiB with its wrapping many times over. */
export const frameLengthMax = 8 * 1024 * 1024 + 64 * 1024
const frameHeaderLength = 4

/** The header for this body. @throws RangeError when the body is too long */
export function frameHeader(body: Uint8Array): Uint8Array {
  if (body.length > frameLengthMax) {
    throw new RangeError(`expected a frame of at most ${frameLengthMax} bytes, received ${body.length}`)
  }
  const header = Buffer.allocUnsafe(frameHeaderLength)
  header.writeUInt32BE(body.length, 0)
  return header
}

/** Chunks shorter than this are joined, this many at a time: each takes more memory than its bytes. */
const smallChunk = 256

/** Extracts frames from the bytes received on one connection. */
export class FrameDecoder {
  #chunks: Uint8Array[] = []
  /** How many of the last chunks are short. */
  #small = 0
  #length = 0

  /** The number of bytes that wait for the rest of their frame. */
  get pending(): number {
    return this.#length
  }

  /**
   * The frames that `chunk` completes, in order; they may share memory with it.
   * @throws RangeError for an invalid length; the decoder must not be used any more
   */
  push(chunk: Uint8Array): Uint8Array[] {
    this.#add(chunk)
    const frames: Uint8Array[] = []
    for (;;) {
      const length = this.#nextLength()
      if (length === undefined || this.#length < frameHeaderLength + length) return frames
      frames.push(this.#take(frameHeaderLength + length).subarray(frameHeaderLength))
    }
  }

  #add(chunk: Uint8Array): void {
    this.#length += chunk.length
    this.#chunks.push(chunk)
    this.#small = chunk.length < smallChunk ? Math.min(this.#small + 1, this.#chunks.length) : 0
    if (this.#small < smallChunk) return
    this.#small = 0
    this.#chunks.push(Buffer.concat(this.#chunks.splice(-smallChunk)))
  }

  #nextLength(): number | undefined {
    if (this.#length < frameHeaderLength) return undefined
    // The header may span several chunks: joins the first ones, at most four bytes and the next chunk.
    while (this.#chunks[0]!.length < frameHeaderLength) {
      this.#chunks.splice(0, 2, Buffer.concat([this.#chunks[0]!, this.#chunks[1]!]))
    }
    const first = this.#chunks[0]!
    const length = ((first[0]! << 24) | (first[1]! << 16) | (first[2]! << 8) | first[3]!) >>> 0
    if (length > frameLengthMax) {
      throw new RangeError(`expected a frame of at most ${frameLengthMax} bytes, received a length of ${length}`)
    }
    return length
  }

  #take(length: number): Uint8Array {
    this.#length -= length
    const first = this.#chunks[0]!
    if (first.length >= length) {
      if (first.length === length) this.#chunks.shift()
      else this.#chunks[0] = first.subarray(length)
      return first.subarray(0, length)
    }
    const taken = Buffer.allocUnsafe(length)
    let filled = 0
    let used = 0
    while (filled < length) {
      const chunk = this.#chunks[used]!
      const part = Math.min(chunk.length, length - filled)
      taken.set(chunk.subarray(0, part), filled)
      filled += part
      if (part === chunk.length) used++
      else this.#chunks[used] = chunk.subarray(part)
    }
    this.#chunks.splice(0, used)
    return taken
  }
}
