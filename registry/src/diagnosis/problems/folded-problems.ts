/** Makes one problem of a lost host or a running takeover, and of the problems that follow from it. */
import { catalogSpelling } from '../../api/container-reports.ts'
import type { TakeoverShape } from '../../api/overview.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { NodeName } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { hostAddress, projectAddress } from '../links.ts'
import { code, type Phrase, phrase } from '../phrase.ts'
import { sourceHost } from '../projects/expected-takeovers.ts'
import { projectServices } from '../projects/project-state.ts'
import { downSites, type NextStep, type Problem } from './problem.ts'
import { silentId } from './project-problems.ts'

export function foldedProblems(
  problems: Problem[],
  state: ClusterState,
  takeovers: readonly TakeoverShape[],
): Problem[] {
  const silent = state.hosts.flatMap(({ node, isSilent }) => (isSilent ? node.name : []))
  let rest = problems
  for (const host of new Set([...silent, ...takeovers.map(({ From }) => From)])) {
    const own = takeovers.filter(({ From }) => From === host)
    const cause = rest.find(({ id }) => id === silentId(host)) ?? (own[0] && handover(own[0]))
    if (cause === undefined) continue
    const consequences = rest.filter(followsFrom(host, own, state))
    if (consequences.length + own.length === 0) continue
    const folded = withConsequences(cause, consequences, own)
    rest = rest.filter((each) => !consequences.includes(each))
    rest =
      own.length + downSites(consequences).length > 0
        ? [folded, ...rest.filter((each) => each !== cause)]
        : rest.map((each) => (each === cause ? folded : each))
  }
  return rest
}

function handover(takeover: TakeoverShape): Problem {
  return {
    ...{ id: `handover/${hostAddress(takeover.From)}`, topic: 'services', tone: 'warn', project: takeover.Project },
    title: `Services are leaving ${takeover.From}`,
    detail: 'The containers are starting on their new host.',
    next: takeoverStep(takeover),
  }
}

const takeoverStep = ({ Project, Command }: TakeoverShape): NextStep => ({
  address: projectAddress(Project),
  label: 'View project',
  command: Command || `registry projects ${shellWord(Project)}`,
})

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
  const follows = ({ id, lostHost, service = '', parts }: Problem): boolean =>
    parts?.().every(follows) ?? (lostHost === host || (/^(project|dead|failing)\//.test(id) && names.includes(service)))
  return follows
}

function withConsequences(cause: Problem, consequences: Problem[], takeovers: readonly TakeoverShape[]): Problem {
  const [takeover] = takeovers
  const advice = takeovers.map(
    ({ Text, Command }) => phrase` ${Text}.${Command && phrase` Wait, or run ${code(Command)}.`}`,
  )
  const sentence = ({ title, brief }: Problem): Phrase => phrase` ${title}.${brief && [' ', brief]}`
  const shown = consequences.filter((each) => takeover === undefined || downSites([each]).length > 0)
  return {
    ...cause,
    ...(consequences.some(({ tone }) => tone === 'bad') && { tone: 'bad' }),
    ...(takeover && { headline: takeover.Text, next: takeoverStep(takeover) }),
    detail: [cause.detail, shown.map(sentence), advice],
    consequences,
  }
}
