/** Do other agents reach this one where it says that it is? */

import { reachableAddresses } from '../../config/addresses/agent-addresses.ts'
import { hostAddresses } from '../../config/addresses/host-addresses.ts'
import { hostSystem } from '../../config/host-system.ts'
import { agentLocation, isInContainer } from './agent-location.ts'
import { withAgent } from './cluster-problems.ts'
import { type DoctorCheck, type Finding, ok, skipped } from './finding.ts'

interface AddressFacts {
  advertised: string
  /** The addresses of this host, or of the container that this process is in. */
  own: readonly string[]
  isContained: boolean
  /** The addresses that other hosts may reach. */
  candidates: readonly string[]
  /** Whether another agent that leads hears this one; undefined if no other one has tried. */
  heard: boolean | undefined
  name: string
}

export const addressCheck: DoctorCheck = {
  name: 'address',
  run: (context) =>
    withAgent(context, async ({ self, status }) => {
      if ((await agentLocation(context)).kind === 'elsewhere') return [skipped('the agent runs on another host')]
      const { NodeName } = self.Config
      const own = status?.Hosts.find(({ Name }) => Name === NodeName)
      const isRefused = status?.Problems.some(({ ID }) => ID.startsWith('refused-'))
      const isJudged = !isRefused && status?.Leader != null && status.Leader.Node !== NodeName && own !== undefined
      return judgeAddress({
        advertised: String(self.DebugConfig.AdvertiseAddrLAN),
        own: hostAddresses().map(({ address }) => address),
        isContained: isInContainer(),
        candidates: reachableAddresses(hostSystem).map(({ address }) => address),
        heard: isJudged ? !/silent|joining/.test(own.Health) : undefined,
        name: NodeName,
      })
    }),
}

export function judgeAddress({ advertised, own, isContained, candidates, heard, name }: AddressFacts): Finding[] {
  const [better] = candidates.filter((each) => each !== advertised)
  const remedy = `Start the agent with -advertise=${better ?? 'ADDRESS'}, or set advertise_addr in its configuration.`
  const isOwn = own.includes(advertised)
  if (isContained && !isOwn && heard === undefined) {
    return [skipped(`cannot check from inside a container whether ${advertised} belongs to the host`)]
  }
  if (!isOwn && heard !== true) {
    return [
      {
        status: 'error',
        text: `${name} advertises ${advertised}, which is not an address of this host`,
        advice: `${remedy} If the host is behind NAT, the address may be correct, and this error clears once other agents can connect.`,
      },
    ]
  }
  if (heard === false) {
    return [
      {
        status: 'error',
        text: `other agents cannot reach ${name} at ${advertised}`,
        advice: 'Allow TCP and UDP ports 8300 to 8302 in your firewalls.',
      },
    ]
  }
  return [ok(`the agent advertises ${advertised}${heard === undefined ? '' : ', and other agents can reach it there'}`)]
}
