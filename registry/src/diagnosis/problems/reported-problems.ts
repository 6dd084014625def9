/** The problems of the page as messages tell of them: in plain text, each by itself, and which of them may hide behind others. */

import type { Notice } from '../../api/notices.ts'
import { shortened } from '../../lib/counts.ts'
import type { ReportedProblem } from '../../notifications/notification-state.ts'
import { caseFolded } from '../../store/table.ts'
import type { ClusterApi } from '../cluster-state.ts'
import { ChangeTimes, type ClusterState, type HostState } from '../cluster-state.ts'
import { hostAddress, serviceAddress } from '../links.ts'
import type { OwnFacts } from '../own-facts.ts'
import { plainText, plainTitle } from '../plain-text.ts'
import { projectServices } from '../projects/project-state.ts'
import { refusalsIn } from '../projects/service-backups.ts'
import { isKeptOut, withPoolProblems, withRefusalReason } from './pool-problems.ts'
import { type Problem, projectSentences } from './problem.ts'
import { clusterProblems, ownProblems } from './problems.ts'
import { faultId } from './project-problems.ts'

interface ReportedProblems {
  /** The problems that every agent sees while there is a leader. */
  cluster: ReportedProblem[]
  /** Whether a cluster problem that is not listed may only be hidden behind another one. */
  isCovered(id: string): boolean
  /** The problems that only this agent knows, including that it has no leader. */
  own: ReportedProblem[]
  /** Names of the live agents, in the order in which they report for the cluster: the leader, servers, others. */
  speakers: string[]
}

const leaderId = 'leader'

/** @param state without the output of checks, unless that may be sent */
export function reportedProblems(api: ClusterApi, state: ClusterState, facts: OwnFacts): ReportedProblems {
  const { name } = api.identity
  const speakers = speakersOf(state)
  const problems = api.poolState()
  const times = new ChangeTimes(api.view)
  const problemsOf = (each: ClusterState): Problem[] =>
    clusterProblems(each, times, facts.clock.wall()).map((problem) => withRefusalReason(problem, problems))
  const shared = sharedState(api, state)
  const sharedProblems = problemsOf(shared)
  const all = sharedProblems.flatMap(reported)
  const ofThisHost = shared === state ? [] : problemsOf(state).flatMap(reported)
  const unshared = ofThisHost.filter(({ id }) => !all.some((each) => each.id === id))
  const foldedIds = new Set(sharedProblems.flatMap(({ consequences = [] }) => consequences.map(({ id }) => id)))
  // An agent that has never found a cluster is being set up.
  const leaderless =
    state.servers.voters === 0 || isKeptOut(api, problems) ? [] : all.filter(({ id }) => id === leaderId)
  // Nobody else reports lost hosts while there is no leader.
  const lost = state.hosts.filter(({ isSilent, isOwn }) => isSilent && !isOwn).map(({ node }) => node.name)
  if (lost.length > 0) for (const problem of leaderless) problem.detail += ` Unreachable hosts: ${shortened(lost)}.`
  const isFirst = state.hasLeader && caseFolded(speakers[0] ?? '') === caseFolded(name)
  const pool = withPoolProblems(api, []).flatMap(reported)
  const isOwn = ({ id }: ReportedProblem) => id.startsWith('refused-')
  const isCovered = coveredIn(state)
  return {
    // Agents find different faults in the pool, so the leader alone tells of them.
    cluster: [...all.filter(({ id }) => id !== leaderId), ...(isFirst ? pool.filter((each) => !isOwn(each)) : [])],
    isCovered: (id) =>
      /^(name|datagrams|namesakes|datacenter)-/.test(id) ? !isFirst : foldedIds.has(id) || isCovered(id),
    // A message about undelivered messages would only arrive when the problem is over.
    own: [
      ...ownProblems(name, { ...facts, undelivered: () => undefined }).flatMap(reported),
      ...pool.filter(isOwn),
      ...unshared,
      ...leaderless,
    ],
    speakers,
  }
}

