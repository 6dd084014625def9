/**
 * Instances that do not pass, by service: none answers, some are out of DNS, are being stopped, in maintenance, or have
 * a warning. A fault of a whole host or its registrator is one problem there, and its instances do not appear here.
 * Neither does a container that waits for its first health check, unless that takes very long.
 */

import { dockerCheckId, isStarting, isUnconfirmed, markOf } from '../../api/container-meta.ts'
import { catalogSpelling } from '../../api/container-reports.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { type Check, type Millis, privateNetworkService } from '../../model.ts'
import type { ChangeTimes, ClusterState, HostState, InstanceState, ServiceCounts } from '../cluster-state.ts'
import {
  failedRegistratorCheck,
  type Health,
  healthOf,
  isHeartbeat,
  maintenanceReason,
  quotedCheck,
} from '../health.ts'
import { address, hostAddress, serviceAddress } from '../links.ts'
import { outputEnd } from '../output-line.ts'
import { type Phrase, phrase, time } from '../phrase.ts'
import { projectServices } from '../projects/project-state.ts'
import { hostStep } from './host-problems.ts'
import { collapseAbove, type Problem } from './problem.ts'
import { hostsWithoutReport } from './project-problems.ts'

interface Unwell {
  host: HostState
  instance: InstanceState
  /** The instance's health by its own checks. */
  health: Health
}

/** Instances of a service that are unwell for the same reason. */
interface Group {
  service: string
  counts: ServiceCounts
  unwell: Unwell[]
}

interface InstanceProblems {
  registrators: Problem[]
  /** Problems of services without an answering instance. */
  services: Problem[]
  instances: Problem[]
  /** Problems of instances that are out on purpose. */
  planned: Problem[]
  warnings: Problem[]
}

/** A longer start is a problem. Docker ends most starts sooner, but a registrator that is gone does not report it. */
const startMax: Millis = 10 * 60_000

/** @param now wall clock */
export function instanceProblems(state: ClusterState, times: ChangeTimes, now: Millis): InstanceProblems {
  const kinds: Record<'failing' | 'planned' | 'warnings', Unwell[]> = { failing: [], planned: [], warnings: [] }
  const registrators = new Map<HostState, InstanceState[]>()
  const isExplained = explainedInstances(state)
  const projectNames = projectServiceNames(state)
  for (const host of state.hosts) {
    if (host.isSilent || host.health.cause?.status === 'critical') continue
    for (const instance of host.instances) {
      if (instance.health.tone === 'good') continue
      const health = healthOf(instance.checks)
      if (health.tone === 'good' || isExplained({ host, instance, health })) continue
      const critical = instance.checks.filter(({ status }) => status === 'critical')
      if (critical.some(isUnconfirmed) || (critical.length > 0 && critical.every(isHeartbeat))) {
        registrators.set(host, [...(registrators.get(host) ?? []), instance])
        continue
      }
      // Reports omit the containers that a rolling update starts and stops. A new check gets its output in a second request.
      const docker = critical.find(({ id }) => id === dockerCheckId(instance.service.id))
      const isUpdating =
        projectNames.has(instance.service.name) && (docker?.output === '' || health.word === 'stopping')
      if (isUpdating && docker !== undefined && now - times.startBegan(docker) < startMax) continue
      const isStart = health.cause !== undefined && isStarting(health.cause)
      if (isStart && now - times.startBegan(health.cause as Check) < startMax) continue
      const kind = critical.length === 0 ? 'warnings' : health.tone === 'bad' || isStart ? 'failing' : 'planned'
      kinds[kind].push({ host, instance, health })
    }
  }
  const failing = groupsOf(kinds.failing, state)
  const dead = failing.filter(({ counts }) => counts.answering === 0)
  const someFail = failing.filter(({ counts }) => counts.answering > 0)
  return {
    registrators: [...registrators].map(([host, instances]) => silentRegistrator(host, instances, times)),
    services: collapseAbove(dead, (group) => deadService(group, times), manyDead),
    instances: collapseAbove(
      someFail,
      (group) => failingInstances(group, times),
      (groups) => manyServices(groups, 'failing', 'have unhealthy instances'),
    ),
    planned: collapseAbove(
      groupsOf(kinds.planned, state),
      (group) => plannedInstances(group, times),
      (groups) => manyServices(groups, 'planned', 'have instances that are being stopped or are in maintenance mode'),
    ),
    warnings: collapseAbove(
      groupsOf(kinds.warnings, state),
      (group) => warnedInstances(group, times),
      (groups) => manyServices(groups, 'warnings', 'have instances with a warning'),
    ),
  }
}

