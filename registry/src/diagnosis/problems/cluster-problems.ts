/** Servers that cannot agree, or could not after the next loss; an agent that does not reach them; and agents of different builds. */

import { triedReasons } from '../../gossip/isolation.ts'
import { count, listed, shortened } from '../../lib/counts.ts'
import { majority } from '../../raft/quorum.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { voterNoun } from '../labels.ts'
import { isCutOffSoleVoter, syncRemedies } from './host-problems.ts'
import type { Problem } from './problem.ts'
import { hostsWithoutReport } from './project-problems.ts'

const seeServers = { address: 'cluster', label: 'View servers' }

/** One problem for all reasons for which nothing can be written here. It names this host if the reason lies with it. */
export function leaderProblems(state: ClusterState): Problem[] {
  if ((state.hasLeader && !state.isolation?.isHeard) || isCutOffSoleVoter(state)) return []
  const { voters, answering, nonVoting } = state.servers
  const effect =
    voters === 0 ? 'Until then, DNS names do not resolve and writes fail.' : 'DNS names still resolve, but writes fail.'
  const present = `${answering} of ${count(voters, voterNoun(nonVoting))} ${answering === 1 || voters === 1 ? 'is' : 'are'} reachable`
  const own = state.hosts.find(({ isOwn }) => isOwn)
  const cause =
    voters === 0
      ? 'This agent has not joined a cluster yet.'
      : answering < majority(voters)
        ? `${present}, but a quorum requires ${majority(voters)}.`
        : own?.syncProblem === undefined
          ? `${present}. They should elect a leader within seconds.`
          : `${present}, but this agent has had no leader for 30 seconds. Check that the server port (8300) is open.`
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
  'Reloading the firewall removes Docker\'s rules; run "systemctl restart docker" to restore them. Containers also need net.ipv4.ip_forward = 1.'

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
      title: `${host} cannot reach other agents, although they can reach it`,
      detail: `The problem is probably on ${host}, and writes from this host fail. ${blockedNetwork}`,
      next: step('iptables -S; sysctl net.ipv4.ip_forward', host),
    }
  }
  if (own.syncProblem?.kind === 'certificate') {
    return {
      host,
      title: `${host} cannot reach any server`,
      detail: `${own.syncProblem.words} Create a join token on a server. Then stop the agent on ${host}, and run "registry secure join" there with the token.`,
      next: { ...seeServers, ...syncRemedies.certificate(host), ...(other !== undefined && { on: other }) },
    }
  }
  if (isolation === undefined) {
    if (servers.voters > 0 || own.role !== 'agent' || other === undefined) return {}
    // This agent has joined already.
    const reason = `This agent can see ${other} through gossip. Either the servers have not formed a cluster yet, or the server port (8300) is blocked.`
    return { detail: `${detail} ${reason}`, next: step('registry status', other) }
  }
  const { tried } = isolation
  if (tried.length === 0) return {}
  if (formerAddress !== ownAddress) {
    return {
      host,
      detail: `${detail} The address of this host changed from ${formerAddress} to ${ownAddress}, and the other hosts are not at their previous addresses either. Run "registry join" on this host with the new addresses of all other hosts.`,
      next: step('registry join ADDRESS'),
    }
  }
  if (servers.voters === 0) {
    const addresses = shortened(tried.map(({ address }) => address))
    return { detail: `${detail} The agent keeps trying to join ${addresses} (${listed(triedReasons(isolation))}).` }
  }
  // The loss of a single other host is as likely as a fault of this one.
  if (tried.length < 2 || other === undefined || !tried.every(({ reason }) => isSilence(reason))) return {}
  return {
    host,
    detail: `${detail} ${host} cannot reach any other host. If the other hosts are down, start them. If they are running, the problem is probably on ${host}. ${blockedNetwork}`,
    next: step('registry status', other),
  }
}

export function serverProblems(state: ClusterState): Problem[] {
  const { hasLeader, isolation, hosts } = state
  const { voters, answering, spare, away, nonVoting } = state.servers
  if (!hasLeader || isolation?.isHeard || voters < 2 || spare > 0) return []
  // The problem of the silent host covers this.
  if (answering < voters && hosts.some(({ isSilent, role }) => isSilent && role !== 'agent')) return []
  // After a power cut, the missing report of a server's containers is a problem before the server counts as silent.
  if (hostsWithoutReport(state).some((host) => away.includes(host))) return []
  const noun = voterNoun(nonVoting)
  const title = `The cluster cannot tolerate a ${noun} failure`
  const detail =
    answering < voters
      ? `${answering} of ${voters} ${noun}s are reachable, which is the minimum for a quorum.`
      : `The cluster has ${voters} ${noun}s and needs both for a quorum. Add a third ${noun} to tolerate one failure.`
  return [{ id: 'spare', topic: 'leader', tone: 'warn', title, detail, next: seeServers }]
}

/** Read replicas on which writes still depend. */
export function voteProblems({ hasLeader, servers: { voters, undemoted } }: ClusterState): Problem[] {
  if (!hasLeader || undemoted.length === 0) return []
  const [names, isOne] = [shortened(undemoted), undemoted.length === 1]
  const detail =
    undemoted.length === voters
      ? 'A cluster needs a voter, and no server without -read-replica has a vote. Restart a server without -read-replica (scripts/join.sh --vote).'
      : 'The leader removes the vote as soon as the remaining voters have a quorum.'
  const title = `${names} ${isOne ? 'runs' : 'run'} with -read-replica, but still ${isOne ? 'votes' : 'vote'}`
  const next = { ...seeServers, command: 'registry operator raft list-peers' }
  return [{ id: 'undemoted', topic: 'leader', tone: 'warn', title, detail, next }]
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
      title: 'Agents are running different versions of Rollcall',
      detail: `${groups.join('; ')}. The newer agents use only the features of the oldest version until every agent is upgraded.`,
      next: { address: 'hosts?sort=version', label: 'View hosts' },
    },
  ]
}
