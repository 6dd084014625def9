/**
 * Sends one HTTP/1.1 request on a connection of its own and reads the response as leniently as Go's client, the only client
 * that many small servers were tested with. Lines may end in a bare LF, headers may be malformed, lengths may contradict each
 * other, and the connection may close early. Node's parser refuses these even in its lenient mode.
 */
import type { Socket } from 'node:net'

interface HttpClientRequest {
  method: string
  url: URL
  /** Sent with these spellings; must include `Host`. */
  headers: readonly (readonly [name: string, value: string])[]
  body: string
}

export interface HttpClientResponse {
  status: number
  /** The status with its reason phrase, as received: `200 OK`. */
  statusText: string
  location: string | undefined
  body: AsyncIterable<Uint8Array>
}

/** The size limit of the status line and the headers together. */
const headMax = 1024 * 1024
/** The maximum number of interim (1xx) responses. */
const interimMax = 5

/** @throws Error worded like Go's when the request is invalid or the response is not HTTP */
export async function sendHttpRequest(
  socket: Socket,
  { method, url, headers, body }: HttpClientRequest,
): Promise<HttpClientResponse> {
  if (!isToken(method)) throw new Error(`net/http: invalid method ${JSON.stringify(method)}`)
  for (const [name, value] of headers) {
    if (!isToken(name)) throw new Error(`net/http: invalid header field name ${JSON.stringify(name)}`)
    if (/[^\P{Cc}\t]/u.test(value)) {
      throw new Error(`net/http: invalid header field value ${JSON.stringify(value)} for key ${name}`)
    }
  }
  const lines = [`${method} ${url.pathname}${url.search} HTTP/1.1`, ...headers.map((each) => each.join(': ')), '', '']
  socket.write(`${lines.join('\r\n')}${body}`)
  const incoming = new ResponseReader(socket)
  for (let interim = 0; interim <= interimMax; interim++) {
    const head = await readHead(incoming)
    if (head.status >= 200 || head.status === 101) {
      const { status, statusText, location } = head
      const empty = method === 'HEAD' || status === 101 || status === 204 || status === 304
      const length = empty ? 0 : (head.length ?? Number.POSITIVE_INFINITY)
      return {
        status,
        statusText,
        location,
        body: head.chunked && !empty ? incoming.chunked() : incoming.bytes(length),
      }
    }
  }
  throw new Error('net/http: too many 1xx informational responses')
}

const isToken = (text: string) => /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/.test(text)

async function readHead(incoming: ResponseReader) {
  let line = await incoming.line()
  // RFC 9112, 2.2: ignores empty lines before the status line.
  while (line === '') line = await incoming.line()
  if (line === undefined) throw new Error('EOF')
  // Any version is accepted: the response belongs to an HTTP/1.1 request.
  const [, statusText, status] = /^HTTP\/\d\.\d +((\d{3})(?: .*)?)$/.exec(line) ?? []
  if (statusText === undefined) throw brokenConnection(`malformed HTTP response ${JSON.stringify(line.slice(0, 200))}`)
  const head = {
    status: Number(status),
    statusText,
    location: undefined as string | undefined,
    length: undefined as number | undefined,
    chunked: false,
  }
  for (let size = 0; ; size += line.length) {
    line = await incoming.line()
    if (line === '') return head
    if (line === undefined) throw brokenConnection('unexpected EOF')
    if (size > headMax) throw brokenConnection(`server response headers exceeded ${headMax} bytes; aborted`)
    const [, name = '', value = ''] = /^([^:]*):(.*)$/.exec(line) ?? []
    switch (name.trim().toLowerCase()) {
      case 'location':
        head.location ??= value.trim()
        break
      case 'content-length':
        if (/^\s*\d+\s*$/.test(value)) head.length ??= Number(value)
        break
      case 'transfer-encoding':
        head.chunked ||= /\bchunked\b/i.test(value)
    }
  }
}

const brokenConnection = (reason: string) => new Error(`net/http: HTTP/1.x transport connection broken: ${reason}`)

/** Reads the response by lines and by lengths. */
class ResponseReader {
  readonly #pieces: AsyncIterator<Buffer>
  #rest: Buffer = Buffer.alloc(0)

  constructor(socket: Socket) {
    this.#pieces = socket[Symbol.asyncIterator]()
  }

  /** A line without its end; undefined when the connection closed first. */
  async line(): Promise<string | undefined> {
    for (let from = 0; ;) {
      const end = this.#rest.indexOf('\n', from)
      if (end >= 0) {
        const line = this.#rest.toString('utf8', 0, end)
        this.#rest = this.#rest.subarray(end + 1)
        return line.endsWith('\r') ? line.slice(0, -1) : line
      }
      from = this.#rest.length
      if (from > headMax) throw brokenConnection('unterminated line in the response')
      if (!(await this.#more())) return undefined
    }
  }

  /** This many bytes, or fewer when the connection closes. */
  async *bytes(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0;) {
      if (this.#rest.length === 0 && !(await this.#more())) return
      const piece = this.#rest.subarray(0, left)
      this.#rest = this.#rest.subarray(piece.length)
      left -= piece.length
      yield piece
    }
  }

  /** Stops at an invalid chunk length and ignores the rest. */
  async *chunked(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const length = Number.parseInt((await this.line()) ?? '', 16)
      if (!(length > 0)) return
      yield* this.bytes(length)
      await this.line()
    }
  }

  async #more(): Promise<boolean> {
    const { done, value } = await this.#pieces.next()
    if (done) return false
    this.#rest = this.#rest.length === 0 ? value : Buffer.concat([this.#rest, value])
    return true
  }
}
