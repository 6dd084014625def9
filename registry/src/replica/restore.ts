/**
 * Restores a replica from its disk at a start: the newest valid snapshot, and the log after it. Checks that the two fit
 * together. If acknowledged data is missing, that is an error and never an empty start, because this server would vote
 * as if it had promised nothing. Damage to data that exists twice is no loss: it is logged, and the file is
 * quarantined.
 */
import { Corrupt, TooNew } from '../errors.ts'
import { firstFormat, newestFormat } from '../format-versions.ts'
import type { Disk, Io } from '../io/io.ts'
import type { Index } from '../model.ts'
import type { Entry, HardState, SnapshotMark } from '../raft/message.ts'
import { CommitFile, commitFilePath } from './commit-file.ts'
import { quarantine, snapshotFolder, syncLogFolders, walFolder } from './quarantine.ts'
import { SnapshotStore } from './snapshot-store.ts'
import type { StateMachine } from './state-machine.ts'
import { Wal, type WalOptions } from './wal.ts'
import { decodeSegmentHeader, segmentHeaderLength, type WalRecord } from './wal-records.ts'

interface RestoredReplica {
  wal: Wal
  snapshots: SnapshotStore
  hardState: HardState
  snapshot: SnapshotMark | undefined
  /** The entries after the snapshot, without a gap. */
  entries: Entry[]
  commitFile: CommitFile
  /** Everything up to here is certainly committed. */
  commit: Index
}

/**
 * To be called before anything in the data directory is changed.
 * @param build the version of Rollcall that used it last, if known
 * @throws TooNew for a log that only a newer build understands
 */
export async function expectKnownFormat(
  disk: Disk,
  build: string | undefined,
  formatMax = newestFormat,
): Promise<void> {
  for (const name of await disk.list(walFolder)) {
    const file = `${walFolder}/${name}`
    const level = decodeSegmentHeader((await disk.read(file, 0, segmentHeaderLength)) ?? new Uint8Array())?.level
    if (level !== undefined && level > formatMax) throw new TooNew(file, level, formatMax, build)
  }
}

/** Restores the snapshot into the state machine. @throws Corrupt, TooNew, or the disk's error */
export async function restoreFromDisk(
  io: Io,
  machine: StateMachine,
  options: Partial<WalOptions>,
): Promise<RestoredReplica> {
  if ((await io.disk.list(walFolder)).length === 0) await syncLogFolders(io.disk)
  const snapshots = await SnapshotStore.open(io.disk, snapshotFolder, machine.formatMax)
  const newest = snapshots.newest
  const mark = newest?.mark
  const end = mark?.index ?? 0
  const commitFile = await CommitFile.open(io.disk)
  const { wal, recovered } = await Wal.open(io.disk, walFolder, io.random, {
    ...options,
    covered: end,
    logId: commitFile.logId,
    formatMax: machine.formatMax,
    formatOf: (record) => {
      const { type } = record
      if (type === 'restart') return snapshots.find(record)?.level ?? firstFormat
      return (
        (type === 'entry' && record.entry.kind === 'command' && machine.formatOf?.(record.entry.data)) || firstFormat
      )
    },
    // On an error the files stay unchanged: an expert may be able to recover more from them.
    expect: (entries, start) => {
      const needed = start?.index ?? (entries[0]?.index ?? 1) - 1
      const last = Math.max(end, needed + entries.length)
      const lost = snapshots.damaged.filter(({ index }) => index > last)
      if (needed > end || lost.length > 0) {
        const damaged = snapshots.damaged.map(({ reason }) => reason).join('; ')
        throw new Corrupt(
          `${damaged === '' ? walFolder : damaged}; the log holds entries ${needed + 1} to ${last}, but the newest intact snapshot ends at ${end}`,
        )
      }
      expectCommitted(commitFile, { end, needed, entries })
    },
  })
  commitFile.setLogId(wal.logId)
  if (recovered.tornBytes > 0) {
    io.log('info', 'raft', 'discarded an incomplete write left by a crash', { bytes: recovered.tornBytes })
  }
  if (commitFile.damaged) {
    const message = 'no data was lost, because the Raft log and the other servers have the same information'
    io.log('warn', 'raft', `${commitFilePath} is damaged; ${message}`)
  }
  const records: WalRecord[] = []
  let hardState = recovered.hardState ?? { term: 0, vote: '' }
  let entries = recovered.entries.filter(({ index }) => index > end)
  if (mark !== undefined) {
    // The leader's snapshot was saved, and the crash came before the log was restarted after it.
    if (hardState.term < mark.term) {
      hardState = { term: mark.term, vote: '' }
      records.push({ type: 'hardState', hardState })
    }
    const at = recovered.start?.index === end ? recovered.start : recovered.entries.find(({ index }) => index === end)
    if (at?.term !== mark.term && recovered.entries.at(0)?.index !== end + 1) {
      entries = []
      records.push({ type: 'restart', index: mark.index, term: mark.term })
    }
  }
  if (records.length > 0) await wal.save(records)
  if (newest !== undefined) await snapshots.restore(newest, machine)
  // Quarantine damaged files only now, when it is certain that none of them is needed.
  const reasons = snapshots.damaged.map(({ reason }) => reason)
  if (recovered.damage !== undefined) reasons.unshift(recovered.damage.reason)
  const files = [...snapshots.damaged.map(({ file }) => file), ...(recovered.damage?.superfluous ?? [])]
  if (files.length > 0) {
    const folder = await quarantine(io.disk, files)
    for (const reason of reasons) {
      io.log(
        'error',
        'raft',
        `found damaged data on disk: ${reason}; no data was lost, because other files hold the same state`,
        {
          kept: folder,
        },
      )
    }
  }
  return { wal, snapshots, hardState, snapshot: mark, entries, commitFile, commit: Math.max(end, commitFile.index) }
}

/** A log that lost its end may look complete, so it must reach the known commit index. @throws Corrupt */
function expectCommitted(
  { index, term }: CommitFile,
  { end, needed, entries }: { end: Index; needed: Index; entries: readonly Entry[] },
): void {
  if (index <= end) return
  const entry = entries[index - needed - 1]
  if (entry?.term === term) return
  const found = entry === undefined ? `the log ends at ${needed + entries.length}` : `found term ${entry.term}`
  throw new Corrupt(
    `${walFolder}: expected entry ${index} of term ${term}, which this server had committed and written to disk; ${found}`,
  )
}
