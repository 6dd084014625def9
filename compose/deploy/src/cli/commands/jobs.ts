/** `docker rollcall jobs`: lists the scheduled jobs, runs a job now, and shows the output of recent runs. */
import { randomBytes } from 'node:crypto'
import { print } from 'registrator/print'
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { currentRun, isOverdue, type JobName, type JobRun, type JobState } from 'registry/scheduled-jobs'
import { during } from 'rollcall-core/engine/activities'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { changeJob, listJobs, unreadableJob } from 'rollcall-core/store/job-records'
import type { Cluster } from '../../engine/cluster.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { jobCommands } from '../command-table.ts'
import { requireProject } from './backup.ts'
import { hostNamed } from './hosts.ts'
import { table } from './tables.ts'

/** Longer than a run waits for its dependencies. */
const startTimeout: Millis = 180_000
const pollInterval: Millis = 1000

export async function jobs(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands } = parseOperands('jobs', args, [])
  const command = jobCommands.has(operands[0] ?? '') ? (operands.shift() as string) : 'ls'
  const [project, service, run] = operands
  if (command === 'ls' && operands.length <= 1) return list(resources, project)
  if (command === 'ls' || !project || !service || operands.length > (command === 'logs' ? 3 : 2)) {
    const usages = [...jobCommands].map(([name, [usage]]) => `"jobs ${name} ${usage}"`)
    throw new UsageError(`expected one of ${usages.join(', ')}; received "jobs ${args.join(' ')}"`)
  }
  const name = { project, service }
  const { runs } = await requireJob(resources, name)
  if (command === 'run') return runNow(resources, name)
  const selected = runs.filter(({ id }) => id === (run ?? id))
  if (run !== undefined && selected.length === 0)
    throw new PluginError(
      404,
      `${service} has no run ${JSON.stringify(run)}. Its recent runs: ${runs.map(({ id }) => id).join(', ') || 'none'}.`,
    )
  if (selected.length === 0) print(`${service} has not run yet.`)
  return printRuns(resources, name, selected.toReversed())
}

async function list(resources: Resources, project: string | undefined): Promise<number> {
  if (project !== undefined) await requireProject(resources, project)
  const all = (await listJobs(resources.registry)).filter(([name]) => name.project === (project ?? name.project))
  const rows = all.flatMap(([name, job]) => (job ? [[name.project, name.service, ...cellsOf(job)]] : []))
  for (const [name, job] of all) if (!job) resources.log(`Error: ${unreadableJob(name).message}`)
  print(
    all.length > 0
      ? table([['PROJECT', 'SERVICE', 'SCHEDULE', 'LAST RUN', 'HOST', 'RESULT', 'NEXT RUN'], ...rows])
      : 'There are no scheduled jobs. Give a service a label such as rollcall.schedule: "30 3 * * *", and run "docker rollcall compose up -d".',
  )
  return Number(rows.length < all.length)
}

function cellsOf(job: JobState): string[] {
  const [last] = job.runs
  return [
    `${job.schedule} (${job.timezone})`,
    ...(last ? [timeText(last.startedAt), last.host, last.result] : ['-', '-', '-']),
    job.isPaused ? 'stopped' : `${timeText(job.nextAt)}${isOverdue(job, Date.now()) ? ' (overdue)' : ''}`,
  ]
}

async function requireJob({ registry }: Resources, name: JobName): Promise<JobState> {
  const found = (await listJobs(registry)).find(
    ([{ project, service }]) => project === name.project && service === name.service,
  )
  if (found?.[1]) return found[1]
  if (found) throw unreadableJob(name)
  throw new PluginError(
    404,
    `project ${JSON.stringify(name.project)} has no scheduled job ${JSON.stringify(name.service)}. To list the jobs, run "docker rollcall jobs".`,
  )
}

async function runNow(resources: Resources, name: JobName): Promise<number> {
  const requested = await changeJob(resources.registry, name, (job) => {
    const run = job && currentRun(job)
    if (run)
      throw new Refusal(
        `${name.service} has been running on ${run.host} since ${timeText(run.startedAt)}. Wait for that run, or end the run with "docker rollcall compose stop ${name.service}".`,
      )
    return job && { ...job, requestedRun: job.requestedRun || randomBytes(6).toString('hex') }
  })
  const run = await during(`Waiting for the job ${name.service}`, () =>
    untilEnded(resources, name, requested?.requestedRun),
  )
  await printRuns(resources, name, [run])
  return Number(run.result !== 'succeeded')
}

async function untilEnded(resources: Resources, name: JobName, id: string | undefined): Promise<JobRun> {
  const { registry, clock } = resources
  const runIn = (job: JobState | undefined): JobRun | undefined => job?.runs.find((run) => run.id === id)
  for (const start = clock.now(); ; await clock.pause(pollInterval)) {
    const run = runIn(await requireJob(resources, name))
    if (run && run.result !== 'running') return run
    if (run || clock.now() - start < startTimeout) continue
    const job = await changeJob(registry, name, (each) =>
      each && each.requestedRun === id ? { ...each, requestedRun: '' } : each,
    )
    if (!runIn(job))
      throw new Refusal(
        `no host has started ${name.service}, so the request was withdrawn. A run needs ${job?.hosts.join(' or ')}, and waits for a deployment, a move or a restore. Run "docker rollcall status".`,
      )
  }
}

/** @returns 1 if a host could not be asked */
async function printRuns(resources: Resources, name: JobName, runs: readonly JobRun[]): Promise<number> {
  await using recovery = new RecoveryHosts(resources)
  const failures = new Set<string>()
  for (const { id, host, startedAt, endedAt, result, reason } of runs) {
    const duration =
      endedAt >= startedAt ? ` after ${formatDuration(Math.round((endedAt - startedAt) / 1000) * 1000)}` : ''
    print(`==> Run ${id} on ${host} at ${timeText(startedAt)}: ${result}${duration}${reason && ` (${reason})`}`)
    try {
      const output = await recovery.call(hostNamed(resources, host), 'jobOutput', name, id)
      if (output !== '') print(output?.replace(/\n$/, '') ?? `${host} has no output of this run.`)
    } catch (error) {
      failures.add(`Error: cannot read the output on ${host}: ${messageOf(error)}`)
    }
  }
  for (const failure of failures) resources.log(failure)
  return Number(failures.size > 0)
}
