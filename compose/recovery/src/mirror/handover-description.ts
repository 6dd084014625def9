/**
 * The file in which a former owner describes the data that it has handed over. The file has format 1, and one JSON value in each line:
 * the header, then each part with its entries and `null`, and a last `null`. Neither the writer nor the reader holds more than a few lines.
 */
import fs from 'node:fs'
import { dirname } from 'node:path'
import { Writable } from 'node:stream'
import { Channel } from 'rollcall-core/protocol/channel'
import type { RecoveryContext } from '../host/context.ts'
import { flushFiles } from '../system/programs.ts'
import type { BlockSums } from '../trees/block-sums.ts'
import type { ConfirmedData, ConfirmedPart } from './confirmed-data.ts'

interface Header {
  format: number
  /** As in `HandoverRecord`. */
  index: number
  seed: string
}

/** The checksums of a large file take several lines. `end` is null in the last of these lines. */
export type DescribedLine = [
  path: string,
  metadata: [mode: number, uid: number, gid: number, size: number, detail: string],
  regions: [first: number, end: number | null],
  sums: BlockSums,
]

export interface DescribedPart extends Omit<ConfirmedPart, 'entries'> {
  seed: string
  /** Ends when the next part is requested. */
  lines: AsyncIterable<DescribedLine>
}

const format = 1
const regionsPerLine = 64
const batchLength = 256_000

/** The file appears only when it is complete and on the disk. @param path in this container */
export async function saveDescription(
  { usableSpace }: RecoveryContext,
  path: string,
  index: number,
  data: ConfirmedData,
): Promise<void> {
  const temporary = `${path}.new`
  try {
    await using file = await fs.promises.open(temporary, 'w', 0o600)
    for (const batch of batchesOf(valuesOf(index, data))) {
      if (usableSpace(dirname(path)) < batch.length) throw new Error('the disk is full')
      await file.writeFile(batch)
    }
    await file.sync()
    fs.renameSync(temporary, path)
  } finally {
    fs.rmSync(temporary, { force: true })
  }
  await flushFiles(dirname(path), [dirname(path)])
}

/** @throws Error if the file is damaged, or belongs to another handover */
export async function* readDescription(path: string, index: number): AsyncIterable<DescribedPart> {
  await using file = await fs.promises.open(path)
  const channel = new Channel(file.createReadStream({ autoClose: false }), new Writable())
  const header = await channel.receive<Header>()
  if (header.format !== format || header.index !== index) throw new Error('the description belongs to another handover')
  async function* untilNull<T>(): AsyncIterable<T> {
    for (let value = await channel.receive<T | null>(); value !== null; value = await channel.receive<T | null>())
      yield value
  }
  for await (const part of untilNull<Omit<ConfirmedPart, 'entries'>>()) {
    const lines = untilNull<DescribedLine>()
    yield { ...part, seed: header.seed, lines }
    for await (const _ of lines);
  }
}

function* valuesOf(index: number, { seed, parts }: ConfirmedData): Iterable<unknown> {
  yield { format, index, seed } satisfies Header
  for (const { path, isCoarse, isDisposable, entries } of parts) {
    yield { path, isCoarse, isDisposable }
    for (const [name, { mode, uid, gid, size, detail, sums }] of entries)
      for (const [regions, slice] of slicesOf(sums))
        yield [name, [mode, uid, gid, size, detail], regions, slice] satisfies DescribedLine
    yield null
  }
  yield null
}

/** The slices cover all regions, including the regions of zeros. */
function* slicesOf(sums: BlockSums): Iterable<[regions: DescribedLine[2], sums: BlockSums]> {
  const all = Object.entries(sums)
  for (let at = 0; at === 0 || at < all.length; at += regionsPerLine) {
    const first = at === 0 ? 0 : Number(all[at]?.[0])
    const next = all[at + regionsPerLine]
    yield [[first, next ? Number(next[0]) : null], Object.fromEntries(all.slice(at, at + regionsPerLine))]
  }
}

function* batchesOf(values: Iterable<unknown>): Iterable<string> {
  let batch = ''
  for (const value of values) {
    batch += `${JSON.stringify(value)}\n`
    if (batch.length < batchLength) continue
    yield batch
    batch = ''
  }
  yield batch
}
