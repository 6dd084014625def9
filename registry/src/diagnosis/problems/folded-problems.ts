/** Makes one problem of a lost host or of the takeovers from one host, with a table of the projects and with all that follows. */
import { catalogSpelling } from '../../api/container-reports.ts'
import type { TakeoverShape } from '../../api/overview.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { ChangeTimes, ClusterState } from '../cluster-state.ts'
import { address, hostAddress, projectAddress } from '../links.ts'
import { code, type Phrase, phrase } from '../phrase.ts'
import { plainText } from '../plain-text.ts'
import { sourceHost } from '../projects/expected-takeovers.ts'
import { projectOutcomes } from '../projects/project-outcomes.ts'
import { projectServices } from '../projects/project-state.ts'
import { runningTakeovers, takeoverHeadline } from '../projects/running-takeovers.ts'
import { isTakeoverProblem, takeoverEnding, takeoverShown } from './failover-problems.ts'
import { downSites, type NextStep, type Problem, rowsMax } from './problem.ts'
import { silentId } from './project-problems.ts'

/** Gossip may record the loss of a host after the first takeover has finished. */
const recordingDelay: Millis = 30_000

/** @param now wall clock */
export function foldedProblems(problems: Problem[], state: ClusterState, times: ChangeTimes, now: Millis): Problem[] {
  const takeovers = runningTakeovers(state, times, now)
  const silent = state.hosts.filter(({ isSilent }) => isSilent)
  const hosts = [
    ...silent.map(({ node }) => node.name),
    ...takeovers.map(({ From }) => From),
    ...problems.filter(isTakeoverProblem).flatMap(({ lostHost }) => lostHost ?? []),
  ]
  let rest = problems
  for (const host of new Set(hosts)) {
    const running = takeovers.filter(({ From }) => From === host)
    const lost = silent.find(({ node }) => node.name === host)
    const lostAt = lost && times.hostLost(lost.node)
    const since = Math.min(now - takeoverShown, (lostAt ?? now) - recordingDelay)
    const projects = projectOutcomes(state, { host, running, since })
    const finished = rest.filter((each) => isTakeoverProblem(each) && each.lostHost === host)
    const summary = takeoverSummary(host, finished, projects)
    const cause = rest.find(({ id }) => id === silentId(host)) ?? (running.length > 0 && handover(host, running))
    if (!cause) {
      rest = rest.flatMap((each) => (each === finished[0] ? summary : finished.includes(each) ? [] : each))
      continue
    }
    const { consequences, others } = separate(rest, followsFrom(host, running, state))
    const folded: Problem = {
      ...withConsequences(cause, consequences, running),
      projects,
      alerts: [...consequences.filter(needsAlert(running)), ...(running.every(({ Late }) => Late) ? summary : [])],
    }
    rest =
      running.length + downSites(consequences).length > 0
        ? [folded, ...others.filter((each) => each !== cause)]
        : others.map((each) => (each === cause ? folded : each))
  }
  return rest
}

function handover(host: NodeName, takeovers: readonly TakeoverShape[]): Problem {
  return {
    id: `handover/${hostAddress(host)}`,
    topic: 'services',
    tone: 'warn',
    affectedProjects: takeovers.map(({ Project }) => Project),
    title: `Services are leaving ${host}`,
    detail: 'The containers are starting on their new host.',
    next: projectStep(takeovers.map(({ Project }) => Project)),
  }
}

/** One problem for the finished takeovers. It has the id of the newest takeover, which is the last to expire. */
function takeoverSummary(host: NodeName, finished: Problem[], outcomes: Problem['projects'] = []): Problem[] {
  const newest = finished.toSorted((one, other) => (other.since ?? 0) - (one.since ?? 0))[0]
  if (newest === undefined || finished.length === 1) return finished
  const names = [...new Set(finished.flatMap(({ project }) => project ?? []))]
  return [
    {
      id: newest.id,
      topic: 'services',
      tone: 'warn',
      since: newest.since,
      affectedProjects: names,
      title: `${count(names.length, 'project has', 'projects have')} failed over from ${host}`,
      detail: `The last writes before the takeover were lost. ${takeoverEnding}`,
      projects: outcomes.filter(({ Name }) => names.includes(Name)),
      next: projectStep(names),
      isPast: true,
    },
  ]
}

