/**
 * The real sender and the real standby of one unit, on two directories. The unit has one container. The owner makes the copies for backups,
 * but uploads nothing, so the standby has no backups.
 */
import fs from 'node:fs'
import { basename } from 'node:path'
import type { Millis } from 'registry/model'
import type { HostDataModes } from 'rollcall-core/model/data-modes'
import type { Channel } from 'rollcall-core/protocol/channel'
import type { Helper } from 'rollcall-core/protocol/helper-container'
import { Freezer } from 'rollcall-recovery/data/freezer'
import { writersOf } from 'rollcall-recovery/data/writers'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { MirrorRecords } from 'rollcall-recovery/host/mirror-records'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import type { MemoryBudget } from 'rollcall-recovery/mirror/memory-budget'
import { MirrorSender, type RoundOutcome, type RoundRequest } from 'rollcall-recovery/mirror/mirror-sender'
import type { StandbyBackups } from 'rollcall-recovery/mirror/standby-backups'
import { StandbyData, type StandbyState } from 'rollcall-recovery/mirror/standby-data'
import { type PlanWithData, type UnitPart, unitPartsOf } from 'rollcall-recovery/mirror/unit-parts'
import { type StagedSource, Stagings } from 'rollcall-recovery/staging/staging'
import type { Tracker } from 'rollcall-recovery/tracking/watch'
import { MirrorLinks } from '../mirror-links.ts'
import type { ContainerCgroup } from './container-cgroup.ts'
import { type FileOperation, outsideOfProcesses, WatchedProcess } from './watched-process.ts'

export class MirrorHost {
  readonly name: string
  readonly root: string
  readonly logs: string[] = []
  process = new WatchedProcess()
  usableSpace: (path: string) => number = () => 1e12

  constructor(base: string, name: string) {
    this.name = name
    this.root = `${base}/${name}`
    this.install()
  }

  /** Also watches the later processes of this host. */
  watch(watcher: (operation: FileOperation) => void): void {
    this.process.watcher = watcher
  }

  install(): void {
    fs.mkdirSync(`${this.root}/srv`, { recursive: true })
    new RecoveryFiles(this.root).saveSettings({ version: 1, password: 'password', targets: [] })
  }
}

/** What restic would read. */
export interface BackupCopy {
  at: Millis
  /** @param path as the container mounts it */
  placeOf(path: string): string
  release(): Promise<void>
}

export class MirrorPair {
  readonly owner: MirrorHost
  readonly standby: MirrorHost
  readonly links = new MirrorLinks()
  plan: PlanWithData
  /** The clocks of both hosts. */
  time: Millis = 0
  /** When the sender has last returned. The `age` of a round counts until then. */
  answeredAt: Millis = 0
  /** The epoch of the ownership that the standby knows. */
  epoch = 1
  isFrozen = false
  pauses = 0
  /** Runs at the last instant before a pause, and at the first instant after it. */
  onPause: (phase: 'begins' | 'has ended') => void = () => {}
  /** Runs when the work of a pause has succeeded, while the container is still frozen. */
  beforeThaw: () => void = () => {}
  /** The owner's tracker. Set it before the first round, and replace it while the owner is down. */
  tracker: Tracker | undefined
  /** Changes when the container restarts. */
  containerStarts = 0
  /** Set if a real process stands for the container. The owner's /proc must then have that process. */
  containerPid = 0
  readonly #paths: readonly string[]
  readonly #memory: MemoryBudget | undefined
  readonly #cgroup: ContainerCgroup | undefined
  #plans = 1
  #sender: MirrorSender
  #data: StandbyData
  #stagings: Stagings | undefined

  /**
   * @param paths the hosts' paths that the container mounts
   * @param cgroup the real freezer freezes it. Without a cgroup, a pause only sets `isFrozen`
   */
  constructor(base: string, paths: readonly string[], memory?: MemoryBudget, cgroup?: ContainerCgroup) {
    this.owner = new MirrorHost(base, 'owner')
    this.standby = new MirrorHost(base, 'standby')
    this.plan = planOf(paths)
    this.#paths = paths
    this.#memory = memory
    this.#cgroup = cgroup
    this.#sender = this.#newSender()
    this.#data = this.#newData()
  }

