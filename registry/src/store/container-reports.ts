/** The containers of multi-host projects, as their hosts last reported them. */
import {
  type ContainerReport,
  containerEnds,
  containerHealths,
  containerPhases,
  containerStates,
  dependencyKinds,
  isSiteUrl,
  type ReportedContainer,
  reportLimits,
} from '../api/container-reports.ts'
import { isProjectName, readProjects } from '../api/projects.ts'
import { type Check, type Index, type NodeName, privateNetworkService, serfHealthId } from '../model.ts'
import {
  expectBoolean,
  expectFew,
  expectIndex,
  expectList,
  expectRecord,
  expectShortText,
  expectText,
  type Fields,
  malformedField,
} from './command-validation.ts'
import { caseFolded } from './table.ts'
import type { Location, StoreView } from './view.ts'

export interface HostReport extends ContainerReport {
  node: NodeName
  /** False when the host's agent has no recent report, so that the containers may have changed. */
  isConfirmed: boolean
  modifyIndex: Index
}

export interface ContainerReports {
  changed: Index
  hosts: readonly HostReport[]
}

export const noContainerReports: ContainerReports = { changed: 0, hosts: [] }

/** Changes a host's report. `containers` are added or replaced, and `removed` has ids. Without `projects`, the report is deleted. */
export interface ContainerReportCommand extends Omit<HostReport, 'modifyIndex'> {
  type: 'containers.update'
  removed: readonly string[]
}

export const reportOf = (hosts: readonly HostReport[], node: NodeName): HostReport | undefined =>
  hosts.find((each) => caseFolded(each.node) === caseFolded(node))

/** Whether any host has a multi-host project. Much cheaper than the state of the cluster. */
export function hasProjects(view: Pick<StoreView, 'containerReports' | 'locations' | 'recordedProjects'>): boolean {
  const listsProjects = ({ node, service }: Location) => readProjects(node.name, service.meta).projects.length > 0
  return (
    view.containerReports().value.length > 0 ||
    view.locations(privateNetworkService).value.some(listsProjects) ||
    view
      .recordedProjects()
      .values()
      .some(({ clone }) => clone !== undefined)
  )
}

/** A report from before the host's last failure is outdated, even if the host is back. @param checks the node's checks */
export function isReportCurrent({ isConfirmed, modifyIndex }: HostReport, checks: readonly Check[]): boolean {
  return isConfirmed && modifyIndex > (checks.find(({ id }) => id === serfHealthId)?.modifyIndex ?? 0)
}

export function updatedReport(
  index: Index,
  before: HostReport | undefined,
  command: ContainerReportCommand,
): HostReport {
  const { node, projects, isConfirmed, containers, removed } = command
  const byId = new Map([...(before?.containers ?? []), ...containers].map((each) => [each.id, each]))
  for (const id of removed) byId.delete(id)
  const kept = [...byId.values()].filter(({ project }) => projects.includes(project))
  return { node, projects, isConfirmed, containers: kept.slice(0, reportLimits.containers), modifyIndex: index }
}

export function validateReportCommand(command: Fields): void {
  expectText(command.node, 'node')
  expectBoolean(command.isConfirmed, 'isConfirmed')
  for (const id of limitedList(command.removed, 'removed', reportLimits.containers)) shortText(id, 'removed')
  Object.assign(command, parseReport(command))
}

/** Copies the known fields, so that nothing else is stored. @throws BadRequest */
export function parseReport({ projects, containers }: Fields): ContainerReport {
  return {
    projects: limitedList(projects, 'projects', reportLimits.containers).map(projectName),
    containers: limitedList(containers, 'containers', reportLimits.containers).map(parseContainer),
  }
}

function parseContainer(value: unknown): ReportedContainer {
  const fields = expectRecord(value, 'container')
  const text = (name: string) => shortText(fields[name], name)
  const records = (name: string) => limitedList(fields[name], name).map((each) => expectRecord(each, name))
  const texts = (name: string) => limitedList(fields[name], name).map((each) => shortText(each, name))
  for (const name of ['restarts', 'since']) expectIndex(fields[name], name)
  if (!Number.isSafeInteger(fields.exitCode)) throw malformedField('exitCode', 'a whole number', fields.exitCode)
  const invalidUrl = texts('urls').find((url) => !isSiteUrl(url))
  if (invalidUrl !== undefined) throw malformedField('urls', 'http or https URLs', invalidUrl)
  return {
    id: text('id'),
    name: text('name'),
    project: projectName(fields.project),
    service: text('service'),
    image: text('image'),
    state: oneOf(containerStates, fields.state, 'state'),
    health: oneOf(containerHealths, fields.health, 'health'),
    end: oneOf(containerEnds, fields.end, 'end'),
    phase: oneOf(containerPhases, fields.phase, 'phase'),
    exitCode: fields.exitCode as number,
    restarts: fields.restarts as number,
    since: fields.since as number,
    isOneOff: flag(fields.isOneOff, 'isOneOff'),
    isJob: flag(fields.isJob, 'isJob'),
    hasDataPerHost: flag(fields.hasDataPerHost, 'hasDataPerHost'),
    mounts: records('mounts').map(({ type, source, target, isWritable }) => ({
      type: oneOf(['volume', 'anonymous', 'bind'], type, 'mounts.type'),
      source: shortText(source, 'mounts.source'),
      target: shortText(target, 'mounts.target'),
      isWritable: flag(isWritable, 'mounts.isWritable'),
    })),
    ports: texts('ports'),
    dependencies: records('dependencies').map(({ service, kind }) => ({
      service: shortText(service, 'dependencies.service'),
      kind: oneOf(dependencyKinds, kind, 'dependencies.kind'),
    })),
    urls: texts('urls'),
  }
}

const limitedList = (value: unknown, what: string, max = reportLimits.listItems): unknown[] =>
  expectFew(expectList(value, what), max, what)

const shortText = (value: unknown, what: string): string =>
  expectShortText(value, what, reportLimits.text).toWellFormed()

function projectName(value: unknown): string {
  const name = shortText(value, 'project')
  if (!isProjectName(name)) throw malformedField('project', 'the name of a Compose project', name)
  return name
}

function flag(value: unknown, what: string): boolean {
  expectBoolean(value, what)
  return value as boolean
}

function oneOf<const Word extends string>(words: readonly Word[], value: unknown, what: string): Word {
  const word = words.find((each) => each === value)
  if (word === undefined) throw malformedField(what, `one of ${words.map((each) => `"${each}"`).join(', ')}`, value)
  return word
}
