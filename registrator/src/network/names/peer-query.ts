/** Asks the listener of another host, through the tunnel, whether it has the same digest (`listener-protocol.ts`). */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import type { Millis } from 'registry/model'
import { defaultListenerPort, syncPrefix } from './listener-protocol.ts'

const replyTimeout: Millis = 1_000

/** Undefined if the host does not reply, as releases up to 0.5.0 do not. */
export async function isPeerInSync(address: string, digest: string): Promise<boolean | undefined> {
  const socket = createSocket('udp4')
  try {
    socket.on('connect', () => socket.send(syncPrefix + digest)).connect(defaultListenerPort, address)
    const [reply] = await once(socket, 'message', { signal: AbortSignal.timeout(replyTimeout) })
    return `${reply}` === 'yes'
  } catch {
    return undefined
  } finally {
    socket.on('error', () => {}).close()
  }
}
