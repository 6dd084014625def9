/**
 * Finds the finished builds in the bytes that BuildKit sends to Buildx. Engines have no other reliable sign of a build that returns an
 * older image from the cache. The bytes are HTTP/2 frames (RFC 9113, section 4.1) with gRPC messages. Pure.
 */

interface BuildResult {
  /** Empty with Docker 20.10. */
  names: string[]
  /** The image's ID is among these digests if the build has stored the image in the engine. */
  digests: string[]
}

const frameHeaderSize = 9
const messageHeaderSize = 5
/** Results are small, but other calls return whole files. */
const responseSizeMax = 4 * 1024 * 1024

export class BuildResults {
  #rest: Buffer = Buffer.alloc(0)
  #hasFrames = false
  /** The start of the first message of each open stream, or null once that message is no longer of interest. */
  readonly #responses = new Map<number, Buffer | null>()

  /** Returns the results that the chunk completes. */
  read(chunk: Buffer): BuildResult[] {
    this.#rest = Buffer.concat([this.#rest, chunk])
    if (!this.#hasFrames && this.#rest.toString('latin1', 0, 1) === 'H') {
      const end = this.#rest.indexOf('\r\n\r\n')
      if (end < 0) return []
      this.#rest = this.#rest.subarray(end + 4)
    }
    this.#hasFrames = true
    const results: BuildResult[] = []
    while (this.#rest.length >= frameHeaderSize) {
      const frame = this.#rest
      const end = frameHeaderSize + frame.readUIntBE(0, 3)
      if (frame.length < end) break
      this.#rest = frame.subarray(end)
      const type = frame.readUInt8(3)
      const flags = frame.readUInt8(4)
      const stream = frame.readUInt32BE(5)
      // The types are 0 for DATA, 1 for HEADERS and 3 for RST_STREAM. Flag 1 is END_STREAM. BuildKit sends no padding.
      if (type === 0) results.push(...this.#readData(stream, frame.subarray(frameHeaderSize, end)))
      if (type === 3 || (type <= 1 && flags & 1)) this.#responses.delete(stream)
    }
    return results
  }

  #readData(stream: number, data: Buffer): BuildResult[] {
    const start = this.#responses.get(stream)
    if (start === null) return []
    const bytes = start === undefined ? data : Buffer.concat([start, data])
    const end = messageHeaderSize + (bytes.length < messageHeaderSize ? 0 : bytes.readUInt32BE(1))
    this.#responses.set(stream, bytes.length < end && end <= responseSizeMax ? bytes : null)
    return bytes.length < end ? [] : resultIn(bytes.subarray(messageHeaderSize, end))
  }
}

/** `message SolveResponse { map<string, string> ExporterResponse = 1; }`, from BuildKit's control.proto. */
function resultIn(message: Buffer): BuildResult[] {
  const entries = new Map(fieldsOf(message).map((entry) => fieldsOf(entry).map(String) as [string, string]))
  const digests = ['containerimage.digest', 'containerimage.config.digest'].flatMap((key) => entries.get(key) ?? [])
  return digests.length > 0 ? [{ digests, names: entries.get('image.name')?.split(',').filter(Boolean) ?? [] }] : []
}

/** The leading fields of a Protocol Buffers message that have the number 1 or 2 and a length. */
function fieldsOf(message: Buffer): Buffer[] {
  const fields: Buffer[] = []
  for (let at = 0; message[at] === 0x0a || message[at] === 0x12;) {
    let length = 0
    let byte = 0x80
    for (let factor = 1; byte >= 0x80; factor *= 0x80) {
      byte = message[++at] ?? 0
      length += (byte & 0x7f) * factor
    }
    fields.push(message.subarray(at + 1, at + 1 + length))
    at += 1 + length
  }
  return fields
}
