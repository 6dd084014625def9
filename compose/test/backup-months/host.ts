/** A host with the real worker of the recovery process, its own clock, and a disk of limited size. The host has no Docker and no agent. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import type { BackupReport } from 'registry/backup-reports'
import {
  type BackupChange,
  type BackupJob,
  type DataSet,
  repositoryNameOf,
} from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { FailoverFiles } from 'rollcall-recovery/host/failover-files'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { entriesOf } from 'rollcall-recovery/upkeep/directory-size'
import { RecoveryWorker } from 'rollcall-recovery/worker/worker'
import type { MirrorLinks } from '../mirror-links.ts'
import type { ResticDouble } from '../restic-double.ts'

export const cluster = 'simulated'
/** Identifies a snapshot and its copies. The product ignores this tag. */
export const serialTag = 'serial='

/** What the hosts share. */
export interface World {
  /** The true time. */
  time: number
  directory: string
  restic: ResticDouble
  links: MirrorLinks
  log(text: string): void
}

export class Host {
  readonly name: string
  readonly address: string
  readonly diskSize: number
  readonly context: RecoveryContext
  /** How far the wall clock is ahead. */
  clockError = 0
  /** The bytes of other programs. */
  otherBytes = 0
  /** The true time of the last boot or jump of the clock. */
  calmSince = 0
  /** Until this true time, the times of the arrivals may be out of order. */
  confusedUntil = 0
  readonly #world: World
  /** Files never change once their snapshot exists. By path. */
  readonly #packSizes = new Map<string, number>()
  readonly #serials = new Map<string, string>()
  readonly #repositories: string
  #bootedAt = 0
  #worker: RecoveryWorker | undefined

  constructor(world: World, number: number, diskSize: number) {
    const root = `${world.directory}/host${number}`
    fs.mkdirSync(root)
    const files = new RecoveryFiles(root)
    const absent = (): never => assert.fail('the simulation lacks this part')
    this.name = `host${number}`
    this.address = `10.210.${number}.253`
    this.diskSize = diskSize
    this.#world = world
    this.#repositories = files.repositories
    // Resolving this path again and again would take a fifth of the simulation's time.
    Object.defineProperty(files, 'repositories', { value: this.#repositories })
    this.context = {
      host: this.name,
      address: this.address,
      root,
      files,
      failoverFiles: new FailoverFiles(root, files.directory),
      engine: undefined as never,
      restic: world.restic,
      startRestServer: world.restic.startRestServer,
      startThawGuard: absent,
      mirrorNetwork: { connect: absent, listen: absent },
      historyNetwork: world.links.networkOf(this.address),
      usableSpace: () => Math.max(0, this.freeBytes - this.reserve),
      now: () => this.now(),
      clock: () => world.time - this.#bootedAt,
      log: (level, text) => level !== 'info' && world.log(`${this.name} logs: ${text}`),
    }
    files.saveSettings({ version: 1, password: 'password', targets: [], cluster })
  }

  get isUp(): boolean {
    return this.#worker !== undefined
  }

  /** What backups must leave to the services. */
  get reserve(): number {
    return Math.min(1e9, this.diskSize / 20)
  }

  get freeBytes(): number {
    const names = entriesOf(this.#repositories)
    return names.reduce((free, name) => free - this.#bytesIn(name), this.diskSize - this.otherBytes)
  }

  now(): number {
    return this.#world.time + this.clockError
  }

  bytesOf(set: DataSet): number {
    return this.#bytesIn(repositoryNameOf(set))
  }

  /** Reads the disk, also while the host is down. */
  serialsOf(set: DataSet): string[] {
    const directory = `${this.#repositories}/${repositoryNameOf(set)}/snapshots`
    return entriesOf(directory).map((id) => {
      if (!this.#serials.has(id)) {
        const { tags } = JSON.parse(fs.readFileSync(`${directory}/${id}`, 'utf8')) as { tags: string[] }
        this.#serials.set(id, tags.find((tag) => tag.startsWith(serialTag))!.slice(serialTag.length))
      }
      return this.#serials.get(id)!
    })
  }

  credentialOf(job: BackupJob): string {
    return this.context.files.uploadSecret(job).hash
  }

  async boot(plans: BackupChange[]): Promise<void> {
    const agent = { kv: { list: async () => ({ value: [], index: 1 }) }, health: { node: async () => ({ value: [] }) } }
    this.#bootedAt = this.#world.time
    this.calmSince = this.#world.time
    this.#worker = new RecoveryWorker(this.context, async () => agent as never)
    await this.#worker.followCluster(0)
    await this.reload(plans)
  }

  cutPower(): void {
    this.#worker = undefined
    this.#world.restic.servers.delete(`${this.address}:8000`)
    this.#world.links.unplug(this.address)
  }

  async reload(plans: BackupChange[]): Promise<void> {
    await this.#worker?.reload(plans)
  }

  /** What the process does every second. */
  async receive(): Promise<void> {
    await this.#worker?.receive()
  }

  async runSchedules(): Promise<void> {
    await this.receive()
    await this.#worker?.startDue()
  }

  reports(): BackupReport[] {
    return this.#worker?.reports() ?? []
  }

  #bytesIn(name: string): number {
    const directory = `${this.#repositories}/${name}/data`
    let sum = 0
    for (const entry of entriesOf(directory).filter((each) => each.endsWith('.pack'))) {
      const size = this.#packSizes.get(entry) ?? fs.statSync(`${directory}/${entry}`).size
      if (this.#serials.has(entry.slice(0, -'.pack'.length))) this.#packSizes.set(entry, size)
      sum += size
    }
    return sum
  }
}
