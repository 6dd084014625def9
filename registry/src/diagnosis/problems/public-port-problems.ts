/** Ports that strangers may reach without the user's consent, as the hosts' starters report them. */
import { publicPortKinds } from '../../api/notices.ts'
import type { GuardedPort } from '../../api/plugin/guarded-ports.ts'
import { publicPortAdvice, publicPortId, publicPortTitle } from '../../api/plugin/public-port-text.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { hostAddress } from '../links.ts'
import { code } from '../phrase.ts'
import { entryHosts } from '../sites.ts'
import type { Problem } from './problem.ts'

const kinds = Object.keys(publicPortKinds) as GuardedPort['kind'][]

export function publicPortProblems(state: ClusterState): Problem[] {
  // Any other proxy may need the published port of a site.
  const reported = kinds.filter((kind) => kind !== 'site' || entryHosts(state).length > 0)
  return state.hosts.flatMap((host) => problemsOn(host, reported))
}

function problemsOn({ node, notices, isSilent }: HostState, reported: typeof kinds): Problem[] {
  if (isSilent) return []
  return notices.flatMap((notice): Problem | [] => {
    const kind = reported.find((each) => publicPortKinds[each] === notice.kind)
    if (kind === undefined) return []
    const { container = '', project, hostPort = '', containerPort, protocol = 'tcp', network } = notice.facts
    const port = {
      kind,
      hostPort,
      containerPort: Number(containerPort),
      protocol,
      usesHostNetwork: network === 'host',
      isOnEveryHost: notice.facts.reach === 'cluster',
    }
    return {
      id: publicPortId(node.name, container, port),
      topic: 'access',
      tone: 'warn',
      host: node.name,
      affectedProjects: project ? [project] : [],
      title: publicPortTitle(container, node.name, port),
      detail: publicPortAdvice(port, code),
      next: { address: hostAddress(node.name), label: 'View host', command: 'docker ps', on: node.name },
    }
  })
}
