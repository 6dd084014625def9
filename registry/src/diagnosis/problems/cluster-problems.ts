/** Servers that cannot agree, or could not after the next loss; an agent that does not reach them; and agents of different builds. */

import { triedReasons } from '../../gossip/isolation.ts'
import { count, listed, shortened } from '../../lib/counts.ts'
import { majority } from '../../raft/quorum.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { syncRemedies } from './host-problems.ts'
import type { Problem } from './problem.ts'

const seeServers = { address: 'cluster', label: 'See the servers' }

/** One problem for all reasons for which nothing can be written here. It names this host if the reason lies with it. */
export function leaderProblems(state: ClusterState): Problem[] {
  if (state.hasLeader && !state.isolation?.isHeard) return []
  const { voters, answering } = state.servers
  const effect = `${voters === 0 ? 'Until then names do not resolve, and' : 'Names still resolve;'} nothing can be written.`
  const present = `${answering} of ${count(voters, 'server')} ${answering === 1 ? 'answers' : 'answer'}`
  const own = state.hosts.find(({ isOwn }) => isOwn)
  const cause =
    voters === 0
      ? 'This agent has not found a cluster yet.'
      : answering < majority(voters)
        ? `${present}, and ${majority(voters)} are needed.`
        : own?.syncProblem === undefined
          ? `${present}. They should elect one within seconds.`
          : `${present}, and yet this agent has known no leader for half a minute: see that the server port (8300) is open.`
  const general: Problem = {
    id: 'leader',
    topic: 'leader',
    tone: 'bad',
    title: 'The cluster has no leader',
    detail: `${cause} ${effect}`,
    next: seeServers,
  }
  return [{ ...general, ...(own && ownCause(own, state, `${cause} ${effect}`)) }]
}

const blockedNetwork =
  "A reload of the firewall takes Docker's rules away: systemctl restart docker brings them back. Containers also need net.ipv4.ip_forward = 1."

/** A host that refuses a connection has been reached. The texts are those of Go's dial errors. */
const isSilence = (reason: string) => /i\/o timeout|no route to host|network is unreachable/.test(reason)

/** The parts of the problem that differ if this agent knows why it has no leader. @param detail the general one */
function ownCause(own: HostState, state: ClusterState, detail: string): Partial<Problem> {
  const { isolation, hosts, ownAddress, servers } = state
  const { name: host, address: formerAddress } = own.node
  const step = (command: string, on = '') => ({ ...seeServers, command, on })
  const other = hosts.find(({ role, isOwn }) => !isOwn && role === 'server')?.node.name
  if (isolation?.isHeard) {
    return {
      host,
      title: `${host} reaches no other agent, while they reach it`,
      detail: `The fault is probably on this host, where nothing can be written. ${blockedNetwork}`,
      next: step('iptables -S; sysctl net.ipv4.ip_forward', host),
    }
  }
  if (own.syncProblem?.kind === 'certificate') {
    return {
      host,
      title: `${host} reaches no server`,
      detail: `${own.syncProblem.words} Make a token on a server, stop this agent, and give the token to "registry secure join" here.`,
      next: { ...seeServers, ...syncRemedies.certificate(host), ...(other !== undefined && { on: other }) },
    }
  }
  if (isolation === undefined) {
    if (servers.voters > 0 || own.role !== 'agent' || other === undefined) return {}
    // This agent has joined already.
    const reason = `It hears ${other}: either the servers have not begun a cluster, or their server port (8300) is closed to it.`
    return { detail: `${detail} ${reason}`, next: step('registry status', other) }
  }
  const { tried } = isolation
  if (tried.length === 0) return {}
  if (formerAddress !== ownAddress) {
    return {
      host,
      detail: `${detail} This host was ${formerAddress} and is ${ownAddress} now; the others are not at their former addresses either. The command takes the new addresses of all of them.`,
      next: step('registry join ADDRESS'),
    }
  }
  if (servers.voters === 0) {
    const addresses = shortened(tried.map(({ address }) => address))
    return { detail: `${detail} It goes on trying ${addresses} (${listed(triedReasons(isolation))}).` }
  }
  // The loss of a single other host is as likely as a fault of this one.
  if (tried.length < 2 || other === undefined || !tried.every(({ reason }) => isSilence(reason))) return {}
  return {
    host,
    detail: `${detail} ${host} reaches no other host at all. If they are off, start them. If they run, the fault is probably on this one. ${blockedNetwork}`,
    next: step('registry status', other),
  }
}

export function serverProblems({
  hasLeader,
  isolation,
  servers: { voters, answering, spare },
  hosts,
}: ClusterState): Problem[] {
  if (!hasLeader || isolation?.isHeard || voters < 2 || spare > 0) return []
  // The problem of the silent host covers this.
  if (answering < voters && hosts.some(({ isSilent, role }) => isSilent && role !== 'agent')) return []
  const title = 'The cluster can lose no server'
  const detail =
    answering < voters
      ? `${answering} of ${voters} servers answer, and all of these are needed.`
      : `It has ${voters} servers, and they agree only together. With a third one, any of them may fail.`
  return [{ id: 'spare', topic: 'leader', tone: 'warn', title, detail, next: seeServers }]
}

export function buildProblems({ hosts }: ClusterState): Problem[] {
  const builds = new Map<string, string[]>()
  for (const { build, node } of hosts) if (build !== '') builds.set(build, [...(builds.get(build) ?? []), node.name])
  if (builds.size < 2) return []
  const groups = [...builds].map(([build, names]) => `${build} on ${shortened(names)}`)
  return [
    {
      id: 'builds',
      topic: 'members',
      tone: 'warn',
      title: 'Agents run different versions of Rollcall',
      detail: `${groups.join('; ')}. The newer ones keep to what the oldest one knows until it is upgraded.`,
      next: { address: 'hosts?sort=version', label: 'See the hosts' },
    },
  ]
}
