/**
 * What one deployment does with its project's backups. At its end, each involved host gets the plan that follows from the containers. A
 * project without backups, and an unchanged plan, start no helper.
 */

import { replacedKey } from 'registry/replaced-containers'
import type { Host } from '../../engine/hosts.ts'
import { recoveryAddress } from '../../engine/recovery-address.ts'
import { backupPolicyOf, intervalText } from '../../model/backups/backup-policy.ts'
import { type BackupAssignment, nextEpoch } from '../../model/backups/backup-records.ts'
import { type RecoveryPlan, repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { messageOf, Refusal } from '../../model/errors.ts'
import { union } from '../../model/observed-record.ts'
import type { Revision } from '../../model/revision.ts'
import { changeSettings, readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { markedHosts } from '../../store/host-records.ts'
import { inRegistry } from '../../store/records.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { Deployment } from '../projects/deployment.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf } from '../projects/project-state.ts'
import { type BackedUpData, backedUpData, companionsOf, serviceOf } from './backed-up-data.ts'
import { hasRecoveryProcess, planHashOf } from './host-processes.ts'

export class ProjectBackups {
  readonly recovery: RecoveryHosts
  /** Why the hosts may not make the backups that the project asks for. */
  readonly failures: string[] = []
  readonly #resources: Resources
  readonly #deployment: Deployment
  /** The highest epoch among the backups of each restored service. */
  readonly #restored = new Map<string, number>()
  #rewritesPlans = false

  constructor(resources: Resources, deployment: Deployment) {
    this.#resources = resources
    this.#deployment = deployment
    this.recovery = new RecoveryHosts(resources, deployment.state.name)
  }

  /** Call when a service is deployed from its Compose file. */
  noteModel(service: string, { defaultBackup, defaultFailover }: ProjectModel): void {
    const record = this.#deployment.state.record.services[service]
    if (record !== undefined) Object.assign(record, { defaultBackup, defaultFailover })
  }

  noteRestore(service: string, highestEpoch: number): void {
    this.#restored.set(service, highestEpoch)
  }

  /** Repairs the plans and settings that a host has lost. */
  rewritePlans(): void {
    this.#rewritesPlans = true
  }

  /** Call when the containers have been observed, and the revision has been stored. Never fails. */
  async conclude(): Promise<void> {
    const { move, restore } = this.#deployment.state.record
    if (move || restore) return
    const data = await this.apply()
    for (const each of data)
      await this.#sendImages(each).catch((error) =>
        this.#deployment.warn(
          `cannot copy the image of ${each.service} to the host that has its backups: ${messageOf(error)}`,
        ),
      )
  }

  /** Gives the hosts their plans. Never fails. */
  async apply(): Promise<BackedUpData[]> {
    const { state } = this.#deployment
    const { record } = state
    const asksForBackups = containersOf(state).some(({ container }) =>
      backupPolicyOf(container.Labels, record.services[serviceOf(container)]?.defaultBackup),
    )
    this.failures.length = 0
    if (!asksForBackups && !record.backups && !record.recoveryHosts && !record.replacedContainers) return []
    try {
      await this.retireReplaced().catch((error) =>
        this.#deployment.warn(`cannot remove a replaced container: ${messageOf(error)}`),
      )
      const data = await backedUpData(this.#deployment, this.#resources.hosts.all)
      await this.#assign(data)
      await this.#writePlans(data)
      return data
    } catch (error) {
      this.#fail(error)
      return []
    } finally {
      for (const field of ['backups', 'recoveryHosts', 'replacedContainers'] as const)
        if (Object.keys(record[field] ?? {}).length === 0) delete record[field]
    }
  }

  /** Marks the replaced containers in the registry, and removes those on reachable hosts. */
  async retireReplaced(): Promise<void> {
    const { registry, hosts, log } = this.#resources
    const { state } = this.#deployment
    const replaced = state.record.replacedContainers ?? {}
    for (const [name, entries] of Map.groupBy(Object.entries(replaced), ([, host]) => host)) {
      const ids = entries.map(([id]) => id)
      const host = hosts.all.find((each) => each.name === name)
      if (host === undefined || state.unobservedHosts.includes(name)) {
        for (const id of ids) await inRegistry(() => registry.kv.put(replacedKey(id), name, { cas: 0 }))
        continue
      }
      if (state.otherContainers.some(({ value }) => ids.includes(value.Id))) {
        const removals = await this.recovery.call(host, 'retire', state.name, ids)
        if (removals.length > 0)
          log([`When you no longer need the old data, run as root on ${name}:`, ...removals].join('\n  '))
      }
      for (const id of ids) {
        await inRegistry(() => registry.kv.delete(replacedKey(id)))
        delete replaced[id]
      }
    }
  }

  #fail(error: unknown): void {
    this.failures.push(messageOf(error))
    this.#deployment.warn(`cannot set up the backups: ${messageOf(error)}`)
  }

  async #assign(data: readonly BackedUpData[]): Promise<void> {
    const { hosts, registry, inform, log } = this.#resources
    const { state } = this.#deployment
    const before = state.record.backups ?? {}
    const after = Object.fromEntries(
      Object.entries(before).filter(([, { host }]) => state.unobservedHosts.includes(host)),
    )
    const latest = data.length > 0 ? await this.#latestRevision() : undefined
    const drained = data.length > 0 ? await markedHosts(registry, 'drained', 'stale') : new Map()
    for (const each of data) {
      const { service, dataHost, host, policy } = each
      const name = repositoryNameOf(each)
      const former = before[name]
      const restoredEpoch = this.#restored.get(service)
      const continues = former?.host === host.name && restoredEpoch === undefined
      const hash = latest?.services[service]?.hash ?? ''
      const kept = hosts.all.find((other) => other !== host && other.name === former?.receiver?.name)
      const others = (await this.recovery.capable()).filter((other) => other !== host && !drained.has(other.name))
      const receiver =
        this.#deployment.failover.standbyOf(service) ??
        (kept && !(drained.has(kept.name) && others.length > 0)
          ? kept
          : await this.#chooseReceiver(host, others, after))
      const address =
        receiver && (hosts.failureOf(receiver) ? former?.receiver?.address : await recoveryAddress(receiver.engine))
      after[name] = {
        ...{ service, dataHost, host: host.name, hash, sentImages: former?.sentImages },
        receiver: receiver && address ? { name: receiver.name, address } : undefined,
        epoch: continues ? former.epoch : nextEpoch(Date.now(), former?.epoch ?? 0, restoredEpoch ?? 0),
        isNew: continues ? former.isNew : former === undefined && restoredEpoch === undefined,
        revision: former?.hash === hash ? former.revision : (latest?.number ?? 0),
      }
      if (receiver && (!continues || receiver !== kept))
        inform?.(`${host.name} backs up ${service} to ${receiver.name} every ${intervalText(policy.interval)}`)
    }
    for (const [name, { service }] of Object.entries(before))
      if (!Object.values(after).some((each) => each.service === service) && containersOf(state, service).length > 0)
        log(`Warning: ${service} gets no more backups of its own. The repository ${name} is kept.`)
    this.#restored.clear()
    state.record.backups = after
  }

  /** A restore prefers the receiver, so the receiver should be able to run the same images. */
  async #chooseReceiver(
    sender: Host,
    others: readonly Host[],
    assigned: Record<string, BackupAssignment>,
  ): Promise<Host | undefined> {
    const { hosts: facts } = await this.#deployment.planner.survey()
    const architectureOf = ({ name }: Host): unknown => facts.find((each) => each.name === name)?.architecture
    const cost = (host: Host): number =>
      (architectureOf(host) === architectureOf(sender) ? 0 : 1000) +
      Object.values(assigned).filter(({ receiver }) => receiver?.name === host.name).length
    return others.toSorted((a, b) => cost(a) - cost(b) || (a.name < b.name ? -1 : 1))[0]
  }

  async #writePlans(data: readonly BackedUpData[]): Promise<void> {
    const { recovery } = this
    const resources = this.#resources
    const { state } = this.#deployment
    const assignments = Object.values(state.record.backups ?? {})
    const hashes = { ...state.record.recoveryHosts }
    state.record.recoveryHosts = hashes
    const version =
      assignments.length === 0
        ? 0
        : (await settingsVersion(resources, 'consistent')) || (await changeSettings(resources, recovery)).version
    const involved = union(assignments.flatMap(({ host, receiver }) => [host, receiver?.name ?? host]))
    for (const name of involved) hashes[name] ??= ''
    const outdated = resources.hosts.all.flatMap((host) => {
      if (!(host.name in hashes) || state.unobservedHosts.includes(host.name)) return []
      const plan = this.#planOf(host, data)
      const hash = planHashOf([
        plan,
        version,
        assignments.map((each) => each.receiver?.name === host.name && each.hash),
      ])
      const isRunning = hasRecoveryProcess(state, host)
      return hash === hashes[host.name] && isRunning && !this.#rewritesPlans ? [] : { host, plan, hash }
    })
    if (outdated.length === 0) return
    // `down` must find the plans, even if this process dies.
    await this.#deployment.save()
    for (const { host } of outdated) (await recovery.clientOf(host).catch(() => undefined))?.prepare()
    const settings = version > 0 ? await readSettings(recovery, version) : undefined
    if (data.some((each) => !state.record.backups?.[repositoryNameOf(each)]?.receiver) && !settings?.targets.length)
      this.#fail(
        new Refusal('no other host can receive the backups. Add a host, or run "docker rollcall backup target URL"'),
      )
    for (const { plan } of outdated) await this.#addCredentials(plan, data)
    const names = containersOf(state).flatMap(({ container }) => Object.keys(container.NetworkSettings?.Networks ?? {}))
    const networks = await resources.networks.requestsOf(names)
    const writes = outdated.map(async ({ host, plan, hash }) => {
      const isInvolved = involved.includes(host.name)
      if (isInvolved && settings) await recovery.call(host, 'writeSettings', settings)
      await recovery.call(host, 'applyPlan', state.name, plan, plan.received.length > 0 ? networks : [])
      if (!isInvolved) delete hashes[host.name]
      else hashes[host.name] = plan.received.every(({ credential }) => credential) ? hash : ''
    })
    for (const result of await Promise.allSettled(writes)) if (result.status === 'rejected') this.#fail(result.reason)
    this.#rewritesPlans = false
  }

  #planOf(host: Host, data: readonly BackedUpData[]): RecoveryPlan {
    const { name: project, record } = this.#deployment.state
    const jobs = data.flatMap((each) => {
      const assignment = record.backups?.[repositoryNameOf(each)] as BackupAssignment
      const { service, dataHost, epoch, isNew, revision, receiver } = assignment
      const { interval, pauseMax } = each.policy
      return each.host === host
        ? { project, service, dataHost, epoch, isNew, interval, pauseMax, revision, receiver }
        : []
    })
    const received = Object.values(record.backups ?? {}).flatMap(({ service, dataHost, epoch, receiver }) =>
      receiver?.name === host.name ? { project, service, dataHost, epoch } : [],
    )
    return { jobs, received }
  }

  /** Adds what only the senders know. */
  async #addCredentials(plan: RecoveryPlan, data: readonly BackedUpData[]): Promise<void> {
    for (const set of plan.received) {
      const sender = data.find((each) => repositoryNameOf(each) === repositoryNameOf(set))?.host
      if (sender) set.credential = (await this.recovery.call(sender, 'credentials', [set]))[0]
    }
  }

  /** An image that was built or loaded on the sender would be lost with that host. */
  async #sendImages(data: BackedUpData): Promise<void> {
    const { state, revisions } = this.#deployment
    const assignment = state.record.backups?.[repositoryNameOf(data)]
    const receiver = (await this.#resources.hosts.reachable()).find(({ name }) => name === assignment?.receiver?.name)
    if (assignment === undefined || receiver === undefined || data.dataHost !== '') return
    const [latest, services] = [await this.#latestRevision(), companionsOf(state, data)]
    const sentImages = planHashOf([receiver.name, services.map((service) => latest?.services[service]?.images)])
    if (sentImages === assignment.sentImages) return
    await revisions.provideImages(receiver, services)
    assignment.sentImages = sentImages
  }

  async #latestRevision(): Promise<Revision | undefined> {
    return (await readRevisions(this.#resources.registry, this.#deployment.state.name)).revisions.at(-1)
  }
}
