/** `docker rollcall status`: the answers of the web UI's overview, the warnings, and the problems. Needs no quorum. */
import { print } from 'registrator/print'
import type { Client } from 'registry/client'
import { oneLine, withEscapedControls } from 'registry/one-line'
import { projectOverview, recoveryPromise } from 'registry/overview'
import { overviewLines, projectCells, projectHeads, readinessText } from 'registry/overview-text'
import { wrappedProblem } from 'registry/problem-text'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import type { Cluster } from '../../engine/cluster.ts'
import { unsupportedHostTexts } from '../../engine/supported-release.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { readUnfinishedHosts, unfinishedReplacementText } from '../../store/password-replacement.ts'
import { tokenAdvice } from '../access/deploy-token.ts'
import { balanceLines, balanceReport } from '../balance/balance-report.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { withRouterReason } from '../sites/router-reasons.ts'
import { withLaptopStep } from '../warnings/laptop-steps.ts'
import { withPortProblems } from '../warnings/port-problems.ts'
import { type DataWarning, dataWarnings } from './data-warnings.ts'
import { table } from './tables.ts'

type ClusterStatus = Awaited<ReturnType<Client['operator']['status']>>
type Project = Awaited<ReturnType<Client['operator']['projects']>>['value'][number]

const width = 100

/** Exits with status 3 if there is a problem, because 2 means a usage error. */
export async function status(
  opened: Cluster,
  args: readonly string[],
  resources = resourcesOf(opened),
): Promise<number> {
  const { registry, log } = opened
  const { operands, values } = parseOperands('status', args, [], ['format'])
  const [name] = operands
  const { format = 'table' } = values
  if (operands.length > 1) throw new UsageError(`status takes at most one project, received ${operands.length}`)
  if (!['table', 'json'].includes(format))
    throw new UsageError(`--format is ${JSON.stringify(format)}; expected table or json`)
  const [cluster, { value: projects }] = await Promise.all([
    registry.operator.status(),
    registry.operator.projects({ stale: true }),
  ]).catch(unreadable)
  if (cluster.ResultsFilteredByACLs && cluster.Services.length === 0 && projects.length === 0)
    throw new PluginError(403, `the token may not read any service. ${tokenAdvice}`)
  const project = name === undefined ? undefined : projectNamed(projects, name)
  for (const text of unsupportedHostTexts(opened.hosts.all)) log(`Warning: ${text}`)
  // A token that reads only the catalog still gets the status.
  const unfinishedHosts = await readUnfinishedHosts(opened, 'stale').catch(() => undefined)
  if (unfinishedHosts) log(`Warning: ${unfinishedReplacementText(unfinishedHosts)}`)
  const forLaptop = withLaptopStep({ agent: cluster.Agent, project: name })
  const found = await withPortProblems(opened, reportOf(cluster, projects, project), project)
  const problems = await Promise.all(found.Problems.map((problem) => withRouterReason(opened, problem)))
  const report = { ...found, Problems: problems.map(forLaptop) }
  const DataWarnings = await dataWarnings(resources, projects, name).catch((error): DataWarning[] => {
    log(`Warning: cannot look for data that was left behind or has no backup: ${oneLine(messageOf(error))}`)
    return []
  })
  const Warnings = project === undefined ? (cluster.Warnings ?? []).map(forLaptop) : []
  const warnings = { ...(Warnings.length > 0 && { Warnings }), ...(DataWarnings.length > 0 && { DataWarnings }) }
  const Balance = await balanceReport(resources, name)
  const Recovery = report.Overview && recoveryPromise(report.Overview)
  if (format === 'json')
    print(withEscapedControls(JSON.stringify({ ...report, Recovery, ...warnings, Balance }, null, 2)))
  else {
    const paragraphs = [
      [report.Headline],
      overviewLines(cluster, { project: name }),
      (project ? serviceTable(project) : projectTable(report)).split('\n'),
      DataWarnings.map(({ Project, Text }) => `Warning: in ${Project}, ${Text}`),
      ...Warnings.map((warning) => wrappedProblem({ ...warning, Title: `Warning: ${warning.Title}` }, width)),
      ...report.Problems.map((problem) => wrappedProblem(problem, width)),
      balanceLines(Balance, width),
    ]
    print(paragraphs.flatMap((lines) => lines.map(oneLine).join('\n') || []).join('\n\n'))
  }
  return report.Problems.length > 0 ? 3 : 0
}

function unreadable(error: unknown): never {
  throw new PluginError(503, `cannot read the status: ${messageOf(error)}`)
}

function projectNamed(projects: readonly Project[], name: string): Project {
  const project = projects.find(({ Name }) => Name === name)
  if (project !== undefined) return project
  const known = projects.length === 0 ? noProjects : `The projects are ${projects.map(({ Name }) => Name).join(', ')}.`
  throw new PluginError(404, oneLine(`there is no project ${JSON.stringify(name)}. ${known}`))
}

/** The output of `--format json`. */
interface StatusReport extends Pick<ClusterStatus, 'Time' | 'Headline' | 'Problems'> {
  Overview: ClusterStatus['Overview']
  Projects: Project[]
}

function reportOf(cluster: ClusterStatus, Projects: Project[], project: Project | undefined): StatusReport {
  const { Time, Headline, Overview, Problems, Leader } = cluster
  if (project === undefined) return { Time, Headline, Overview, Projects, Problems }
  return {
    Time,
    Headline:
      Overview?.Takeovers?.find((each) => each.Project === project.Name)?.Text ?? `${project.Name}: ${project.Summary}`,
    Overview: Overview && projectOverview(Overview, project.Name),
    Projects: [project],
    // Without a leader, the project's own state may be outdated.
    Problems: Leader === null ? Problems : (project.Problems ?? []),
  }
}

const noProjects = 'The cluster reports no projects. To deploy a project, run "docker rollcall compose up -d".'

function projectTable({ Projects, Overview, Time }: StatusReport): string {
  if (Projects.length === 0) return noProjects
  const lines = Overview?.Projects?.map((each) => projectCells(each, Time))
  if (lines) return table([projectHeads.map((head) => head.toUpperCase()), ...lines])
  // The agent of an unsupported host sends no overview.
  const rows = Projects.map(({ Name, Hosts, Summary }) => [Name, Hosts.map((host) => host.Name).join(', '), Summary])
  return table([['PROJECT', 'HOSTS', 'STATE'], ...rows])
}

function serviceTable({ Services }: Project): string {
  const rows = Services.map(({ Name, Job, Ready, Containers, Failover }) => [
    Name,
    [...new Set(Containers.map(({ Host }) => Host))].join(', '),
    Job ? 'job' : `${Ready} of ${Containers.length}`,
    Failover?.Standby ? Failover.Standby + readinessText(Failover.Armed, Failover.Backlog) : '-',
  ])
  return table([['SERVICE', 'HOSTS', 'READY', 'STANDBY'], ...rows])
}
