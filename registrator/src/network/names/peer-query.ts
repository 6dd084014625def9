/** Asks the listener of another host, through the tunnel (`listener-protocol.ts`). */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import type { Millis } from 'registry/model'
import { type NetworkEndpoint, parseEndpoints } from 'registry/spanning-networks'
import { defaultListenerPort, lookupPrefix, syncPrefix } from './listener-protocol.ts'

/** Before it answers a lookup, a host applies the latest events of its Docker. */
const replyTimeouts = { sync: 1_000, lookup: 1_800 }

/** Whether the host has the same digest. Undefined if the host does not reply. */
export async function isPeerInSync(address: string, digest: string): Promise<boolean | undefined> {
  const reply = await exchange(address, syncPrefix + digest, replyTimeouts.sync)
  return reply === undefined ? undefined : reply === 'yes'
}

/** The host's containers that have this name in these networks. Undefined if the host does not reply. */
export async function askPeer(
  address: string,
  networks: readonly string[],
  name: string,
): Promise<NetworkEndpoint[] | undefined> {
  const reply = await exchange(address, `${lookupPrefix}${networks} ${name}`, replyTimeouts.lookup)
  return reply === undefined ? undefined : parseEndpoints(reply)
}

async function exchange(address: string, request: string, timeout: Millis): Promise<string | undefined> {
  const socket = createSocket('udp4')
  try {
    socket.on('connect', () => socket.send(request)).connect(defaultListenerPort, address)
    const [reply] = await once(socket, 'message', { signal: AbortSignal.timeout(timeout) })
    return `${reply}`
  } catch {
    return undefined
  } finally {
    socket.on('error', () => {}).close()
  }
}