  get sender(): MirrorSender {
    return this.#sender
  }

  /** By the mounted path. */
  get modes(): HostDataModes {
    return this.plan.dataModes ?? {}
  }

  /** Gives both hosts a new plan. The standby accepts its rounds after the next `standBy`. */
  setModes(dataModes: HostDataModes): void {
    this.plan = { ...this.plan, id: `plan-${++this.#plans}`, dataModes }
  }

  /** Returns when the standby has applied the round, or has failed to do so. */
  async round(request: Partial<RoundRequest> = {}): Promise<RoundOutcome> {
    const standby = { name: 'standby', address: 'standby' }
    const outcome = await this.owner.process.run(() =>
      this.#sender.send({ plan: this.plan, epoch: 1, swaps: 0, standby, mayCheck: false, ...request }),
    )
    this.answeredAt = this.time
    await this.#data.settled()
    return outcome
  }

  /** The owner keeps the copy for its next backup, unless its process is replaced. */
  backUp(): Promise<BackupCopy> {
    const context = this.#contextOf(this.owner)
    return this.owner.process.run(async () => {
      if (this.#stagings === undefined) {
        this.#stagings = new Stagings(context, this.#newFreezer())
        await this.#stagings.start()
      }
      const sources = (await unitPartsOf(context, this.plan, [])).all.map(sourceOf)
      const items = sources.map(({ item }) => item)
      const writers = await writersOf(context, items).find()
      const editors = new Map(items.map(({ place }) => [place.path, writers]))
      const request = { project: 'shop', sources, excluded: [], writers, editors, limit: 10_000 }
      const backup = await this.#stagings.stage(request)
      const { cwd } = backup.view('shop.db', sources, {})
      const placeOf = (path: string): string =>
        `${cwd}/${items.find(({ source }) => source === path)?.name}/${basename(path)}`
      return { at: backup.at, placeOf, release: backup.release }
    })
  }

