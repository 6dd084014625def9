/** Bugs that the histories of a mirror must find. `scripts/soak.sh mirror-bugs` plants each bug while it loads the product. */
import type { FileSystem } from './loop-disk.ts'

export interface PlantedBug {
  /** Below `compose`. */
  file: string
  find: string
  replace: string
  /** Set if only a history on loop devices reaches the bug. */
  fileSystem?: FileSystem
  /** Set if only a history with modes reaches the bug. */
  data?: 'modes'
  /** Set if only this failure counts. Timing can make a seed fail for another reason. */
  symptom?: RegExp
}

/** In place of a call of `awaitWritesOf`: waits only for the files that are open for direct writes. */
const awaitOnlyDirectWrites = (top: string, files: string): string =>
  `awaitWritesOf(${top}, ${files}.filter(await findDirectWrites(writers)), writers).then(() => ${files}.map(() => 'ended'))`
const noWriters = '{ ...writers, find: async () => [] }'

export const mirrorBugs: Record<string, PlantedBug> = {
  'a round has no journal': {
    file: 'recovery/src/mirror/incoming-round.ts',
    find: 'if (this.hasJournal)',
    replace: 'if (false)',
  },
  'a pass trusts a stamp without a flush': {
    file: 'recovery/src/trees/settled-stamps.ts',
    find: 'await flushListed(top, ended)',
    replace: 'ended',
  },
  'a round does not wait for a synchronous write': {
    file: 'recovery/src/trees/settled-stamps.ts',
    find: 'awaitWritesOf(top, files, writers)',
    replace: awaitOnlyDirectWrites('top', 'files'),
    fileSystem: 'ext4',
    symptom: /in the mirror .* lacks the buffered write/,
  },
  'a round does not wait for asynchronous direct writes': {
    file: 'recovery/src/trees/settled-stamps.ts',
    find: 'awaitWritesOf(top, files, writers)',
    replace: `awaitWritesOf(top, files, ${noWriters})`,
    fileSystem: 'ext4',
    symptom: /in the mirror .* lacks the (asynchronous|direct) write/,
  },
  'a backup does not wait for a synchronous write': {
    file: 'recovery/src/trees/settled-stamps.ts',
    find: 'awaitWritesOf(extent.top, slice.map(listedEntryOf), writers)',
    replace: awaitOnlyDirectWrites('extent.top', 'slice.map(listedEntryOf)'),
    fileSystem: 'ext4',
    symptom: /in the backup .* lacks the buffered write/,
  },
  'a backup does not wait for asynchronous direct writes': {
    file: 'recovery/src/trees/settled-stamps.ts',
    find: 'slice.map(listedEntryOf), writers)',
    replace: `slice.map(listedEntryOf), ${noWriters})`,
    fileSystem: 'ext4',
    symptom: /in the backup .* lacks the (asynchronous|direct) write/,
  },
  'a split hard link stays shared': {
    file: 'recovery/src/trees/slice-plan.ts',
    find: '|| taken.has(entry)) return',
    replace: ') return',
  },
  'a repeated pass holds the files again': {
    file: 'recovery/src/trees/apply-changes.ts',
    find: '/held`)) return',
    replace: "/held`)) await removePaths([scratch + '/held'])",
  },
  'a pause counts although a container has restarted': {
    file: 'recovery/src/mirror/round.ts',
    find: 'return wasQuiet ? ',
    replace: 'return true ? ',
  },
  'the record precedes the flush of the journal': {
    file: 'recovery/src/mirror/mirror-copy.ts',
    find: 'await flushFiles(journal, paths)',
    replace: '',
    fileSystem: 'ext4',
  },
  'the record precedes the flush of the first copy': {
    file: 'recovery/src/mirror/mirror-session.ts',
    find: 'await flushFileSystem(copy.directory)',
    replace: ';',
    fileSystem: 'ext4',
  },
  'a journal is removed before its result is flushed': {
    file: 'recovery/src/trees/apply-changes.ts',
    find: 'if (isDurable) await this.#flush()',
    replace: '',
    fileSystem: 'ext4',
  },
  'the room for a round counts only bytes': {
    file: 'recovery/src/mirror/mirror-room.ts',
    find: 'if (need.bytes === 0 && need.entries === 0) return undefined',
    replace: 'if (need.bytes <= usableSpace(path)) return undefined',
    fileSystem: 'ext4',
    symptom: /has taken (the last inode|\d+ bytes) of the standby/,
  },
  'deletions are applied after the pause': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: 'slicesOf(differences, isBeforeMoment)',
    replace: 'slicesOf(differences, true)',
    data: 'modes',
  },
  'a deletion that was seen after the pause is forgotten': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: '[...kept, ...kept.map(parentOf)]',
    replace: 'kept',
    data: 'modes',
  },
  'no pass follows the pause': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: "await this.#pass(false, 'changes')",
    replace: '{ kept: [] }',
    data: 'modes',
  },
  'no file is revisited': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: 'this.#young.noteChange(path, now)',
    replace: ';',
    data: 'modes',
  },
  'a file is revisited for only half a minute': {
    file: 'recovery/src/trees/young-files.ts',
    find: 'examinedAt - changedAt >= youthDuration',
    replace: 'examinedAt - changedAt >= 30_000',
    data: 'modes',
  },
  'the age of an upload is judged after the transfer': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: 'this.#noteYoungFiles(slice.listing, oldBefore)',
    // A small slice is still in the outbox at this point.
    replace: `await this.#transfer.baseline.outbox.sendAll(this.#transfer.connection).finally(() =>
      this.#noteYoungFiles(slice.listing, young.isUncompared ? Date.now() - youthDuration : oldBefore))`,
    data: 'modes',
    symptom: /names a truncated file/,
  },
  'a file is revisited for ever': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: 'this.#young.age(this.copier.tree, start)',
    replace: ';',
    data: 'modes',
  },
  'a failed round is not undone': {
    file: 'recovery/src/mirror/baseline.ts',
    find: 'tree.rollBack()',
    replace: '[]',
    data: 'modes',
  },
  'a file that was replaced under its name is overlooked': {
    file: 'recovery/src/trees/tree-scan.ts',
    find: 'if (count <= this.#spareFiles) {',
    replace: 'if (false) {',
    data: 'modes',
  },
  'a file that was replaced just before the pause keeps its former content': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: 'const replaced = this.#replaced',
    replace: 'const replaced = undefined',
    data: 'modes',
    symptom: /names the file of an earlier row/,
  },
  'each round lists all write-once data': {
    file: 'recovery/src/mirror/write-once-copier.ts',
    find: 'young.isUncompared || !copier.original.hasReliableDirectories',
    replace: 'true',
    data: 'modes',
  },
  'a handover overlooks late edits': {
    file: 'recovery/src/mirror/mirror-sender.ts',
    find: "request.isThorough ? 'exact'",
    replace: "request.isThorough ? 'changes'",
    data: 'modes',
  },
  'the daily check overlooks late edits': {
    file: 'recovery/src/mirror/mirror-sender.ts',
    find: "beginsCheck ? 'all'",
    replace: "beginsCheck ? 'changes'",
    data: 'modes',
  },
  'a new mode keeps the baseline': {
    file: 'recovery/src/mirror/mirror-sender.ts',
    find: ', originals.map(({ mode }) => mode)]',
    replace: ']',
    data: 'modes',
  },
  'data that becomes disposable counts as replaced': {
    file: 'recovery/src/mirror/mirror-sender.ts',
    find: " && item.mode !== 'disposable'",
    replace: '',
    data: 'modes',
  },
  'the pause lists write-once data': {
    file: 'recovery/src/mirror/round.ts',
    find: 'await this.#findReplacedFiles(signal)',
    replace:
      "await this.#findReplacedFiles(signal)\nfor (const copier of this.#writeOnce.keys()) await copier.scan({ extent: 'exact', signal })",
    data: 'modes',
  },
  'disposable data is copied': {
    file: 'recovery/src/mirror/round.ts',
    find: "mode === 'disposable' ?",
    replace: 'false ?',
    data: 'modes',
  },
  'shared data is copied': {
    file: 'recovery/src/data/data-items.ts',
    find: " || mode === 'shared'",
    replace: '',
    data: 'modes',
  },
  'the daily check reports an edit that a link has hidden': {
    file: 'recovery/src/mirror/mirror-check.ts',
    find: 'young && entry.isUnread',
    replace: 'false',
    data: 'modes',
  },
  'a hard link that vanishes after the pause leaves the mirror': {
    file: 'recovery/src/trees/slice-plan.ts',
    find: 'if (entry) before.set(path, entry)',
    replace: 'if (entry) for (const name of tree.pathsOf(path)) before.set(name, entry)',
    data: 'modes',
  },
  'a file is read only under its first name': {
    file: 'recovery/src/trees/tree-pass.ts',
    find: ' ?? this.#openOtherName(listed)',
    replace: '',
    data: 'modes',
  },
}
