/**
 * A proxy in front of rest-server that answers the uploads to some repositories with status 507, which the sender reports
 * as a full disk. rest-server has only one limit for all repositories. A refused sender can still read, and remove its lock.
 */
import { once } from 'node:events'
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream'

interface GateSettings {
  address: string
  /** 0 for any port. */
  port: number
  /** The path of rest-server's socket. */
  socket: string
  refused: readonly string[]
}

interface UploadGate {
  port: number
  /** Interrupts the open requests. */
  close(): Promise<void>
}

const harmlessMethods = ['GET', 'HEAD', 'DELETE']
/** restic needs no others, and Node throws on some combinations. */
const passedHeaders = ['accept', 'authorization', 'content-length', 'content-type', 'range', 'transfer-encoding']

export async function startUploadGate({ address, port, socket, refused }: GateSettings): Promise<UploadGate> {
  // If rest-server closed the connection, a write could fail before its reply is read, and restic cannot repeat a stored file.
  const agent = new http.Agent({ keepAlive: true })
  const server = http.createServer({ requestTimeout: 0 }, (request, response) => {
    const { method = '', url: path = '' } = request
    const headers = Object.fromEntries(Object.entries(request.headers).filter(([key]) => passedHeaders.includes(key)))
    // Only the plain spelling of a name passes, so rest-server cannot read another name in the path.
    const name = /^\/(\w[\w.@-]*)\//.exec(path)?.[1]
    if (!harmlessMethods.includes(method) && (name === undefined || refused.includes(name))) {
      request.resume().on('end', () => response.writeHead(507).end())
      return
    }
    const forwarded = http.request({ socketPath: socket, method, path, headers, agent }, (reply) =>
      pipeline(reply, response.writeHead(reply.statusCode ?? 502, reply.headers), () => {}),
    )
    request.pipe(forwarded).on('error', () => response.destroy())
    response.on('close', () => (response.writableFinished && request.complete) || forwarded.destroy())
  })
  await once(server.listen(port, address), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    async close() {
      const closing = new Promise((resolve) => server.close(resolve))
      server.closeAllConnections()
      agent.destroy()
      await closing
    },
  }
}
