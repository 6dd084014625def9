/**
 * Keeps a standby's newest backup as files, on the file systems where a takeover needs them. These files only save time: the repository
 * still has the backup, and an interrupted update is completed from there.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import * as z from 'zod/mini'
import { removeAcls } from '../../helper/moves/archive.ts'
import { placeOf } from '../../helper/moves/survey.ts'
import { jsonFileIn, recoveryDirectory } from '../../model/backups/recovery-plan.ts'
import type { Snapshot } from '../../model/backups/snapshots.ts'
import { sizeText } from '../../model/data-places.ts'
import { SerialQueues } from '../../model/serial-queues.ts'
import type { RecoveryContext } from '../context.ts'
import type { DataItem } from '../data-items.ts'
import { removePaths, runProgram } from '../programs.ts'
import type { Repository } from '../restic.ts'

export interface BackupPart {
  repository: Repository
  snapshot: Snapshot
  item: DataItem
}

/** Comparing this many bytes takes less time than a further run of restic that lists the changes. */
const smallSize = 100e6
const folder = 'unpacked'
/** By the host's path of each copy. `snapshot` is '' while the content is unknown. Field names are stored; never rename them. */
const schema = z.object({
  copies: z.record(
    z.string().check(z.regex(/\/\.rollcall-standby-\w{16}$/)),
    z.object({
      snapshot: z.string(),
      bytes: z.number(),
      /** Release 0.8.0 can damage files with hard links, and drops this field whenever it changes the copy. */
      isTrusted: z.optional(z.boolean()),
    }),
  ),
})
type Copies = z.infer<typeof schema>['copies']

export class UnpackedBackups {
  readonly #context: RecoveryContext
  readonly #queues = new SerialQueues()

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Leaves exactly these parts, and writes only what has changed. */
  update(project: string, findParts: () => Promise<readonly BackupPart[]>): Promise<void> {
    return this.#queues.run(project, async () => {
      const wanted = new Map((await findParts()).map((part) => [this.#directoryOf(part), part]))
      for (const directory of Object.keys(this.#copiesOf(project)).filter((each) => !wanted.has(each))) {
        this.#note(project, directory, { snapshot: '', bytes: 0 })
        await removePaths([this.#context.root + directory])
        this.#note(project, directory, undefined)
      }
      const results = await Promise.allSettled(
        [...wanted].map(([directory, part]) => this.#unpack(project, directory, part)),
      )
      for (const result of results) if (result.status === 'rejected') throw result.reason
    })
  }

  /** Moves the part's files to the target. @returns false if the part must be downloaded instead */
  take(project: string, part: BackupPart, target: string): boolean {
    const directory = this.#directoryOf(part)
    if (snapshotIn(this.#copiesOf(project)[directory]) !== part.snapshot.id) return false
    this.#note(project, directory, { snapshot: '', bytes: 0 })
    try {
      fs.renameSync(this.#context.root + directory, target)
      return true
    } catch {
      // A subvolume or a quota can prevent a rename within one file system.
      return false
    }
  }

  async removeAll(): Promise<void> {
    for (const project of this.#context.files.namesIn(folder)) await this.update(project, async () => [])
  }

  async #unpack(project: string, directory: string, { repository, snapshot, item }: BackupPart): Promise<void> {
    const { root, restic, usableSpace } = this.#context
    const target = root + directory
    const before = fs.existsSync(target) ? this.#copiesOf(project)[directory] : undefined
    if (snapshotIn(before) === snapshot.id) return
    const bytes = snapshot.sizes[item.name] ?? 0
    const needed = bytes - (before?.bytes ?? 0)
    const usable = usableSpace(root + item.place.existing)
    if (needed > usable)
      throw new Error(
        `${item.title} needs ${sizeText(needed)} more in ${item.place.mountPoint}, which can spare only ${sizeText(usable)}. Free some space`,
      )
    this.#note(project, directory, { snapshot: '', bytes })
    if (fs.mkdirSync(target, { recursive: true, mode: 0o700 })) removeAcls(target)
    await restic.synchronize(repository, snapshot.id, item.name, target, bytes > smallSize ? snapshotIn(before) : '')
    await runProgram(['sync', '--file-system', target])
    this.#note(project, directory, { snapshot: snapshot.id, bytes, isTrusted: true })
  }

  #directoryOf({ repository, item: { name, place } }: BackupPart): string {
    const own = placeOf(this.#context.root, `${recoveryDirectory}/${folder}`)
    const id = hash('sha256', `${repository.url} ${name} ${place.path}`).slice(0, 16)
    return posix.join(own.mountPoint === place.mountPoint ? own.path : place.mountPoint, `.rollcall-standby-${id}`)
  }

  #copiesOf(project: string): Copies {
    return this.#context.files.readIfIntact<{ copies: Copies }>(jsonFileIn(folder, project), schema)?.copies ?? {}
  }

  #note(project: string, directory: string, copy: Copies[string] | undefined): void {
    this.#context.files.write(jsonFileIn(folder, project), {
      copies: { ...this.#copiesOf(project), [directory]: copy },
    })
  }
}

/** The ID of the snapshot that the copy equals, or '' if that is unknown. */
const snapshotIn = (copy: Copies[string] | undefined): string => (copy?.isTrusted ? copy.snapshot : '')
