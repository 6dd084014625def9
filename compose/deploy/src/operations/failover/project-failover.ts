/**
 * What one deployment does with the failover of its project's services. The first change to a service suspends its failover, and the end of
 * the deployment gives both hosts new plans. An interrupted or failed update therefore leaves no standby that would start the old version.
 */

import { randomBytes } from 'node:crypto'
import type { Ownership } from 'registry/ownership'
import type { Host } from '../../engine/hosts.ts'
import { recoveryAddress } from '../../engine/recovery-address.ts'
import type { Labels } from '../../model/docker-shapes.ts'
import { messageOf, Refusal } from '../../model/errors.ts'
import { type FailoverPlan, placeholderNameOf, unitNameOf } from '../../model/failover/failover-plan.ts'
import { failoverPolicyOf, isExclusive } from '../../model/failover/failover-policy.ts'
import type { FailoverAssignment } from '../../model/failover/failover-records.ts'
import { composeIdentity, mountsInLabels } from '../../model/labels.ts'
import { dataPathsOf, namedVolumesOf, serviceRecordIn, union } from '../../model/observed-record.ts'
import type { ServiceEntry } from '../../model/revision.ts'
import { SerialQueues } from '../../model/serial-queues.ts'
import type { Resources } from '../../resources/resources.ts'
import { changeOwnership, readOwnership } from '../../store/ownership-records.ts'
import { inRegistry } from '../../store/records.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import { hasRecoveryProcess, planHashOf } from '../backups/host-processes.ts'
import type { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { modelOf } from '../relocation/container-model.ts'
import { inspectProject, type Original } from '../relocation/original.ts'
import { currentInput } from '../relocation/suitability.ts'
import { fingerprintOf } from '../revisions/capture.ts'
import { prepareHosts } from './host-plans.ts'
import { obstacleText, type ServiceChoice, standbyChoices } from './standby-choices.ts'

interface RequestedStandby {
  original: Original
  choice: ServiceChoice
  /** Undefined if the container is not that of the latest revision. */
  revision: { number: number; entry: ServiceEntry } | undefined
}

const unfinishedReason = 'Its last update has failed or was interrupted. Run "docker rollcall compose up -d"'

export class ProjectFailover {
  /** Why a service has no standby although it asks for failover. */
  readonly failures: string[] = []
  readonly #resources: Resources
  readonly #deployment: Deployment
  readonly #queues = new SerialQueues()
  readonly #suspended = new Set<string>()
  readonly #requested = new Map<string, RequestedStandby>()

  constructor(resources: Resources, deployment: Deployment) {
    this.#resources = resources
    this.#deployment = deployment
  }

  /** Call before a container is created, started, stopped or removed. Grants the permit that an exclusive container needs. */
  async beforeChange(host: Host, labels: Labels, { starts = false } = {}): Promise<void> {
    const identity = composeIdentity(labels)
    if (identity === undefined || identity.isOneOff) return
    await this.suspend(identity.service)
    if (starts && isExclusive(labels))
      await this.#queues.run(host, () => this.#deployment.backups.recovery.call(host, 'grantPermit', identity))
  }

  /** @throws Refusal if the service has changed its host since the deployment began */
  suspend(service: string): Promise<void> {
    return this.#queues.run(service, async () => {
      const { name: project, record, unobservedHosts } = this.#deployment.state
      const assignment = record.failovers?.[service]
      if (assignment === undefined || this.#suspended.has(service)) return
      await this.#change(service, (ownership) => {
        if (ownership === undefined || ownership.isSuspended) return ownership
        const isStuck = ownership.isStarting && (ownership.reason !== '' || unobservedHosts.includes(ownership.owner))
        if (ownership.epoch > assignment.epoch && !isStuck)
          throw new Refusal(`${service} is failing over to ${ownership.owner}. Run the command again in a moment.`)
        return { ...ownership, isArmed: false, isSuspended: true, reason: '' }
      })
      this.#suspended.add(service)
      // The placeholder would keep the networks and the image in use.
      for (const { engine } of this.#observed(Object.keys(assignment.hosts)))
        await engine.containers.discard(placeholderNameOf({ project, service }))
    })
  }

  /** Chooses the standbys, which also receive the backups. Call when the revision has been stored. Never fails. */
  async choose(): Promise<void> {
    const { state, backups } = this.#deployment
    const { record } = state
    const asking = containersOf(state).flatMap(({ container }) => {
      const own = serviceRecordIn(record, serviceOf(container))
      return failoverPolicyOf(container.Labels, own.defaultFailover) ? [[serviceOf(container), own] as const] : []
    })
    if (asking.length === 0 || record.move || record.restore) return
    try {
      const originals = await inspectProject(this.#resources, state)
      const input = await currentInput(this.#deployment, modelOf(state, originals))
      for (const [name, service] of Object.entries(input.project.services))
        service.scale = record.containers.filter((each) => serviceOf(each) === name).length
      const latest = (await readRevisions(this.#resources.registry, state.name)).revisions.at(-1)
      const choices = await standbyChoices(this.#resources, backups.recovery, state, input, new Map(asking))
      for (const [service, choice] of choices) {
        const entry = latest?.services[service]
        const isCurrent =
          entry?.fingerprint === fingerprintOf(containersOf(state, service)) && !record.services[service]?.hasChanged
        const original = originals.find(({ identity }) => identity.service === service) as Original
        this.#requested.set(service, {
          original,
          choice,
          revision: latest && entry && isCurrent ? { number: latest.number, entry } : undefined,
        })
      }
    } catch (error) {
      this.#fail(`cannot choose the standbys: ${messageOf(error)}`)
    }
  }

  /** The host that must receive the backups of the service. */
  standbyOf(service: string): Host | undefined {
    const { standby = '' } = this.#requested.get(service)?.choice ?? {}
    return this.#observed([standby])[0]
  }

  /** Call after `choose`, when the backups have been set up. Never fails. */
  async conclude(): Promise<void> {
    const { record } = this.#deployment.state
    if (record.move || record.restore || this.failures.length > 0) return
    for (const service of union([...this.#requested.keys()], Object.keys(record.failovers ?? {}))) {
      const requested = this.#requested.get(service)
      await (requested ? this.#arrange(service, requested) : this.#withdraw(service)).catch((error) =>
        this.#fail(`cannot prepare the standby of ${service}: ${messageOf(error)}`),
      )
    }
    if (Object.keys(record.failovers ?? {}).length === 0) delete record.failovers
  }

  /** Replaces the hosts' plans only if they are outdated. */
  async #arrange(service: string, requested: RequestedStandby): Promise<void> {
    const { original, choice, revision } = requested
    const { registry } = this.#resources
    const deployment = this.#deployment
    const { name: project, record } = deployment.state
    const { host: owner, summary } = original
    const [standby] = revision ? this.#observed([choice.standby]) : []
    const backup = choice.hasData ? record.backups?.[unitNameOf({ project, service })] : undefined
    const before = record.failovers?.[service]
    const { ownership } = await inRegistry(() => readOwnership(registry, project, service))
    // A takeover is under way.
    if (ownership && before && ownership.epoch > before.epoch && !ownership.isSuspended) return
    const wanted = planHashOf([
      revision?.entry.hash,
      summary.Id,
      choice.standby,
      choice.obstacle,
      backup?.epoch,
      record.services[service]?.defaultBackup,
    ])
    const hasProcess = (host: Host): boolean => hasRecoveryProcess(deployment.state, host)
    const isInForce =
      ownership !== undefined && !ownership.isSuspended && ownership.epoch === before?.epoch && before.hash !== ''
    if (choice.obstacle) this.#fail(obstacleText(service, choice.obstacle))
    else if (revision && !standby) deployment.warn(`${service} has no standby until ${choice.standby} is back.`)
    // The former standby resumes its role when it returns, unless another host receives the backups now.
    const waitsForStandby =
      choice.standby === before?.standby && (backup?.receiver?.name ?? choice.standby) === choice.standby
    if (isInForce && revision && !standby && waitsForStandby) return
    const hosts = [owner, ...(standby ? [standby] : [])]
    if (isInForce && wanted === before.hash && hosts.every(hasProcess)) return this.#release(service, hosts)
    const epoch = Math.max(ownership?.epoch ?? 0, before?.epoch ?? 0, Math.floor(Date.now() / 1000)) + 1
    await this.#replacePlans(service, requested, hosts, { epoch, hash: wanted })
  }

  /** @param hosts the owner, and the standby if there is one */
  async #replacePlans(
    service: string,
    { original, choice, revision }: RequestedStandby,
    hosts: readonly Host[],
    { epoch, hash }: Pick<FailoverAssignment, 'epoch' | 'hash'>,
  ): Promise<void> {
    const deployment = this.#deployment
    const { name: project, record } = deployment.state
    const { host: owner, summary } = original
    const [, standby] = hosts
    const before = record.failovers?.[service]
    await this.suspend(service)
    const addresses = { ...before?.hosts }
    for (const { name, engine } of hosts) addresses[name] = await recoveryAddress(engine)
    const assignment: FailoverAssignment = {
      ...{ epoch, owner: owner.name, standby: standby?.name ?? '', hosts: addresses, hash: '' },
      ...{ mounts: mountsInLabels(summary.Labels), volumes: namedVolumesOf(summary), paths: dataPathsOf(summary, '') },
    }
    // `down` must find the plans, even if this process dies.
    record.failovers = { ...record.failovers, [service]: assignment }
    await deployment.save()
    const base = { id: randomBytes(8).toString('hex'), project, service, epoch, isExclusive: choice.policy.isExclusive }
    let plans: FailoverPlan[] = [{ ...base, containerId: summary.Id }]
    let reason = !revision
      ? unfinishedReason
      : choice.obstacle
        ? `It cannot fail over, because ${choice.obstacle}`
        : `${choice.standby} was unreachable during the last deployment. Run "docker rollcall compose up -d"`
    if (standby && revision) {
      try {
        const stored = await deployment.revisions.files.read(revision.number, service, revision.entry, true)
        plans = await prepareHosts(this.#resources, deployment, { original, standby, stored, choice, addresses }, base)
        reason = `${standby.name} is still preparing`
      } catch (error) {
        assignment.standby = ''
        reason = `The last deployment could not prepare ${standby.name}. Run "docker rollcall compose up -d"`
        this.#fail(`cannot prepare the standby of ${service} on ${standby.name}: ${messageOf(error)}`)
      }
    }
    await deployment.confirmLock()
    await this.#change(service, (former) => ({
      ...{ serial: former?.serial ?? 0, takeovers: former?.takeovers ?? [], changedAt: 0, reason },
      ...{ plan: base.id, epoch, owner: owner.name, standby: assignment.standby, isExclusive: base.isExclusive },
      ...{ isArmed: false, isSuspended: false, isStarting: false, isLossless: false, isReturn: false },
    }))
    for (const [at, plan] of [...plans.entries()].reverse()) await this.#call(hosts[at] as Host, plan, plan)
    this.#suspended.delete(service)
    if (plans.length > 1 || choice.obstacle) assignment.hash = hash
    if (plans.length > 1 && (before?.standby !== standby?.name || before?.owner !== owner.name))
      this.#resources.inform?.(`${standby?.name} stands by for ${service}, which runs on ${owner.name}`)
    await this.#release(service, hosts.slice(0, plans.length))
  }

  /** The service is gone, or no longer asks for failover. */
  async #withdraw(service: string): Promise<void> {
    const { record, unobservedHosts } = this.#deployment.state
    const assignment = record.failovers?.[service] as FailoverAssignment
    if (record.containers.some((each) => serviceOf(each) === service && unobservedHosts.includes(each.host))) return
    const isLost = !this.#resources.hosts.all.some(({ name }) => name === assignment.owner)
    const { ownership } = await inRegistry(() =>
      readOwnership(this.#resources.registry, this.#deployment.state.name, service),
    )
    // No command may have seen the container that a takeover has created.
    if ([assignment.owner, ownership?.owner ?? ''].some((name) => unobservedHosts.includes(name))) return
    // The standby of a host that has left may still take over.
    if (isLost && ownership && (ownership.isArmed || ownership.isStarting) && !ownership.isSuspended) return
    await this.suspend(service)
    await this.#release(service, [])
    const isFinished = Object.keys(assignment.hosts).length === 0
    // A host that returns must learn that it is not the owner.
    await this.#change(service, (former) => {
      if (isFinished) return undefined
      return former?.owner ? { ...former, owner: '', standby: '', isStarting: false } : former
    })
    if (isFinished) delete record.failovers?.[service]
    else Object.assign(assignment, { owner: '', standby: '', hash: '', mounts: [] })
  }

  /** Removes the plans from the other hosts. */
  async #release(service: string, involved: readonly Host[]): Promise<void> {
    const { name: project, record, unobservedHosts } = this.#deployment.state
    const { hosts = {} } = record.failovers?.[service] ?? {}
    for (const name of Object.keys(hosts)) {
      if (unobservedHosts.includes(name) || involved.some((host) => host.name === name)) continue
      const capable = await this.#deployment.backups.recovery.capable()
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
    return this.#deployment.backups.recovery.call(host, 'applyFailover', { project, service }, plan)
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
