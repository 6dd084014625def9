/**
 * Waits until the writes to some files have ended. Linux sets the ctime when a write begins, and neither a flush nor the freezer waits for
 * a direct write. `perl/await-writes.pl` makes the system calls.
 */
import { execFile } from 'node:child_process'
import fs from 'node:fs'
import { promisify } from 'node:util'
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { perlSources } from 'rollcall-core/perl/sources'

export interface WrittenFile {
  /** A string of bytes. */
  path: string
  /** `DEVICE INODE`. */
  inode: string
  /**
   * Whether to wait for asynchronous direct writes too. On ext4, that opens the file for writing, and a program that watches the directory
   * may take the closing for the end of an upload.
   */
  isDirect: boolean
}

/** `gone` means that the path has no such file, and `unknown` that the file system offers no way to wait. */
export type WriteOutcome = 'ended' | 'gone' | 'unknown'

const removexattrNumbers: Partial<Record<NodeJS.Architecture, number>> = { x64: 197, arm64: 14 }
const sectorSize = 512

export async function awaitWrites(files: readonly WrittenFile[]): Promise<WriteOutcome[]> {
  const removexattr = removexattrNumbers[process.arch]
  if (files.length === 0 || removexattr === undefined) return files.map(() => 'unknown')
  const numbers = [removexattr, fs.constants.O_NOFOLLOW, fs.constants.O_DIRECTORY].map(String)
  const run = promisify(execFile)('perl', ['-e', perlSources['await-writes.pl'] ?? '', ...numbers], {
    env: { ...process.env, LC_ALL: 'C' },
    maxBuffer: Infinity,
  })
  const lines = files.map(({ path, inode, isDirect }) => `${toBuffer(path).toString('hex')} ${inode} ${+isDirect}\n`)
  // If Perl ends early, its exit status reports the failure.
  run.child.stdin?.on('error', () => {}).end(lines.join(''))
  return (await run).stdout.split('\n', files.length) as WriteOutcome[]
}

/** A guess for files whose writers are unknown. Direct writes consist of whole sectors. */
export const suggestsDirectWrites = (size: number): boolean => size % sectorSize === 0
