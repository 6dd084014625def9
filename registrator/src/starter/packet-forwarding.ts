/**
 * Finds out whether the host still passes on the packets of containers. Without that, a registry in a container network reaches no other host,
 * while the host itself does. Needs the network of the host, and no privilege.
 */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { connect } from 'node:net'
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
  const hex = (number = 0) => number.toString(16).toUpperCase().padStart(4, '0')
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(1_000) })
    const otherEnd = new RegExp(`^ *\\d+: \\w+:(\\w+) \\w+:${hex(socket.localPort)} `, 'm')
    const takenAt = otherEnd.exec(await readFile('/proc/net/tcp', 'latin1'))?.[1]
    // During an upgrade a rule leads to the standby, at another port.
    return takenAt === undefined ? 'translated' : takenAt === hex(port) ? 'direct' : 'unknown'
  } catch {
    return 'unknown'
  } finally {
    socket.destroy()
  }
}
