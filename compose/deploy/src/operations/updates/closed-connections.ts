/**
 * Deletes the conntrack entries of a container's closed connections before the container stops.
 *
 * When a container stops, Docker lists its entries, and then deletes each by the client's port and destination. A client may have reused
 * that port in between, for a connection that is forwarded to the successor, and that connection would hang. This program deletes by the
 * reply direction, in which the two connections differ. The command `conntrack` cannot do that.
 */

import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import { runPerl } from '../../helper/perl-helper.ts'

/** Does nothing for a container whose addresses no successor inherits. */
export async function forgetClosedConnections(container: ContainerOnHost): Promise<void> {
  const endpoints = Object.values((await inspect(container)).NetworkSettings?.Networks ?? {})
  const addresses = endpoints.flatMap(({ IPAMConfig }) => IPAMConfig?.IPv4Address || [])
  if (addresses.length === 0) return
  const settings = { purpose: 'conntrack' as const, NetworkMode: 'host', capabilities: ['NET_ADMIN'] }
  await runPerl(container, settings, async (channel) => {
    await channel.write(`${addresses.join(' ')}\n`)
    await channel.receive()
  })
}
