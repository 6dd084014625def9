/**
 * What one deployment does with its project's backups. At its end, each involved host gets the plan that follows from the containers. A
 * project without backups, and an unchanged plan, start no helper.
 */

import { replacedKey } from 'registry/replaced-containers'
import type { Host } from 'rollcall-core/engine/hosts'
import { restoredWith } from 'rollcall-core/model/backups/backed-up-containers'
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import type { BackupAssignment } from 'rollcall-core/model/backups/backup-records'
import {
  type HeldBackup,
  type RecoveryPlan,
  readableTargets,
  repositoryNameOf,
} from 'rollcall-core/model/backups/recovery-plan'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { failoverBackups, settingsKey } from 'rollcall-core/model/failover/project-settings'
import { union } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import { pruneAdvice } from 'rollcall-core/model/placement/wording'
import { dataModesOn, highestEpochOf } from 'rollcall-core/model/project-record'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Completed } from '../../model/completed-step.ts'
import {
  hasRecordedMirrorDefault,
  leavesBackupsToFailover,
  serviceDefaultsOf,
} from '../../model/failover/service-defaults.ts'
import { withContinuedBackups } from '../../model/protection/continued-backups.ts'
import { defaultsUntilRecreation } from '../../model/protection/kept-protection.ts'
import { changeSettings, readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import { imagesLabel, namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import { keptNameOf } from '../../resources/images/kept-images.ts'
import { tag } from '../../resources/images/transfers.ts'
import { digestsOf } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import type { Standbys } from '../failover/project-failover.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { containersOf } from '../projects/project-state.ts'
import type { ProjectWithRevisions } from '../revisions/project-revisions.ts'
import { type BackedUpData, backedUpData, serviceOf } from './backed-up-data.ts'
import { assignBackups } from './backup-assignments.ts'
import { hasRecoveryProcess, planHashOf } from './host-processes.ts'
import { UpdateMarks } from './update-marks.ts'

const noStandbys: Standbys = { receivers: new Map(), spareHosts: [], awaitsHosts: false }

export class ProjectBackups {
  /** Why the hosts may not make the backups that the project asks for. */
  readonly failures: string[] = []
  readonly updates: UpdateMarks
  /** Whether the backups fail only because the cluster has nothing but read-only targets, as in a drill. */
  hasOnlyReadOnlyTargets = false
  readonly #resources: Resources
  readonly #deployment: ProjectWithRevisions
  readonly #formerContainers: readonly HostContainer[]
  #restoredServices: readonly string[] = []
  #rewritesPlans = false
  #beginsMirrorDefault = false

  constructor(resources: Resources, deployment: ProjectWithRevisions) {
    this.#resources = resources
    this.#deployment = deployment
    this.updates = new UpdateMarks(resources, deployment)
    this.#formerContainers = containersOf(deployment.state)
  }

  /** Call when a service is deployed from its Compose file. @param keepsContainers the command has recreated no container */
  async noteModel(service: string, model: ProjectModel, { keepsContainers = false } = {}): Promise<void> {
    const { state } = this.#deployment
    for (const [name, other] of Object.entries(state.record.services))
      if (!Object.hasOwn(model.project.services, name)) delete other.isLostWithBackups
    const record = state.record.services[service]
    if (record === undefined) return
    const wasRecorded = hasRecordedMirrorDefault(state.record)
    const defaults = serviceDefaultsOf(withContinuedBackups(model, state.record), service)
    const labels = model.project.services[service]?.labels
    Object.assign(record, keepsContainers ? defaultsUntilRecreation(record, defaults, labels) : defaults)
    this.#beginsMirrorDefault ||=
      leavesBackupsToFailover(model.project) && !wasRecorded && hasRecordedMirrorDefault(state.record)
  }

  /** @param highestEpoch among the project's backups, of which the record may not know */
  noteRestore(services: readonly string[], highestEpoch: number): void {
    const { record } = this.#deployment.state
    this.#restoredServices = services
    record.backupEpoch = Math.max(highestEpoch, highestEpochOf(record))
  }

  /** Repairs the plans and settings that a host has lost, and looks for histories on all hosts. */
  rewritePlans(): void {
    this.#rewritesPlans = true
  }

  /** Gives the hosts their plans, and the receivers their images. Never fails. */
  async conclude(standbys: Standbys): Promise<Completed<'backups'>> {
    const { move, restore } = this.#deployment.state.record
    if (move || restore) return { step: 'backups' }
    this.updates.conclude()
    const data = await this.apply(standbys)
    if (this.#beginsMirrorDefault && data.some(({ policy }) => !policy.isExplicit))
      this.#resources.log(
        `The backups of project ${this.#deployment.state.name} now default to every ${failoverBackups.withMirror}, because a takeover uses the standby's mirror. To change that interval, set ${settingsKey}.backup.`,
      )
    for (const each of data)
      await this.#sendImages(each).catch((error) =>
        this.#deployment.warn(
          `cannot copy the image of ${each.service} to the host that has its backups: ${messageOf(error)}`,
        ),
      )
    return { step: 'backups' }
  }

  /** Gives the hosts their plans. Never fails. */
  async apply(standbys = noStandbys): Promise<BackedUpData[]> {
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
      const before = state.record.backups ?? {}
      const data = await assignBackups(
        this.#resources,
        this.#deployment,
        backedUpData(state, this.#resources.hosts.all),
        {
          formerContainers: this.#formerContainers,
          restoredServices: this.#restoredServices,
          standbys,
          surveysAll: this.#rewritesPlans,
        },
      )
      this.#restoredServices = []
      await this.#awaitLastUploads(before)
      await this.#writePlans(data, standbys)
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
        const modes = dataModesOn(state.name, state.record, host.name)
        const removals = await this.#deployment.recovery.call(host, 'retire', state.name, ids, modes)
        if (removals.length > 0) log(pruneAdvice(state.name, name))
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

  /** A receiver that loses a service's plan would reject the rest of the backup from before this update. */
  async #awaitLastUploads(before: Record<string, BackupAssignment>): Promise<void> {
    const { name: project, record } = this.#deployment.state
    const senders = Object.entries(before).flatMap(([name, { host, receiver }]) =>
      record.backups?.[name]?.receiver?.name === receiver?.name ? [] : host,
    )
    for (const host of this.updates.copyingHosts.filter(({ name }) => senders.includes(name))) {
      this.#resources.log(`Waiting for the last backup of a renamed or removed service on ${host.name}`)
      await this.#deployment.recovery
        .call(host, 'awaitUploads', project)
        .catch((error) => this.#deployment.warn(messageOf(error)))
    }
  }

  async #writePlans(data: readonly BackedUpData[], standbys: Standbys): Promise<void> {
    const { recovery } = this.#deployment
    const resources = this.#resources
    const { state } = this.#deployment
    const assignments = Object.values(state.record.backups ?? {})
    const hashes = { ...state.record.recoveryHosts }
    state.record.recoveryHosts = hashes
    const version =
      assignments.length === 0
        ? 0
        : (await settingsVersion(resources, 'consistent')) || (await changeSettings(resources, recovery)).version
    const involved = union(
      assignments.flatMap(({ host, receiver }) => [host, receiver?.name ?? host]),
      standbys.spareHosts,
    )
    for (const name of involved) hashes[name] ??= ''
    if (this.#rewritesPlans) for (const { name } of await this.#unrecordedHolders()) hashes[name] = ''
    const planned = resources.hosts.all.flatMap((host) => {
      if (!(host.name in hashes) || state.unobservedHosts.includes(host.name)) return []
      const isInvolved = involved.includes(host.name)
      const plan = this.#planOf(host, data)
      const hash = planHashOf([
        plan,
        version,
        assignments.map((each) => each.receiver?.name === host.name && each.hash),
        ...(isInvolved ? [] : ['only holds']),
      ])
      const isCurrent = hash === hashes[host.name] && hasRecoveryProcess(state, host) && !this.#rewritesPlans
      return { host, plan, hash, isInvolved, isCurrent }
    })
    if (planned.every(({ isCurrent }) => isCurrent)) return
    // A former receiver may have passed its histories on since the last deployment.
    const outdated = planned.filter(({ isCurrent, isInvolved }) => !isCurrent || !isInvolved)
    // `down` must find the plans, even if this process dies.
    await this.#deployment.save()
    for (const { host } of outdated) (await recovery.clientOf(host).catch(() => undefined))?.prepare()
    const settings = version > 0 ? await readSettings(recovery, version) : undefined
    if (settings && settings.cluster === undefined) {
      // Any change of the settings gives the cluster its ID.
      await changeSettings(resources, recovery)
      return this.#writePlans(data, standbys)
    }
    if (settings && this.#followKeyVersion(settings.keyVersion)) return this.#writePlans(data, standbys)
    if (data.some((each) => !state.record.backups?.[repositoryNameOf(each)]?.receiver) && !settings?.targets.length) {
      this.hasOnlyReadOnlyTargets = readableTargets(settings).length > 0
      const message = 'no other host can receive the backups. Add a host, or run "docker rollcall backup target URL"'
      if (standbys.awaitsHosts) this.#deployment.warn(message)
      else this.#fail(new Refusal(message))
    }
    for (const { plan } of outdated) await this.#addCredentials(plan, data)
    const names = containersOf(state).flatMap(({ container }) => Object.keys(container.NetworkSettings?.Networks ?? {}))
    const networks = await resources.networks.requestsOf(names)
    const writes = outdated.map(async ({ host, plan, hash, isInvolved }) => {
      if (!isInvolved) plan.held = await this.#presentOn(host, plan.held ?? [])
      const hasPlan = isInvolved || Boolean(plan.held?.length)
      if (hasPlan && settings) await recovery.call(host, 'writeSettings', settings)
      await recovery.call(host, 'applyPlan', state.name, plan, plan.received.length > 0 ? networks : [])
      if (!hasPlan) delete hashes[host.name]
      else
        hashes[host.name] =
          plan.received.every(({ credential }) => credential) && this.failures.length === 0 ? hash : ''
    })
    for (const result of await Promise.allSettled(writes)) if (result.status === 'rejected') this.#fail(result.reason)
    this.#rewritesPlans = false
  }

  /** A sender and its receiver must change the key together, so both must be reachable. @returns whether the record has changed */
  #followKeyVersion(keyVersion: number | undefined): boolean {
    const { record, unobservedHosts } = this.#deployment.state
    const outdated = Object.values(record.backups ?? {}).filter(
      (each) =>
        each.keyVersion !== keyVersion &&
        !unobservedHosts.some((name) => name === each.host || name === each.receiver?.name),
    )
    for (const assignment of outdated) assignment.keyVersion = keyVersion
    return outdated.length > 0
  }

  #planOf(host: Host, data: readonly BackedUpData[]): RecoveryPlan {
    const { name: project, record } = this.#deployment.state
    const dataModes = dataModesOn(project, record, host.name)
    const jobs = data.flatMap((each) => {
      const assignment = record.backups?.[repositoryNameOf(each)] as BackupAssignment
      const { service, dataHost, epoch, secretEpoch, keyVersion, isNew, revision, receiver } = assignment
      const { interval, pauseMax } = each.policy
      if (each.host !== host) return []
      return {
        project,
        service,
        dataHost,
        epoch,
        secretEpoch,
        keyVersion,
        isNew,
        interval,
        mayStretch: each.mayStretch,
        pauseMax,
        revision,
        receiver,
        dataModes,
      }
    })
    const received = Object.values(record.backups ?? {}).flatMap(({ service, dataHost, epoch, receiver }) =>
      receiver?.name === host.name ? { project, service, dataHost, epoch } : [],
    )
    const held = Object.values(record.backups ?? {}).flatMap(({ service, dataHost, epoch, host: sender, receiver }) =>
      sender === host.name || receiver?.name === host.name ? [] : { project, service, dataHost, epoch, receiver },
    )
    const services = union(Object.values(record.backups ?? {}).map(({ service }) => service)).sort()
    const lostServices = Object.keys(record.services).filter((name) => record.services[name]?.isLostWithBackups)
    return {
      jobs,
      received,
      ...(held.length > 0 && { held }),
      services,
      ...(lostServices.length > 0 && { lostServices }),
      adoptedDirectory: record.adoptedDirectories[host.name],
      keepFor: record.keepBackups,
    }
  }

  /** The hosts that have a repository of a service with backups, although the record does not name them. */
  async #unrecordedHolders(): Promise<Host[]> {
    const { recovery, state } = this.#deployment
    const { recoveryHosts = {} } = state.record
    const others = (await recovery.capable()).filter(({ name }) => !(name in recoveryHosts))
    const searches = others.map(async (host) => {
      const present = await this.#presentOn(host, this.#planOf(host, []).held ?? []).catch((error) => {
        this.#deployment.warn(`cannot look for earlier backups: ${messageOf(error)}`)
        return []
      })
      return present.length > 0 ? [host] : []
    })
    return (await Promise.all(searches)).flat()
  }

  /** The histories that the host has. */
  async #presentOn(host: Host, sets: readonly HeldBackup[]): Promise<HeldBackup[]> {
    const { recovery, state } = this.#deployment
    if (sets.length === 0 || !(await recovery.capable()).includes(host)) return []
    const names = (await recovery.call(host, 'repositories', state.name)).map(repositoryNameOf)
    return sets.filter((set) => names.includes(repositoryNameOf(set)))
  }

  /** Adds what only the senders know. */
  async #addCredentials(plan: RecoveryPlan, data: readonly BackedUpData[]): Promise<void> {
    for (const set of plan.received) {
      const sender = data.find((each) => repositoryNameOf(each) === repositoryNameOf(set))?.host
      const { state, recovery } = this.#deployment
      const { secretEpoch: epoch = set.epoch, keyVersion } = state.record.backups?.[repositoryNameOf(set)] ?? {}
      if (sender) set.credential = (await recovery.call(sender, 'credentials', [{ ...set, epoch, keyVersion }]))[0]
    }
  }

  /** An image that was built or loaded on the sender would be lost with that host. After a failed update, no revision has the running image. */
  async #sendImages(data: BackedUpData): Promise<void> {
    const { state, revisions } = this.#deployment
    const assignment = state.record.backups?.[repositoryNameOf(data)]
    const receiver = (await this.#resources.hosts.reachable()).find(({ name }) => name === assignment?.receiver?.name)
    if (assignment === undefined || receiver === undefined || data.dataHost !== '') return
    const neighbours = containersOf(state).flatMap(({ host, container }) => (host === data.host.name ? container : []))
    const containers = restoredWith(data.service, neighbours)
    const sentImages = planHashOf([
      receiver.name,
      union(containers.map(({ ImageID, Labels }) => `${ImageID} ${Labels[imagesLabel]}`)).sort(),
    ])
    if (sentImages === assignment.sentImages) return
    for (const host of [data.host, receiver]) await revisions.noteHost(host)
    for (const container of containers)
      for (const use of await namedUsesOf(data.host, container)) {
        const { target, name, version, image } = await withVersion(use)
        const kept = { target, name, version, digests: image ? digestsOf(image) : [] }
        if (image) await tag(data.host, image.Id, keptNameOf(state.name, kept))
        await this.#resources.images.provideKept(receiver, state.name, kept)
      }
    assignment.sentImages = sentImages
  }
}
