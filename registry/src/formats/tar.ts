/** Tar archives as iterables. The library loads with the first archive, because most commands read none. */
import { pipeline } from 'node:stream/promises'
import type { Header } from 'tar-stream'

export type TarHeader = Omit<Header, 'pax'> & { pax?: Record<string, string> | null }

export interface TarEntry {
  header: TarHeader
  /** Read the content to its end before the next entry. */
  content: AsyncIterable<Buffer>
}

export interface NewTarEntry {
  header: Pick<TarHeader, 'name' | 'size' | 'mode'> & Partial<TarHeader>
  content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>
  /** In milliseconds since 1970. Default: the header's time, or else the present time. */
  modifiedAt?: number
}

/** The type bits of a file. They keep the library from replacing the mode 0 with its default. */
const regularFile = 0o100000
/** The library would replace a larger ID in a plain header with this ID. */
const plainIdMax = 0o777777

/** Reports a failure of `archive` at the place where its data ends. */
export async function* readTar(archive: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): AsyncGenerator<TarEntry> {
  const parser = (await import('tar-stream')).default.extract()
  let failure: unknown
  async function* input(): AsyncGenerator<Uint8Array> {
    try {
      yield* archive
    } catch (error) {
      failure = error
    }
  }
  // A stream that fails before its reader begins does not tell the cause.
  async function* withCause<T>(stream: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* stream
    } catch (error) {
      throw failure ?? error
    }
  }
  parser.on('error', (error) => {
    failure ??= error
  })
  pipeline(input(), parser as unknown as NodeJS.WritableStream).catch(() => {})
  for await (const entry of withCause(parser))
    yield { header: entry.header as TarHeader, content: withCause(entry as AsyncIterable<Buffer>) }
  if (failure !== undefined) throw failure
}

/** Reads the contents at the pace of the archive's reader. */
export async function* writeTar(entries: Iterable<NewTarEntry> | AsyncIterable<NewTarEntry>): AsyncGenerator<Buffer> {
  const archive = (await import('tar-stream')).default.pack()
  async function addEntries(): Promise<void> {
    for await (const { header, content, modifiedAt } of entries) {
      const mtime = modifiedAt === undefined ? header.mtime : new Date(modifiedAt)
      const entry = archive.entry({
        ...header,
        ...(mtime && { mtime }),
        mode: header.mode | regularFile,
        pax: extensionOf(header),
      })
      await pipeline(content, entry as unknown as NodeJS.WritableStream)
    }
    archive.finalize()
  }
  addEntries().catch((error) => archive.destroy(error))
  yield* archive as AsyncIterable<Buffer>
}

function extensionOf({ uid = 0, gid = 0, pax }: NewTarEntry['header']): TarHeader['pax'] {
  return Math.max(uid, gid) > plainIdMax ? { uid: String(uid), gid: String(gid), ...pax } : pax
}

/** An entry that only its owner can read. */
export function privateTarEntry(name: string, bytes: Uint8Array, fields: Partial<TarHeader> = {}): NewTarEntry {
  return { header: { name, size: bytes.length, mode: 0o600, ...fields }, content: [bytes] }
}
