/** This host's containers of a unit. They are known by their IDs, so no container of the plugin is mistaken for a member. */

import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import { generationLabel, generationOf } from 'registry/replacements'
import { createWithNetworks, injectFiles } from 'rollcall-core/engine/container-creation'
import { removePlaceholders } from 'rollcall-core/engine/placeholders'
import type { ContainerDetails, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { type FailoverPlan, membersOf, otherUsersOf, permitPathOf } from 'rollcall-core/model/failover/failover-plan'
import type { Facts } from 'rollcall-core/model/failover/ownership-machine'
import { composeIdentity, projectLabel, takeoverLabel } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import type { UnitState } from '../host/failover-files.ts'
import { EarlyHealthCheck } from './early-health-check.ts'
import type { FailoverContext } from './failover-context.ts'
import { restoreTags } from './placeholder.ts'

/** At a shutdown, Docker stops the service and this process at about the same time. */
const stopDelay: Millis = 1500
/** A dependency that is not healthy after this time no longer holds up its dependents. */
const healthTimeout: Millis = 120_000
/** A member that cannot start for this long no longer holds up the other members. */
const startTimeout: Millis = 15_000

const nameOf = ({ Name }: ContainerDetails): string => Name.slice(1)
const serviceOf = ({ Config }: ContainerDetails): string => composeIdentity(Config.Labels)?.service ?? ''

/** Shorter than the interval of `inspect`. */
const listLifetime: Millis = 700
const recentLists = new WeakMap<FailoverContext, { at: Millis; list: Promise<ContainerSummary[]> }>()

/** All units of a host share this list, because each list costs time for every container of the host. */
function recentContainersOf(context: FailoverContext): Promise<ContainerSummary[]> {
  const at = context.clock()
  const recent = recentLists.get(context)
  if (recent && at - recent.at < listLifetime) return recent.list
  const list = context.engine.containers.list({})
  recentLists.set(context, { at, list })
  return list
}

export class UnitContainers {
  status: Facts['container']
  /** Includes the one-off containers that mount the unit's data. */
  macs: string[] = []
  /** Whether a member was removed or replaced without the plugin. */
  isIncomplete = false
  /** While this is set, a container that does not run is waiting for this process, and was not stopped by a user. */
  isResuming: boolean
  readonly #context: FailoverContext
  readonly #plan: FailoverPlan
  readonly #state: UnitState
  /** By the name of the container. */
  readonly #stoppedSince = new Map<string, Millis>()
  /** The progress of `start`, by ID. */
  readonly #starts = new Map<string, { at: Millis; isDone: boolean }>()
  /** For the containers that `start` has started, by ID. */
  readonly #healthChecks = new Map<string, EarlyHealthCheck>()

  /** @param isRestart whether an earlier process has recorded which containers ran */
  constructor(context: FailoverContext, plan: FailoverPlan, state: UnitState, isRestart: boolean) {
    this.#context = context
    this.#plan = plan
    this.#state = state
    this.status = state.containerIds.length > 0 ? 'running' : 'missing'
    this.isResuming = isRestart
  }

  /** In the order of their start. */
  async find(): Promise<ContainerDetails[]> {
    const found = await Promise.all(this.#state.containerIds.map((id) => this.#context.engine.containers.find(id)))
    return found.flatMap((each) => each ?? [])
  }

  /** While Docker does not respond, the last state stays. */
  async inspect(): Promise<void> {
    const state = this.#state
    const { containerIds, stopped: before = [] } = state
    const { containers, unit, service } = this.#plan
    const wasResuming = this.isResuming
    const members = await this.find()
    const others = await this.#otherUsers(members, () => recentContainersOf(this.#context))
    if (containerIds !== state.containerIds) return
    this.macs = [...members, ...others]
      .flatMap(({ NetworkSettings }) => Object.values(NetworkSettings?.Networks ?? {}))
      .flatMap(({ MacAddress }) => MacAddress || [])
    if (members.length === 0) this.status = 'missing'
    if (members.length === 0 || wasResuming || this.isResuming) return
    const now = this.#context.clock()
    const stopped = members.filter((each) => {
      const name = nameOf(each)
      const since = this.#stoppedSince.get(name) ?? now
      const runs =
        /^(running|restarting)$/.test(each.State.Status) || this.#awaitsPermit(each) || this.#hasFailedToStart(each)
      this.#stoppedSince.set(name, runs ? now : since)
      return unit?.jobs.includes(serviceOf(each)) || (!runs && (before.includes(name) || now - since > stopDelay))
    })
    const gone = members.length < containerIds.length ? containers.map(({ name }) => name) : []
    const removed = gone.filter((name) => !members.some((each) => nameOf(each) === name))
    state.stopped = union(
      stopped.map(nameOf),
      removed.filter((name) => before.includes(name)),
    ).sort()
    this.status = stopped.length > 0 && service !== dataUnit ? 'stopped' : 'running'
    this.isIncomplete =
      removed.some((name) => !before.includes(name)) ||
      others.some(({ Labels }) => composeIdentity(Labels)?.isOneOff === false)
  }

  async #otherUsers(
    members: readonly ContainerDetails[],
    list: () => Promise<ContainerSummary[]>,
  ): Promise<ContainerSummary[]> {
    const { project, service, dataModes } = this.#plan
    if (service !== dataUnit || members.length === 0) return []
    return otherUsersOf(project, members, await list(), dataModes)
  }

  async grantPermits(): Promise<void> {
    const { project, isExclusive } = this.#plan
    for (const service of isExclusive ? membersOf(this.#plan) : [])
      await this.#context.failoverFiles.grantPermit({ project, service })
  }

  /** Creates all containers or none, and does not start them. */
  async create(epoch: number): Promise<void> {
    const { engine } = this.#context
    const plan = this.#plan
    const ids: string[] = []
    await restoreTags(this.#context, plan)
    await removePlaceholders(this.#context, plan)
    try {
      for (const { name, request, injectedFiles } of structuredClone(plan.containers)) {
        // The highest generation gets the name and the addresses.
        request.Labels[generationLabel] = `${generationOf(request.Labels) + epoch - plan.epoch}`
        request.Labels[takeoverLabel] = 'true'
        const leftover = await engine.containers.find(name)
        if (leftover?.State.Status === 'created' && takeoverLabel in (leftover.Config.Labels ?? {}))
          await engine.containers.remove(leftover.Id)
        const { Id } = await createWithNetworks(engine, `/containers/create?name=${name}`, request)
        await injectFiles(engine, Id, injectedFiles)
        ids.push(Id)
      }
    } catch (error) {
      await Promise.allSettled(ids.map((id) => engine.containers.remove(id)))
      throw error
    }
    this.#state.createdIn = epoch
    this.replace(ids)
  }

  /** Only a unit that has never run here may return to the other host. */
  async removeUnlessStarted(): Promise<void> {
    const members = await this.find()
    if (members.some(({ State }) => State.Status !== 'created')) return
    for (const { Id } of members) await this.#context.engine.containers.remove(Id)
    this.replace([])
  }

  replace(ids: string[]): void {
    this.#state.containerIds = ids
    this.status = ids.length > 0 ? 'running' : 'missing'
    this.#stoppedSince.clear()
    this.#starts.clear()
    for (const id of this.#healthChecks.keys()) if (!ids.includes(id)) this.#healthChecks.delete(id)
  }

  /** Whether `checkHealth` has work. */
  get awaitsHealth(): boolean {
    return this.#healthChecks.values().some(({ hasEnded }) => !hasEnded)
  }

  /** Call several times a second. @returns whether a health check has just passed */
  async checkHealth(): Promise<boolean> {
    const results = await Promise.allSettled([...this.#healthChecks.values()].map((check) => check.step()))
    for (const result of results) if (result.status === 'rejected') throw result.reason
    return results.some((result) => result.status === 'fulfilled' && result.value)
  }

  /**
   * Starts the containers whose dependencies are ready. Call until the result is true.
   * @param scope `waiting` starts only what Docker has tried to start without a permit, including the containers of an unfinished deployment.
   *   `failed` adds the members whose start has failed for another reason, and `forgotten` also adds the containers that no restart policy starts
   */
  async start(scope: 'waiting' | 'failed' | 'forgotten' | 'all'): Promise<boolean> {
    const { engine, clock, log } = this.#context
    const members = [...(await this.find()), ...(scope === 'waiting' ? await this.#unplannedMembers() : [])]
    const isWanted = (each: ContainerDetails): boolean =>
      this.#awaitsPermit(each) ||
      (scope !== 'waiting' && this.#hasFailedToStart(each)) ||
      (!this.#state.stopped?.includes(nameOf(each)) &&
        (scope === 'all' ||
          (scope === 'forgotten' && !/always|unless/.test(each.HostConfig.RestartPolicy?.Name ?? ''))))
    const pending = members.filter(
      (each) => !each.State.Running && isWanted(each) && !this.#starts.get(each.Id)?.isDone,
    )
    const startable = pending.filter((each) => members.every((other) => !this.#holdsUp(other, each, pending)))
    const results = await Promise.allSettled(
      startable.map(async (each) => {
        const progress = this.#starts.getOrInsert(each.Id, { at: clock(), isDone: false })
        await engine.containers.start(each.Id).catch((error) => {
          if (clock() - progress.at < startTimeout || !members.some(({ State }) => State.Running)) throw error
          log('error', `cannot start ${nameOf(each)}, retrying: ${error.message}`)
        })
        progress.isDone = true
        if (each.Config.Healthcheck) this.#healthChecks.set(each.Id, new EarlyHealthCheck(this.#context, each.Id))
      }),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
    if (startable.length < pending.length) return false
    this.#starts.clear()
    return true
  }

  /** Stops each container after its dependents. */
  async stop(): Promise<void> {
    const { containers } = this.#context.engine
    const members = await this.find()
    await Promise.all((await this.#otherUsers(members, () => containers.list({}))).map(({ Id }) => containers.stop(Id)))
    const stops = new Map<ContainerDetails, Promise<void>>()
    for (const each of members.toReversed()) {
      const dependents = [...stops].flatMap(([other, stop]) => (this.#conditionOf(other, each) ? stop : []))
      stops.set(
        each,
        Promise.all(dependents).then(() => containers.stop(each.Id)),
      )
    }
    for (const result of await Promise.allSettled(stops.values())) if (result.status === 'rejected') throw result.reason
  }

  async #unplannedMembers(): Promise<ContainerDetails[]> {
    const { containers } = this.#context.engine
    const unplanned = (await containers.list({ label: [`${projectLabel}=${this.#plan.project}`] })).filter(
      ({ Id, Labels, State }) =>
        State === 'exited' &&
        !this.#state.containerIds.includes(Id) &&
        membersOf(this.#plan).includes(composeIdentity(Labels)?.service ?? ''),
    )
    return (await Promise.all(unplanned.map(({ Id }) => containers.find(Id)))).flatMap((each) => each ?? [])
  }

  /** For example, the port is taken, or the container has looked for the namespace of a member that awaited its permit. */
  #hasFailedToStart(details: ContainerDetails): boolean {
    const { Status, Error: error } = details.State
    return (
      this.#plan.unit !== undefined &&
      !this.#state.stopped?.includes(nameOf(details)) &&
      (Status === 'created' || (Status === 'exited' && Boolean(error)))
    )
  }

  #holdsUp(dependency: ContainerDetails, dependent: ContainerDetails, pending: readonly ContainerDetails[]): boolean {
    const condition = this.#conditionOf(dependent, dependency)
    // The order rules out a cycle.
    if (pending.includes(dependency))
      return condition !== undefined && pending.indexOf(dependency) < pending.indexOf(dependent)
    const { Running, Health } = dependency.State
    const waited = this.#context.clock() - (this.#starts.get(dependency.Id)?.at ?? -Infinity)
    const isHealthy =
      (Health?.Status ?? 'healthy') === 'healthy' || this.#healthChecks.get(dependency.Id)?.vouchesFor(dependency)
    return condition === 'healthy' && Running && !isHealthy && waited < healthTimeout
  }

  #conditionOf(dependent: ContainerDetails, dependency: ContainerDetails): string | undefined {
    return this.#plan.unit?.conditions[serviceOf(dependent)]?.[serviceOf(dependency)]
  }

  /** Whether Docker has tried to start the container after a reboot. */
  #awaitsPermit({ State }: ContainerDetails): boolean {
    return !State.Running && State.Error?.includes(permitPathOf({ ...this.#plan, service: '' })) === true
  }
}
