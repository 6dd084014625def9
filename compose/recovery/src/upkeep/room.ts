/** Watches the disk of the repositories, and decides whose uploads are refused. `room-shares.ts` has the shares. */
import { existsSync } from 'node:fs'
import type { BackupNotice } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { neededSizeText } from 'registry/size-text'
import type { RecoveryContext } from '../host/context.ts'
import { type Demand, type Disk, lackOf, reserveAgainst, sum } from '../model/room-shares.ts'
import { resumeSpace } from './receiver.ts'
import type { WatchedRepository } from './watched-repository.ts'

interface ProjectDemand extends Demand {
  project: string
  repositories: WatchedRepository[]
}

/** The next upload may be smaller than the upload that did not fit, and only an attempt can tell. */
const trialDelay: Millis = 3_600_000
/** The hourly backups have a gap for this long. */
const thinnedNoticeDuration: Millis = 25 * 3_600_000

export class Room {
  readonly #context: RecoveryContext
  #received: readonly WatchedRepository[] = []
  #held: readonly WatchedRepository[] = []
  /** The usable space when all repositories were last measured. */
  #measuredFree = 0

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Those of the project that grows most come first. */
  get repositories(): WatchedRepository[] {
    const byGrowth = <T extends { growth: number }>(all: readonly T[]): T[] =>
      all.toSorted((one, other) => other.growth - one.growth)
    return [...byGrowth(this.#demands()).flatMap(({ repositories }) => byGrowth(repositories)), ...this.#held]
  }

  watch(received: readonly WatchedRepository[], held: readonly WatchedRepository[]): void {
    this.#received = received
    this.#held = held
  }

  refuses(project: string): boolean {
    return this.#received.some(({ set, state }) => set.project === project && state.refusal !== undefined)
  }

  /** The bytes that are missing for the next uploads. @param beneficiary leaves out the projects that grow more than this repository's */
  lack(beneficiary?: WatchedRepository): number {
    if (this.#received.length + this.#held.length === 0) return 0
    const disk = this.#disk()
    const own = disk.demands.find(({ project }) => project === beneficiary?.set.project)
    return lackOf(beneficiary ? disk.demands.filter(({ growth }) => own && growth <= own.growth) : disk.demands, disk)
  }

  /** Call every second. The fuller the disk, the more often the repositories are measured. Calls must not overlap. */
  async review(): Promise<void> {
    const all = [...this.#received, ...this.#held]
    if (all.length === 0) return
    const before = this.#disk()
    // On a nearly full disk, each write of a service would otherwise cause a measurement of large repositories.
    const changeMin = Math.max(this.#measuredFree / 8, sum(before.sizes) / 10_000)
    const mustMeasure =
      Math.abs(before.free - this.#measuredFree) > changeMin ||
      before.demands.some((each) => each.needed === undefined && before.free <= reserveAgainst(each, before))
    if (mustMeasure) this.#measuredFree = before.free
    for (const repository of all) await repository.look(mustMeasure)
    const disk = this.#disk()
    for (const demand of disk.demands) this.#decide(demand, disk.free - reserveAgainst(demand, disk))
  }

  noticesOf({ set: { project }, state: { refusal, thinnedAt } }: WatchedRepository): BackupNotice[] {
    const { host, now } = this.#context
    const remedies = `Free some space on ${host}, delete backups with "docker rollcall backup rm ${project}", shorten x-rollcall.keep-backups, or choose a longer interval`
    const notices: BackupNotice[] = []
    if (refusal !== undefined)
      notices.push({
        kind: 'full',
        text: `${host} lacks room, and refuses the backups of ${project}, which need about ${neededSizeText(refusal.needed)}. ${remedies}`,
      })
    if (thinnedAt !== undefined && Math.abs(now() - thinnedAt) < thinnedNoticeDuration)
      notices.push({
        kind: 'thinned',
        text: `${host} is short of room, and has deleted backups of the last day early. The daily and older backups stay${refusal ? '' : `. ${remedies}`}`,
      })
    return notices
  }

  /** @param available the room that the project may still use */
  #decide({ project, repositories, uploadSize }: ProjectDemand, available: number): void {
    const { now, log } = this.#context
    const former = repositories.find(({ state }) => state.refusal)?.state.refusal
    let refusal = former
    if (former === undefined && available <= 0) {
      // The prune of an interrupted upload frees exactly the room that was too small.
      const needed = Math.max(resumeSpace, uploadSize, 2 * sum(repositories.map((each) => each.unfinishedBytes)))
      refusal = { at: now(), needed }
      log('warn', `the disk is nearly full, so this host refuses the backups of ${project}`)
    } else if (former && available > (Math.abs(now() - former.at) < trialDelay ? former.needed : resumeSpace)) {
      refusal = undefined
      log('info', `this host accepts the backups of ${project} again`)
    }
    for (const repository of repositories)
      if (repository.state.refusal?.at !== refusal?.at) repository.note({ refusal })
  }

  #demands(): ProjectDemand[] {
    return [...Map.groupBy(this.#received, ({ set }) => set.project)].map(([project, repositories]) => ({
      project,
      repositories,
      growth: sum(repositories.map(({ growth }) => growth)),
      uploadSize: sum(repositories.map(({ uploadSize }) => uploadSize)),
      needed: repositories.find(({ state }) => state.refusal)?.state.refusal?.needed,
    }))
  }

  #disk(): Omit<Disk, 'demands'> & { demands: ProjectDemand[] } {
    const { files, usableSpace } = this.#context
    const directory = files.repositories
    return {
      free: existsSync(directory) ? usableSpace(directory) : Number.MAX_SAFE_INTEGER,
      sizes: [...this.#received, ...this.#held].map(({ size }) => size),
      demands: this.#demands(),
    }
  }
}
