/** Decides which public addresses the agent serves, and changes nothing. In an unsecured cluster, these sources can also join. */

import { isInternetAddress } from '../lib/addresses.ts'
import { parseSources } from '../lib/allow-from.ts'
import { fail } from '../lib/errors.ts'
import { listed } from './options.ts'
import { type HostDescription, isSecured, type JoinRequest, type OtherHost } from './plan.ts'

/** @returns the value of ALLOW_FROM */
export function chooseAllowFrom(
  request: JoinRequest,
  { isAgentNew, members }: HostDescription,
  others: readonly OtherHost[],
): string {
  const { host, options } = request
  const chosen = options.allowFrom ?? host.setting('ALLOW_FROM')
  // The agent would not start with an invalid entry.
  const sources = parseSources(listed(chosen), 'ALLOW_FROM in compose/.env')
  if (isSecured(request)) return chosen
  const newHosts = others.filter(({ cluster }) => !cluster).map(({ address }) => address)
  const missing = newHosts.filter((address) => isInternetAddress(address) && !sources.includes(address))
  if (missing.length > 0) return [...sources, ...missing].join()
  if (sources.length > 0 || !isAgentNew || !isInternetAddress(host.publicIp)) return chosen
  // A new unsecured agent with a public address does not start without a list.
  return (
    [...members, ...newHosts].join() ||
    fail(
      `${host.publicIp} is a public address, so an unsecured cluster needs a list of the addresses that may join it and change its data. Nothing was changed. Omit --insecure to create a secured cluster. Otherwise, run this command, and append the addresses of the other hosts after commas: scripts/join.sh --insecure --allow-from ${host.publicIp}`,
    )
  )
}
