/** A project with one service, whose host uploads directly. Its data exists only as sizes. */
import type { BackupReport } from 'registry/backup-reports'
import type { BackupChange, BackupJob, DataSet } from 'rollcall-core/model/backups/recovery-plan'
import type { SnapshotFacts } from 'rollcall-core/model/backups/snapshots'
import type { Random } from '../../../registry/src/io/random.ts'
import { cluster, type Host } from './host.ts'
import { Oracle } from './oracle.ts'
import { day, hour } from './time.ts'

export interface ProjectSettings {
  name: string
  keepFor: number
  /** The bytes of the data. */
  size: number
  /** The bytes that a backup adds, on average. */
  churn: number
  /** Needs so little room that no other project may stop its backups. */
  isModest: boolean
}

export class Project {
  readonly name: string
  readonly settings: ProjectSettings
  readonly set: DataSet
  readonly oracle: Oracle
  owner: Host
  receiver: Host
  interval = 6 * hour
  /** Multiplies `churn`. */
  load = 1
  isLying = false
  /** The true time of the next upload. */
  dueAt = 0
  epoch = 1
  /** The true time of the last handover. */
  handedOverAt = 0
  /** Whether the receiver has refused the last upload. */
  isRefused = false
  /** Whether some backups were only on the owner at the last check. */
  isExposed = false
  /** How many clocks and receivers besides the first have given times to the backups. */
  extraClocks = 0
  /** The hosts that have been the receiver. */
  readonly holders = new Set<Host>()
  #dataId = 1
  #counter = 0
  #upload = { at: 0, since: 0, failure: '' }

  constructor(settings: ProjectSettings, owner: Host, receiver: Host) {
    this.name = settings.name
    this.settings = settings
    this.set = { project: settings.name, service: 'db', dataHost: '' }
    this.oracle = new Oracle(settings.keepFor)
    this.owner = owner
    this.receiver = receiver
    this.holders.add(receiver)
    this.#upload.since = owner.now()
  }

  get job(): BackupJob {
    const { set, epoch, interval } = this
    const receiver = { name: this.receiver.name, address: this.receiver.address }
    return { ...set, epoch, interval, receiver, isNew: false, pauseMax: 0, revision: 1 }
  }

  get report(): BackupReport {
    const { set, epoch, interval } = this
    return { kind: 'upload', ...set, epoch, interval, target: this.receiver.name, ...this.#upload }
  }

  /** The owner has no job, because the simulation makes its uploads. */
  planFor(host: Host): BackupChange {
    const { set, epoch, job } = this
    const isReceiver = host === this.receiver
    return {
      ...set,
      jobs: [],
      received: isReceiver ? [{ ...set, epoch, credential: this.owner.credentialOf(job) }] : [],
      held: isReceiver ? [] : [{ ...set, epoch, receiver: job.receiver }],
    }
  }

  replaceData(): void {
    this.oracle.replaceData()
    this.epoch++
    this.#dataId++
  }

  handOver(owner: Host, receiver: Host, now: number): void {
    this.owner = owner
    this.receiver = receiver
    this.holders.add(receiver)
    this.oracle.verify([])
    this.epoch++
    this.extraClocks++
    this.handedOverAt = now
    this.isRefused = false
    this.dueAt = now
    this.#upload = { at: 0, since: owner.now(), failure: '' }
  }

  nextFacts(isBeforeUpdate: boolean): SnapshotFacts {
    const { epoch, interval } = this
    return {
      at: this.owner.now(),
      epoch,
      counter: ++this.#counter,
      host: this.owner.name,
      cluster,
      interval,
      isBeforeUpdate,
      isNew: false,
      revision: 1,
      rootOwner: '0.0',
      sizes: { data: this.settings.size },
      data: { data: { key: `${this.name}_data`, id: `${this.#dataId}`, isNew: false } },
    }
  }

  /** Each value may be wrong. */
  nextLie(random: Random): SnapshotFacts {
    const facts = this.nextFacts(random.chance(0.3))
    const lies: Partial<SnapshotFacts>[] = [
      { at: facts.at - random.between(0, 60 * day) },
      { at: facts.at + random.between(0, 400 * day) },
      // The start of a period.
      { at: (Math.floor(facts.at / day) - random.between(0, 40)) * day },
      { counter: random.pick([0, 1, 1e6 + random.between(0, 1000), Number.MAX_SAFE_INTEGER])! },
      { epoch: random.pick([1, this.epoch - 1, this.epoch + 1, 1e6, Number.NaN])! },
      { host: 'liar' },
      { cluster: random.pick(['', '', '', 'another'])! },
      { data: { data: { key: 'other', id: `${random.between(1, 3)}`, isNew: true } } },
    ]
    return Object.assign(facts, ...lies.filter(() => random.chance(0.4)))
  }

  /** @param failure '' for a success */
  record(failure: string): void {
    this.#upload = { ...this.#upload, failure, ...(failure === '' && { at: this.owner.now() }) }
  }
}
