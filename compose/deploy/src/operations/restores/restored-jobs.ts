/**
 * Decides which one-time jobs a restore must not start. A revision cannot tell, because `up -d` may end while a job still runs. Where the
 * data may lack the work of a job, the user decides.
 */
import { dependenciesOf } from 'rollcall-core/model/backups/backed-up-containers'
import type { ContainerRequest, Labels } from 'rollcall-core/model/docker-shapes'
import { alwaysRestarts, type RunState, runStateOf } from 'rollcall-core/model/jobs/finished-jobs'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import { union } from 'rollcall-core/model/lists'
import { type ContainerSpecification, isJob } from 'rollcall-core/model/revision'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { Original } from '../relocation/original.ts'
import { backupsOf, type RestoredItem } from './restored-items.ts'
import type { ServiceVersions } from './service-versions.ts'

/** The part of a `RestorePlan` that concerns jobs. */
interface JobsInPlan {
  service: string | undefined
  restored: readonly RestoredItem[]
  started: string[]
  heldJobs: Map<string, RunState | undefined>
  notes: string[]
}

interface Candidate {
  name: string
  Labels: Labels
  HostConfig: ContainerRequest['HostConfig']
}

function candidateOf(container: Original | ContainerSpecification): Candidate {
  const { name } = container
  return 'request' in container
    ? { name, Labels: container.request.Labels, HostConfig: container.request.HostConfig }
    : { name, Labels: container.summary.Labels, HostConfig: container.details.HostConfig }
}

/**
 * Takes the jobs out of `plan.started`, and explains each in `plan.notes`.
 * @param affected the containers that this restore, or the step after it, might start
 */
export async function holdJobs(
  { record }: ProjectState,
  reader: ServiceVersions,
  plan: JobsInPlan,
  originals: readonly Original[],
  affected: readonly (Original | ContainerSpecification)[],
): Promise<void> {
  const candidates = affected.map(candidateOf)
  const labels = [...originals.map(({ summary }) => summary), ...candidates].map(({ Labels }) => Labels)
  for (const [service, own] of Map.groupBy(candidates, serviceOf)) {
    const isDeclared = isJob(service, labels)
    if (own.some((each) => hasSchedule(each.Labels) || (!isDeclared && isServer(each, labels)))) continue
    const states = await statesInBackups(reader, plan, service)
    const { isFinished, isStopped } = record.services[service] ?? {}
    const isRunning = originals.some(
      ({ identity, summary }) =>
        identity.service === service &&
        (record.restore?.stopped[summary.Id]?.wasRunning ?? runStateOf([summary]) === 'running'),
    )
    const isAwaited = labels.some((each) => dependenciesOf(each).includes(service))
    const state = states.get(service)
    if (!isDeclared) {
      if (isStopped) continue
      // Docker does not tell a finished job from a server that was stopped for its backup.
      const isNeededAsServer = isRunning && (isAwaited || ![...states.values()].includes('running'))
      const mayBeServer = isRunning || service === plan.service || (!isFinished && (state ?? 'running') === 'running')
      if (state === 'finished' ? isNeededAsServer : mayBeServer) continue
    }
    plan.heldJobs.set(service, state)
    plan.started = plan.started.filter((name) => !own.some((each) => each.name === name))
    if (!isDeclared || state !== 'finished') plan.notes.push(noteOf(service, state, union(own.map(({ name }) => name))))
  }
}

const isServer = ({ Labels, HostConfig }: Candidate, labels: readonly Labels[]): boolean =>
  alwaysRestarts(HostConfig) ||
  Object.keys(HostConfig.PortBindings ?? {}).length > 0 ||
  labels.some((each) =>
    `,${each['com.docker.compose.depends_on']}`.includes(`,${serviceOf({ Labels })}:service_healthy`),
  )

/** By service, in the first backup that knows this service. The backups of its own data come first. */
async function statesInBackups(
  reader: ServiceVersions,
  plan: JobsInPlan,
  service: string,
): Promise<Map<string, RunState>> {
  const all = plan.restored.map(({ choice }) => choice.backup)
  for (const backup of union(backupsOf(plan, service), all)) {
    const [version] = (await reader.inBackup(backup)).values()
    const found = new Map(Object.entries(version?.backedUp?.content.states ?? {}))
    if (found.has(service)) return found
  }
  return new Map()
}

function noteOf(service: string, state: RunState | undefined, names: readonly string[]): string {
  const command = `"docker --context rollcall start ${names.join(' ')}"`
  if (state === 'finished')
    return `${service} had exited with status 0 before the backup, and is not started. If it is a server, run ${command} afterwards.`
  const past = {
    running: 'was still running at the time of the backup',
    failed: 'had failed before the backup',
    created: 'had not run on its host at the time of the backup',
    unknown: 'has no run that the backup knows of',
  }[state ?? 'unknown']
  return `${service} ${past}, and is not started. Check whether the restored data lacks its work. If so, run ${command}, or "docker rollcall compose up -d ${service}" if it has no container.`
}
