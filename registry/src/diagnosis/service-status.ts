/**
 * The page of a service as data: on how many instances it answers, under which names, and why not on all. Made from
 * what this agent knows.
 */

import { dnsFacts } from '../agent/dns-facts.ts'
import { catalogSpelling } from '../api/container-reports.ts'
import { consulPort } from '../api/port-names.ts'
import { shownTag } from '../api/secrets.ts'
import type { ServiceInstancesShape } from '../api/shapes.ts'
import { rfc3339Time } from '../formats/go-time.ts'
import { isHealthy, worstStatus } from '../health/worst-status.ts'
import { mapSteps, type Steps } from '../lib/steps.ts'
import type { Instance } from '../model.ts'
import { hasProjects } from '../store/container-reports.ts'
import { caseFolded } from '../store/table.ts'
import type { EventReads } from '../store/view.ts'
import type { ClusterApi, ServiceCounts } from './cluster-state.ts'
import { ChangeTimes, clusterStateSteps } from './cluster-state.ts'
import { dnsNames } from './dns-names.ts'
import { eventSentence } from './event-sentence.ts'
import { serviceHeadline } from './headline.ts'
import { instanceHealth, maintenanceReason, startingCount, uncheckedCount } from './health.ts'
import { heardInstances } from './heard-instances.ts'
import { knownServers } from './known-servers.ts'
import { nearNames } from './near-names.ts'
import { outputLine } from './output-line.ts'
import { time } from './phrase.ts'
import { plainText } from './plain-text.ts'
import { projectShape } from './projects/project-shapes.ts'

/** @param asked the service's name, in any case @param now wall clock */
export function* serviceStatusSteps(api: ClusterApi, asked: string, now: number): Steps<ServiceInstancesShape> {
  const { view } = api
  const { value: known, leftOut = false } = view.instances(asked)
  const { domain, onlyPassing } = dnsFacts(api.configuration())
  const instances = heardInstances(known, api)
  const answering = new Set(instances.filter((instance) => isHealthy(instance, onlyPassing)))
  const name = instances[0]?.service.name ?? asked
  const times = new ChangeTimes(view)
  const projects =
    instances.length === 0 && hasProjects(view)
      ? yield* mapSteps((yield* clusterStateSteps(api)).projects, (each) => projectShape(each))
      : []
  const ofProjects = projects.flatMap(({ Name, Services }) => Services.map((Service) => ({ Project: Name, Service })))
  const inProject =
    ofProjects.find(({ Service }) => Service.QualifiedName === asked) ??
    ofProjects.find(({ Service }) => catalogSpelling(Service.QualifiedName) === catalogSpelling(asked))
  const names = () =>
    new Set([...view.services().value.keys(), ...ofProjects.map(({ Service }) => Service.QualifiedName)])
  return {
    ...knownServers(api),
    Time: rfc3339Time(now),
    Name: name,
    Headline: headlineOf(
      name,
      {
        instances: instances.length,
        answering: answering.size,
        unchecked: uncheckedCount(instances),
        starting: startingCount(instances),
      },
      leftOut,
    ),
    DNSNames: dnsNames(name, instances, domain),
    Instances: [...instances.filter((each) => !answering.has(each)), ...answering].map((each) => ({
      ...instanceShape(each, times),
      Answering: answering.has(each),
    })),
    NearNames: instances.length > 0 || leftOut || inProject ? [] : nearNames(asked, [...names()]),
    ...(projects.length > 0 && { InProject: inProject ?? null }),
    ...(instances.length === 0 && view.containerReports().leftOut && { ProjectsFilteredByACLs: true }),
    LastEvent: instances.length > 0 ? '' : lastEvent(view, asked, now),
    ResultsFilteredByACLs: leftOut,
  }
}

function lastEvent(view: EventReads, name: string, now: number): string {
  for (const event of view.clusterEvents().value) {
    if (caseFolded(event.service) === caseFolded(name))
      return plainText([time(event.at, 'ago'), ': ', eventSentence(event)], now)
  }
  return ''
}

function headlineOf(name: string, counts: ServiceCounts & { starting: number }, isHidden: boolean): string {
  if (counts.instances > 0) return serviceHeadline(name, counts)
  return isHidden ? `You do not have permission to see any instances of ${name}` : `There is no service named ${name}`
}

function instanceShape({ node, service, checks }: Instance, times: ChangeTimes) {
  const { word, cause } = instanceHealth({ service, checks })
  const since =
    word === 'host silent' ? times.hostLost(node) : cause === undefined ? undefined : times.checkTurned(cause)
  return {
    ID: service.id,
    Node: node.name,
    Address: service.address || node.address,
    Port: service.port,
    ...(service.ports && { Ports: service.ports.map(consulPort) }),
    ...(service.socketPath && { SocketPath: service.socketPath }),
    Tags: service.tags.map(shownTag),
    Status: worstStatus(checks) as 'passing' | 'warning' | 'critical',
    Health: word,
    Reason: cause === undefined ? '' : reasonOf(word, cause),
    Since: since === undefined ? '' : rfc3339Time(since),
  }
}

/** The reason behind the one-word health. */
function reasonOf(word: string, { id, name, output, notes }: Instance['checks'][number]): string {
  if (word === 'host silent' || word === 'stopping' || word === 'starting') return ''
  if (word === 'in maintenance') return outputLine(maintenanceReason({ notes }))
  return [name || id, outputLine(output)].filter((text) => text !== '').join(': ')
}
