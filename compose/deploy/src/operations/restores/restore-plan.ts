/** Decides which backups a restore uses, on which hosts, and which containers it stops, creates and starts. Changes no data and no container. */

import type { Millis } from 'registry/model'
import type { Host } from 'rollcall-core/engine/hosts'
import { sourcesOf } from 'rollcall-core/model/backups/backed-up-containers'
import { type Backup, momentOf } from 'rollcall-core/model/backups/backup-order'
import type { InspectedVolume, NetworkRequest } from 'rollcall-core/model/docker-shapes'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import type { RunState } from 'rollcall-core/model/jobs/finished-jobs'
import { union } from 'rollcall-core/model/lists'
import type { RecordedContainer } from 'rollcall-core/model/project-record'
import type { SetAsideData } from 'rollcall-recovery/helper/clone-operations'
import { likeliestFirst } from '../../model/backups/backup-arrivals.ts'
import { chooseBackups } from '../../model/backups/backup-choice.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import { unableHost } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { hasDataPerHost } from '../backups/backed-up-data.ts'
import { hasRecoveryProcess } from '../backups/host-processes.ts'
import type { ProjectWithFiles } from '../projects/deployed-files.ts'
import { containersOf } from '../projects/project-state.ts'
import type { Original } from '../relocation/original.ts'
import { lacksContent, requireShares } from './marked-data.ts'
import {
  type BuildImage,
  type MissingVolume,
  missingVolumes,
  NeedsCheckout,
  NeedsDeployment,
  type Recreation,
} from './recreation.ts'
import {
  noBackup,
  requireAllData,
  requireContent,
  requireKnownService,
  withCheckoutStep,
  withDeploymentSteps,
} from './restore-obstacles.ts'
import {
  isInPlace,
  type RestoreTarget,
  requireWholeUnit,
  servicesWithBackups,
  type TargetFacts,
  targetsOf,
} from './restore-targets.ts'
import { planContainers } from './restored-containers.ts'
import { type LocatedData, locateData, type RestoredItem, restoredItemsOf } from './restored-items.ts'
import { ServiceVersions } from './service-versions.ts'

export interface RestoreRequest {
  /** Undefined for all services with backups. */
  service?: string | undefined
  /** Limits a restore of all services. */
  isWanted?(service: string): boolean
  /** Whether the caller creates the other services without containers afterwards. */
  recreatesLost?: boolean
  /** Undefined for the newest backup. */
  at?: Millis | undefined
  host?: Host | undefined
  /** Default: builds nothing, as outside the project's directory. */
  build?: BuildImage
}

/** Data that gets its content from a copy that was set aside on the same host. */
export interface CopiedItem extends LocatedData {
  setAside: SetAsideData
}

export interface RestorePlan {
  /** The project that has the backups, if that is another project. */
  cloneOf?: string
  /** Undefined for the whole project. */
  service: string | undefined
  restored: RestoredItem[]
  copies: CopiedItem[]
  /** The data of the services that no backup has. */
  lacked: LocatedData[]
  /** The data that stays, because it is no longer disposable, and its backup is empty. */
  spared: LocatedData[]
  /** The titles of the shared mounts. */
  shared: string[]
  /** The latest time that the user accepts for a backup. */
  at: Millis | undefined
  /** The containers that use the data, in the order in which they start. */
  stopped: Original[]
  recreations: Recreation[]
  volumes: MissingVolume[]
  networks: { host: Host; request: NetworkRequest }[]
  /** The containers on other hosts that the new containers replace. */
  replaced: RecordedContainer[]
  /** The names of the containers that run afterwards. */
  started: string[]
  /** The services that must not start, with their state in the backup if that is known. */
  heldJobs: Map<string, RunState | undefined>
  /** The host names that new containers take from the backups, by the name of the container. */
  hostnames: Map<string, string>
  /** Among all backups of the project. */
  highestEpoch: number
  /** Sentences for the user. */
  notes: string[]
}

/** Waits for the uploads of the backups that have been frozen, and warns of each place that may have a newer backup. */
export async function findBackups(
  resources: Resources,
  deployment: ProjectWithFiles,
  named: readonly string[],
): Promise<{ backups: Backup[]; isComplete: boolean }> {
  const { name: project, record, unobservedHosts } = deployment.state
  const { recovery } = deployment
  const assignments = Object.values(record.backups ?? {})
  for (const host of await recovery.capable())
    if (assignments.some((each) => each.host === host.name) && hasRecoveryProcess(deployment.state, host))
      await recovery
        .call(host, 'awaitUploads', project)
        .catch((error) => deployment.warn(`a backup may be missing from the choice: ${messageOf(error)}`))
  const { backups, faults } = await listBackups(resources, recovery, {
    project,
    record,
    named: named.map((service) => ({ project, service, dataHost: '' })),
  })
  const receivers = unobservedHosts.filter((name) => assignments.some(({ receiver }) => receiver?.name === name))
  for (const fault of [...faults, ...receivers.map((name) => `${name} is unreachable`)])
    deployment.warn(`a backup may be missing from the choice: ${fault}`)
  return { backups, isComplete: faults.length + receivers.length === 0 }
}

