/**
 * Which trace events make which blocks suspect on ext4. Trace events are no stable interface, so `self-test.ts` proves each part on the
 * running kernel. No part may depend on the order of two events.
 */
import { blockSize } from '../trees/block-sums.ts'
import type { FileSystemEvents } from './file-system-events.ts'

export interface RulePart {
  /** The kernel must have all these events, which have the same fields. */
  events: readonly string[]
  /** What differs on a kernel that lacks them. Without this field, such a kernel cannot be tracked. */
  older?: Partial<RulePart>
  /** The field that names the file system. `name` has the name of the disk's queue for writeback. */
  device: 'dev' | 's_dev' | 'name'
  /** A condition in the language of the kernel's filters. */
  condition?: string
  /** The inode, and at most two more fields, which become the arguments of `apply`. */
  fields: readonly string[]
  apply(fileSystem: FileSystemEvents, inode: number, first: number, second: number): void
}

export type Rule = Partial<Record<keyof typeof completeRule, RulePart>>

const folioBlocksMax = 512
const IOMAP_WRITE = 1
const IOMAP_ZERO = 2
const IOCB_WRITE = 1 << 18
const EXT4_HT_XATTR = 10
const EAGAIN = 11

const suspectBytes: RulePart['apply'] = (fileSystem, inode, position, length) =>
  fileSystem.suspectBytes(inode, position, length)

export const completeRule = {
  /** Also through io_uring, `sendfile` and `copy_file_range`. ext4 changes to the second event when the disk is almost full. */
  cachedWrite: {
    events: ['ext4/ext4_da_write_end', 'ext4/ext4_write_end', 'ext4/ext4_journalled_write_end'],
    device: 'dev',
    fields: ['ino', 'pos', 'len'],
    apply: suspectBytes,
  },
  /** The first access to a page of a mapping. */
  fault: {
    events: ['filemap/mm_filemap_fault'],
    older: { events: [] },
    device: 's_dev',
    fields: ['i_ino'],
    apply: (fileSystem, inode) => fileSystem.markMapped(inode),
  },
  /** A read maps the cached pages around it, and a store to those pages then causes no `fault`. */
  faultAround: {
    events: ['filemap/mm_filemap_map_pages'],
    older: { events: [] },
    device: 's_dev',
    fields: ['i_ino'],
    apply: (fileSystem, inode) => fileSystem.markMapped(inode),
  },
  /** The event has no size. A folio is aligned to its size, so the lowest bit of the index limits that size. */
  dirtyFolio: {
    events: ['writeback/writeback_dirty_folio'],
    older: { events: ['writeback/writeback_dirty_page'] },
    device: 'name',
    fields: ['ino', 'index'],
    apply: (fileSystem, inode, index) => {
      const alignment = index % folioBlocksMax
      fileSystem.noteDirty(inode, index, index + (alignment & -alignment || folioBlocksMax))
    },
  },
  /** At position 0, the length is 0. Older kernels repeat the event with the length, and newer kernels have `directAccessAtStart`. */
  directWrite: {
    events: ['iomap/iomap_iter'],
    device: 'dev',
    condition: `flags & ${IOMAP_WRITE | IOMAP_ZERO}`,
    fields: ['ino', 'pos', 'length'],
    apply: (fileSystem, inode, position, length) => fileSystem.noteDirectWrite(inode, position, length),
  },
  /** Has the length, but does not tell a write from a read. */
  directAccessAtStart: {
    events: ['iomap/iomap_dio_rw_begin'],
    older: { events: [] },
    device: 'dev',
    condition: 'pos == 0',
    fields: ['ino', 'count'],
    apply: (fileSystem, inode, length) => fileSystem.noteAccessAtStart(inode, length),
  },
  /** Only asynchronous writes have this flag. A write that has failed may have changed a part, and the event does not say which. */
  endOfDirectWrite: {
    events: ['iomap/iomap_dio_complete'],
    older: { events: [] },
    device: 'dev',
    condition: `ki_flags & ${IOCB_WRITE}`,
    fields: ['ino', 'pos', 'ret'],
    apply: (fileSystem, inode, end, result) => {
      if (result >= 0) fileSystem.noteEndOfDirectWrite(inode, end - result, result)
      else if (result !== -EAGAIN) fileSystem.noteEndOfDirectWrite(inode, 0, Infinity)
    },
  },
  /** Truncation, collapsed and inserted ranges, moved extents, and the end of an inode. A truncation also zeroes a part of the block before. */
  removedExtent: {
    events: ['ext4/ext4_es_remove_extent'],
    device: 'dev',
    fields: ['ino', 'lblk', 'len'],
    apply: (fileSystem, inode, first, count) => {
      const start = Math.max(0, first - 1)
      fileSystem.suspectBytes(inode, start * blockSize, (first + count - start) * blockSize)
    },
  },
  punchedHole: {
    events: ['ext4/ext4_punch_hole'],
    device: 'dev',
    fields: ['ino', 'offset', 'len'],
    apply: suspectBytes,
  },
  zeroedRange: {
    events: ['ext4/ext4_zero_range'],
    device: 'dev',
    fields: ['ino', 'offset', 'len'],
    apply: suspectBytes,
  },
  /** Also the names in a directory. */
  metadata: {
    events: ['ext4/ext4_mark_inode_dirty'],
    device: 'dev',
    fields: ['ino'],
    apply: (fileSystem, inode) => fileSystem.suspectBytes(inode, 0, 0),
  },
  /** A change of an extended attribute or an ACL causes only the start of a transaction. Linux 6.1 does not name the inode. */
  attributes: {
    events: ['ext4/ext4_journal_start_inode'],
    older: { events: ['jbd2/jbd2_handle_start'], fields: [], apply: (fileSystem) => fileSystem.noteUnknownChange() },
    device: 'dev',
    condition: `type == ${EXT4_HT_XATTR}`,
    fields: ['ino'],
    apply: (fileSystem, inode) => fileSystem.suspectBytes(inode, 0, 0),
  },
  deletedInode: {
    events: ['ext4/ext4_free_inode'],
    device: 'dev',
    fields: ['ino'],
    apply: (fileSystem, inode) => fileSystem.forget(inode),
  },
} satisfies Record<string, RulePart>
