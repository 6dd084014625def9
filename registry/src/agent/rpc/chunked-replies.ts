/**
 * Sends long replies in chunks. A reply with a long `body` carries its first chunk and a token; the client fetches the rest with
 * one request per chunk. So no single frame blocks a slow connection for other requests.
 */
import { newSecret } from '../../acl/secret-hash.ts'
import { Busy, NotFound, Unanswered } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Address, Millis } from '../../model.ts'
import type { Deadlines } from '../deadlines.ts'
import { parseFields } from './parse-fields.ts'
import type { RpcChannel } from './rpc-channel.ts'

interface ChunkedRepliesOptions {
  io: Pick<Io, 'clock' | 'cipher'>
  deadlines: Deadlines
  rpc: RpcChannel
}

/** Sent in place of a result with a long body. */
interface ChunkedReply {
  result: object
  first: Uint8Array
  length: number
  token: string
}
interface ChunkRequest {
  token: string
  from: number
}

/** The size of a chunk, which takes about a second on a slow connection. */
export const chunkBytes = 128 * 1024
/** A body is dropped when its next chunk was not requested for this long. */
const bufferTimeout: Millis = 15_000
const chunkTimeout: Millis = 10_000
/** The size limit of all buffered bodies together. */
const bufferedBytesMax = 256 * 1024 * 1024

export class ChunkedReplies {
  readonly #options: ChunkedRepliesOptions
  readonly #buffered = new Map<string, { body: Uint8Array; cancel: () => void }>()
  #bufferedBytes = 0

  constructor(options: ChunkedRepliesOptions) {
    this.#options = options
    options.rpc.register('long.part', (body) => this.#chunk(body))
  }

  /** Bytes of replies that wait to be fetched. */
  get bufferedBytes(): number {
    return this.#bufferedBytes
  }

  /** As the server: what to send for a result. @throws Busy */
  split(result: unknown): unknown {
    const { body } = (result ?? {}) as { body?: unknown }
    if (!(body instanceof Uint8Array) || body.length <= chunkBytes) return result
    if (this.#bufferedBytes + body.length > bufferedBytesMax)
      throw new Busy('too many large responses are already being transferred')
    // The token is a secret: it fetches the body, which may be an archive with all secrets.
    const token = newSecret(this.#options.io.cipher.randomBytes)
    this.#bufferedBytes += body.length
    this.#buffered.set(token, { body, cancel: this.#expireLater(token) })
    const reply: ChunkedReply = {
      result: { ...(result as object), body: undefined },
      first: body.subarray(0, chunkBytes),
      length: body.length,
      token,
    }
    return reply
  }

  /** As the client: the whole result. @throws Unanswered when the rest cannot be fetched; the reason of `abandoned` */
  async reassemble(from: Address, received: unknown, abandoned: AbortSignal): Promise<unknown> {
    if (!isChunked(received)) return received
    const { result, first, length, token } = received
    const chunks = [first]
    let bytes = first.length
    while (bytes < length) {
      const request: ChunkRequest = { token, from: bytes }
      const requesting = this.#options.rpc.request(from, 'long.part', request, chunkTimeout, abandoned)
      const chunk = await requesting.catch((error: Error) => {
        abandoned.throwIfAborted()
        // Whatever the error was, an incomplete reply is not returned.
        throw new Unanswered(`the response is incomplete: ${error.message}`, { cause: error })
      })
      if (!(chunk instanceof Uint8Array) || chunk.length === 0) throw new Unanswered('the response is incomplete')
      chunks.push(chunk)
      bytes += chunk.length
    }
    return { ...result, body: Buffer.concat(chunks) }
  }

  #chunk(body: unknown): Uint8Array {
    const { token, from } = parseFields<ChunkRequest>(body, { token: 'string', from: 'number' })
    const reply = this.#buffered.get(token)
    if (reply === undefined) throw new NotFound('this response is no longer available')
    reply.cancel()
    if (from + chunkBytes >= reply.body.length) this.#remove(token)
    else reply.cancel = this.#expireLater(token)
    return reply.body.subarray(from, from + chunkBytes)
  }

  #expireLater(token: string): () => void {
    const { io, deadlines } = this.#options
    return deadlines.at(io.clock.now() + bufferTimeout, () => this.#remove(token))
  }

  #remove(token: string): void {
    const reply = this.#buffered.get(token)
    if (reply === undefined) return
    this.#buffered.delete(token)
    this.#bufferedBytes -= reply.body.length
  }
}

function isChunked(result: unknown): result is ChunkedReply {
  const { first, length, token } = (result ?? {}) as Partial<ChunkedReply>
  return first instanceof Uint8Array && typeof length === 'number' && typeof token === 'string'
}