/** Tests for instances whose state is part of another problem, or of the deployment of a multi-host project. */
function explainedInstances(state: ClusterState): (unwell: Unwell) => boolean {
  const unreported = hostsWithoutReport(state)
  const isHostMissing = unreported.length > 0 || state.hosts.some(({ isSilent }) => isSilent)
  const containers = projectServices(state.projects).flatMap((each) => each.containers)
  return ({ host, instance: { service }, health }) => {
    // Every host of the private network warns about a host that is down.
    if (service.name === privateNetworkService)
      return unreported.includes(host.node.name) || (isHostMissing && health.tone === 'warn')
    const id = markOf(service, 'container')?.slice(0, 12)
    const container = containers.find((each) => each.id === id && each.host === host.node.name && !each.isBasic)
    return container !== undefined && (health.word === 'stopping' || container.condition === 'unhealthy')
  }
}

/** The names under which the services of multi-host projects are in the catalog. */
function projectServiceNames({ projects, hosts }: ClusterState): Set<string> {
  const services = projectServices(projects)
  const ids = new Set<string | undefined>(services.flatMap(({ containers }) => containers.map(({ id }) => id)))
  const names = new Set(services.map(({ qualifiedName }) => catalogSpelling(qualifiedName)))
  for (const { instances } of ids.size === 0 ? [] : hosts) {
    for (const { service } of instances)
      if (ids.has(markOf(service, 'container')?.slice(0, 12))) names.add(service.name)
  }
  return names
}

function groupsOf(unwell: readonly Unwell[], { services }: ClusterState): Group[] {
  const groups = new Map<string, Group>()
  for (const each of unwell) {
    const { name } = each.instance.service
    const group = groups.get(name)
    if (group === undefined)
      groups.set(name, { service: name, counts: services.get(name) as ServiceCounts, unwell: [each] })
    else group.unwell.push(each)
  }
  return [...groups.values()]
}

/** The place, start time and link of one service's problem. */
function about(kind: string, { service, unwell }: Group, times: ChangeTimes, label = 'View check') {
  const [{ host, health }] = unwell as [Unwell]
  // A service may have the name of an option or a subcommand.
  const argument = `${/^(-.*|register|deregister|help)$/s.test(service) ? '-- ' : ''}${shellWord(service)}`
  return {
    id: `${kind}/${serviceAddress(service)}`,
    topic: 'services' as const,
    service,
    host: unwell.every((each) => each.host === host) ? host.node.name : undefined,
    since: times.checkTurned(health.cause as Check),
    next: { address: serviceAddress(service), label, command: `registry services ${argument}` },
  }
}

/** The filter of the page Services for each kind of problem. */
const filters = { dead: 'down', failing: 'partly', planned: 'partly', warnings: 'warning' } as const

function manyServices(groups: readonly Group[], kind: keyof typeof filters, what: string): Problem {
  return {
    id: kind,
    topic: 'services',
    tone: kind === 'dead' || kind === 'failing' ? 'bad' : 'warn',
    title: `${count(groups.length, 'service')} ${what}`,
    detail: `${shortened(groups.map(({ service }) => service))}.`,
    next: {
      address: address('services', { health: filters[kind] }),
      label: 'View services',
      command: 'registry services',
    },
  }
}

const manyDead = (groups: readonly Group[]) => manyServices(groups, 'dead', 'have no healthy instances')

/** `The instance has been failing check "docker" for 4 minutes: connection refused.` */
function failure(subject: string, { health }: Unwell, times: ChangeTimes): Phrase {
  const check = health.cause as Check
  const at = times.checkTurned(check)
  const name = quotedCheck(check)
  const text =
    at === undefined ? `is failing check ${name}` : phrase`has been failing check ${name} ${time(at, 'since')}`
  return phrase`${subject} ${text}${outputEnd(check.output)}`
}

