/**
 * The overview as data: whether all is well, what needs attention, hosts, services with their instances, and what happened.
 * Words and order are those of the web page. Made from what this agent knows, so it also answers without a leader.
 */

import type { ProjectShape } from '../api/project-shapes.ts'
import type { ClusterProblemShape, ClusterStatusShape, ServiceStatusShape, StatusWord } from '../api/shapes.ts'
import { rfc3339Time } from '../formats/go-time.ts'
import { worstStatus } from '../health/worst-status.ts'
import { mapSteps, type Steps } from '../lib/steps.ts'
import type { Millis } from '../model.ts'
import { publicId } from '../store/event-log.ts'
import type { ClusterApi } from './cluster-state.ts'
import {
  byName,
  ChangeTimes,
  type ClusterState,
  clusterStateSteps,
  type HostState,
  hidesRows,
  type InstanceState,
} from './cluster-state.ts'
import { eventSentence, eventTone } from './event-sentence.ts'
import { headline, noClusterText, nothingVisibleText, summary } from './headline.ts'
import type { Tone } from './health.ts'
import { knownServers } from './known-servers.ts'
import { listedMissingNames } from './missing-names.ts'
import { overviewOf } from './overview/overview.ts'
import type { OwnFacts } from './own-facts.ts'
import type { Phrase } from './phrase.ts'
import { plainText } from './plain-text.ts'
import { exposureWarnings } from './problems/exposure-warnings.ts'
import { isKeptOut, withPoolProblems } from './problems/pool-problems.ts'
import { type Problem, projectSentences } from './problems/problem.ts'
import { allProblems, clusterProblems } from './problems/problems.ts'
import { problemsOf, projectShape } from './projects/project-shapes.ts'
import { recentEvents } from './recent-events.ts'

const eventsMax = 8

/** Builds the status in steps that leave time for other requests; all but the last step give undefined. */
export function* clusterStatusSteps(api: ClusterApi, facts: OwnFacts): Generator<ClusterStatusShape | undefined> {
  const state = yield* clusterStateSteps(api)
  const status = yield* describe(api, state, yield* serviceShapes(state), facts)
  yield status
}

/** As `clusterStatusSteps`, for the projects alone. */
export function* projectShapeSteps(api: ClusterApi, now: Millis): Generator<ProjectShape[] | undefined> {
  const state = yield* clusterStateSteps(api)
  const problems = state.projects.length === 0 ? [] : clusterProblems(state, new ChangeTimes(api.view), now)
  const history = api.view.deployments().map(({ deployment }) => deployment)
  const shapes = yield* mapSteps(state.allProjects, (project) => {
    const own = problemsOf(project, problems)
    return {
      ...projectShape(project, own),
      Problems: own.map((each) => problemShape(each, state, now)),
      Deployments: history.filter(({ Project }) => Project === project.name),
    }
  })
  yield shapes
}

function* describe(
  api: ClusterApi,
  state: ClusterState,
  shapes: ServiceStatusShape[],
  facts: OwnFacts,
): Steps<ClusterStatusShape> {
  const { view } = api
  const { name, datacenter } = api.identity
  const now = facts.clock.wall()
  const times = new ChangeTimes(view)
  const problems = withPoolProblems(api, allProblems(name, state, times, facts))
  const warnings = exposureWarnings(api, state).map((warning) => problemShape(warning, state, now))
  const isPartial = hidesRows(view)
  yield
  const projects = yield* mapSteps(state.allProjects, (each) => projectShape(each, problemsOf(each, problems)))
  const Overview = overviewOf(api, state, problems, now)
  const text = wordsOf(api, state, problems, isPartial)
  return {
    ...knownServers(api),
    Datacenter: datacenter,
    Time: rfc3339Time(now),
    Headline: text.headline,
    Summary: plainText(text.summary),
    Problems: problems.map((problem) => problemShape(problem, state, now)),
    ...(warnings.length > 0 && { Warnings: warnings }),
    Hosts: state.hosts.map((host) => hostShape(host, times)),
    Services: shapes,
    Projects: projects.map(({ Services, Notes, ...overview }) => overview),
    ...(Overview && { Overview }),
    Events: recentEvents(view, eventsMax).map((event) => ({
      ID: publicId(event),
      Time: rfc3339Time(event.at),
      Status: statusOf(eventTone(event)),
      Text: plainText(eventSentence(event), now),
    })),
    MissingNames: listedMissingNames(state).map(({ name, times, since, hosts, why, asked }) => ({
      Name: plainText(name),
      Times: times,
      Since: rfc3339Time(since),
      Nodes: hosts,
      Text: plainText([why(), ' ', asked], now),
    })),
    Backup: backupShape(facts),
    ResultsFilteredByACLs: isPartial,
  }
}