/** @throws Refusal, or NoBackup */
export async function planRestore(
  resources: Resources,
  deployment: ProjectWithFiles,
  request: RestoreRequest,
): Promise<RestorePlan> {
  const { state } = deployment
  const { service, at, host, isWanted = () => true, build = () => Promise.reject(new NeedsCheckout('')) } = request
  const [anyHost] = await deployment.recovery.capable()
  if (anyHost === undefined) throw new Refusal(unableHost('each host'))
  if (service !== undefined && hasDataPerHost(state, service) && !(host && isInPlace(state, service, host)))
    throw new Refusal(
      `${service} has separate data on each host. Add --host with a reachable host that runs the service, or fetch the files with --to.`,
    )
  const { revisions } = await readRevisions(resources.registry, state.name)
  const latest = revisions.at(-1)
  const lost = Object.keys(latest?.services ?? {}).filter((name) => !isInPlace(state, name, undefined))
  const { backups: all, isComplete } = await findBackups(resources, deployment, service ? [service] : lost)
  const resumed = state.record.restore?.moments
  const chosenBefore = at === undefined ? all.filter((each) => resumed?.includes(momentOf(each))) : []
  const backups = chosenBefore.length > 0 ? chosenBefore : all
  const eligible = likeliestFirst(backups, at, Date.now())
  const reader = new ServiceVersions(resources, deployment)
  const versions =
    service && isInPlace(state, service, host) ? new Map() : await reader.latest(latest, eligible, service)
  const facts: TargetFacts = { deployment, backups: eligible, versions, host }
  try {
    if (service !== undefined) requireKnownService(facts, service, isComplete)
    const services = service ? [service] : servicesWithBackups(facts, anyHost).filter(isWanted)
    if (services.length === 0 && backups.length > 0 && versions.size + containersOf(state).length === 0)
      throw new NeedsDeployment(`neither a revision nor a backup has the containers of project ${state.name}`)
    const targets = backups.length === 0 ? [] : await targetsOf(facts, services)
    if (service !== undefined) requireWholeUnit(state, targets)
    // The advice for a limited restore must not restore the other services.
    const commandFor = (data: LocatedData): string =>
      `docker rollcall restore ${state.name} ${service ?? (request.isWanted ? data.services[0] : '')}`.trim()
    const command = chosenBefore.length > 0 ? undefined : commandFor
    const plan = await planData(resources, { ...facts, backups }, targets, { at, command })
    if (resumed && service === undefined && at === undefined && !isComplete) requireAllData(state, plan)
    requireContent(state, plan)
    if (!plan.restored.some((each) => service === undefined || each.services.includes(service)))
      throw noBackup(state, service, isComplete)
    plan.service = service
    plan.highestEpoch = Math.max(...all.map(({ epoch }) => epoch))
    await planContainers(resources, facts, plan, reader, revisions, request.recreatesLost ? lost : [], build)
    const untouched = services.filter(
      (name) => hasDataPerHost(state, name) && !targets.some((each) => each.service === name),
    )
    plan.notes.push(...untouched.map((name) => `${name} has separate data on each host, and is not restored.`))
    return plan
  } catch (error) {
    if (error instanceof NeedsCheckout) throw withCheckoutStep(state, error, request)
    throw error instanceof NeedsDeployment ? withDeploymentSteps(state, error, request) : error
  }
}

/** The part of the plan that concerns data. Drops the containers that would get no data from a backup. @throws Refusal */
export async function planData(
  resources: Resources,
  { deployment, backups }: Pick<TargetFacts, 'deployment' | 'backups'>,
  targets: readonly RestoreTarget[],
  choice: { at: Millis | undefined; command: ((data: LocatedData) => string) | undefined },
): Promise<RestorePlan> {
  const planned = union(targets.flatMap(({ recreation }) => recreation ?? []))
  const volumes = await missingVolumes(resources, planned)
  const plannedVolumes = (host: Host): InspectedVolume[] =>
    volumes.flatMap((each) => (each.host === host ? each.planned : []))
  const shared = await requireShares(deployment, targets, plannedVolumes)
  const wanted = await locateData(deployment, targets, plannedVolumes)
  const mountedKeys = union(
    wanted.map(({ key }) => key),
    ...containersOf(deployment.state).map(({ container }) => sourcesOf(container)),
  )
  const choices = chooseBackups(wanted, { ...choice, backups, mountedKeys, now: Date.now() })
  const withoutContent = [...choices].flatMap(([data, chosen]) =>
    lacksContent(chosen) && !data.isDisposable && !data.item.place.isEmpty ? data : [],
  )
  for (const data of withoutContent) choices.delete(data)
  const restored = await restoredItemsOf(deployment, targets, wanted, choices)
  const spared = withoutContent.filter(({ item }) => !restored.some((each) => each.item === item))
  const recreations = planned.filter(({ services }) =>
    [...restored, ...spared].some((each) => each.services.some((name) => services.has(name))),
  )
  const dropped = planned.flatMap((each) => (recreations.includes(each) ? [] : [...each.services.keys()]))
  const lacked = wanted.filter(
    ({ item, services }) =>
      ![...restored, ...spared].some((each) => each.item === item) && !services.every((name) => dropped.includes(name)),
  )
  const notes = dropped.map((name) => `${name} has no backup, and is not created.`)
  return { ...emptyPlan(choice.at), restored, lacked, spared, shared, recreations, notes, volumes }
}

export const emptyPlan = (at: Millis | undefined): RestorePlan => ({
  service: undefined,
  at,
  restored: [],
  copies: [],
  lacked: [],
  spared: [],
  shared: [],
  recreations: [],
  notes: [],
  stopped: [],
  volumes: [],
  networks: [],
  replaced: [],
  started: [],
  heldJobs: new Map(),
  hostnames: new Map(),
  highestEpoch: 0,
})