/** The state without notices that only this host has: an agent whose token is gone cannot write that to the catalog. */
function sharedState({ view, identity }: ClusterApi, state: ClusterState): ClusterState {
  const stored = view.notices
    .filter(({ node }) => caseFolded(node) === caseFolded(identity.name))
    .flatMap((list) => list.notices)
  const isStored = (notice: Notice) =>
    stored.some(({ kind, subject }) => kind === notice.kind && subject === notice.subject)
  if (state.hosts.every(({ isOwn, notices }) => !isOwn || notices.every(isStored))) return state
  const hosts = state.hosts.map((host) => (host.isOwn ? { ...host, notices: host.notices.filter(isStored) } : host))
  return { ...state, hosts }
}

const speakingRoles: readonly HostState['role'][] = ['leader', 'server', 'agent']

/** Hosts come in the order of their names, which is the same everywhere. */
function speakersOf({ hosts }: ClusterState): string[] {
  const living = hosts.filter(({ isSilent }) => !isSilent)
  return speakingRoles.flatMap((role) => living.filter((host) => host.role === role).map(({ node }) => node.name))
}

const titleMax = 200
const detailMax = 1_000
const projectRowsMax = 12

function reported(problem: Problem): ReportedProblem[] {
  const { id, continues = id, tone, title, detail, parts, alerts = [] } = problem
  if (parts !== undefined) return parts().flatMap(reported)
  const text = plainText(detail).trim().slice(0, detailMax)
  const rows = projectSentences(problem)
  const shown = rows.length > projectRowsMax ? rows.slice(0, projectRowsMax - 1) : rows
  const rest = shown.length < rows.length ? [`See the web UI for ${rows.length - shown.length} more projects.`] : []
  return [
    ...alerts.flatMap(reported),
    {
      id: continues,
      status: tone === 'bad' ? 'critical' : 'warning',
      title: plainTitle(title).slice(0, titleMax),
      detail: [text, ...shown.map((row) => row.slice(0, titleMax)), ...rest].join('\n').trim(),
    },
  ]
}

/**
 * The page shows the cause and not what follows from it: when a host is lost, it no longer lists the service that failed there. Such a
 * problem is not over.
 */
function coveredIn({ hosts, services, projects, servers, hasLeader }: ClusterState): (id: string) => boolean {
  const silent = new Set(hosts.filter(({ isSilent }) => isSilent).map(({ node }) => hostAddress(node.name)))
  const known = new Set([...services.keys()].map(serviceAddress))
  const partly = new Set<string>()
  const dead = new Set<string>()
  for (const [name, { instances, answering }] of services) {
    if (answering < instances) partly.add(serviceAddress(name))
    if (answering === 0) dead.add(serviceAddress(name))
  }
  const undecided = projectServices(projects).filter(
    ({ fault, containers }) => fault !== undefined || containers.some(({ condition }) => condition === 'unknown'),
  )
  // The problem of a full receiver replaces the failed uploads of the project.
  const refusedIds = projectServices(projects).flatMap((service) =>
    refusalsIn(service.backups).length > 0 ? `upload-${faultId({ ...service, name: '' })}` : [],
  )
  return (id) => {
    // Without a leader, changes do not reach the catalog.
    if (!hasLeader) return true
    if (id === 'spare') return servers.voters > 1 && servers.spare <= 0
    const [, kind = '', subject = ''] = /^([\w-]+)\/(.*)$/s.exec(id) ?? []
    if (kind === 'project') return undecided.some((each) => faultId(each) === id)
    if (kind === 'upload-project' && refusedIds.some((each) => id.startsWith(each))) return true
    if (/^(upload|verification|history|vanished|full|stranded)-project$|^service-backups$/.test(kind || id))
      return projectServices(projects).some(({ backups, histories }) =>
        [...backups, ...histories].some(({ isSilent }) => isSilent),
      )
    if (kind === 'dead') return dead.has(subject)
    // The notices of a silent host are not shown.
    if (kind === 'crashed') return silent.size > 0 && !known.has(subject)
    const [host = ''] = /^hosts\/[^/:]*/.exec(subject) ?? []
    return kind === 'silent' ? false : partly.has(subject) || silent.has(host)
  }
}