function projectStep([first = '', ...others]: readonly string[]): NextStep {
  return others.length > 0
    ? { address: address('projects'), label: 'View projects', command: 'registry projects' }
    : { address: projectAddress(first), label: 'View project', command: `registry projects ${shellWord(first)}` }
}

function followsFrom(
  host: NodeName,
  takeovers: readonly TakeoverShape[],
  state: ClusterState,
): (problem: Problem) => boolean {
  const projects = takeovers.map(({ Project }) => Project)
  const services = projectServices(state.projects).filter(({ project }) => projects.includes(project))
  const waiting = new Set(services.filter((each) => sourceHost(each) === host))
  for (const { project, name } of waiting)
    for (const each of services) if (each.project === project && each.dependencies.includes(name)) waiting.add(each)
  const names = [...waiting].flatMap(({ qualifiedName }) => [qualifiedName, catalogSpelling(qualifiedName)])
  return ({ id, lostHost, service = '' }) =>
    lostHost === host || (/^(project|dead|failing)\//.test(id) && names.includes(service))
}

/** A collapsed problem is taken apart, unless too many of its parts would remain. */
function separate(
  problems: readonly Problem[],
  follows: (problem: Problem) => boolean,
): { consequences: Problem[]; others: Problem[] } {
  const single = problems.flatMap((problem) => {
    const parts = problem.parts?.() ?? []
    return parts.some(follows) && parts.filter((each) => !follows(each)).length <= rowsMax ? parts : problem
  })
  return { consequences: single.filter(follows), others: single.filter((each) => !follows(each)) }
}

/** A critical consequence may begin long after the alert about the host, and no takeover is going to end it. */
const needsAlert =
  (takeovers: readonly TakeoverShape[]) =>
  ({ tone, project, hasOwnAlert }: Problem): boolean =>
    hasOwnAlert ?? (tone === 'bad' && !takeovers.some(({ Project, Late }) => !Late && Project === (project ?? Project)))

function withConsequences(cause: Problem, consequences: Problem[], takeovers: readonly TakeoverShape[]): Problem {
  // The table has the takeovers. While they run, only the sites matter.
  const shown = consequences.filter((each) =>
    takeovers.length > 0 ? each.downSite !== undefined : !isTakeoverProblem(each),
  )
  const command = takeoverCommand(takeovers)
  const step = takeovers.length > 0 && projectStep(takeovers.map(({ Project }) => Project))
  return {
    ...cause,
    ...(consequences.some(({ tone }) => tone === 'bad') && { tone: 'bad' }),
    ...(step && { headline: takeoverHeadline(takeovers), next: { ...step, ...(command && { command }) } }),
    detail: [cause.detail, sentences(shown), command && phrase` Wait, or take over at once with ${code(command)}.`],
    consequences,
  }
}

/** One command for all takeovers that still wait; '' if there are none. */
function takeoverCommand(takeovers: readonly TakeoverShape[]): string {
  const [first, second] = takeovers.filter(({ Command }) => Command !== '')
  return second === undefined ? (first?.Command ?? '') : `docker rollcall failover --from ${shellWord(second.From)}`
}

/** Problems of the same kind share a sentence, and each piece of advice appears once. */
function sentences(problems: readonly Problem[]): Phrase {
  return [...Map.groupBy(problems, (each) => each.sharedTitle?.one ?? each).values()].map((group) => {
    const { title, sharedTitle: shared } = group[0] as Problem
    const subjects = [...new Set(group.flatMap((each) => each.sharedTitle?.subject ?? []))]
    const fact = shared ? `${shortened(subjects)} ${subjects.length === 1 ? shared.one : shared.many}` : title
    const briefs = new Map(group.map(({ brief }) => [plainText(brief), brief]))
    return [phrase` ${fact}.`, [...briefs.values()].map((brief) => brief && [' ', brief])]
  })
}
