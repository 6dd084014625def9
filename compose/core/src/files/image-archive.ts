/** Reads and filters the tar archives of `docker save` as streams. */
import { json } from 'node:stream/consumers'
import { readTar, type TarEntry, writeTar } from 'registry/tar'

export async function* withoutEntries(archive: AsyncIterable<Buffer>, names: readonly string[]): AsyncIterable<Buffer> {
  async function* keptEntries(): AsyncIterable<TarEntry> {
    for await (const entry of readTar(archive)) {
      if (names.includes(entry.header.name)) await skip(entry)
      else yield entry
    }
  }
  try {
    yield* writeTar(keptEntries())
  } catch (cause) {
    throw new Error('the archive of the image is incomplete', { cause })
  }
}

/** The entry of each layer, from the lowest layer to the highest. */
export async function layerEntriesOf(archive: AsyncIterable<Buffer>): Promise<string[]> {
  for await (const entry of readTar(archive)) {
    if (entry.header.name === 'manifest.json') {
      const manifest = (await json(entry.content)) as { Layers?: string[] }[] | null
      return manifest?.[0]?.Layers ?? []
    }
    await skip(entry)
  }
  return []
}

async function skip({ content }: TarEntry): Promise<void> {
  for await (const _chunk of content);
}
