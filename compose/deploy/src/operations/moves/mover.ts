import { setTimeout as pause } from 'node:timers/promises'
import { containerRootOf } from 'rollcall-core/engine/container-root'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerDetails, ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { HostUnreachable, messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { alwaysRestarts, markFinished, runStateOf } from 'rollcall-core/model/jobs/finished-jobs'
import { projectLabel } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import {
  type MovedContainer,
  type MovedItem,
  type MoveRecord,
  mayHaveStarted,
  moveLabel,
} from 'rollcall-core/model/moves/move-record'
import { type MoveActions, type Outcome, resumeMove, type Step } from 'rollcall-core/model/moves/steps'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { ArchivedItem } from 'rollcall-recovery/moves/archive'
import type { HostDisk } from '../../helper/host-disk.ts'
import { fillFromImage } from '../../helper/image-content.ts'
import { hostnameToKeep, keepHostname } from '../../model/hostnames.ts'
import { concludeIn, localVolumesOf, movedVolume } from '../../model/moves/concluded-record.ts'
import { dropHost } from '../../model/recorded-data.ts'
import { CopyProgress } from '../../resources/copy-progress.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import { markedHosts } from '../../store/host-records.ts'
import { type DataPlaces, identifyData, noteCompleteCopy } from '../cleanup/redundant-copies.ts'
import type { ProjectWithFailover } from '../failover/project-failover.ts'
import { createCopy, prepareCopy } from '../relocation/container-copy.ts'
import { listeningPorts, untilReady } from '../updates/readiness.ts'
import { oldVolumeOf, removalOf, restoreAdvice } from './data-plan.ts'
import { mountedItems } from './mounted-items.ts'
import type { MovePlan } from './move-plan.ts'

export interface MoveContext {
  resources: Resources
  deployment: ProjectWithFailover
  diskOf(host: Host): HostDisk
  /** Cancels the steps before the commit point. */
  signal: AbortSignal
}

/** Long enough for the election that follows the loss of a host. */
const recordAttempts = 8

export class Mover implements MoveActions {
  /** Why containers are not ready on the target. */
  readonly faults: string[] = []
  /** The commands that remove the old copies. */
  readonly removals = new Set<string>()
  readonly #context: MoveContext
  readonly #move: MoveRecord
  /** Undefined for a move that an earlier command has begun. */
  readonly #plan: MovePlan | undefined
  /** Why old containers, by ID, and old copies could not be taken out of use. */
  readonly #leftContainers = new Map<string, string>()
  readonly #leftItems = new Map<MovedItem, string>()
  /** When the old containers had last started before the copy, by ID. */
  readonly #lastStarts = new Map<string, string | true>()
  #isRetired = false
  /** The data on the source. Undefined unless this command can tell that the target has all of its writes. */
  #copiedData: DataPlaces | undefined

  constructor(context: MoveContext, move: MoveRecord, plan?: MovePlan) {
    this.#context = context
    this.#move = move
    this.#plan = plan
  }

  /** Continues the move of an earlier command. @returns `lost` if the target has left the cluster after it may have started */
  async resume(): Promise<Outcome | 'lost'> {
    // The source stays as it is while the target is unreachable, because it may have the only copy.
    if (mayHaveStarted(this.#move) && this.#host('target') === undefined) return 'lost'
    if (this.#move.step === 'retiring') await this.#untilReady(this.#host('target') as Host, false)
    return resumeMove(this, this.#move.step)
  }

  /** Ends a `lost` move with the data recorded on the source. Starts nothing, because the data is outdated. @returns what the user must know */
  async fallBack(): Promise<string> {
    const { service, target, items, containers } = this.#move
    const source = this.#host('source')
    const lines = [
      `${service} was not moved: ${target} has left the cluster with the current data.`,
      source
        ? `The old copy on ${source.name} is the only copy, and lacks whatever was written on ${target}. On ${source.name}:`
        : `${this.#move.source} has left with the old copy. Restore the data from a backup.`,
    ]
    if (source !== undefined) {
      for (const item of items) {
        const [old] = item.oldCopy ? await this.#context.diskOf(source).call('places', [item.oldCopy]) : []
        lines.push(`  - ${restoreAdvice(item, old?.isEmpty === false)}`)
      }
      for (const { id, restartPolicy } of containers)
        if (await this.#original(source, id)) await source.engine.containers.setRestartPolicy(id, restartPolicy)
    }
    await this.conclude('undone')
    return [...lines, 'When all data is in place, run `docker rollcall compose up -d`.'].join('\n')
  }

  async record(step: Step): Promise<void> {
    const { deployment } = this.#context
    deployment.state.record.move = Object.assign(this.#move, { step })
    for (let attempt = 1; ; attempt++) {
      try {
        return await deployment.save()
      } catch (error) {
        if (error instanceof Refusal || attempt === recordAttempts) throw error
        await pause(1000)
      }
    }
  }

  async prepare(): Promise<void> {
    const { resources, deployment, diskOf, signal } = this.#context
    const { id, items, volumes, containers } = this.#move
    const { originals, displaced } = this.#plan as MovePlan
    const source = this.#host('source') as Host
    const target = this.#host('target') as Host
    resources.log(`Preparing ${target.name}`)
    if (items.length > 0)
      this.#copiedData = await identifyData(
        deployment,
        source,
        containers.map(({ service }) => service),
      )
    for (const original of originals) await prepareCopy(resources, deployment, original, target)
    for (const name of volumes) {
      if (await target.engine.volumes.find(name)) continue
      const request = requestFor(await source.engine.volumes.inspect(name))
      await target.engine.volumes.create({
        ...request,
        Labels: { ...request.Labels, [moveLabel]: id },
      })
    }
    for (const item of displaced) await this.#displace(target, item)
    const { gid } = await containerRootOf(target)
    for (const item of items) await diskOf(target).call('reserve', item, gid)
    const companions = new Map<string, string>()
    const labels = deployment.state.record.containers.map(({ Labels }) => Labels)
    for (const [at, original] of originals.entries()) {
      const container = containers[at] as MovedContainer
      container.ports = await listeningPorts({ host: source, id: container.id })
      const edit = (request: ContainerRequest): void => {
        markRequest(request, id, this.#disposableVolumes())
        if (runStateOf([original.summary]) === 'finished') markFinished(request)
        keepHostname(request, hostnameToKeep(original.details, labels))
      }
      const copy = await createCopy(resources, deployment, original, target, { companions, edit })
      companions.set(container.id, copy.id)
      await resources.networks.untilRouted(target, (await this.#copyOf(target, container)) as ContainerDetails)
    }
    if (items.length > 0) {
      const { value: node } = await inRegistry(() => resources.registry.catalog.node(target.name))
      if (!(node && (await diskOf(source).linkTo(diskOf(target), node.Node.Address))))
        resources.log(
          `${source.name} cannot connect to a temporary port of ${target.name}, so the data passes through this machine`,
        )
    }
    for (const item of items.filter(({ mode }) => mode === 'write-once')) await this.#transfer(item, 'early')
    signal.throwIfAborted()
  }

  /** An undone move does not put this data back, because it is disposable. */
  async #displace(target: Host, item: MovedItem): Promise<void> {
    const { resources, diskOf } = this.#context
    if (item.volume) await target.engine.volumes.create({ Name: oldVolumeOf(item) })
    if (!(await diskOf(target).call('setAside', item)))
      throw new Refusal(`cannot set ${item.title} aside on ${target.name}, because ${item.oldCopy} exists`)
    resources.log(`Set ${item.title} on ${target.name} aside. To delete it, run as root there: ${removalOf(item)}`)
  }

  #disposableVolumes(): string[] {
    return this.#move.items.flatMap(({ mode, volume }) => (mode === 'disposable' && volume) || [])
  }

  async #transfer(item: MovedItem, pass: ArchivedItem['pass']): Promise<void> {
    const { resources, diskOf, signal } = this.#context
    const source = diskOf(this.#host('source') as Host)
    const target = diskOf(this.#host('target') as Host)
    const send = (advance: (bytes: number) => void): Promise<void> =>
      source.copyTo(target, { ...item, ...(pass && { pass }) }, advance, signal)
    if (pass === 'rest') resources.log(`Copying the changes to ${item.title}`)
    if (pass === 'rest' || item.mode === 'disposable') return send(() => {})
    const bytes = this.#plan?.contents[this.#move.items.indexOf(item)]?.bytes ?? 0
    await new CopyProgress(process.stderr, resources.log).track(item.title, bytes, send)
  }

  async copy(): Promise<void> {
    const { resources, signal } = this.#context
    const { items, containers } = this.#move
    const source = this.#host('source') as Host
    for (const container of containers.filter(({ wasRunning }) => wasRunning)) {
      const { State, HostConfig } = await source.engine.containers.inspect(container.id)
      // A job may have finished since the plan was made.
      if (State.Status === 'exited' && State.ExitCode === 0 && !alwaysRestarts(HostConfig)) container.wasRunning = false
    }
    for (const { id, name } of containers.toReversed()) {
      resources.log(`Stopping ${name} on ${source.name}`)
      await this.#context.deployment.confirmLock()
      await source.engine.containers.stopAndHold(id)
    }
    const states = async () => {
      const all = containers.map(({ id }) => source.engine.containers.inspect(id))
      return (await Promise.all(all)).map(({ State }) => State.Running || State.StartedAt)
    }
    const stopped = await states()
    for (const [at, { id }] of containers.entries()) this.#lastStarts.set(id, stopped[at] as string | true)
    for (const item of items) await this.#transfer(item, item.mode === 'write-once' ? 'rest' : undefined)
    if ((await states()).some((state, at) => state === true || state !== stopped[at]))
      throw new Refusal(`another program has started ${this.#move.service} on ${source.name} during the copy`)
    signal.throwIfAborted()
  }

  async publish(): Promise<boolean> {
    const { resources, diskOf } = this.#context
    const target = this.#host('target')
    resources.log(`Switching to ${this.#move.target}`)
    const { items } = this.#move
    if (target === undefined || (await this.#provenItems(target, 'to')).length < items.length) return false
    if (!(await diskOf(target).call('publish', items))) return false
    if (this.#disposableVolumes().length > 0) await this.#fillDisposableVolumes(target)
    return true
  }

  async #fillDisposableVolumes(target: Host): Promise<void> {
    const { deployment, diskOf } = this.#context
    for (const container of this.#move.containers) {
      const copy = await this.#copyOf(target, container)
      if (copy === undefined) continue
      await fillFromImage(target, copy, this.#disposableVolumes()).catch((error) => {
        if (error instanceof HostUnreachable) throw error
        deployment.warn(`the disposable volumes of ${container.name} lack the files of its image: ${messageOf(error)}`)
      })
    }
    // Undoes Docker's change of the owner and the mode.
    await diskOf(target).call('publish', this.#move.items)
  }

  async start(): Promise<void> {
    const target = this.#host('target') as Host
    for (const item of this.#move.items) await this.#context.diskOf(target).call('removeStaging', item)
    await this.#untilReady(target, true)
  }

  async #untilReady(target: Host, starts: boolean): Promise<void> {
    const { resources, deployment } = this.#context
    for (const container of this.#move.containers.filter(({ wasRunning }) => wasRunning)) {
      resources.log(`${starts ? 'Starting' : 'Checking'} ${container.name} on ${target.name}`)
      await deployment.confirmLock()
      const copy = await this.#copyOf(target, container)
      try {
        if (copy === undefined) throw new Refusal(`${container.name} has been removed from ${target.name}`)
        if (starts && !this.#plan) await resources.networks.restoreParts(target, copy)
        if (starts) await target.engine.containers.start(copy.Id)
        await untilReady(resources, { host: target, id: copy.Id }, container.ports)
        await resources.networks.untilForwarded(target, copy.Id)
      } catch (error) {
        if (error instanceof HostUnreachable) throw error
        this.faults.push(messageOf(error))
      }
    }
  }

  async removeOldContainers(): Promise<void> {
    const source = this.#isRetired ? undefined : this.#host('source')
    if (source === undefined) return
    this.#leftContainers.clear()
    for (const moved of this.#move.containers.toReversed()) {
      const { id, name } = moved
      const container = await this.#original(source, id)
      if (container === undefined) continue
      if (!this.#plan && !(await this.#copyOf(this.#host('target') as Host, moved))) {
        const problem = `${this.#move.target} has no copy of ${name}, so the old container stays on ${source.name}`
        if (container.State.Running) throw new Refusal(`${problem}. Stop the container there.`)
        this.#leftContainers.set(id, `${problem}.`)
        continue
      }
      if (container.State.Running || container.State.StartedAt !== this.#lastStarts.get(id))
        this.#copiedData = undefined
      if (container.State.Running) {
        this.#context.deployment.warn(
          `another program has started ${name} on ${source.name}. What it wrote since is only in the old copy.`,
        )
        await source.engine.containers.stop(id)
      }
      await source.engine.containers.remove(id, { force: true }).catch((error) => {
        if (error instanceof HostUnreachable) throw error
        this.#leftContainers.set(
          id,
          `cannot remove the old ${name}: ${messageOf(error)}. Do not start it. Run \`docker rm ${name}\` on ${source.name}.`,
        )
      })
    }
  }

  async setAside(): Promise<void> {
    const { resources, deployment } = this.#context
    if (this.#isRetired) return
    const source = this.#host('source')
    if (source === undefined)
      return deployment.warn(
        `${this.#move.source} has left the cluster with its old copy. If the host returns, delete that copy.`,
      )
    resources.log(`Setting the old copy on ${source.name} aside`)
    this.#leftItems.clear()
    for (const item of this.#move.items) {
      await this.#setItemAside(source, item).catch((error) => {
        if (error instanceof HostUnreachable) throw error
        this.#leftItems.set(
          item,
          `cannot set ${item.title} aside: ${messageOf(error)}. The copy on ${source.name} is outdated. Delete it there when you no longer need it.`,
        )
      })
    }
    this.#isRetired = this.#leftContainers.size + this.#leftItems.size === 0
  }

  async restore(): Promise<void> {
    const { resources, deployment } = this.#context
    const source = this.#host('source')
    if (source === undefined) return
    for (const { id, name, wasRunning, restartPolicy } of this.#move.containers) {
      if ((await this.#original(source, id)) === undefined) {
        deployment.warn(
          `${name} has been removed from ${source.name}. Run \`docker rollcall compose up\` to create it again.`,
        )
        continue
      }
      // Docker may still be carrying out the request of a killed command. This request returns when the container has stopped.
      await source.engine.containers.stop(id)
      await source.engine.containers.setRestartPolicy(id, restartPolicy)
      if (!wasRunning) continue
      resources.log(`Starting ${name} on ${source.name} again`)
      await deployment.confirmLock()
      await source.engine.containers.start(id).catch((error) => {
        if (error instanceof HostUnreachable) throw error
        deployment.warn(`cannot start ${name}: ${messageOf(error)}`)
      })
    }
  }

  async discard(): Promise<void> {
    const { resources, deployment, diskOf } = this.#context
    const { id, items, volumes, containers, source } = this.#move
    const target = this.#host('target')
    if (target === undefined) return
    const proven = await this.#provenItems(target, 'to')
    const originals = this.#plan ? [] : await this.#reachableOriginals()
    for (const container of containers.toReversed()) {
      const copy = await this.#copyOf(target, container)
      if (copy === undefined) continue
      // The containers of a finished move keep its label.
      if (this.#plan || copy.State.Status === 'created' || originals.some(({ Name }) => Name === copy.Name))
        await target.engine.containers.remove(copy.Id, { force: true })
      else
        throw new Refusal(
          `${container.name} has run on ${target.name}, and its original is not available. If you do not need the container, remove it there.`,
        )
    }
    if (!resources.hosts.all.some(({ name }) => name === source)) {
      const places = items.map(({ staging }) => staging).join(', ')
      return deployment.warn(
        `${source} has left the cluster. Whatever was copied stays on ${target.name} in ${places}.`,
      )
    }
    const kept: (string | undefined)[] = []
    for (const item of items) {
      if (!proven.includes(item)) {
        await diskOf(target).call('removeStaging', item)
        const [place] = await diskOf(target).call('places', [item.to])
        if (!place?.isEmpty)
          deployment.warn(`no container of the move mounts ${item.to}, so the path stays on ${target.name}.`)
        continue
      }
      if (await diskOf(target).call('discard', item)) continue
      deployment.warn(`another program has written to ${item.title} on ${target.name}, so it stays there.`)
      kept.push(item.volume)
    }
    for (const name of volumes.filter((name) => !kept.includes(name))) {
      const volume = await target.engine.volumes.find(name)
      if (volume?.Labels?.[moveLabel] === id) await this.#removeVolume(target, name)
    }
  }

  async conclude(outcome: Outcome): Promise<void> {
    const { resources, deployment } = this.#context
    const { source, target } = this.#move
    const volumes = localVolumesOf(deployment.state.record, this.#move)
    const abandoned = await markedHosts(resources.registry, 'abandoned')
    for (const name of outcome === 'moved' ? volumes.filter((name) => !isAnonymousVolume(name)) : []) {
      await resources.records.changeVolume(name, (record) => record && movedVolume(record, this.#move))
    }
    const { record } = deployment.state
    const successorHost = resources.hosts.all.find(({ name }) => name === target)
    if (outcome === 'moved' && this.#copiedData && successorHost && this.faults.length === 0)
      await noteCompleteCopy(deployment, this.#copiedData, successorHost)
    concludeIn(record, this.#move, outcome)
    for (const id of this.#leftContainers.keys())
      record.outdatedContainers = { ...record.outdatedContainers, [id]: source }
    if ([...this.#leftItems.keys()].some(({ manifests }) => manifests))
      record.outdatedDirectories = union(record.outdatedDirectories, [source])
    for (const warning of [...this.#leftContainers.values(), ...this.#leftItems.values()]) deployment.warn(warning)
    // `abandon` leaves the record of a move to the move.
    for (const host of [source, target]) if (abandoned.has(host)) dropHost(record, host)
    await deployment.save()
  }

  async #setItemAside(source: Host, item: MovedItem): Promise<void> {
    const disk = this.#context.diskOf(source)
    const { volume, oldCopy } = item
    if (oldCopy === undefined) return
    if (this.#leftContainers.size > 0) throw new Refusal('an old container still mounts it')
    const [place] = await disk.call('places', [item.from])
    if ((await this.#provenItems(source, 'from')).includes(item)) {
      // Without Compose's labels, `down --volumes` leaves this volume alone.
      if (volume && !place?.isEmpty) await source.engine.volumes.create({ Name: oldVolumeOf(item) })
      if (!(await disk.call('setAside', item)))
        this.#context.deployment.warn(
          `another program has written to ${item.title} on ${source.name}, so it stays there.`,
        )
      else if (volume) await this.#removeVolume(source, volume)
    } else if (!place?.isEmpty) {
      this.#leftItems.set(item, `no container of the move mounts ${item.from}, so the path stays on ${source.name}.`)
    }
    const [old] = await disk.call('places', [oldCopy])
    if (old?.type !== 'missing') this.removals.add(removalOf(item))
  }

  /** The items that may be changed on the host. Data on the source counts only if its container has a replacement on the target. */
  async #provenItems(host: Host, side: 'from' | 'to'): Promise<MovedItem[]> {
    const { items, containers } = this.#move
    if (this.#plan !== undefined) return items
    const copies = await Promise.all(containers.map((each) => this.#copyOf(this.#host('target') as Host, each)))
    const originals = side === 'to' ? await this.#reachableOriginals() : []
    return mountedItems(this.#context, host, side, items, [...originals, ...copies.flatMap((each) => each ?? [])])
  }

  async #reachableOriginals(): Promise<ContainerDetails[]> {
    const source = (await this.#context.resources.hosts.reachable()).find(({ name }) => name === this.#move.source)
    const found = await Promise.all(this.#move.containers.map(({ id }) => source && this.#original(source, id)))
    return found.flatMap((each) => each ?? [])
  }

  /** @throws Refusal if the record gives the ID of another container */
  async #original(source: Host, id: string): Promise<ContainerDetails | undefined> {
    const found = await source.engine.containers.find(id)
    if (found === undefined || this.#plan !== undefined) return found
    const project = this.#context.deployment.state.name
    const hasName = this.#move.containers.every((each) => each.id !== id || found.Name === `/${each.name}`)
    if (hasName && found.Config.Labels?.[projectLabel] === project) return found
    throw new Refusal(
      `container ${found.Name.slice(1)} on ${source.name} does not belong to the recorded move. If you have renamed the container, restore its name. Otherwise restore the record of project ${project}.`,
    )
  }

  /** Keeps a volume that has content. */
  async #removeVolume(host: Host, name: string): Promise<void> {
    const { engine } = host
    const volume = await engine.volumes.find(name)
    if (volume?.Driver !== 'local') return
    const [place] = await this.#context.diskOf(host).call('places', [volume.Mountpoint])
    if (!place?.isEmpty) return
    await engine.volumes.remove(name).catch((error) => {
      if (!(error instanceof PluginError && [404, 409].includes(error.status))) throw error
    })
  }

  async #copyOf({ engine }: Host, { name }: MovedContainer): Promise<ContainerDetails | undefined> {
    const found = await engine.containers.find(name)
    return found?.Config.Labels?.[moveLabel] === this.#move.id ? found : undefined
  }

  /** @returns undefined if the host has left the cluster. @throws HostUnreachable */
  #host(role: 'source' | 'target'): Host | undefined {
    const { hosts } = this.#context.resources
    const host = hosts.all.find(({ name }) => name === this.#move[role])
    const failure = host && hosts.failureOf(host)
    if (failure) throw failure
    return host
  }
}

/**
 * Docker would fill the volumes, which are still empty, with the files of the image.
 * @param disposable these volumes have a placeholder instead, because they need the files each time that they start empty
 */
function markRequest({ Labels, HostConfig }: ContainerRequest, id: string, disposable: readonly string[]): void {
  Labels[moveLabel] = id
  for (const mount of HostConfig.Mounts ?? [])
    if (mount.Type === 'volume' && !disposable.includes(mount.Source ?? ''))
      mount.VolumeOptions = Object.assign(mount.VolumeOptions ?? {}, { NoCopy: true })
  HostConfig.Binds &&= HostConfig.Binds.map((bind) => {
    const [source = '', target, options] = bind.split(':')
    return source.startsWith('/') || disposable.includes(source) || options?.includes('nocopy')
      ? bind
      : `${source}:${target}:${options || 'rw'},nocopy`
  })
}
