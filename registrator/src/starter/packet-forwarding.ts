/**
 * Finds out whether the host still passes on the packets of containers. Without that, a registry in a container network reaches no other host,
 * while the host itself does. Needs the network of the host, and no privilege.
 */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { type AddressInfo, connect } from 'node:net'
import type { Condition } from 'registry/notice-debouncer'

/** `translated`: a NAT rule led it into a container. `direct`: a host program, such as Docker's proxy, took it. */
export type ConnectionWay = 'translated' | 'direct' | 'unknown'

interface ForwardingProbes {
  /** The text of net.ipv4.ip_forward. */
  setting(): Promise<string>
  /** The way of a connection to a port that the registry has published. */
  way(): Promise<ConnectionWay>
}

export class PacketForwarding {
  readonly #probes: ForwardingProbes
  /** Docker with `"iptables": false` never has rules, and the operator's own do their work. */
  #hadRules = false

  constructor(probes: ForwardingProbes) {
    this.#probes = probes
  }

  async faults(): Promise<Condition[]> {
    const [setting, way] = await Promise.all([this.#probes.setting().catch(() => ''), this.#probes.way()])
    this.#hadRules ||= way === 'translated'
    return [
      ...(setting.trim() === '0' ? [{ kind: 'forwarding-off' }] : []),
      ...(this.#hadRules && way === 'direct' ? [{ kind: 'docker-rules-gone' }] : []),
    ]
  }
}

/** The rules themselves take NET_ADMIN to read. The table of sockets shows whether the other end of a connection is on the host. */
export async function connectionWay(address: string, port: number): Promise<ConnectionWay> {
  const socket = connect(port, address).on('error', () => {})
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(1_000) })
    const client = socket.address() as AddressInfo
    return wayInSocketTable(await readFile('/proc/net/tcp', 'latin1'), client, port)
  } catch {
    return 'unknown'
  } finally {
    socket.destroy()
  }
}

/** The state of a closed connection in /proc/net/tcp. The kernel lists such a connection for a minute, and reuses its port meanwhile. */
const timeWait = '06'

/** Finds the server's end of the connection from `client` to `port` in the text of /proc/net/tcp. */
export function wayInSocketTable(table: string, client: Omit<AddressInfo, 'family'>, port: number): ConnectionWay {
  const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, '0')
  // The table has addresses in the processor's byte order, which is little-endian on every supported platform.
  const addressBytes = client.address.split('.').map((byte) => hex(Number(byte), 2))
  const clientEnd = `${addressBytes.reverse().join('')}:${hex(client.port, 4)}`
  const serverEnds = table
    .split('\n')
    .map((row) => row.trim().split(/\s+/))
    .filter(([, , remoteEnd, state]) => remoteEnd === clientEnd && state !== timeWait)
    .map(([, localEnd = '']) => localEnd)
  if (serverEnds.length === 0) return 'translated'
  // During an upgrade, a rule leads to the DNS standby at another port.
  return serverEnds.some((end) => end.endsWith(`:${hex(port, 4)}`)) ? 'direct' : 'unknown'
}
