/** Rehearses a restore: clones the newest backup, checks the services, and deletes the clone. */

import { buffer } from 'node:stream/consumers'
import type { BackupReport } from 'registry/backup-reports'
import type { BackupTest } from 'registry/backup-tests'
import { shownReason } from 'registry/deployments'
import type { Millis } from 'registry/model'
import { during } from 'rollcall-core/engine/activities'
import type { Host } from 'rollcall-core/engine/hosts'
import { type Backup, timeText } from 'rollcall-core/model/backups/backup-order'
import { testLabel } from 'rollcall-core/model/backups/backup-policy'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { removalCommand } from '../../model/clones/clone-refusals.ts'
import { reportedBackups } from '../../resources/backups/backup-list.ts'
import { saveTestResult } from '../../resources/backups/test-results.ts'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { StartFailure } from '../restores/restore.ts'
import type { RestorePlan } from '../restores/restore-plan.ts'
import { quoted, withoutFrames } from '../updates/container-state.ts'
import { requireRunning } from '../updates/readiness.ts'
import { planClone } from './clone-plan.ts'
import { removeClone } from './clone-removal.ts'
import { CloneSource } from './clone-source.ts'
import { describeClone, timeOfData } from './clone-text.ts'
import type { SourceMoment } from './cloned-data.ts'
import { applyClone, beginClone, momentOf } from './clones.ts'

interface TestRequest {
  project: string
  /** The URL of a further target, or '' for the hosts. */
  from: string
  host: Host | undefined
  /** The URLs of all further targets. The results of other targets are dropped. */
  targets: readonly string[]
}

const commandTimeout: Millis = 3_600_000
const shownLinesMax = 20

/** Records the result. @returns also the whole text of a failure, which can quote logs */
export async function testBackup(
  resources: Resources,
  request: TestRequest,
): Promise<{ result: BackupTest; report: string }> {
  const { project, from } = request
  const start = performance.now()
  const name = `${project}-backup-test`
  const deployment = await beginClone(resources, name, { source: project, isTest: true })
  const result: BackupTest = {
    from,
    at: 0,
    duration: 0,
    backupAt: 0,
    failure: '',
    commands: [],
    healthy: [],
    running: [],
  }
  try {
    const report = await rehearse(resources, deployment, request, result).then(
      () => '',
      (error) => (error instanceof StartFailure ? error.faults.join('\n') : messageOf(error)),
    )
    Object.assign(result, { at: Date.now(), duration: Math.round(performance.now() - start) })
    result.failure = shownReason(report)
    await saveTestResult(resources, project, result, request.targets)
    return { result, report }
  } finally {
    await removeClone(resources, deployment).catch((error) =>
      deployment.warn(
        `cannot delete the clone: ${messageOf(error).replace(/\.$/, '')}. Run "${removalCommand(name)}".`,
      ),
    )
    await deployment.release()
  }
}

/** Notes each passed check in `result`. */
async function rehearse(
  resources: Resources,
  deployment: Deployment,
  request: TestRequest,
  result: BackupTest,
): Promise<void> {
  const { project, from, host: wantedHost } = request
  // Before the listing, because a backup may arrive in between.
  const reports = await reportedBackups(resources)
  await using source = await CloneSource.open(resources, deployment, project, { from })
  const moment = await momentOf(resources, source, { at: undefined, usesSetAside: false, host: wantedHost })
  const plan = await planClone(resources, deployment, moment, { services: [], host: wantedHost, isNew: true })
  const { host, restore } = plan
  result.backupAt = timeOfData(restore)
  resources.log(describeClone(deployment.state.name, plan, Date.now()))
  requireAllData(moment, restore)
  requireNewest(reports, moment.backups, request)
  await applyClone(resources, deployment, moment, plan)
  const started = containersOf(deployment.state)
    .map(({ container }) => container)
    .filter(({ Names }) => restore.started.includes(Names[0]?.slice(1) ?? ''))
  const leftOut = servicesWithBackups(moment).filter((service) => !started.some((each) => serviceOf(each) === service))
  if (leftOut.length > 0) result.untested = leftOut
  const commandOf = (container: ContainerSummary): string | undefined => {
    // The command of today's Compose file also applies to a backup from before that command.
    const [present] = containersOf(source.state, serviceOf(container))
    return (present?.container ?? container).Labels[testLabel]?.trim() || undefined
  }
  const untested = containersOf(source.state).flatMap(({ container }) =>
    container.Labels[testLabel]?.trim() && !started.some((each) => serviceOf(each) === serviceOf(container))
      ? serviceOf(container)
      : [],
  )
  if (untested.length > 0)
    throw new Refusal(
      `cannot run the test command of ${untested[0]}, because the clone does not start that service. Move the label ${testLabel} to another service`,
    )
  for (const container of started) {
    const command = commandOf(container)
    if (command === undefined) continue
    await during(`Testing ${serviceOf(container)} on ${host.name}`, () =>
      runCommand(resources, host, container, command),
    )
    result.commands.push(serviceOf(container))
  }
  // A service may have failed since its start.
  for (const container of started) {
    const { State } = await host.engine.containers.inspect(container.Id)
    if (State.Status === 'exited' && State.ExitCode === 0) continue
    await requireRunning({ host, id: container.Id })
    result[State.Health ? 'healthy' : 'running'].push(serviceOf(container))
  }
  if (result.healthy.length + result.running.length === 0) throw new Refusal('no service of the clone keeps running')
}

