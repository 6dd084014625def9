/** Common headers and gzip for every response of an endpoint. A response may be shared, and is therefore not changed. */

import { BoundedCache } from '../../lib/bounded-cache.ts'
import type { ApiContext } from '../endpoint.ts'
import type { HttpServices } from '../http-options.ts'
import type { HttpRequest } from '../request.ts'
import { type HttpResponse, jsonType } from '../response.ts'

/**
 * Smaller bodies are not compressed. Consul 1.8 compresses every body: a key of 95 bytes becomes 104. A body that fits
 * into one packet gains nothing and costs time in a thread, and Go's clients always send `Accept-Encoding: gzip`.
 */
export const gzipBytesMin = 1400

/** Size limit of the cache of compressed texts, in characters. */
const cacheMax = 4 * 1024 * 1024

export type ResponseEncoder = (response: HttpResponse, request: HttpRequest) => HttpResponse | Promise<HttpResponse>

export function responseEncoder({ settings, services, api }: ApiContext): ResponseEncoder {
  const { responseHeaders, translateWanAddresses } = settings
  const { gzip, compression } = services
  const headersFor = (policy: string) => ({
    ...responseHeaders,
    Vary: 'Accept-Encoding',
    ...(translateWanAddresses && { 'X-Consul-Translate-Addresses': 'true' }),
    'X-Consul-Default-Acl-Policy': policy,
  })
  const [allowing, denying] = [headersFor('allow'), headersFor('deny')]
  const cache = gzip === undefined ? undefined : new GzipCache(gzip)
  return (response, request) => {
    const { status, headers, body, stream } = response
    // The policy changes while a cluster becomes protected. Cached responses belong to a token's scope, which ends then.
    const commonHeaders = api.acl.defaultPolicy === 'deny' && api.acl.enabled ? denying : allowing
    const plain: HttpResponse = { status, headers: { ...commonHeaders, ...headers }, body, ...(stream && { stream }) }
    if (cache === undefined || (body.length < gzipBytesMin && stream === undefined)) return plain
    if (!acceptsGzip(request.headers['accept-encoding'])) return plain
    const gzipHeaders = { ...plain.headers, 'Content-Encoding': 'gzip' }
    if (stream !== undefined) {
      // Archives are compressed already, and lines of the log must not wait in a buffer.
      if (compression === undefined || headers['Content-Type'] !== jsonType['Content-Type']) return plain
      const zipped = ReadableStream.from(compression.gzipped(stream)) as ReadableStream<Uint8Array>
      return { status, headers: gzipHeaders, body: '', stream: zipped }
    }
    return cache.compress(body).then(
      (bytes) => ({ status, headers: gzipHeaders, body: bytes }),
      // Compression can fail, for example for lack of memory.
      () => plain,
    )
  }
}

/** Whether `Accept-Encoding` names gzip with a weight above 0; as in Consul, `*` does not. */
export function acceptsGzip(header: string | undefined): boolean {
  if (header === undefined) return false
  return header.split(',').some((coding) => {
    const [name = '', ...parameters] = coding.split(';').map((part) => part.trim().toLowerCase())
    if (name !== 'gzip') return false
    const weight = parameters.findLast((parameter) => parameter.startsWith('q='))
    return weight === undefined || Number(weight.slice(2)) > 0
  })
}

/** Caches compressed texts: many clients watch the same data, and get the same text when it changes. */
class GzipCache {
  readonly #gzip: NonNullable<HttpServices['gzip']>
  readonly #cache = new BoundedCache<string, Promise<Uint8Array>>(cacheMax)

  constructor(gzip: NonNullable<HttpServices['gzip']>) {
    this.#gzip = gzip
  }

  compress(body: string | Uint8Array): Promise<Uint8Array> {
    // Bytes are values of keys, which few clients read at once.
    if (typeof body !== 'string') return this.#gzip(body)
    const cached = this.#cache.get(body)
    if (cached !== undefined) return cached
    const compressing = this.#gzip(body)
    this.#cache.set(body, compressing, body.length)
    compressing.catch(() => this.#cache.delete(body))
    return compressing
  }
}
