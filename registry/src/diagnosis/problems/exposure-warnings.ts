/**
 * Ports that the internet may reach. These are warnings and not problems: an agent cannot see a provider's firewall, so they change
 * neither the headline nor the exit status of `registry status`, and send no notification.
 */
import { publicApiKind, publicDatabaseKind } from '../../api/notices.ts'
import { publicDatabaseAdvice, publicDatabaseIdPrefix, publicDatabaseTitle } from '../../api/plugin/public-databases.ts'
import { shortened } from '../../lib/counts.ts'
import { isPublicAddress } from '../../lib/ip.ts'
import type { ClusterApi, ClusterState, HostState } from '../cluster-state.ts'
import { hostAddress } from '../links.ts'
import { code, phrase } from '../phrase.ts'
import type { Problem } from './problem.ts'

type SecurityApi = Pick<ClusterApi, 'acl' | 'view' | 'configuration'>

export const exposureWarnings = (api: SecurityApi, state: ClusterState): Problem[] => [
  ...publicCluster(api, state),
  ...state.hosts.flatMap(publicDatabases),
]

function publicCluster(api: SecurityApi, { hosts, isStillOpen }: ClusterState): Problem[] {
  const { ACLsEnabled, VerifyIncomingRPC } = api.configuration()
  if ((api.view.security.security !== undefined || ACLsEnabled === true) && api.acl.defaultPolicy === 'deny') return []
  const admitsAnyAgent = !isStillOpen && VerifyIncomingRPC !== true
  const exposed = hosts.flatMap(({ node, role, notices }) => {
    const notice = notices.find(({ kind }) => kind === publicApiKind)
    const hasOpenAgentPorts = admitsAnyAgent && role !== 'external' && isPublicAddress(node.address)
    const address = hasOpenAgentPorts ? node.address : notice?.subject
    const usesHostNetwork = notice?.facts.network === 'host'
    return address === undefined
      ? []
      : [{ name: node.name, address, usesHostNetwork, isAdvertised: address === node.address }]
  })
  if (exposed.length === 0) return []
  const firewall = exposed.every(({ usesHostNetwork }) => usesHostNetwork)
    ? "The agent uses the host's network, so a firewall on the host, such as ufw, can block its ports."
    : "Docker's published ports bypass ufw; use your provider's firewall or the DOCKER-USER chain."
  return [
    {
      id: 'public-cluster',
      topic: 'access',
      tone: 'warn',
      title: `The cluster ${isStillOpen ? 'allows requests without a token' : 'is unsecured'} and listens on a public address`,
      detail: phrase`Unless a firewall blocks the agent's ports, anyone on the internet can read and change all data through ${shortened(exposed.map(({ name, address }) => `${address} (${name})`))}. ${firewall}${
        exposed.some(({ isAdvertised }) => !isAdvertised) &&
        phrase` To keep the HTTP API off a public address, set ${code('HTTP_BIND')} in compose/.env to the host's private address.`
      }${!isStillOpen && phrase` Run the following command in Rollcall's directory to secure the cluster without downtime. Without Docker, run ${code('registry secure')} on a server instead.`}`,
      next: {
        address: 'access',
        label: 'View permissions',
        command: isStillOpen ? 'registry secure -require-tokens' : 'scripts/join.sh --secure',
      },
    },
  ]
}

function publicDatabases({ node, notices }: HostState): Problem[] {
  return notices
    .filter(({ kind }) => kind === publicDatabaseKind)
    .map(({ facts: { container = '', hostPort = '', containerPort, network } }) => {
      const database = { hostPort, containerPort: Number(containerPort), usesHostNetwork: network === 'host' }
      return {
        id: publicDatabaseIdPrefix(node.name, container) + hostPort,
        topic: 'access',
        tone: 'warn',
        host: node.name,
        title: publicDatabaseTitle(container, node.name, database),
        detail: publicDatabaseAdvice(database, code),
        next: { address: hostAddress(node.name), label: 'View host', command: 'docker ps', on: node.name },
      }
    })
}