/** restic skips a damaged snapshot, and an unreachable host lists nothing. @throws Refusal if the place lacks its newest backup */
function requireNewest(
  reports: readonly BackupReport[],
  backups: readonly Backup[],
  { project, from }: TestRequest,
): void {
  for (const { kind, project: owner, service, dataHost, target, at } of reports) {
    const isTested = kind === 'upload' && owner === project && (from === '' ? !target.includes(':') : target === from)
    const isListed = backups.some(
      (each) => each.service === service && each.dataHost === dataHost && each.at > at - 1000,
    )
    if (isTested && at > 0 && !isListed)
      throw new Refusal(
        `the backup of ${service} from ${timeText(at)} on ${target} cannot be read. If you have deleted that backup, run "docker rollcall backup now ${project}"`,
      )
  }
}

/** By the record, or in a new cluster by the newest backup. */
function servicesWithBackups({ source, backups }: SourceMoment): string[] {
  const assigned = Object.values(source.state.record.backups ?? {}).map(({ service }) => service)
  return union(assigned.length > 0 ? assigned : backups[0]?.services)
}

/** An application may start well with empty data. @throws Refusal if the place lacks data that the project backs up */
function requireAllData(moment: SourceMoment, { restored, lacked, shared }: RestorePlan): void {
  const assignments = Object.values(moment.source.state.record.backups ?? {})
  const isBackedUp = ({ service, name }: { service: string; name: string }): boolean =>
    assignments.some((each) => each.service === service && each.survey?.data[name])
  const missing = union(
    servicesWithBackups(moment).filter((service) => !moment.backups.some((each) => each.service === service)),
    lacked.flatMap(({ title, mounts, services }) =>
      !shared.includes(title) && mounts.some(isBackedUp) ? services : [],
    ),
  )
  if (missing.length > 0) throw new Refusal(`no backup has the data of ${listOf(missing)}`)
  if (restored.length === 0) throw new Refusal('the backup has no data that a service of the clone mounts')
}

async function runCommand(
  { log }: Resources,
  { engine }: Host,
  container: ContainerSummary,
  command: string,
): Promise<void> {
  const service = serviceOf(container)
  log(`Running the test command of ${service}`)
  const exec = { Cmd: ['/bin/sh', '-c', command], AttachStdout: true, AttachStderr: true }
  const { Id } = await engine.call<{ Id: string }>('POST', `/containers/${container.Id}/exec`, exec)
  const signal = AbortSignal.timeout(commandTimeout)
  const output = await engine
    .stream({ method: 'POST', path: `/exec/${Id}/start`, body: {}, signal })
    .then(buffer)
    .catch((error) => {
      throw signal.aborted ? new PluginError(504, `the test command of ${service} has not ended within an hour`) : error
    })
  const { ExitCode } = await engine.call<{ ExitCode: number | null }>('GET', `/exec/${Id}/json`)
  const lines = quoted('Output:', `${withoutFrames(output)}`.trimEnd().split('\n').slice(-shownLinesMax).join('\n'))
  if (ExitCode !== 0)
    throw new PluginError(
      500,
      [`the test command of ${service} has exited with status ${ExitCode}`, ...lines].join('\n'),
    )
  for (const line of lines) log(line)
}
