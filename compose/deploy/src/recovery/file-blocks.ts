/**
 * Gives a file the content of another file, and writes only the blocks that differ. The reads are synchronous and fit the processor's
 * cache. On two cores, that is faster than parallel reads in Node's thread pool.
 */
import fs from 'node:fs'
import { isTurnOver, nextTurn } from './turns.ts'

const blockSize = 4096
const chunkSize = 128 * 1024
const buffers = { wanted: Buffer.alloc(chunkSize), present: Buffer.alloc(chunkSize) }

/**
 * Where the copy grows, blocks of zeros become holes.
 * @param size of the original. If the original shrinks meanwhile, the rest counts as zeros
 * @param defer returns true if it has copied the blocks, to write them later
 * @returns whether the files differed
 */
export async function updateBlocks(
  original: number,
  copy: number,
  size: number,
  signal: AbortSignal | undefined,
  defer: (blocks: Buffer, position: number) => boolean,
): Promise<boolean> {
  const formerSize = fs.fstatSync(copy).size
  let hasChanged = formerSize !== size
  if (hasChanged) fs.ftruncateSync(copy, size)
  for (let position = 0; position < size; position += chunkSize) {
    if (isTurnOver()) await nextTurn()
    signal?.throwIfAborted()
    const wanted = load(original, size, buffers.wanted.subarray(0, size - position), position)
    const present = load(copy, formerSize, buffers.present.subarray(0, size - position), position)
    if (wanted.equals(present)) continue
    hasChanged = true
    for (const [start, blocks] of differences(wanted, present))
      if (!defer(blocks, position + start)) writeBlocks(copy, blocks, position + start)
  }
  return hasChanged
}

function load(file: number, size: number, buffer: Buffer, position: number): Buffer {
  let length = 0
  for (let count = 1; count > 0 && length < Math.min(buffer.length, size - position); length += count)
    count = fs.readSync(file, buffer, length, buffer.length - length, position + length)
  return buffer.fill(0, length)
}

export function writeBlocks(file: number, blocks: Buffer, position: number): void {
  for (let at = 0; at < blocks.length; ) at += fs.writeSync(file, blocks, at, blocks.length - at, position + at)
}

function* differences(wanted: Buffer, present: Buffer): Iterable<[start: number, blocks: Buffer]> {
  const endOf = (start: number): number => Math.min(start + blockSize, wanted.length)
  for (let start = 0; start < wanted.length; start += blockSize) {
    let end = start
    while (wanted.compare(present, end, endOf(end), end, endOf(end)) !== 0) end = endOf(end)
    if (end > start) yield [start, wanted.subarray(start, end)]
    start = end
  }
}
