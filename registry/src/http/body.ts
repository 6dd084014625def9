/** The body of a request, never more of it in memory than its limit. */
import type { Readable } from 'node:stream'
import { TooLarge } from '../errors.ts'
import type { EndpointCall } from './endpoint.ts'
import type { HttpSettings } from './http-options.ts'
import { ClientDisconnected, emptyBody, type HttpRequest } from './request.ts'

/** The default limit of a request body. Values and transactions can have limits of their own. */
export const bodyLimitDefault = 524_288

/** The highest limit that can be configured: an entry of the log holds 4 MiB, and at level 1 a value is a third longer in it. */
export const bodyLimitMax = 3 * 1024 * 1024

export interface BodyLimit {
  /** The option that Consul's error text names. */
  option: 'kv_max_value_size' | 'txn_max_req_len'
  bytes: number
}

const anyBody: BodyLimit = { option: 'kv_max_value_size', bytes: bodyLimitDefault }

export function valueLimit({ bodies }: HttpSettings): BodyLimit {
  return { option: 'kv_max_value_size', bytes: bodies.value }
}

/** The size limit of a transaction: as in Consul, at least room for one value. */
export function transactionLimit({ bodies }: HttpSettings): BodyLimit {
  return { option: 'txn_max_req_len', bytes: Math.max(bodies.transaction, bodies.value) }
}

/**
 * The whole body, up to the endpoint's limit.
 * @throws TooLarge with Consul's text when more bytes are announced or, for a chunked body, arrive (Consul 1.8 forgot the
 * latter). ClientDisconnected
 */
export async function readBody({ request, endpoint, settings, once }: EndpointCall): Promise<Uint8Array> {
  const { headers, body } = request
  const limit = endpoint.bodyLimit?.(settings) ?? anyBody
  const announced = headers['content-length']
  if (announced !== undefined && Number(announced) > limit.bytes) throw tooLarge(`${announced} bytes`, limit)
  if (body instanceof Uint8Array) {
    if (body.length > limit.bytes) throw tooLarge(`at least ${body.length} bytes`, limit)
    return body
  }
  if (announced === '0' || (announced === undefined && headers['transfer-encoding'] === undefined)) return emptyBody
  const length = announced === undefined ? Number.POSITIVE_INFINITY : Number(announced)
  const bodies = once(receivedBodies)
  const whole = bodies.get(body) ?? received(body, length, limit)
  bodies.set(body, whole)
  return whole
}

/** An endpoint reads its body again when it is retried after a refusal (`agent/acl/catch-up.ts`). */
const receivedBodies = (): WeakMap<Readable, Promise<Uint8Array>> => new WeakMap()

/** The body as it arrives, of any length. @throws ClientDisconnected */
export async function* bodyChunks({ body }: HttpRequest): AsyncGenerator<Uint8Array> {
  if (body instanceof Uint8Array) {
    yield body
    return
  }
  try {
    // Destroying it would close the connection before a refusal has left.
    yield* body.iterator({ destroyOnReturn: false })
  } catch (error) {
    throw new ClientDisconnected(disconnected, { cause: error })
  }
}

/** @param length infinite for a chunked body, which says itself where it ends */
function received(body: Readable, length: number, limit: BodyLimit): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const chunks: Uint8Array[] = []
    let bytes = 0
    let done = false
    const end = () => {
      if (done) return
      done = true
      resolve(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks, bytes))
    }
    const add = (chunk: Uint8Array) => {
      chunks.push(chunk)
      bytes += chunk.length
      if (bytes === length) end()
      else if (bytes > limit.bytes && !done) {
        done = true
        body.off('data', add).pause()
        reject(tooLarge(`at least ${bytes} bytes`, limit))
      }
    }
    body.on('data', add)
    if (length === Number.POSITIVE_INFINITY) body.once('end', end)
    body.once('close', () => done || reject(new ClientDisconnected(disconnected)))
  })
}

const disconnected = 'the client disconnected while sending its body'

function tooLarge(size: string, { option, bytes }: BodyLimit): TooLarge {
  return new TooLarge(
    `Request body(${size}) too large, max size: ${bytes} bytes. See https://www.consul.io/docs/agent/options.html#${option}.`,
  )
}
