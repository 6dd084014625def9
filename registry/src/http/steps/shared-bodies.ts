/** Reads streamed responses into memory so that clients can share them. A response that needs too much memory remains a stream. */
import { expectConnected, type HttpClient } from '../request.ts'
import type { HttpResponse } from '../response.ts'

/** Size limit of one shared body, in bytes. */
const bodyMax = 8 * 1024 * 1024
/** Size limit of all bodies that are being read at the same time, in bytes. */
const totalMax = 32 * 1024 * 1024

export class SharedBodies {
  #total = 0

  /** @throws ClientDisconnected */
  async buffer(response: HttpResponse, stream: ReadableStream<Uint8Array>, client: HttpClient): Promise<HttpResponse> {
    const { status, headers } = response
    const chunks: Uint8Array[] = []
    let size = 0
    try {
      for await (const chunk of stream.values({ preventCancel: true })) {
        expectConnected(client)
        chunks.push(chunk)
        size += chunk.length
        this.#total += chunk.length
        if (size > bodyMax || this.#total > totalMax)
          return { ...response, stream: ReadableStream.from(resumed(chunks, stream)) as ReadableStream<Uint8Array> }
      }
    } finally {
      this.#total -= size
    }
    return { status, headers, body: Buffer.concat(chunks) }
  }
}

async function* resumed(first: Uint8Array[], rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* first.splice(0)
  yield* rest
}
