/** The copies for backups on a directory that stands for a host's disk. The host has no containers. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { placeOf } from '../src/helper/moves/survey.ts'
import type { RecoveryContext } from '../src/recovery/context.ts'
import type { DataItem } from '../src/recovery/data-items.ts'
import { RecoveryFiles } from '../src/recovery/recovery-files.ts'
import { type StagedBackup, type StagedSource, Stagings } from '../src/recovery/staging.ts'

export class StagingSite {
  readonly root: string
  readonly context: RecoveryContext
  readonly stagings: Stagings
  space = 1e12

  constructor(root: string) {
    const context: Partial<RecoveryContext> = {
      root,
      host: 'host1',
      files: new RecoveryFiles(root),
      usableSpace: () => this.space,
      now: Date.now,
      log: (_, message) => assert.fail(message),
    }
    this.root = root
    this.context = context as RecoveryContext
    this.stagings = new Stagings(this.context)
  }

  source(name: string, path = `/srv/${name}`, mode: StagedSource['mode'] = 'frozen'): StagedSource {
    return {
      mode,
      item: { name, title: `the path ${path}`, place: placeOf(this.root, path), source: path } as DataItem,
    }
  }

  stage(sources: StagedSource[]): Promise<StagedBackup> {
    return this.stagings.stage({ project: 'shop', sources, excluded: [], writers: [], limit: 1 })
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
}
