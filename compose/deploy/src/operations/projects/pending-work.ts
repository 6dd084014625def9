/**
 * Decides what an `up` has to do, by comparing the project and a snapshot of the cluster with the result of the last successful `up`. Whatever
 * differs or is unknown is pending, so a pending step can still find that nothing has to change. Pure.
 */
import { hash } from 'node:crypto'
import { parseOwnership } from 'registry/ownership'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { isJobTemplate } from 'rollcall-core/model/jobs/job-labels'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import type { ProjectSnapshot, UpRequest } from '../../model/up-inputs.ts'

/** Hashes of the result of an `up`. Never publish them, because they allow guessing the project's secrets. */
type Fingerprints = Record<string, string | undefined>

export interface PendingWork {
  /** The services whose containers Compose may have to create, recreate, start, await or remove. */
  containers: string[]
  /** Whether an image may have to be built, pulled or copied. */
  images: boolean
  /** The hosts whose copies of mounted files may be outdated. */
  files: string[]
  revision: boolean
  backups: boolean
  standbys: boolean
}

/** With any other option, only Compose can tell what `up` does. */
const knownOptions =
  `file project-name project-directory env-file profile scale detach wait wait-timeout remove-orphans no-deps no-build
  quiet-pull yes y`.split(/\s+/)
const localPullPolicies = ['missing', 'if_not_present', 'never']

/** @param last empty without an earlier `up` */
export function pendingWork(request: UpRequest, snapshot: ProjectSnapshot, last: Fingerprints): PendingWork {
  const { project, services, options } = request
  const present = fingerprintsOf(request, snapshot)
  const differs = (name: string): boolean =>
    !snapshot.isComplete || snapshot.isLocked || present[name] === undefined || present[name] !== last[name]
  const images =
    differs('images') ||
    options.some((name) => name === 'build' || name === 'pull') ||
    services.some((name) => !localPullPolicies.includes(project.services[name]?.pull_policy ?? 'missing'))
  const mayChangeAll =
    images || differs('definition') || differs('surroundings') || options.some((name) => !knownOptions.includes(name))
  const byService = Map.groupBy(snapshot.containers, serviceOf)
  const changed = services.filter((name) => mayChangeAll || differs(`service ${name}`))
  const unsettled = services.filter((name) => !isSettled(project.services[name] ?? {}, byService.get(name) ?? []))
  // Newer releases of Compose also count a finished one-off container as an orphan.
  const orphans = snapshot.containers
    .filter(
      (each) => !(serviceOf(each) in project.services) || (!isReplica(each) && each.container.State !== 'running'),
    )
    .map(serviceOf)
  const files = Object.keys(snapshot.files).filter((host) => differs(`files ${host}`))
  const revision = mayChangeAll || changed.length + orphans.length + files.length > 0 || differs('records')
  const hasRecovery = request.asksForBackups || snapshot.recovery !== undefined
  const hasFailover = request.asksForFailover || snapshot.ownerships.length > 0
  return {
    containers: [...new Set([...changed, ...unsettled, ...orphans, ...snapshot.incompleteJobs])].sort(),
    images,
    files,
    revision,
    backups: hasRecovery && (revision || differs('recovery')),
    standbys: hasFailover && (revision || unsettled.length > 0 || differs('ownerships') || differs('recovery')),
  }
}

/** Such as `containers (web, worker)` and `revision`. Empty if `up` has nothing to do. */
export const pendingSteps = (work: PendingWork): string[] =>
  Object.entries(work).flatMap(([step, value]: [string, string[] | boolean]) => {
    if (typeof value === 'boolean') return value ? step : []
    return value.length > 0 ? `${step} (${value.join(', ')})` : []
  })

export function fingerprintsOf(request: UpRequest, snapshot: ProjectSnapshot): Fingerprints {
  const { containers, surroundings, images, files, recordVersion, recovery, ownerships } = snapshot
  const fingerprints: Fingerprints = {
    definition: request.definition,
    surroundings: hashOf(surroundings),
    images: hashOf(images),
    records: recordVersion,
    recovery: hashOf(recovery),
    ownerships: hashOf(ownerships.map(rolesIn)),
  }
  const byService = Map.groupBy(containers.filter(isReplica), serviceOf)
  for (const name of request.services)
    fingerprints[`service ${name}`] = hashOf(byService.get(name)?.map(identityOf).sort())
  for (const [host, stamp] of Object.entries(files))
    fingerprints[`files ${host}`] = stamp && request.files && hashOf([stamp, request.files, recordVersion])
  return fingerprints
}

export const hashOf = (value: unknown): string => hash('sha256', JSON.stringify([value]))

/** A resolved project keeps `env_file` only if Compose has not read the file. */
function isSettled(service: ComposeService, containers: readonly HostContainer[]): boolean {
  const replicas = containers.filter(isReplica)
  return (
    !['provider', 'models', 'env_file'].some((key) => key in service) &&
    (service.deploy?.mode === 'global' || replicas.length === replicaCountOf(service)) &&
    replicas.every(({ container }) => isReady(container) || isJobTemplate(container.Labels))
  )
}

const isReady = ({ State, Status }: ContainerSummary): boolean =>
  State === 'running' && !/unhealthy|starting/.test(Status)

const serviceOf = ({ container }: HostContainer): string => composeIdentity(container.Labels)?.service ?? ''
const isReplica = ({ container }: HostContainer): boolean => composeIdentity(container.Labels)?.isOneOff === false

const identityOf = ({ host, container: { Id, Names, NetworkSettings } }: HostContainer): string =>
  [host, Id, Names.toSorted(), Object.keys(NetworkSettings?.Networks ?? {}).sort()].join()

/** Leaves out `isArmed`, which the hosts change without a deployment. */
function rolesIn(text: string): unknown[] {
  const { plan, epoch, owner, standby, isSuspended, isStarting, isHandingOver } = parseOwnership(text) ?? {}
  return [plan, epoch, owner, standby, isSuspended, isStarting, isHandingOver]
}
