/**
 * Requests that Node's parser refuses and Go's server, thus Consul, accepts: with letters beyond ASCII in the target, as curl
 * sends them in a query, or with lines that end in LF alone, as `printf` makes them. The head is normalized and parsed again.
 * Since that is expensive, the connection closes after the response.
 */
import { Duplex, Transform, type TransformCallback } from 'node:stream'

interface Connection extends Duplex {
  remoteAddress?: string | undefined
  setTimeout: (timeout: number) => unknown
  destroySoon(): void
}

export interface ParseError extends Error {
  code?: string
  /** The bytes that were being parsed, and how many of them were accepted. */
  rawPacket?: Buffer
  bytesParsed?: number
}

/**
 * A request line up to the error. It must be at the beginning of the packet, or bytes from the middle of a body or a header could
 * pass for a request.
 */
const lineBegun = /^[A-Z]+ \/[!-~]*(?: HTTP\/1\.[01]\n?)?$/

/** The bytes to parse again; undefined when the request is invalid for Go's server, too. */
export function recoverableHead({ code, rawPacket, bytesParsed = 0 }: ParseError): Buffer | undefined {
  if (code !== 'HPE_INVALID_URL' && code !== 'HPE_INVALID_VERSION') return undefined
  return rawPacket && lineBegun.test(rawPacket.toString('latin1', 0, bytesParsed)) ? rawPacket : undefined
}

/** The connection from this request on, for a new parser. @param begun the received part of the request */
export function reparsedSocket(socket: Connection, begun: Buffer): Connection {
  // These listeners belong to the old parser, which loses the connection when a listener for data is added.
  for (const event of ['data', 'end']) socket.removeAllListeners(event)
  socket.setTimeout(0)
  const head = new HeadNormalizer()
  head.write(begun)
  // @ts-expect-error Node accepts a pair of its own streams, but its types allow only web streams.
  const again = Duplex.from({ readable: socket.pipe(head), writable: socket })
  socket.resume()
  const { remoteAddress } = socket
  return Object.assign(again, {
    remoteAddress,
    setTimeout: (timeout: number) => {
      socket.setTimeout(timeout)
      return again
    },
    destroySoon: () => {
      if (again.writableFinished) again.destroy()
      else again.end(() => again.destroy())
    },
  })
}

/** Size limit for normalizing: a longer head is passed on as it is. */
const bytesMax = 64 * 1024

class HeadNormalizer extends Transform {
  /** The received part of the head; undefined once the head is complete. */
  #head: Buffer | undefined = Buffer.alloc(0)

  override _transform(bytes: Buffer, _encoding: string, done: TransformCallback): void {
    if (this.#head === undefined) {
      done(null, bytes)
      return
    }
    const all = Buffer.concat([this.#head, bytes])
    const text = all.toString('latin1')
    const end = /\r?\n\r?\n/.exec(text)
    this.#head = end === null && all.length <= bytesMax ? all : undefined
    if (this.#head !== undefined) done()
    else if (end === null) done(null, all)
    else {
      const length = end.index + end[0].length
      done(null, Buffer.concat([Buffer.from(normalized(text.slice(0, end.index)), 'latin1'), all.subarray(length)]))
    }
  }
}

/** @param head without the empty line, a character for each byte */
function normalized(head: string): string {
  const [line = '', ...fields] = head.split(/\r?\n/)
  const encoded = line.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`)
  const others = fields.filter((field) => !/^connection:/i.test(field))
  return `${[encoded, ...others, 'Connection: close'].join('\r\n')}\r\n\r\n`
}
