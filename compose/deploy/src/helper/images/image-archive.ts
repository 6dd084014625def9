/** Reads and filters the tar archives of `docker save` and `docker cp` as streams. */

import { Writable } from 'node:stream'
import { Channel } from '../channel.ts'

export interface ArchiveEntry {
  name: string
  type: 'file' | 'directory' | 'other'
  uid: number
  gid: number
  mode: number
  /** With the blocks of a preceding extended header. */
  header: Buffer
  size: number
  /** Includes the padding. Read it to its end before the next entry. */
  content: AsyncIterable<Buffer>
}

const blockSize = 512
const entryTypes: Record<string, ArchiveEntry['type']> = { 0: 'file', 5: 'directory' }
const padded = (size: number): number => Math.ceil(size / blockSize) * blockSize

export async function* withoutEntries(archive: AsyncIterable<Buffer>, names: readonly string[]): AsyncIterable<Buffer> {
  for await (const { name, header, content } of entriesOf(archive)) {
    const isKept = !names.includes(name)
    if (isKept) yield header
    for await (const chunk of content) if (isKept) yield chunk
  }
  yield Buffer.alloc(2 * blockSize)
}

/** The entry of each layer, from the lowest layer to the highest. */
export async function layerEntriesOf(archive: AsyncIterable<Buffer>): Promise<string[]> {
  const manifest: Buffer[] = []
  for await (const { name, content, size } of entriesOf(archive)) {
    for await (const chunk of content) if (name === 'manifest.json') manifest.push(chunk)
    if (name === 'manifest.json') return JSON.parse(Buffer.concat(manifest, size).toString())?.[0]?.Layers ?? []
  }
  return []
}

export async function* entriesOf(archive: AsyncIterable<Buffer>): AsyncIterable<ArchiveEntry> {
  const input = new Channel(archive, new Writable())
  let extension = Buffer.alloc(0)
  // A `ChannelClosed` would pass for the end of the plugin's connection.
  const explain = (cause: unknown): never => {
    throw new Error('the archive of the image is incomplete', { cause })
  }
  const read = (count: number): Promise<Buffer> => input.read(count).catch(explain)
  async function* contentOf(size: number): AsyncIterable<Buffer> {
    try {
      yield* input.bytes(padded(size))
    } catch (cause) {
      explain(cause)
    }
  }
  for (let header = await read(blockSize); header[0] !== 0; header = await read(blockSize)) {
    const field = (start: number, end: number): string => header.toString('latin1', start, end).replace(/\0.*/s, '')
    // Sizes from 8 GiB are binary, or in a PAX record.
    const ownSize = header[124] === 0x80 ? header.readUIntBE(130, 6) : Number.parseInt(field(124, 136), 8) || 0
    if (field(156, 157) === 'x') {
      extension = Buffer.concat([header, await read(padded(ownSize))])
      continue
    }
    const record = (key: string): string | undefined => new RegExp(`\\d+ ${key}=(.+)\\n`).exec(`${extension}`)?.[1]
    const octal = (start: number): number => Number.parseInt(field(start, start + 8), 8)
    const size = Number(record('size') ?? ownSize)
    yield {
      name: record('path') ?? [field(345, 500), field(0, 100)].filter(Boolean).join('/'),
      type: entryTypes[field(156, 157)] ?? 'other',
      uid: Number(record('uid') ?? octal(108)),
      gid: Number(record('gid') ?? octal(116)),
      mode: octal(100) & 0o7777,
      header: Buffer.concat([extension, header]),
      size,
      content: contentOf(size),
    }
    extension = Buffer.alloc(0)
  }
}
