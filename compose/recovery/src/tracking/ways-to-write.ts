/** Every way to change a file, and what the events must then say. Each way has its own files, so that no way hides the miss of another way. */
import { link, rename, rmdir, symlink, unlink } from 'node:fs/promises'
import type { BlockRange, BlockRanges } from '../trees/block-ranges.ts'
import { blockSize } from '../trees/block-sums.ts'
import type { KernelWatch } from './kernel-watch.ts'
import type { PerlCalls } from './perl-calls.ts'
import type { ScratchEntry, ScratchSpace } from './scratch-space.ts'
import type { Suspects } from './suspects.ts'

export interface Tools {
  space: ScratchSpace
  perl: PerlCalls
  watch: KernelWatch
}

/** Prepares the files. The events of the preparation do not count. */
export type WayToWrite = (tools: Tools) => Promise<{
  write(): Promise<unknown>
  isSeen(suspects: Suspects): boolean
}>

type Write = (file: ScratchEntry, position: number, length: number, tools: Tools) => Promise<unknown>

const fileBlocks = 16
/** Twice the largest folio. */
const largeFileBlocks = 1024
const fallocateModes = { punch: 0x03, collapse: 0x08, zero: 0x10, insert: 0x20 }
/** Where each kind of write is tried. Kernels have shortcuts for small writes. */
const ranges: Record<string, BlockRange> = {
  'of the first block': [0, 1],
  'at the start': [0, 5],
  'of one block': [7, 8],
  'in the middle': [6, 11],
  'at the end': [fileBlocks - 1, fileBlocks + 2],
}

const cached: Write = ({ handle }, position, length) => handle.write(Buffer.alloc(length, 'x'), 0, length, position)
const direct: Write = ({ path }, position, length, { perl }) => perl.call('direct', path, position, length)

function copied(operation: 'sendfile' | 'copy'): Write {
  return async ({ path }, position, length, { space, perl }) =>
    perl.call(operation, path, position, length, (await space.file(fileBlocks)).path)
}

function fallocated(mode: keyof typeof fallocateModes): Write {
  return ({ path }, position, length, { perl }) => perl.call('fallocate', path, position, length, fallocateModes[mode])
}

/** @param changed the blocks that must become suspect, if the write moves other blocks too */
function ofBlocks(write: Write, pages: 'clean' | 'dirty', [first, end]: BlockRange, changed?: BlockRange): WayToWrite {
  return async (tools) => {
    const file = await tools.space.file(fileBlocks)
    if (pages === 'clean') await file.handle.datasync()
    return {
      write: () => write(file, first * blockSize, (end - first) * blockSize, tools),
      isSeen: (suspects) => covers(suspects.get(file.inode)?.blocks, changed ?? [first, end]),
    }
  }
}

function directly(operation: 'direct' | 'asynchronous', [first, end]: BlockRange): WayToWrite {
  return async ({ space, perl, watch }) => {
    const { handle, path, inode } = await space.file(fileBlocks)
    await handle.datasync()
    // ext4 waits for a write that extends the file.
    const mustSeeEnd = operation === 'asynchronous' && watch.seesEndOfDirectWrites && end <= fileBlocks
    return {
      write: () => perl.call(operation, path, first * blockSize, (end - first) * blockSize),
      isSeen: (suspects) =>
        watch.isDirect(inode) &&
        covers(suspects.get(inode)?.blocks, [first, end]) &&
        (!mustSeeEnd || covers(watch.endedWrites?.get(inode)?.blocks, [first, end])),
    }
  }
}

/** The steps before the flush are the preparation. A store follows the steps after the flush. */
function mapped(block: number, before: readonly 'store'[], after: readonly ('write' | 'load')[]): WayToWrite {
  return async (tools) => {
    const { space, perl, watch } = tools
    const file = await space.file(block < fileBlocks ? fileBlocks : largeFileBlocks)
    const position = block * blockSize
    const run = async (steps: readonly ('write' | 'load' | 'store')[]): Promise<void> => {
      for (const step of steps)
        await (step === 'write' ? cached(file, position, 1, tools) : perl.call(step, file.path, position))
    }
    await run(before)
    await file.handle.datasync()
    return {
      write: () => run([...after, 'store']),
      isSeen: (suspects) => {
        const { blocks, hotBlocks } = suspects.get(file.inode) ?? {}
        return watch.isMapped(file.inode) && [blocks, hotBlocks].every((each) => covers(each, [block, block + 1]))
      },
    }
  }
}

/** @param change gets a directory with the files `one` and `other`, and the directory `inner` */
function ofNames(
  change: (directory: string, tools: Tools) => Promise<unknown>,
  touched: readonly ('one' | 'other' | 'inner')[],
): WayToWrite {
  return async (tools) => {
    const { space } = tools
    const { path, inode } = await space.directory()
    const entries = {
      one: await space.namedFile(`${path}/one`),
      other: await space.namedFile(`${path}/other`),
      inner: await space.directory(`${path}/inner`),
    }
    return {
      write: () => change(path, tools),
      isSeen: (suspects) => suspects.has(inode) && touched.every((name) => suspects.has(entries[name].inode)),
    }
  }
}

