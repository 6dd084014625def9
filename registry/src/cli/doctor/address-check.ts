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
  const remedy = `Start it with -advertise=${better ?? 'ADDRESS'}, or advertise_addr in its files.`
  const isOwn = own.includes(advertised)
  if (isContained && !isOwn && heard === undefined) {
    return [skipped(`a container does not see whether ${advertised} is an address of its host`)]
  }
  if (!isOwn && heard !== true) {
    return [
      {
        status: 'error',
        text: `${name} tells others to reach it at ${advertised}, which is no address of this host`,
        advice: `${remedy} Behind address translation it is right as soon as others get through.`,
      },
    ]
  }
  if (heard === false) {
    return [
      {
        status: 'error',
        text: `other agents do not reach ${name} at ${advertised}`,
        advice: 'Firewalls have to let ports 8300 to 8302 through, TCP and UDP.',
      },
    ]
  }
  return [ok(`${advertised}${heard === undefined ? '' : ', where other agents reach it'}`)]
}
