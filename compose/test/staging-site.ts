/** The copies for backups on a directory that stands for a host's disk. The host has no containers. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import type { DataItem } from 'rollcall-recovery/data/data-items'
import type { Freezer } from 'rollcall-recovery/data/freezer'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { RecoveryFiles } from 'rollcall-recovery/host/recovery-files'
import { placeOf } from 'rollcall-recovery/moves/survey'
import { type StagedBackup, type StagedSource, Stagings } from 'rollcall-recovery/staging/staging'
import type { Writers } from 'rollcall-recovery/trees/direct-writes'

export const noWriters: Writers = { root: '', find: async () => [] }

export class StagingSite {
  readonly root: string
  readonly context: RecoveryContext
  stagings: Stagings
  /** Backs up /srv/data as write-once data. */
  readonly job: BackupJob = {
    ...{ project: 'shop', service: 'db', dataHost: '', epoch: 1, isNew: true, revision: 1 },
    ...{ interval: 60_000, pauseMax: 1, dataModes: { '/srv/data': 'write-once' } },
  }
  /** Runs in place of a pause. @returns the length of the pause */
  freeze = (work: (signal: AbortSignal) => Promise<void>): Promise<number> =>
    work(new AbortController().signal).then(() => 0)
  space = 1e12

  constructor(root: string) {
    const context: Partial<RecoveryContext> = {
      root,
      host: 'host1',
      engine: { containers: { list: async () => [] } } as unknown as RecoveryContext['engine'],
      files: new RecoveryFiles(root),
      usableSpace: () => this.space,
      now: Date.now,
      clock: () => performance.now(),
      log: (_, message) => assert.fail(message),
    }
    this.root = root
    this.context = context as RecoveryContext
    this.stagings = this.#newStagings()
  }

  /** As after a restart of the process. */
  restart(): Promise<void> {
    this.stagings = this.#newStagings()
    return this.stagings.start()
  }

  source(name: string, path = `/srv/${name}`, mode: StagedSource['mode'] = 'frozen'): StagedSource {
    return {
      mode,
      job: this.job,
      item: { name, title: `the path ${path}`, place: placeOf(this.root, path), source: path } as DataItem,
    }
  }

  /** @param hasWriter whether `freeze` runs */
  stage(sources: StagedSource[], { hasWriter = false, limit = 1 } = {}): Promise<StagedBackup> {
    const writers = hasWriter ? [{} as ContainerDetails] : []
    const editors = new Map(sources.map(({ item }) => [item.place.path, writers]))
    return this.stagings.stage({ project: 'shop', sources, excluded: [], writers, editors, limit })
  }

  /** Stages /srv/data. `path` is where restic would read it. */
  async upload(): Promise<{ path: string; release(): Promise<void> }> {
    const sources = [this.source('data')]
    const { view, release } = await this.stage(sources)
    return { path: `${view('shop.db', sources, {}).cwd}/data/data`, release }
  }

  copies(): string[] {
    return execFileSync('find', [this.root, '-name', '.rollcall-backup-*'], { encoding: 'utf8' }).match(/.+/g) ?? []
  }

  #newStagings(): Stagings {
    const freezer: Pick<Freezer, 'whileFrozen'> = { whileFrozen: (_, work) => this.freeze(work) }
    return new Stagings(this.context, freezer as Freezer)
  }
}
