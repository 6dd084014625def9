/** Finds the addresses at which this machine reaches new entry hosts, and tries their ports as a visitor would. */

import { listOf, union } from 'rollcall-core/model/lists'
import { type Clock, systemClock } from '../../engine/clock.ts'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'
import { type EntryPoint, loginAddresses } from '../sites/entry-addresses.ts'
import { retry } from '../sites/retry.ts'
import { describeClosedPorts } from '../sites/site-verdict.ts'
import { tryPort } from '../sites/visit.ts'
import type { Server } from './host-machine.ts'
import type { Laptop } from './laptop.ts'

/** A host behind a jump host gets no address. */
export const withLoginAddresses = <Host extends Server>(
  laptop: Laptop,
  hosts: readonly Host[],
): Promise<(Host & { loginAddresses: string[] })[]> =>
  Promise.all(
    hosts.map(async (host) => {
      const destination = await laptop.destinationOf(host.url)
      return { ...host, loginAddresses: destination ? await loginAddresses(laptop.network, destination) : [] }
    }),
  )

/** Also tries the hosts behind a shared address, because that address may move to any of them. @returns lines for the user */
export async function testEntryPorts(
  network: VisitorNetwork,
  { hosts, sharedAddress, hasHttps }: EntryPoint,
  clock: Clock = systemClock,
): Promise<string[]> {
  const addresses = union([sharedAddress, ...hosts.map(({ address }) => address ?? '')]).filter(Boolean)
  if (addresses.length === 0) return []
  const ports = hasHttps ? [80, 443] : [80]
  const { closed } = await retry(clock, clock.now(), async () => {
    const results = await Promise.all(addresses.flatMap((each) => ports.map((port) => tryPort(network, each, port))))
    const closed = results.filter((port) => port !== undefined)
    // A host needs a moment to take the shared address.
    return { closed, mayImprove: closed.some(({ address }) => address === sharedAddress) }
  })
  if (closed.length === 0)
    return [`This machine reaches ${hasHttps ? 'ports 80 and 443' : 'port 80'} of ${listOf(addresses)}.`]
  const doubt = 'This machine uses an HTTP proxy, so your own network may have blocked these connections.'
  return [...describeClosedPorts(closed).map((text) => `Warning: ${text}`), ...(network.hasHttpProxy ? [doubt] : [])]
}
