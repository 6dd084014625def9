/**
 * The host's side of `clone --publish`, in the network namespace of a service. Not even the host reaches a clone, so the connections
 * travel through the helper's standard streams, as CONNECT requests of HTTP/2.
 */
import { once } from 'node:events'
import { constants, performServerHandshake } from 'node:http2'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { duplexPair, pipeline, type Readable, type Writable } from 'node:stream'

export async function relayConnections(input: Readable, output: Writable, host: string = ownAddress()): Promise<void> {
  // The plugin waits for this greeting.
  output.write('{}\n')
  const [near, far] = duplexPair()
  const session = performServerHandshake(near)
  input.pipe(far, { end: false }).pipe(output)
  session.on('stream', (stream, headers) => {
    const port = Number(headers[':authority']?.split(':').at(-1))
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true })
    stream.on('error', () => {}).on('close', () => socket.destroy())
    socket.on('error', () => stream.close(constants.NGHTTP2_CONNECT_ERROR))
    socket.once('connect', () => {
      stream.respond()
      pipeline(stream, socket, stream, () => {})
    })
  })
  // A session does not close while nobody reads its output.
  await Promise.race([once(input, 'end'), once(session, 'close')])
  session.destroy()
}

/** Some servers listen only on the container's own address. */
function ownAddress(): string {
  const addresses = Object.values(networkInterfaces()).flat()
  return addresses.find((each) => each?.family === 'IPv4' && !each.internal)?.address ?? '127.0.0.1'
}