  async standBy(): Promise<StandbyState> {
    const source = { owner: 'owner', epoch: this.epoch, swaps: 0, handoverIndex: 0 }
    const ask = (): Promise<StandbyState> => this.standby.process.run(() => this.#data.standBy(this.plan, source))
    await ask()
    await this.#data.settled()
    return ask().finally(() => this.#data.settled())
  }

  refuseRounds(): void {
    this.standby.process.run(() => this.#data.refuseRounds('shop'))
  }

  /** @returns the time of the data */
  take(): Promise<Millis> {
    return this.standby.process.run(() => this.#data.take(this.plan, { epoch: 2, notBefore: 0 }))
  }

  /** The directory that has the standby's copy of this path as `tree`. */
  copyDirectory(path: string): string {
    const { root } = this.standby
    return root + new MirrorRecords(new RecoveryFiles(root), 'shop').mirror.copies[path]?.directory
  }

  hasCopy(path: string): boolean {
    return path in new MirrorRecords(new RecoveryFiles(this.standby.root), 'shop').mirror.copies
  }

  /** When the last daily check has ended. */
  get checkedAt(): Millis | undefined {
    return new MirrorRecords(new RecoveryFiles(this.owner.root), 'shop').check?.checkedAt
  }

  stop(host: MirrorHost): void {
    host.process.isStopped = true
    this.links.unplug(host.name)
  }

  /** Replaces the host's process. Call while no round is under way. @param whileDown runs between the two processes */
  async restart(host: MirrorHost, whileDown?: () => Promise<void>): Promise<void> {
    this.stop(host)
    await this.#data.settled()
    host.process.release()
    await whileDown?.()
    const { watcher } = host.process
    host.process = new WatchedProcess()
    host.watch(watcher)
    if (host === this.owner) {
      this.#cgroup?.thaw()
      this.#sender = this.#newSender()
      this.#stagings = undefined
    } else this.#data = this.#newData()
  }

  async close(): Promise<void> {
    this.stop(this.standby)
    this.stop(this.owner)
    await this.#data.settled()
    this.standby.process.release()
  }

  #newSender(): MirrorSender {
    return new MirrorSender(this.#contextOf(this.owner), this.#newFreezer(), 'shop', this.#memory)
  }

  #newFreezer(): Freezer {
    const freezer = new Freezer(this.#contextOf(this.owner))
    const freeze: Freezer['whileFrozen'] = this.#cgroup
      ? freezer.whileFrozen.bind(freezer)
      : (_, work) => work(new AbortController().signal).then(() => 1)
    freezer.whileFrozen = async (request, work) => {
      this.pauses++
      outsideOfProcesses(() => this.onPause('begins'))
      try {
        return await freeze(request, async (signal) => {
          this.isFrozen = true
          await work(signal)
          outsideOfProcesses(this.beforeThaw)
        })
      } finally {
        this.isFrozen = false
        outsideOfProcesses(() => this.onPause('has ended'))
      }
    }
    return freezer
  }

  #newData(): StandbyData {
    const backups: Partial<StandbyBackups> = {
      newest: async () => undefined,
      lastArrival: () => 0,
      restore: () => Promise.reject(new Error('the standby has neither a mirror nor a backup')),
    }
    return new StandbyData(this.#contextOf(this.standby), backups as StandbyBackups)
  }

  #contextOf(host: MirrorHost): RecoveryContext {
    const { name, root, process } = host
    const network = this.links.networkOf(name)
    const Mounts = this.#paths.map((Source) => ({ Type: 'bind', Source, RW: true }))
    const engine = {
      info: async () => ({ DockerRootDir: '/var/lib/docker' }),
      containers: {
        list: async () => (host === this.owner ? [{ Id: 'db', Labels: {}, Mounts }] : []),
        find: async (Id: string) => ({
          Id,
          Name: `/${Id}`,
          State: { Status: 'running', StartedAt: `${this.containerStarts}`, Pid: this.containerPid },
        }),
      },
    }
    const currentTracker = (): Tracker | undefined => (host === this.owner ? this.tracker : undefined)
    const context: Partial<RecoveryContext> = {
      host: name,
      root,
      get tracker() {
        return currentTracker()
      },
      startThawGuard,
      engine: engine as unknown as RecoveryContext['engine'],
      files: new RecoveryFiles(root),
      mirrorNetwork: { ...network, listen: (accept) => network.listen((socket) => process.run(() => accept(socket))) },
      usableSpace: (path) => host.usableSpace(path),
      now: () => this.time,
      clock: () => this.time,
      log: (_, message) => void (process.isStopped || host.logs.push(message)),
    }
    return context as RecoveryContext
  }
}

/** Only answers. freezer.test.ts runs the real guard. */
async function startThawGuard(): Promise<Helper> {
  const channel = { write: async () => {}, receive: async () => 'started' } as unknown as Channel
  return { channel, converse: (work) => work(channel), close: async () => {} }
}

function sourceOf({ item, job }: UnitPart): StagedSource {
  if (item.mode === 'write-once') return { item, mode: 'linked', job }
  return { item, mode: item.mode === 'disposable' ? 'empty' : 'frozen' }
}

function planOf(paths: readonly string[]): PlanWithData {
  const Labels = {
    'com.docker.compose.project': 'shop',
    'com.docker.compose.service': 'db',
    'com.docker.compose.oneoff': 'False',
  }
  const request = { Labels, HostConfig: { Binds: paths.map((path) => `${path}:${path}`) } }
  const job = { project: 'shop', service: 'db', dataHost: 'owner', epoch: 1, pauseMax: 10_000 }
  return {
    id: 'plan-1',
    project: 'shop',
    service: '_data',
    secret: 'secret',
    containers: [{ name: 'shop-db-1', request, injectedFiles: [] }],
    data: { lossMax: 60_000, volumes: [], jobs: [job] },
    hasMirror: true,
    unit: { members: ['db'] },
  } as unknown as PlanWithData
}
