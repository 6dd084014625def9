/**
 * How the bytes of a pass travel. Each frame is a message with its size, followed by its bytes, and the message `null` ends the pass. A frame
 * is either plain or compressed by itself, so the standby stores the same bytes either way, and can continue a pass after any frame.
 */
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import type { Channel } from 'rollcall-core/protocol/channel'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { passSize } from '../trees/pass-writer.ts'

type FrameHeader = number | { compressedSize: number; size: number }

interface Frame {
  chunks: Buffer[]
  size: number
  compressed?: Buffer
}

/** In bytes. TLS keeps an encrypted copy of each write, and each frame costs the setup of zstd. */
export const frameSizeMax = 2 ** 20
/** A frame that keeps more of its size stays plain. */
const usefulRatio = 0.9
/** The frames beside an incompressible frame are probably incompressible too. */
const skippedFrames = 3

const compress = promisify(zlib.zstdCompress)
const decompress = promisify(zlib.zstdDecompress)
const { ZSTD_c_compressionLevel, ZSTD_d_windowLogMax, Z_MIN_CHUNK } = zlib.constants

/**
 * The compression runs on another thread, from the last frame towards the first, and ends where it meets the sending. A slow link thus gets
 * compressed frames, and a fast link never waits for the compression. Only the short pass of an ordinary round is always compressed whole.
 */
export class OutgoingPass {
  readonly #frames: Frame[]
  readonly #awaitedCompression: Promise<void> | undefined
  /** The position of the first frame whose sending has not begun. */
  #next = 0

  /** Begins the compression. @param offset the bytes to leave out */
  constructor(chunks: readonly Buffer[], { offset, compresses }: { offset: number; compresses: boolean }) {
    this.#frames = framesOf(chunks, offset)
    // After a failure, the remaining frames stay plain.
    const compression = compresses ? this.#compress().catch(() => {}) : undefined
    const size = this.#frames.reduce((sum, frame) => sum + frame.size, 0)
    this.#awaitedCompression = size < passSize ? compression : undefined
  }

  async send(channel: Channel): Promise<void> {
    await this.#awaitedCompression
    for (const { chunks, size, compressed } of this.#frames) {
      this.#next++
      if (isTurnOver()) await nextTurn()
      const header: FrameHeader = compressed ? { compressedSize: compressed.length, size } : size
      await channel.sendWith(header, compressed ? [compressed] : chunks)
    }
    await channel.send(null)
  }

  async #compress(): Promise<void> {
    const input = Buffer.allocUnsafe(this.#frames[0]?.size ?? 0)
    for (let at = this.#frames.length - 1; at >= this.#next; at--) {
      const frame = this.#frames[at] as Frame
      if (isTurnOver()) await nextTurn()
      let length = 0
      for (const chunk of frame.chunks) length += chunk.copy(input, length)
      const options = { params: { [ZSTD_c_compressionLevel]: 1 }, chunkSize: Z_MIN_CHUNK + (length >> 2) }
      const compressed = await compress(input.subarray(0, length), options)
      if (compressed.length < usefulRatio * length) frame.compressed = compressed
      else if (length === frameSizeMax) at -= skippedFrames
    }
  }
}

/** Consumes the frames of one pass. @param take gets the plain bytes as they arrive */
export async function receivePass(channel: Channel, take: (bytes: Buffer) => void): Promise<void> {
  for (let header = await channel.receive<FrameHeader | null>(); header !== null; header = await channel.receive()) {
    for await (const bytes of typeof header === 'number' ? channel.bytes(header) : [readCompressed(channel, header)]) {
      if (isTurnOver()) await nextTurn()
      take(bytes)
    }
  }
}

async function readCompressed(channel: Channel, header: Exclude<FrameHeader, number>): Promise<Buffer> {
  const { compressedSize, size } = header
  if (![compressedSize, size].every((each) => Number.isInteger(each) && each > 0 && each <= frameSizeMax))
    throw new Error(`a frame has the sizes ${JSON.stringify(header)}; expected 1 to ${frameSizeMax} bytes`)
  const bytes = await decompress(await channel.read(compressedSize), {
    params: { [ZSTD_d_windowLogMax]: Math.log2(frameSizeMax) },
    chunkSize: Z_MIN_CHUNK + size,
    maxOutputLength: size,
  })
  if (bytes.length !== size) throw new Error(`a frame has ${bytes.length} bytes; expected ${size}`)
  return bytes
}

/** Copies no bytes. Only the last frame can be shorter than the first frame. */
function framesOf(chunks: readonly Buffer[], offset: number): Frame[] {
  const frames: Frame[] = []
  let position = 0
  for (const chunk of chunks) {
    for (let start = Math.max(0, offset - position); start < chunk.length;) {
      if ((frames.at(-1)?.size ?? frameSizeMax) === frameSizeMax) frames.push({ chunks: [], size: 0 })
      const frame = frames.at(-1) as Frame
      const piece = chunk.subarray(start, start + frameSizeMax - frame.size)
      frame.chunks.push(piece)
      frame.size += piece.length
      start += piece.length
    }
    position += chunk.length
  }
  return frames
}
