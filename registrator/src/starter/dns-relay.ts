/**
 * Passes the registry's queries on to the name servers of the host: some answer only there, such as systemd-resolved at 127.0.0.53. It listens at
 * a Unix socket in a volume that both have, so it needs no port, and no firewall is in the way.
 *
 * A connection carries one query. Messages are framed as in DNS over TCP: first `udp ADDRESS` or `tcp ADDRESS`, then the query; replies come back
 * the same way. They are not parsed here. `registry/src/dns/recursors/recursor-client.ts` is the other side.
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { framed, takeMessage } from 'registry/dns-framing'

/** Timeout of a connection. The registry closes it long before, when it has its reply or gives up. */
const connectionTimeout = 60_000

/** @param isAllowed whether this address is that of a name server of the host */
export async function dnsRelay(path: string, isAllowed: (address: string) => boolean, port = 53): Promise<Server> {
  const server = createServer((client) => {
    let received: Buffer = Buffer.alloc(0)
    client.setTimeout(connectionTimeout, () => client.destroy())
    client.on('error', () => client.destroy())
    client.on('data', function read(bytes: Buffer) {
      received = Buffer.concat([received, bytes])
      const header = takeMessage(received)
      const query = header && takeMessage(received.subarray(2 + header.length))
      if (query === undefined) return
      client.off('data', read)
      const [transport, address = ''] = `${header}`.split(' ')
      if (!isAllowed(address)) client.destroy()
      else if (transport === 'tcp') relayOverTcp(client, query, address, port)
      else relayOverUdp(client, query, address, port)
    })
  })
  rmSync(path, { force: true })
  // With user namespaces, the registry is another user.
  await once(server.listen({ path, writableAll: true }), 'listening')
  return server
}

function relayOverTcp(client: Socket, query: Buffer, address: string, port: number): void {
  const upstream = connect(port, address)
  client.on('close', () => upstream.destroy())
  upstream.on('error', () => client.destroy())
  upstream.write(framed(query))
  upstream.pipe(client)
}

function relayOverUdp(client: Socket, query: Buffer, address: string, port: number): void {
  const upstream = createSocket(address.includes(':') ? 'udp6' : 'udp4')
  client.on('close', () => upstream.close())
  upstream.on('error', () => client.destroy())
  upstream.on('message', (reply) => client.write(framed(reply)))
  upstream.on('connect', () => upstream.send(query))
  upstream.connect(port, address)
}
