/** Connects one port of the recovery processes in memory, such as that of the mirrors. TLS runs as in the product. */
import { type Duplex, duplexPair, Transform } from 'node:stream'
import type { PeerNetwork } from 'rollcall-recovery/peers/peer-connections'

export class MirrorLinks {
  /** What the owners have sent. */
  sentBytes = 0
  /** The connections break when the owners have sent this much. */
  byteLimit = Infinity
  /** An owner waits while this many of its bytes are under way. A broken connection loses those bytes. */
  window = Infinity
  /** Runs before these bytes of an owner arrive. */
  onSend: (bytes: number) => void = () => {}
  readonly #listeners = new Map<string, (socket: Duplex) => void>()
  readonly #links = new Set<{ addresses: string[]; end(): void }>()

  networkOf(own: string): PeerNetwork {
    return {
      listen: async (accept) => void this.#listeners.set(own, accept),
      connect: (address) => this.#connect(own, address),
    }
  }

  /** The process at this address has ended. */
  unplug(address: string): void {
    this.#listeners.delete(address)
    for (const link of this.#links) if (link.addresses.includes(address)) link.end()
  }

  #connect(own: string, address: string): Duplex {
    const [client, near] = duplexPair()
    const [far, server] = duplexPair()
    const segments = near.pipe(segmenter())
    const streams = [client, near, segments, far, server]
    const link = {
      addresses: [own, address],
      end: () => {
        this.#links.delete(link)
        for (const stream of streams) stream.destroy()
      },
    }
    for (const stream of streams) stream.on('error', () => {}).on('close', link.end)
    segments.on('data', (chunk) => {
      this.sentBytes += chunk.length
      this.onSend(chunk.length)
      if (this.sentBytes > this.byteLimit) return link.end()
      if (!far.write(chunk) && far.writableLength > this.window) segments.pause()
    })
    far.on('drain', () => segments.resume())
    far.on('data', (chunk) => near.write(chunk))
    this.#links.add(link)
    const accept = this.#listeners.get(address)
    if (accept) accept(server)
    else setImmediate(link.end)
    return client
  }
}

/** A network carries a large write in pieces, so a broken connection delivers the beginning of that write. */
function segmenter(): Transform {
  const size = 256 * 1024
  return new Transform({
    objectMode: true,
    highWaterMark: 1,
    transform(chunk: Buffer, _encoding, done) {
      for (let at = 0; at < chunk.length; at += size) this.push(chunk.subarray(at, at + size))
      done()
    },
  })
}
