/** Servers that cannot agree, or that could not after the next loss; and agents of different builds. */

import { majority } from '../../raft/quorum.ts'
import { count, shortened } from '../../words/counts.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { Problem } from './problem.ts'

const seeServers = { address: 'cluster', label: 'See the servers' }

export function leaderProblems({ hasLeader, servers: { voters, answering } }: ClusterState): Problem[] {
  if (hasLeader) return []
  const cause =
    voters === 0
      ? 'This agent has not found a cluster yet.'
      : answering < majority(voters)
        ? `${answering} of ${count(voters, 'server')} ${answering === 1 ? 'answers' : 'answer'}, and ${majority(voters)} are needed.`
        : `${answering} of ${count(voters, 'server')} ${answering === 1 ? 'answers' : 'answer'}. They should elect one within seconds.`
  return [
    {
      id: 'leader',
      topic: 'leader',
      tone: 'bad',
      title: 'The cluster has no leader',
      detail: `${cause} ${voters === 0 ? 'Until then names do not resolve, and' : 'Names still resolve;'} nothing can be written.`,
      next: seeServers,
    },
  ]
}

export function serverProblems({ hasLeader, servers: { voters, answering, spare }, hosts }: ClusterState): Problem[] {
  if (!hasLeader || voters < 2 || spare > 0) return []
  // The problem of that host says it.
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