/** The first sentences of the overview. */
function wordsOf(
  api: ClusterApi,
  state: ClusterState,
  problems: readonly Problem[],
  isPartial: boolean,
): { headline: string; summary: Phrase } {
  if (!state.hasLeader && state.servers.voters === 0 && !isKeptOut(api)) return noClusterText(state, api)
  if (state.services.size + state.allProjects.length === 0 && problems.length === 0 && isPartial)
    return nothingVisibleText
  return { headline: headline(state, problems), summary: summary(state) }
}

const statusText: Readonly<Record<Tone, StatusWord>> = { good: 'passing', warn: 'warning', bad: 'critical' }
const statusOf = (tone: Tone | undefined): StatusWord | '' => (tone === undefined ? '' : statusText[tone])

function problemShape(problem: Problem, { servers }: ClusterState, now: number): ClusterProblemShape {
  const { id, topic, tone, host = '', service = '', since, title, detail, projects = [], next } = problem
  const Introduction = plainText(detail, now).trim()
  const { command = servers.voters === 0 ? 'registry join ADDRESS' : 'registry members -health', on = '' } = next
  return {
    ID: id,
    Topic: topic,
    Status: tone === 'bad' ? 'critical' : 'warning',
    Node: host,
    Service: service,
    Since: since === undefined ? '' : rfc3339Time(since),
    Title: plainText(title, now),
    Detail: [Introduction, ...projectSentences(problem)].join(' ').trim(),
    ...(projects.length > 0 && { Table: { Introduction, Projects: [...projects] } }),
    Next: { Label: next.label, Page: next.address, Command: plainText(command), Node: on },
  }
}

function backupShape({ backup, clock }: OwnFacts) {
  const state = backup?.()
  if (state === undefined) return null
  const { every, last, error = '' } = state
  const age = last === undefined ? null : Math.max(0, Math.round((clock.wall() - last) / 1000))
  return { Last: last === undefined ? '' : rfc3339Time(last), Age: age, Interval: every / 1000, Error: error }
}

function hostShape(host: HostState, times: ChangeTimes) {
  const { node, role, build, health, instances, isSilent } = host
  const lostAt = isSilent ? times.hostLost(node) : undefined
  return {
    Name: node.name,
    Address: node.address,
    Role: role,
    ...(host.isWitness && { Witness: true as const }),
    Version: build,
    Status: statusText[health.tone],
    Health: health.word,
    Since: lostAt === undefined ? '' : rfc3339Time(lostAt),
    Instances: instances.length,
    Answering: isSilent ? 0 : instances.filter(({ isLeftOut }) => !isLeftOut).length,
  }
}

function* serviceShapes({ hosts, services }: ClusterState): Steps<ServiceStatusShape[]> {
  const shapes = new Map<string, ServiceStatusShape>()
  for (const host of hosts) {
    for (const instance of host.instances) {
      const { name } = instance.service
      let shape = shapes.get(name)
      if (shape === undefined) {
        const { answering = 0, unchecked = 0 } = services.get(name) ?? {}
        const counts = { Instances: 0, Passing: 0, Warning: 0, Critical: 0, Answering: answering, Unchecked: unchecked }
        shape = { Name: name, Status: 'passing', ...counts, Hosts: [] }
        shapes.set(name, shape)
      }
      shape.Instances++
      const status = instanceStatus(host, instance)
      shape[status === 'passing' ? 'Passing' : status === 'warning' ? 'Warning' : 'Critical']++
      if (shape.Hosts.at(-1) !== host.node.name) shape.Hosts.push(host.node.name)
    }
    yield
  }
  for (const shape of shapes.values()) {
    if (shape.Answering === 0) shape.Status = 'critical'
    else if (shape.Passing < shape.Instances) shape.Status = 'warning'
  }
  return [...shapes.values()].sort((one, other) => byName(one.Name, other.Name))
}

/** The status as Consul counts it: an instance in maintenance is critical. */
function instanceStatus({ isSilent, checks }: HostState, instance: InstanceState): StatusWord {
  if (isSilent) return 'critical'
  return instance.health.tone === 'good' ? 'passing' : (worstStatus([...checks, ...instance.checks]) as StatusWord)
}
