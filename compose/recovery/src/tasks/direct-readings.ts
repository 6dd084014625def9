/**
 * Keeps restic from trusting the stamp of a file that it may have read during a write. This concerns the data that restic reads directly or
 * through hard links. restic skips a file with the same stamp as in the previous snapshot, and has no option to reread a single file.
 *
 * Before an upload, the host waits for the writes that have begun, and flushes the files. Any later write sets the mtime. A file with an
 * mtime from the time of the upload is therefore suspect, and gets a new ctime before the next upload. The new ctime makes restic read the
 * file again. As a check, restic reads all files once a day, and in the first upload that has no such record.
 */
import type { Millis } from 'registry/model'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { writersOf } from '../data/writers.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { DirectItem } from '../staging/backup-views.ts'
import { isCheckDue } from '../staging/check-schedule.ts'
import { flushFileSystem } from '../system/programs.ts'
import { visitFilesInSlices } from '../trees/file-slices.ts'
import { awaitWritesOf, timeSlack } from '../trees/settled-stamps.ts'
import { type SystemCall, systemCalls } from '../trees/system-calls.ts'
import { type ListedEntry, listedEntryOf } from '../trees/tree.ts'
import type { UploadTask } from './backup-tasks.ts'
import type { TaskHistory } from './task-history.ts'

/** About the last upload to one repository. Field names are stored; never rename them. */
export interface DirectReading {
  /** The earliest mtime of a file that restic may have read during a write. */
  suspectFrom: Millis
  /** The latest such mtime. Undefined until the upload has ended. */
  suspectUntil?: Millis
  /** When the last upload began that has read all files; 0 if there is none. */
  checkedAt: Millis
}

export class DirectReadings {
  readonly #context: RecoveryContext
  readonly #history: TaskHistory

  constructor(context: RecoveryContext, history: TaskHistory) {
    this.#context = context
    this.#history = history
  }

  /** Calls for one repository must not overlap. @param upload runs restic */
  async around(
    { repositoryKey, interval }: Pick<UploadTask, 'repositoryKey' | 'interval'>,
    items: readonly DirectItem[],
    upload: (options: { readsAll: boolean }) => Promise<void>,
  ): Promise<void> {
    const note = (directReading: DirectReading | undefined): void =>
      this.#history.note(repositoryKey, { directReading })
    const previous = this.#history.stateOf(repositoryKey).directReading
    if (items.length === 0) {
      note(undefined)
      return upload({ readsAll: false })
    }
    const startedAt = this.#context.now()
    const readsAll = previous === undefined || isCheckDue(startedAt - previous.checkedAt, interval)
    let checkedAt = readsAll ? 0 : previous.checkedAt
    let suspectFrom = Infinity
    for (const item of items) suspectFrom = Math.min(suspectFrom, await this.#settle(item, previous))
    note({ suspectFrom, checkedAt })
    try {
      await upload({ readsAll })
      if (readsAll) checkedAt = startedAt
    } finally {
      note({ suspectFrom, suspectUntil: Date.now(), checkedAt })
    }
  }

  /** @returns the earliest mtime that a write can have that has not ended */
  async #settle({ item, top, excluded }: DirectItem, previous: DirectReading | undefined): Promise<Millis> {
    const writers = writersOf(this.#context, [item])
    let suspectFrom = Date.now() - timeSlack
    // The clock may have been set back.
    const changedFrom = Math.min(previous?.suspectFrom ?? -Infinity, suspectFrom)
    let hasChanges = false
    const settleSlice = async (files: readonly ListedEntry[]): Promise<void> => {
      hasChanges = true
      await systemCalls(files.filter((file) => previous && isSuspect(file, previous)).map((file) => touchOf(top, file)))
      const outcomes = await awaitWritesOf(top, files, writers)
      for (const [at, file] of files.entries())
        if (outcomes[at] === 'unknown') suspectFrom = Math.min(suspectFrom, modifiedAtOf(file))
    }
    await visitFilesInSlices(
      { top, excluded },
      ({ stats }) => stats.ctimeMs >= changedFrom,
      (slice) => settleSlice(slice.map(listedEntryOf)),
    )
    if (hasChanges) await flushFileSystem(top)
    return suspectFrom
  }
}

const modifiedAtOf = ({ mtime }: ListedEntry): Millis => Number(BigInt(mtime) / 1_000_000n)

const isSuspect = (file: ListedEntry, { suspectFrom, suspectUntil = Infinity }: DirectReading): boolean =>
  modifiedAtOf(file) >= suspectFrom && modifiedAtOf(file) <= suspectUntil

const touchOf = (top: string, { paths, inode }: ListedEntry): SystemCall => [
  'touch',
  toBytes(top) + paths[0],
  inode.replace(/.* /, ''),
]