function deadService(group: Group, times: ChangeTimes): Problem {
  const { service, counts, unwell } = group
  const [first] = unwell as [Unwell]
  const host = first.host.node.name
  return {
    ...about('dead', group, times),
    tone: 'bad',
    title: `${service} is down`,
    detail:
      counts.instances === 1
        ? failure(`Its only instance, on ${host},`, first, times)
        : [
            `None of its ${count(counts.instances, 'instance')} is healthy. `,
            failure(`An instance on ${host}`, first, times),
          ],
  }
}

/** `2 other instances are healthy.` */
function othersAnswer({ service, counts: { answering } }: Group): string {
  if (answering === 0) return `There are no other healthy instances of ${service}.`
  return `${count(answering, 'other instance')} ${answering === 1 ? 'is' : 'are'} healthy.`
}

function failingInstances(group: Group, times: ChangeTimes): Problem {
  const { service, counts, unwell } = group
  const [first] = unwell as [Unwell]
  const host = first.host.node.name
  const isOne = unwell.length === 1
  return {
    ...about('failing', group, times),
    tone: 'bad',
    title: isOne
      ? `${service} on ${host} is unhealthy and excluded from DNS`
      : `${unwell.length} of ${count(counts.instances, 'instance')} of ${service} are unhealthy and excluded from DNS`,
    detail: [failure(isOne ? 'The instance' : `An instance on ${host}`, first, times), ' ', othersAnswer(group)],
  }
}

function plannedInstances(group: Group, times: ChangeTimes): Problem {
  const { service, unwell } = group
  const [{ host, health }] = unwell as [Unwell]
  const check = health.cause as Check
  const at = times.checkTurned(check)
  const text = health.word === 'stopping' ? 'being stopped' : 'in maintenance mode'
  const since = phrase`Excluded from DNS${at !== undefined && phrase` since ${time(at)}`}`
  const reason = health.word === 'stopping' ? ' while the container shuts down.' : outputEnd(maintenanceReason(check))
  return {
    ...about('planned', group, times, 'View instance'),
    tone: 'warn',
    title:
      unwell.length === 1
        ? `${service} on ${host.node.name} is ${text}`
        : `${count(unwell.length, 'instance')} of ${service} are ${text}`,
    detail: [since, reason, ' ', othersAnswer(group)],
  }
}

function warnedInstances(group: Group, times: ChangeTimes): Problem {
  const { service, unwell } = group
  const [{ host, health, instance }] = unwell as [Unwell]
  const check = health.cause as Check
  const isOne = unwell.length === 1
  return {
    ...about('warning', group, times),
    tone: 'warn',
    title: isOne
      ? `${service} on ${host.node.name} has a warning`
      : `${count(unwell.length, 'instance')} of ${service} have a warning`,
    detail: `The check ${quotedCheck(check)} reports a warning${outputEnd(check.output)} ${isOne ? 'The instance is' : 'The instances are'} ${instance.isLeftOut ? 'excluded from' : 'still in'} DNS.`,
  }
}

function silentRegistrator(host: HostState, instances: readonly InstanceState[], times: ChangeTimes): Problem {
  const { node } = host
  const problem = failedRegistratorCheck(instances) as Check
  const mark = isUnconfirmed(problem)
  const at = times.checkTurned(problem)
  const reason = mark ? 'Docker or the host was stopped, so container ports may have changed. ' : ''
  const names = [...new Set(instances.map(({ service }) => service.name))]
  return {
    id: `registrator/${hostAddress(node.name)}`,
    topic: 'docker',
    host: node.name,
    since: at,
    tone: 'bad',
    title: phrase`The registrator on ${node.name} has not reported${at !== undefined && phrase` ${time(at, 'since')}`}`,
    detail: `${reason}${mark ? 'Until the registrator confirms the containers' : 'Until the registrator reports again'}, ${count(instances.length, 'instance')} on this host ${instances.length === 1 ? 'is' : 'are'} excluded from DNS: ${shortened(names)}.`,
    next: hostStep(host, 'What to do'),
  }
}
