/** What Compose sees of a scheduled job, whose container never starts, and whose placeholders are in the project's networks. */
import { isEnabled, parseFilters } from 'rollcall-core/engine/filters'
import type { ContainerDetails, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { jobPlaceholderPrefix } from 'rollcall-core/model/jobs/job-plan'
import { composeIdentity, projectLabel } from 'rollcall-core/model/labels'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { serviceOf } from '../operations/backups/backed-up-data.ts'
import type { Call, ProxyContext } from './call.ts'

/**
 * - `unknown`: the client is not `docker rollcall compose`.
 * - `reading`: the command changes nothing.
 * - `changing`: the command may change containers.
 * - `sorting`: the command also treats running and stopped containers differently, so a job with an active schedule counts as running.
 */
export type CommandKind = 'unknown' | 'reading' | 'changing' | 'sorting'

export async function listForCompose(context: ProxyContext, call: Call): Promise<ContainerSummary[]> {
  const { commandKind, containers, records } = context
  const filter = parseFilters(call.query).label?.find((label) => label.startsWith(`${projectLabel}=`))
  const project = filter?.slice(projectLabel.length + 1)
  if (project === undefined || commandKind === 'reading') return containers.list(call.query)
  const listsAll = isEnabled(call.parameter('all'))
  if (listsAll || commandKind === 'sorting')
    await restoreContainers(context, project).catch((error) =>
      context.log(`Warning: cannot check the scheduled jobs of project ${project}: ${messageOf(error)}`),
    )
  if (commandKind !== 'sorting') return containers.list(call.query)
  const query = new URLSearchParams(call.query)
  query.set('all', '1')
  const record = await records.project(project)
  const isActiveJob = (each: ContainerSummary): boolean =>
    isJobTemplate(each.Labels) && hasActiveSchedule(record, serviceOf(each))
  return (await containers.list(`?${query}`))
    .map((each) => (isActiveJob(each) ? { ...each, State: 'running' } : each))
    .filter(({ State }) => listsAll || !/^(created|exited|dead)$/.test(State))
}

/** Changes the details of a job's container. */
export async function presentJobState(
  { commandKind, records }: ProxyContext,
  { Config, State }: ContainerDetails,
): Promise<void> {
  // Otherwise `up --wait` would wait forever.
  Object.assign(State, { Status: 'running', Health: { Status: 'healthy' } })
  const identity = composeIdentity(Config.Labels)
  // `rm` goes by this field, and not by the list.
  if (identity && commandKind === 'sorting')
    State.Running = hasActiveSchedule(await records.project(identity.project), identity.service)
}

const hasActiveSchedule = ({ services, scheduledJobs = {} }: ProjectRecord, service: string): boolean =>
  service in scheduledJobs && !services[service]?.isStopped

/** Compose would overlook a job whose container was pruned. An announced command has restored the containers already. */
async function restoreContainers({ containers, deployments, records }: ProxyContext, project: string): Promise<void> {
  if (deployments.isOpen(project)) return
  const record = new Map(await records.projects().catch(() => [])).get(project)
  const jobs = Object.keys(record?.scheduledJobs ?? {})
  if (jobs.length === 0 || record?.move || record?.restore) return
  const filters = JSON.stringify({ label: [`${projectLabel}=${project}`] })
  const all = await containers.list(`?${new URLSearchParams({ all: '1', filters })}`)
  const present = all.filter(({ Labels }) => composeIdentity(Labels)?.isOneOff === false).map(serviceOf)
  if (jobs.some((service) => !present.includes(service)))
    await deployments.change(project, ({ jobContainers }) => jobContainers.restore())
}

/** The body of the response to a request for the log of a job's container. */
export function logOfJob({ Config }: ContainerDetails): Buffer {
  const { project, service } = composeIdentity(Config.Labels) ?? {}
  const line = Buffer.from(
    `For the output of this scheduled job, run "docker rollcall jobs logs ${project} ${service}".\n`,
  )
  if (Config.Tty) return line
  const header = Buffer.alloc(8)
  header.writeUInt8(1)
  header.writeUInt32BE(line.length, 4)
  return Buffer.concat([header, line])
}

/** Compose replaces a network whose definition has changed. The end of the deployment starts the placeholders again. */
export async function removeJobPlaceholders({ hosts }: ProxyContext, network: string): Promise<void> {
  for (const { engine } of await hosts.reachable())
    for (const { Id, Names } of await engine.containers.list({ network: [network] }))
      if (Names[0]?.startsWith(`/${jobPlaceholderPrefix}`)) await engine.containers.discard(Id)
}