function ofMetadata(change: (file: ScratchEntry) => Promise<unknown>): WayToWrite {
  return async ({ space }) => {
    const file = await space.file(0)
    return { write: () => change(file), isSeen: (suspects) => suspects.has(file.inode) }
  }
}

/** The next file may get the same number, and must then inherit neither checksums nor marks. */
const deletion: WayToWrite = async (tools) => {
  const { space, watch } = tools
  const file = await space.file(fileBlocks)
  await direct(file, blockSize, blockSize, tools)
  // Only a mark from before the previous drain is forgotten.
  watch.drain()
  return {
    write: () => file.handle.close(),
    isSeen: (suspects) => covers(suspects.get(file.inode)?.blocks, [0, fileBlocks]) && !watch.isDirect(file.inode),
  }
}

const truncated: Write = ({ handle }, position) => handle.truncate(position + 1)
/** Such a change removes no extent. */
const withinBlock =
  (write: Write): Write =>
  (file, position, _length, tools) =>
    write(file, position + 1, 1, tools)

/** The names complete the phrase "the kernel does not report". */
export const waysToWrite: Record<string, WayToWrite> = {
  ...Object.fromEntries(
    Object.entries(ranges).flatMap(([where, range]) => [
      [`a cached write ${where}`, ofBlocks(cached, 'dirty', range)],
      [`a direct write ${where}`, directly('direct', range)],
      [`an asynchronous direct write ${where}`, directly('asynchronous', range)],
    ]),
  ),
  'a cached write to clean pages': ofBlocks(cached, 'clean', [6, 11]),
  'a write with sendfile': ofBlocks(copied('sendfile'), 'dirty', [6, 11]),
  'a write with copy_file_range': ofBlocks(copied('copy'), 'dirty', [6, 11]),
  'a store to a clean mapped page': mapped(7, [], []),
  'a store to a dirty mapped page': mapped(7, [], ['write']),
  'a store to a mapped page that has been read': mapped(7, [], ['write', 'load']),
  'a store to the first mapped page after a flush': mapped(0, ['store'], []),
  'a store to the end of a large folio after a flush': mapped(largeFileBlocks - 1, ['store'], []),
  'a truncation': ofBlocks(truncated, 'dirty', [6, fileBlocks]),
  'a punched hole': ofBlocks(fallocated('punch'), 'dirty', [6, 11]),
  'a hole within a block': ofBlocks(withinBlock(fallocated('punch')), 'dirty', [7, 8]),
  'a zeroed range': ofBlocks(fallocated('zero'), 'dirty', [6, 11]),
  'a zeroed range within a block': ofBlocks(withinBlock(fallocated('zero')), 'dirty', [7, 8]),
  'a collapsed range': ofBlocks(fallocated('collapse'), 'clean', [6, 8], [6, fileBlocks]),
  'an inserted range': ofBlocks(fallocated('insert'), 'clean', [6, 8], [6, fileBlocks + 2]),
  'a new file': ofNames((directory, { space }) => space.namedFile(`${directory}/new`), []),
  'a new directory': ofNames((directory, { space }) => space.directory(`${directory}/new`), []),
  'a new symbolic link': ofNames((directory) => symlink('one', `${directory}/new`), []),
  'a new hard link': ofNames((directory) => link(`${directory}/one`, `${directory}/new`), ['one']),
  'a removed name': ofNames((directory) => unlink(`${directory}/one`), ['one']),
  'a removed directory': ofNames((directory) => rmdir(`${directory}/inner`), ['inner']),
  'a renamed directory': ofNames((directory) => rename(`${directory}/inner`, `${directory}/new`), ['inner']),
  'a replaced file': ofNames((directory) => rename(`${directory}/one`, `${directory}/other`), ['one', 'other']),
  'an exchange of names': ofNames(
    (directory, { perl }) => perl.call('exchange', `${directory}/one`, `${directory}/other`),
    ['one', 'other'],
  ),
  'a change of the mode': ofMetadata(({ handle }) => handle.chmod(0o400)),
  'a change of the owner': ofMetadata(({ handle }) => handle.chown(process.getuid?.() ?? 0, -1)),
  'a change of the times': ofMetadata(({ handle }) => handle.utimes(1, 1)),
  'the end of an inode': deletion,
}

function ofAttribute(operation: 'setAttribute' | 'removeAttribute'): WayToWrite {
  return async ({ space, perl }) => {
    const { path, inode } = await space.file(0)
    await perl.call('setAttribute', path)
    if (operation === 'setAttribute') await perl.call('removeAttribute', path)
    return { write: () => perl.call(operation, path), isSeen: (suspects) => suspects.has(inode) }
  }
}

/** Older kernels report these ways as a loss of events. */
export const waysToChangeAttributes: Record<string, WayToWrite> = {
  'a new extended attribute': ofAttribute('setAttribute'),
  'a removed extended attribute': ofAttribute('removeAttribute'),
}

function covers(ranges: BlockRanges | undefined, [first, end]: BlockRange): boolean {
  return ranges?.below(end).some((range) => range[0] <= first && range[1] === end) ?? false
}
