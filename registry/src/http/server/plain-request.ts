/**
 * Parses plain GETs and PUTs, for which no parser can come to another result: HTTP/1.1, the whole request in one piece, a body
 * only with PUT and its length, and no header that changes the framing or the connection (RFC 9112 §6, §7, §9). Clients that
 * poll, or that write small values, send nothing else. All other requests are left to Node's parser.
 */
import { emptyBody, type RequestHeaders } from '../request.ts'

interface PlainRequest {
  method: 'GET' | 'PUT'
  target: string
  headers: RequestHeaders
  body: Uint8Array
}

const letterG = 0x47
const letterP = 0x50
/** Size limit of a plain request's head: clients that poll do not send longer ones. */
const headBytesMax = 4096
const headEnd = Buffer.from('\r\n\r\n')
/** Limit of cached header sections: each client sends the same one again. */
const sectionsMax = 256

const targets = /^\/[!"$-~]*$/
const section = /^(?:\r\n[A-Za-z0-9-]+:[\t -~]*)+\r\n\r\n$/
const host = /^[\w.:[\]-]+$/
/** Framing, expectations, other protocols, and hop-by-hop headers. */
const unsupported = /^(?:connection|expect|http2-settings|proxy-connection|te|trailer|transfer-encoding|upgrade)$/

export class PlainRequestParser {
  readonly #sections = new Map<string, RequestHeaders>()

  /** Undefined unless the bytes are one whole plain request. */
  parse(bytes: Buffer): PlainRequest | undefined {
    if (bytes[0] === letterG) return this.#parse('GET', bytes, bytes.length)
    if (bytes[0] !== letterP) return undefined
    const end = bytes.indexOf(headEnd)
    return end < 0 ? undefined : this.#parse('PUT', bytes, end + headEnd.length)
  }

  /** @param end the offset of the end of the head */
  #parse(method: PlainRequest['method'], bytes: Buffer, end: number): PlainRequest | undefined {
    if (end > headBytesMax) return undefined
    const text = bytes.toString('latin1', 0, end)
    const line = text.indexOf('\r\n')
    if (!text.startsWith(`${method} `) || !text.startsWith(' HTTP/1.1', line - 9)) return undefined
    const target = text.slice(4, line - 9)
    if (!targets.test(target)) return undefined
    const rest = text.slice(line)
    const headers = this.#sections.get(rest) ?? this.#parseHeaders(rest)
    if (headers === undefined) return undefined
    const length = headers['content-length']
    if (method === 'GET') return length === undefined ? { method, target, headers, body: emptyBody } : undefined
    return String(bytes.length - end) === length ? { method, target, headers, body: bytes.subarray(end) } : undefined
  }

  #parseHeaders(text: string): RequestHeaders | undefined {
    const headers = parseSection(text)
    if (headers === undefined) return undefined
    if (this.#sections.size >= sectionsMax) this.#sections.clear()
    this.#sections.set(text, headers)
    return headers
  }
}

function parseSection(text: string): RequestHeaders | undefined {
  if (!section.test(text)) return undefined
  const headers: Record<string, string> = Object.create(null)
  for (const line of text.slice(2, -4).split('\r\n')) {
    const colon = line.indexOf(':')
    const name = line.slice(0, colon).toLowerCase()
    const value = line.slice(colon + 1).trim()
    if (name in headers) return undefined
    if (unsupported.test(name) && !(name === 'connection' && value.toLowerCase() === 'keep-alive')) return undefined
    headers[name] = value
  }
  return host.test(headers.host ?? '') ? headers : undefined
}
