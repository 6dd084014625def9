/**
 * Ports for tests that bind one number twice (for TCP and UDP, or again after closing), or that need a closed port.
 * Port 0 is unsafe there: the system also gives its ephemeral ports to the outgoing connections of parallel tests.
 */
import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Counts up, so that one process never gets a port twice. */
let nextPort = randomInt(20_000, 30_000)

/** The first of `count` neighbouring ports below the ephemeral range, which are free on 127.0.0.1 for TCP and UDP. */
export async function freePort(count = 1): Promise<number> {
  for (;;) {
    const first = nextPort
    nextPort += count
    const free = await Promise.all(Array.from({ length: count }, (_, offset) => isFree(first + offset)))
    if (free.every(Boolean)) return first
  }
}

async function isFree(port: number): Promise<boolean> {
  const sockets = [createServer().listen(port, '127.0.0.1'), createSocket('udp4').bind(port, '127.0.0.1')]
  const results = await Promise.allSettled(sockets.map((socket) => once(socket, 'listening')))
  await Promise.all(sockets.map((socket) => once(socket.close(), 'close')))
  return results.every(({ status }) => status === 'fulfilled')
}
