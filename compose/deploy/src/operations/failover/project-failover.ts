/**
 * What one deployment does with the failover of its project's units. The first change to a service suspends the failover of its unit, and the
 * end of the deployment gives the hosts new plans. An interrupted update therefore leaves no standby that would start the old version.
 */

import type { Ownership } from 'registry/ownership'
import { dataUnit, fewHostsReason } from 'registry/ownership'
import type { Host } from 'rollcall-core/engine/hosts'
import { removePlaceholders } from 'rollcall-core/engine/placeholders'
import { recoveryAddress } from 'rollcall-core/engine/recovery-address'
import type { ContainerRequest, Labels } from 'rollcall-core/model/docker-shapes'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { addPermit, type FailoverPlan, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { failoverLabel, isFenced, unitLabel } from 'rollcall-core/model/failover/failover-policy'
import type { FailoverAssignment } from 'rollcall-core/model/failover/failover-records'
import { unitsWith, unitTitle } from 'rollcall-core/model/failover/failover-records'
import { composeIdentity, mountsInLabels } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { dataPathsOf, namedVolumesOf } from 'rollcall-core/model/observed-record'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { changeOwnership, readOwnership } from 'rollcall-core/store/ownership-records'
import type { Completed } from '../../model/completed-step.ts'
import { obstacleText } from '../../model/failover/unit-obstacles.ts'
import { composeImageLabel } from '../../resources/images/image-uses.ts'
import { replicaLabel } from '../../resources/networks/networks.ts'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { hasRecoveryProcess, planHashOf } from '../backups/host-processes.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import { fingerprintOf } from '../revisions/capture.ts'
import type { ProjectWithRevisions } from '../revisions/project-revisions.ts'
import { jobsOf, keptHostnamesOf, ownerPlanOf, prepareHosts } from './host-plans.ts'
import { type RunningUnit, runningUnits } from './running-units.ts'

/** An owner of release 0.9.0 leaves its mark in the key after a failed handover of a service with labels. */
const staleHandoverAdvice =
  'If this message stays, run "docker rollcall failover" again, or "docker rollcall host upgrade".'

export type ProjectWithFailover = ProjectWithRevisions & { failover: ProjectFailover }

/** What the backups must know about the standbys. */
export interface Standbys {
  /** For each service, the reachable host that must receive its backups. */
  receivers: ReadonlyMap<string, Host | undefined>
  /** The hosts that may receive backups later, and need their settings. */
  spareHosts: string[]
  /** Whether the cluster is still too small for the project's failover. */
  awaitsHosts: boolean
}

export class ProjectFailover {
  /** Why a service has no standby although it asks for failover. */
  readonly failures: string[] = []
  /** Repairs the plans that a host has lost. */
  replacesUnarmedPlans = false
  /** The hosts that replace the present standbys if they are suitable, by the name of the unit. */
  standbyTargets: ReadonlyMap<string, string> = new Map()
  /** The number of a running rotation, which replaces the plans that it has not replaced yet. */
  keyRotation: number | undefined
  readonly #resources: Resources
  readonly #deployment: ProjectWithRevisions
  readonly #queues = new SerialQueues()
  readonly #suspended = new Set<string>()
  #units: RunningUnit[] = []

  constructor(resources: Resources, deployment: ProjectWithRevisions) {
    this.#resources = resources
    this.#deployment = deployment
  }

  /** Marks a new member of a unit, and adds the permit to a container that needs one. */
  async beforeCreation(host: Host, request: ContainerRequest): Promise<void> {
    const { Labels } = request
    const identity = composeIdentity(Labels)
    if (identity === undefined || identity.isOneOff) return
    const { state, recovery } = this.#deployment
    const { failoverSettings } = state.record.services[identity.service] ?? {}
    // A rollback can bring back labels or replicas.
    if (failoverSettings && !(failoverLabel in Labels) && (failoverSettings.isMember || !(replicaLabel in Labels))) {
      if (!(await recovery.capable()).includes(host))
        throw new Refusal(
          `${identity.service} has failover, but ${host.name} lacks the private network. Run scripts/join.sh --network there.`,
        )
      Labels[unitLabel] = 'true'
    }
    await this.beforeChange(host, Labels, { starts: true })
    if (isFenced(Labels)) addPermit(request, identity)
  }

  /** Call before a container is started, stopped or removed. Grants the permit that an exclusive container needs. */
  async beforeChange(host: Host, labels: Labels, { starts = false } = {}): Promise<void> {
    const identity = composeIdentity(labels)
    if (identity === undefined || identity.isOneOff) return
    await this.suspend(identity.service)
    if (starts && isFenced(labels))
      await this.#queues.run(host, () => this.#deployment.recovery.call(host, 'grantPermit', identity))
  }

  /** @throws Refusal if the service has changed its host since the deployment began */
  async suspend(service: string): Promise<void> {
    const { record } = this.#deployment.state
    // A new service with data joins the unit.
    if (record.services[service]?.failoverSettings?.isMember) await this.#suspendUnit(dataUnit)
    for (const [name] of unitsWith(record, service)) await this.#suspendUnit(name)
  }

  #suspendUnit(service: string): Promise<void> {
    return this.#queues.run(service, async () => {
      const { name: project, record, unobservedHosts } = this.#deployment.state
      const assignment = record.failovers?.[service]
      if (assignment === undefined || this.#suspended.has(service)) return
      await this.#change(service, (ownership) => {
        if (ownership === undefined || ownership.isSuspended) return ownership
        if (
          ownership.isHandingOver &&
          !ownership.isStarting &&
          this.#observed([ownership.owner]).some((host) => hasRecoveryProcess(this.#deployment.state, host))
        )
          throw new Refusal(
            `${ownership.owner} is handing ${unitTitle(assignment.members ?? [service])} over. Run the command again in a moment.${assignment.members ? '' : ` ${staleHandoverAdvice}`}`,
          )
        const isStuck = ownership.isStarting && (ownership.reason !== '' || unobservedHosts.includes(ownership.owner))
        if (ownership.epoch > assignment.epoch && !isStuck)
          throw new Refusal(
            `${unitTitle(assignment.members ?? [service])} is failing over to ${ownership.owner}. Run the command again in a moment.`,
          )
        return { ...ownership, isArmed: false, isSuspended: true, reason: '' }
      })
      this.#suspended.add(service)
      // The placeholder would keep the networks and the image in use.
      await Promise.all(
        this.#observed(Object.keys(assignment.hosts)).map((host) => removePlaceholders(host, { project, service })),
      )
    })
  }

  /** Chooses the standbys, which also receive the backups. Never fails. */
  async choose(_after: Completed<'revision'>): Promise<Standbys> {
    const { move, restore } = this.#deployment.state.record
    try {
      if (!move && !restore) this.#units = await runningUnits(this.#resources, this.#deployment, this.standbyTargets)
    } catch (error) {
      this.#fail(`cannot choose the standbys: ${messageOf(error)}`)
    }
    const receivers = this.#units.flatMap(({ members, standby }) =>
      members.map((name) => [name, this.#observed([standby])[0]] as const),
    )
    const spares = this.#observed(this.#units.flatMap(({ hasData, spare }) => (hasData ? spare : [])))
    return {
      receivers: new Map(receivers),
      spareHosts: spares.map(({ name }) => name),
      awaitsHosts: this.#units.some(({ awaitsHosts }) => awaitsHosts),
    }
  }

  /** Gives the hosts their plans. Never fails. */
  async conclude(_after: Completed<'backups'>): Promise<void> {
    const { record } = this.#deployment.state
    if (record.move || record.restore || this.failures.length > 0) return
    const failFor = (members: string[]) => (error: unknown) =>
      this.#fail(`cannot prepare the standby of ${unitTitle(members)}: ${messageOf(error)}`)
    for (const [name, { members = [name] }] of Object.entries(record.failovers ?? {}))
      if (!this.#units.some(({ service }) => service === name)) await this.#withdraw(name).catch(failFor(members))
    for (const unit of this.#units) {
      const { service, members, isGroup, unsuitableHosts, binding } = unit
      await this.#arrange(unit).catch(failFor(members))
      const assignment = record.failovers?.[service]
      if (assignment && isGroup) Object.assign(assignment, { unsuitableHosts: unsuitableHosts.toSorted(), binding })
    }
    for (const [name, { owner, members = [name] }] of Object.entries(record.failovers ?? {}))
      if (this.#suspended.has(name) && this.#deployment.state.unobservedHosts.includes(owner))
        this.#fail(
          `${unitTitle(members)} has no standby, because ${owner} is unreachable. When ${owner} is back, run "docker rollcall compose up -d".`,
        )
    if (Object.keys(record.failovers ?? {}).length === 0) delete record.failovers
  }

  /** Replaces the hosts' plans only if they are outdated. */
  async #arrange(unit: RunningUnit): Promise<void> {
    const { service, members, originals, obstacles } = unit
    const { state } = this.#deployment
    const { name: project, record, unobservedHosts } = state
    const [standby] = this.#observed([unit.standby])
    const before = record.failovers?.[service]
    const { ownership } = await inRegistry(() => readOwnership(this.#resources.registry, project, service))
    // A takeover is under way.
    if (ownership && before && ownership.epoch > before.epoch && !ownership.isSuspended) return
    const hash = await this.#hashOf(unit)
    const isInForce =
      ownership !== undefined && !ownership.isSuspended && ownership.epoch === before?.epoch && before.hash !== ''
    for (const obstacle of obstacles) this.#fail(obstacleText(obstacle))
    if (unit.standby && !standby)
      this.#deployment.warn(
        `${unitTitle(members)} has no standby until ${unit.standby} is back. If the standby is still missing then, run "docker rollcall protect ${project}".`,
      )
    this.#warnOfLeftData(unit, before)
    // The former standby resumes its role when it returns, unless another host receives the backups now.
    const receivers = members.map(
      (name) => record.backups?.[unitNameOf({ project, service: name })]?.receiver?.name ?? unit.standby,
    )
    if (isInForce && unit.standby && !standby && [before.standby, ...receivers].every((name) => name === unit.standby))
      return
    const hosts = [originals[0].host, ...(standby ? [standby, ...this.#observed([unit.spare])] : [])]
    const names = hosts.map(({ name }) => name).sort()
    const prepared = (before?.preparedHosts ?? names).filter((name) => !unobservedHosts.includes(name)).sort()
    const areHostsReady = `${prepared}` === `${names}` && hosts.every((host) => hasRecoveryProcess(state, host))
    // The owner can replace the standby of the plan with the spare host.
    const isCurrent = isInForce && hash === before.hash && ownership.standby === unit.standby
    const hasCurrentKey = this.keyRotation === undefined || this.keyRotation === before?.keyRotation
    if (isCurrent && hasCurrentKey && areHostsReady && (ownership.isArmed || !this.replacesUnarmedPlans))
      return this.#release(service, hosts)
    const epoch = Math.max(ownership?.epoch ?? 0, before?.epoch ?? 0, Math.floor(Date.now() / 1000)) + 1
    if (standby && unobservedHosts.includes(unit.spare))
      this.#deployment.warn(
        `${unit.spare} is unreachable, and cannot replace a standby. When ${unit.spare} is back, run "docker rollcall protect ${project}".`,
      )
    await this.#suspendUnit(service)
    await this.#replacePlans(unit, hosts, await this.#assign(unit, hosts, epoch), hash)
    if (
      standby &&
      record.failovers?.[service]?.standby &&
      (before?.standby !== standby.name || before.owner !== hosts[0]?.name)
    )
      this.#resources.inform?.(`${standby.name} stands by for ${unitTitle(members)}, which runs on ${hosts[0]?.name}`)
  }

  /** The record stores this hash. After any change to its parts, the next deployment replaces the plans of all units. */
  async #hashOf(unit: RunningUnit): Promise<string> {
    const { service, members, originals, standby, obstacles, dependencies, hasData } = unit
    const { state } = this.#deployment
    const latest = (await readRevisions(this.#resources.registry, state.name)).revisions.at(-1)
    const versions = members.map((name) => {
      const entry = latest?.services[name]
      // Each new revision removes the tags of the images that are in no revision.
      return entry?.fingerprint === fingerprintOf(containersOf(state, name)) ? entry.hash : latest?.number
    })
    const jobs = hasData ? jobsOf(this.#resources, this.#deployment, unit) : []
    const { isExclusive, lossMax, takeoverAfter, mirrorInterval } = unit
    // The labels of a single container cannot change without a new container ID.
    const settings = { isExclusive, isExplicit: !unit.isOptional, lossMax, takeoverAfter, mirrorInterval }
    return planHashOf([
      `${versions}`,
      `${originals.map(({ summary }) => summary.Id)}`,
      standby,
      obstacles[0]?.reason,
      jobs[0]?.epoch,
      state.record.services[service]?.defaultBackup,
      ...(unit.isGroup ? [settings, jobs, dependencies.toSorted(), hasData && imagesHashOf(state)] : []),
      ...keptHostnamesOf(state, unit).values(),
      ...Object.entries(state.record.dataModes ?? {}).sort(),
      ...jobs.flatMap(({ keyVersion }) => keyVersion ?? []),
    ])
  }

  /** Records the hosts before they get their plans, so that `down` finds the plans even if this process dies. */
  async #assign(unit: RunningUnit, hosts: readonly Host[], epoch: number): Promise<FailoverAssignment> {
    const { service, members, isGroup, originals, ports, hasData } = unit
    const { state, recovery } = this.#deployment
    const [{ host: owner }] = originals
    const before = state.record.failovers?.[service]
    const summaries = originals.map(({ summary }) => summary)
    const assignment: FailoverAssignment = {
      epoch,
      owner: owner.name,
      standby: '',
      hosts: { ...before?.hosts },
      hash: '',
      keyRotation: before?.keyRotation,
      members: isGroup ? members : undefined,
      ports,
      mounts: summaries.flatMap(({ Labels }) => mountsInLabels(Labels)),
      volumes: union(...summaries.map(namedVolumesOf)),
      paths: union(...summaries.map((each) => dataPathsOf(each, ''))),
    }
    for (const { name, engine } of hosts) assignment.hosts[name] = await recoveryAddress(engine)
    if (isGroup && hasData) {
      assignment.images = imagesHashOf(state)
      const isUnchanged = before?.images === assignment.images && before.owner === owner.name
      assignment.outdatedCounter = isUnchanged
        ? before.outdatedCounter
        : await recovery.call(owner, 'backupCounter', state.name)
    }
    state.record.failovers = Object.assign(state.record.failovers ?? {}, { [service]: assignment })
    await this.#deployment.save()
    return assignment
  }

  /** @param hosts the owner, and then the standby and the spare host if there are any */
  async #replacePlans(
    unit: RunningUnit,
    hosts: readonly Host[],
    assignment: FailoverAssignment,
    hash: string,
  ): Promise<void> {
    const deployment = this.#deployment
    const { service, members, obstacles, originals, awaitsHosts } = unit
    const { epoch, owner } = assignment
    const [, standby] = hosts
    const base = ownerPlanOf(deployment, unit, epoch)
    let plans = new Map([[originals[0].host, base]])
    const advice = `Run "docker rollcall protect ${base.project}"`
    let reason = obstacles[0]
      ? `It cannot fail over, because ${obstacles[0].reason}`
      : `${awaitsHosts ? `${fewHostsReason}. Add hosts` : `${unit.standby} was unreachable during the last deployment`}. ${advice}`
    if (standby) {
      try {
        plans = await prepareHosts(this.#resources, deployment, unit, hosts, base)
        assignment.standby = standby.name
        reason = `${standby.name} is still preparing`
      } catch (error) {
        reason = `The last deployment could not prepare ${standby.name}. ${advice}`
        this.#fail(`cannot prepare the standby of ${unitTitle(members)} on ${standby.name}: ${messageOf(error)}`)
      }
    }
    await deployment.confirmLock()
    await this.#change(service, (former) => ({
      serial: former?.serial ?? 0,
      takeovers: former?.takeovers ?? [],
      changedAt: 0,
      reason,
      plan: base.id,
      epoch,
      owner,
      standby: assignment.standby,
      isExclusive: base.isExclusive,
      isArmed: false,
      isSuspended: false,
      isStarting: false,
      isLossless: false,
      isReturn: false,
      members: base.unit?.members,
      takeoverAfter: base.unit?.takeoverAfter,
      stopped: base.unit?.stopped,
    }))
    // The owner needs its plan to start the containers after a reboot, even if another host fails now.
    const errors: unknown[] = []
    for (const [host, plan] of [...plans].reverse())
      await this.#call(host, plan, plan).catch((error) => errors.push(error))
    if (errors.length > 0) throw errors[0]
    this.#suspended.delete(service)
    assignment.preparedHosts = [...plans.keys()].map(({ name }) => name)
    if (plans.size > 1 || unit.standby === '') assignment.hash = hash
    await this.#release(service, [...plans.keys()])
    assignment.keyRotation = this.keyRotation ?? assignment.keyRotation
  }

  #warnOfLeftData({ originals }: RunningUnit, before: FailoverAssignment | undefined): void {
    const { state } = this.#deployment
    const kept = originals.flatMap(({ summary }) => [...namedVolumesOf(summary), ...dataPathsOf(summary, '')])
    for (const name of before?.members?.filter((each) => containersOf(state, each).length === 0) ?? []) {
      const { volumes = [], paths = {} } = state.record.services[name] ?? {}
      if ([...volumes, ...Object.keys(paths)].some((each) => !kept.includes(each)))
        this.#deployment.warn(`${name} has no container, so a takeover would leave its data on ${before?.owner}.`)
    }
  }

  /** The unit is gone, or no longer asks for failover. */
  async #withdraw(service: string): Promise<void> {
    const { record, unobservedHosts } = this.#deployment.state
    const assignment = record.failovers?.[service] as FailoverAssignment
    const { members = [service] } = assignment
    if (record.containers.some((each) => members.includes(serviceOf(each)) && unobservedHosts.includes(each.host)))
      return
    const isLost = !this.#resources.hosts.all.some(({ name }) => name === assignment.owner)
    const { ownership } = await inRegistry(() =>
      readOwnership(this.#resources.registry, this.#deployment.state.name, service),
    )
    // No command may have seen the container that a takeover has created.
    if ([assignment.owner, ownership?.owner ?? ''].some((name) => unobservedHosts.includes(name))) return
    // The standby of a host that has left may still take over.
    if (isLost && ownership && (ownership.isArmed || ownership.isStarting) && !ownership.isSuspended) return
    await this.#suspendUnit(service)
    await this.#release(service, [])
    const isFinished = Object.keys(assignment.hosts).length === 0
    // A host that returns must learn that it is not the owner.
    await this.#change(service, (former) => {
      if (isFinished) return undefined
      return former?.owner
        ? { ...former, owner: '', standby: '', isStarting: false, members: former.members && [] }
        : former
    })
    if (isFinished) delete record.failovers?.[service]
    else
      Object.assign(assignment, {
        owner: '',
        standby: '',
        hash: '',
        mounts: [],
        ports: [],
        members: assignment.members && [],
      })
  }

  /** Removes the plans from the other hosts. */
  async #release(service: string, involved: readonly Host[]): Promise<void> {
    const { name: project, record, unobservedHosts } = this.#deployment.state
    const { hosts = {} } = record.failovers?.[service] ?? {}
    for (const name of Object.keys(hosts)) {
      if (unobservedHosts.includes(name) || involved.some((host) => host.name === name)) continue
      const capable = await this.#deployment.recovery.capable()
      for (const host of capable.filter((each) => each.name === name))
        await this.#call(host, { project, service }, null)
      delete hosts[name]
    }
  }

  #call(
    host: Host,
    { project, service }: Pick<FailoverPlan, 'project' | 'service'>,
    plan: FailoverPlan | null,
  ): Promise<void> {
    return this.#deployment.recovery.call(host, 'applyFailover', { project, service }, plan)
  }

  #change(service: string, change: (ownership: Ownership | undefined) => Ownership | undefined): Promise<unknown> {
    return inRegistry(() => changeOwnership(this.#resources.registry, this.#deployment.state.name, service, change))
  }

  #observed(names: readonly string[]): Host[] {
    const { unobservedHosts } = this.#deployment.state
    return this.#resources.hosts.all.filter(({ name }) => names.includes(name) && !unobservedHosts.includes(name))
  }

  #fail(message: string): void {
    this.failures.push(message)
    this.#deployment.warn(message)
  }
}

const imagesHashOf = ({ record }: ProjectState): string =>
  planHashOf(union(record.containers.map(({ Labels, Image }) => Labels[composeImageLabel] ?? Image)).sort())
