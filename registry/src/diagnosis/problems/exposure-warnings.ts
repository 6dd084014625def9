/**
 * The warning about an unsecured cluster that the internet may reach. An agent cannot see a provider's firewall, so the warning changes
 * neither the headline nor the exit status of `registry status`, and sends no notification.
 */

import { publicApiKind } from '../../api/notices.ts'
import { shortened } from '../../lib/counts.ts'
import { isPublicAddress } from '../../lib/ip.ts'
import { refusesInternet } from '../allowed-sources.ts'
import type { ClusterApi, ClusterState } from '../cluster-state.ts'
import { code, phrase } from '../phrase.ts'
import type { Problem } from './problem.ts'

type SecurityApi = Pick<ClusterApi, 'acl' | 'view' | 'configuration'>

export function exposureWarnings(api: SecurityApi, { hosts, isStillOpen }: ClusterState): Problem[] {
  const { ACLsEnabled, VerifyIncomingRPC } = api.configuration()
  if ((api.view.security.security !== undefined || ACLsEnabled === true) && api.acl.defaultPolicy === 'deny') return []
  const admitsAnyAgent = !isStillOpen && VerifyIncomingRPC !== true
  const exposed = hosts.flatMap(({ node, role, notices }) => {
    const notice = notices.find(({ kind }) => kind === publicApiKind)
    const hasOpenAgentPorts = admitsAnyAgent && role !== 'external' && isPublicAddress(node.address)
    const address = hasOpenAgentPorts ? node.address : notice?.subject
    const usesHostNetwork = notice?.facts.network === 'host'
    return address === undefined ? [] : [{ name: node.name, address, usesHostNetwork }]
  })
  if (exposed.length === 0) return []
  const addresses = shortened(exposed.map(({ name, address }) => `${address} (${name})`))
  const hasOpenApi = hosts.some(({ notices }) => notices.some(({ kind }) => kind === publicApiKind))
  const firewall = exposed.every(({ usesHostNetwork }) => usesHostNetwork)
    ? "The agent uses the host's network, so a firewall on the host, such as ufw, can block its ports."
    : "Docker's published ports bypass ufw; use your provider's firewall or the DOCKER-USER chain."
  const danger =
    refusesInternet(api.configuration()) && !hasOpenApi
      ? `This agent refuses unknown public addresses, but the traffic of ${addresses} is not encrypted, and a source address can be forged.`
      : `Unless a firewall blocks the agent's ports, anyone on the internet can read and change all data through ${addresses}. ${firewall}`
  return [
    {
      id: 'public-cluster',
      topic: 'access',
      tone: 'warn',
      title: `The cluster ${isStillOpen ? 'allows requests without a token' : 'is unsecured'} and listens on a public address`,
      detail: phrase`${danger}${
        hasOpenApi && ' After an upgrade, a Docker host refuses unknown public addresses.'
      }${!isStillOpen && phrase` Run the following command in Rollcall's directory to secure the cluster without downtime. Without Docker, run ${code('registry secure')} on a server instead.`}`,
      next: {
        address: 'access',
        label: 'View permissions',
        command: isStillOpen ? 'registry secure -require-tokens' : 'scripts/join.sh --secure',
      },
    },
  ]
}
