/** Streaming gzip and SHA-256 with Node, for snapshot archives. */
import { createHash } from 'node:crypto'
import { pipeline, Readable, type Transform } from 'node:stream'
import { createGunzip, createGzip } from 'node:zlib'
import type { Compression } from './io.ts'

export const compression: Compression = {
  gzipped: (pieces) => through(pieces, createGzip()),
  gunzipped: (pieces) => through(pieces, createGunzip()),
  sha256() {
    const hash = createHash('sha256')
    return { update: (bytes) => void hash.update(bytes), hex: () => hash.digest('hex') }
  },
  turn: () => new Promise((resolve) => setImmediate(resolve)),
}

/** Reads `pieces` only as fast as the result is consumed. A consumer that stops early also ends `pieces`. */
function through(pieces: AsyncIterable<Uint8Array>, transform: Transform): AsyncIterable<Uint8Array> {
  // Errors are thrown to the consumer of the stream.
  return pipeline(Readable.from(pieces, { objectMode: false }), transform, () => {})
}
