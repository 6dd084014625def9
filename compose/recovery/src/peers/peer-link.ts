/**
 * A direct connection between the helpers of two hosts, which spares the data the way through the user's machine. TLS authenticates both
 * ends with a key that the plugin generates for this connection. The port closes after the first such connection.
 */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import tls, { type TLSSocket } from 'node:tls'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'

const settings = { ciphers: 'PSK-AES128-GCM-SHA256', maxVersion: 'TLSv1.2' } as const
/** A firewall may drop the attempt without an answer. */
const connectTimeout = 3000
const listenTimeout = 30_000

export class PeerLink {
  #peer: Promise<{ socket: TLSSocket; channel: Channel }> | undefined

  /** @returns the port, or 0 if this host does not have the address */
  async listen(address: string, key: string): Promise<number> {
    const server = tls.createServer({ ...settings, pskCallback: () => Buffer.from(key, 'hex') }).unref()
    setTimeout(() => server.close(), listenTimeout).unref()
    this.#peer = new Promise((resolve) =>
      server.once('secureConnection', (socket) => {
        server.close()
        resolve(peerOf(socket))
      }),
    )
    return once(server.listen(0, address), 'listening').then(
      () => (server.address() as AddressInfo).port,
      () => 0,
    )
  }

  async connect(host: string, port: number, key: string): Promise<boolean> {
    const pskCallback = () => ({ identity: 'move', psk: Buffer.from(key, 'hex') })
    const socket = tls.connect({ ...settings, host, port, pskCallback, checkServerIdentity: () => undefined })
    this.#peer = Promise.resolve(peerOf(socket))
    return once(socket, 'secureConnect', { signal: AbortSignal.timeout(connectTimeout) }).then(
      () => true,
      () => !socket.destroy(),
    )
  }

  /** @param idleTimeout 0 for none. @returns false if the connection is lost, which the other host may be able to explain */
  async use(idleTimeout: number, work: (channel: Channel) => Promise<void>): Promise<boolean> {
    const { socket, channel } = await (this.#peer ?? Promise.reject(new Error('no connection to the other host')))
    socket.setTimeout(idleTimeout)
    try {
      await work(channel)
      socket.setTimeout(0)
      return true
    } catch (error) {
      socket.destroy()
      if (error instanceof ChannelClosed) return false
      throw error
    }
  }

  close(): void {
    void this.#peer?.then(({ socket }) => socket.destroy())
  }
}

function peerOf(socket: TLSSocket) {
  socket.on('error', () => {}).on('timeout', () => socket.destroy())
  return { socket, channel: new Channel(socket, socket) }
}
