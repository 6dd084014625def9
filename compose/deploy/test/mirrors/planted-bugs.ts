/** Bugs that the histories of a mirror must find. `scripts/soak.sh mirror-bugs` plants each bug while it loads the product. */
import type { FileSystem } from './loop-disk.ts'

interface PlantedBug {
  /** Below `compose/deploy/src`. */
  file: string
  find: string
  replace: string
  /** Set if only a power cut reaches the bug. */
  fileSystem?: FileSystem
}

export const mirrorBugs: Record<string, PlantedBug> = {
  'a round has no journal': {
    file: 'recovery/mirror/mirror-session.ts',
    find: 'if (round.hasJournal)',
    replace: 'if (false)',
  },
  'a pass trusts a stamp without a flush': {
    file: 'recovery/trees/settled-stamps.ts',
    find: '[...flushed].filter(isFile)',
    replace: '[]',
  },
  'a split hard link stays shared': {
    file: 'recovery/trees/tree-pass.ts',
    find: '|| taken.has(entry)) return',
    replace: ') return',
  },
  'a repeated pass holds the files again': {
    file: 'recovery/trees/apply-changes.ts',
    find: '/held`)) return',
    replace: "/held`)) await removePaths([scratch + '/held'])",
  },
  'a pause counts although a container has restarted': {
    file: 'recovery/mirror/round.ts',
    find: 'pause !== undefined && ',
    replace: '',
  },
  'the record precedes the flush of the journal': {
    file: 'recovery/mirror/mirror-copy.ts',
    find: 'await file.sync()',
    replace: '',
    fileSystem: 'ext4',
  },
  'the record precedes the flush of the first copy': {
    file: 'recovery/mirror/mirror-session.ts',
    find: 'await flushFileSystem(copy.directory)',
    replace: ';',
    fileSystem: 'ext4',
  },
  'a journal is removed before its result is flushed': {
    file: 'recovery/trees/apply-changes.ts',
    find: 'if (isDurable) await this.#flush()',
    replace: '',
    fileSystem: 'ext4',
  },
}
