/** Connections between the recovery processes of two hosts: TLS with a key that both hosts have, to a TCP port in the private network. */
import { once } from 'node:events'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { Millis } from 'registry/model'

/** One port of all hosts. Tests connect the hosts in memory. */
export interface PeerNetwork {
  listen(accept: (socket: Duplex) => void): Promise<void>
  connect(address: string): Duplex
}

const handshakeTimeout: Millis = 10_000
const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 }
/** TLS 1.3 would fall back to certificates. */
const tlsOptions = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const

export const privatePeerNetwork = (ownAddress: string, port: number): PeerNetwork => ({
  listen: async (accept) =>
    void (await once(net.createServer(socketOptions, accept).listen(port, ownAddress), 'listening')),
  connect: (host) => net.connect({ ...socketOptions, host, port }),
})

/** @param identity travels unencrypted */
export const connectWithKey = (socket: Duplex, identity: string, key: Buffer): tls.TLSSocket =>
  tls.connect({
    ...tlsOptions,
    socket,
    pskCallback: () => ({ psk: key, identity }),
    checkServerIdentity: () => undefined,
  })

/**
 * @param peerOf undefined rejects the connection
 * @returns a function that takes each new connection
 */
export function acceptWithKey<T extends { key: Buffer }>(
  peerOf: (identity: string) => T | undefined,
  serve: (socket: Duplex, peer: T) => void,
): (socket: Duplex) => void {
  const peers = new WeakMap<Duplex, T>()
  const pskCallback = (socket: tls.TLSSocket, identity: string): Buffer | null => {
    const peer = peerOf(identity)
    if (peer) peers.set(socket, peer)
    return peer?.key ?? null
  }
  const server = tls.createServer({ ...tlsOptions, handshakeTimeout, pskCallback }, (socket) => {
    const peer = peers.get(socket)
    socket.on('error', () => {})
    // A resumed session has passed no callback.
    if (peer) serve(socket, peer)
    else socket.destroy()
  })
  server.on('tlsClientError', (_error, socket) => socket.destroy())
  return (socket) => void server.emit('connection', socket)
}
