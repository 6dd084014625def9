/** Reads the standby's copy from its disk, for the owner's baseline and for the daily check. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBytes } from '../../helper/protocol.ts'
import { type BlockSums, readSums } from '../trees/block-sums.ts'
import { isFile, listTree, metadataOf, openFile, pathOfDescriptor, readAttributes } from '../trees/tree.ts'
import type { DescribedEntry } from './round-protocol.ts'

/** @param seed null leaves the checksums empty */
export async function* describeCopy(top: string, seed: string | null): AsyncIterable<DescribedEntry> {
  const listing = await listTree(top)
  const attributes = await readAttributes(top, listing)
  for (const [at, listed] of listing.entries()) {
    const sums = seed !== null && isFile(listed) ? await sumsOf(openFile(top, listed.paths[0], listed.inode), seed) : {}
    yield [listed.paths, metadataOf({ ...listed, attributes: attributes[at] ?? '' }), sums]
  }
}

/** The owner names the path, and the copy may have links to the host's files. @returns undefined unless the path is a file of the copy */
export function openInCopy(top: string, path: string): number | undefined {
  const file = openFile(top, path, undefined)
  if (file === undefined) return undefined
  const expected = toBytes(posix.join(fs.realpathSync(posix.dirname(top)), posix.basename(top))) + path
  if (fs.readlinkSync(pathOfDescriptor(file), 'latin1') === expected) return file
  fs.closeSync(file)
  return undefined
}

/** Closes the file. A missing file has no checksums. */
export async function sumsOf(file: number | undefined, seed: string, regions?: [number, number]): Promise<BlockSums> {
  if (file === undefined) return {}
  const reading = { file, size: fs.fstatSync(file).size, ...(regions && { regions }) }
  return readSums(seed, reading).finally(() => fs.closeSync(file))
}
