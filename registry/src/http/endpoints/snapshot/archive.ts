/**
 * Consul's snapshot archive: a gzipped tar of `meta.json`, `state.bin` and `SHA256SUMS` with the checksums of the other
 * two. Does not interpret the state (`state-records.ts` does). Error texts are those of Consul 1.8.
 */
import { pack } from 'msgpackr/pack'
import { Refused } from '../../../errors.ts'
import { type NewTarEntry, privateTarEntry, readTar, writeTar } from '../../../formats/tar.ts'
import type { Compression } from '../../../io/io.ts'

/** The content of `meta.json`, in Consul's order and spelling. */
export interface ArchiveMeta {
  Version: number
  ID: string
  Index: number
  Term: number
  /** Addresses of the servers, as MessagePack in base64: the only server list that old versions of Consul wrote. */
  Peers: string
  Configuration: { Servers: { Suffrage: number; ID: string; Address: string }[] }
  ConfigurationIndex: number
  /** The size of `state.bin` in bytes. */
  Size: number
}

interface ArchivedState {
  index: number
  term: number
  servers: readonly { id: string; address: string; voter: boolean }[]
  /** Milliseconds since 1970. */
  at: number
  /**
   * Must return the same pieces each time: they are read twice, because the size and checksum are needed before the
   * content.
   */
  pieces(): Iterable<Uint8Array>
}

/** Streams the archive at the reader's pace: only one piece of the state is in memory. */
export function writeArchive(state: ArchivedState, packing: Compression): AsyncIterable<Uint8Array> {
  return packing.gzipped(writeTar(files(state, packing)))
}

async function* files(state: ArchivedState, packing: Compression): AsyncGenerator<NewTarEntry> {
  const { index, term, servers, at, pieces } = state
  const stateSum = packing.sha256()
  let size = 0
  for (const piece of pieces()) {
    stateSum.update(piece)
    size += piece.length
    await packing.turn()
  }
  const meta: ArchiveMeta = {
    Version: 1,
    ID: `${term}-${index}-${at}`,
    Index: index,
    Term: term,
    Peers: Buffer.from(pack(servers.map(({ address }) => address))).toString('base64'),
    Configuration: {
      Servers: servers.map(({ id, address, voter }) => ({ Suffrage: voter ? 0 : 1, ID: id, Address: address })),
    },
    ConfigurationIndex: 1,
    Size: size,
  }
  const metaBytes = Buffer.from(`${JSON.stringify(meta)}\n`)
  const metaSum = packing.sha256()
  metaSum.update(metaBytes)
  const sums = Buffer.from(`${metaSum.hex()}  meta.json\n${stateSum.hex()}  state.bin\n`)
  yield { ...privateTarEntry('meta.json', metaBytes), modifiedAt: at }
  yield { header: { name: 'state.bin', size, mode: 0o600 }, content: pieces(), modifiedAt: at }
  yield { ...privateTarEntry('SHA256SUMS', sums), modifiedAt: at }
}

/**
 * Reads and verifies a whole archive.
 * @param onState receives the bytes of the state, which are unverified until this function resolves
 * @throws Refused when the archive is incomplete or invalid; what `packed` or `onState` throws
 */
export async function readArchive(
  packed: AsyncIterable<Uint8Array>,
  packing: Compression,
  onState: (piece: Uint8Array) => Promise<void> | void = () => {},
): Promise<ArchiveMeta> {
  const sums = { 'meta.json': packing.sha256(), 'state.bin': packing.sha256() }
  const small: Record<'meta.json' | 'SHA256SUMS', Uint8Array[]> = { 'meta.json': [], SHA256SUMS: [] }
  // Consul names no step for a fault in the checksum of gzip, which follows the last file.
  const step = (): string | undefined => (small.SHA256SUMS.length === 0 ? 'failed reading snapshot' : undefined)
  for await (const { header, content } of explained(step, readTar(unpacked(packed, packing)))) {
    const { name, size } = header
    if (!isFileName(name)) throw readError(`unexpected file ${JSON.stringify(name)} in snapshot`)
    if (name !== 'state.bin' && size > metadataBytesMax)
      throw readError(`${name} has ${size} bytes, expected at most ${metadataBytesMax}`)
    for await (const piece of explained(() => readFailures[name], content)) {
      if (name !== 'SHA256SUMS') sums[name].update(piece)
      if (name === 'state.bin') await onState(piece)
      else small[name].push(piece)
    }
  }
  const meta = Buffer.concat(small['meta.json'])
  // As in Consul, invalid JSON is reported before bad checksums, and a missing file after them.
  const read = meta.length === 0 ? undefined : metaOf(meta)
  expectSums(Buffer.concat(small.SHA256SUMS).toString(), [
    ['meta.json', sums['meta.json'].hex()],
    ['state.bin', sums['state.bin'].hex()],
  ])
  return read ?? metaOf(meta)
}

/** Size limit of `meta.json` and `SHA256SUMS`. */
const metadataBytesMax = 1024 * 1024

const readFailures = {
  'meta.json': 'failed to decode snapshot metadata',
  'state.bin': 'failed to read or write snapshot data',
  SHA256SUMS: 'failed to read snapshot hashes',
}
const isFileName = (name: string): name is keyof typeof readFailures => Object.hasOwn(readFailures, name)

const readError = (reason: string) => new Refused(`failed to read snapshot file: ${reason}`)

/** Reports a damaged archive together with the step that has failed. */
async function* explained<T>(step: () => string | undefined, source: AsyncIterable<T>): AsyncGenerator<T> {
  try {
    yield* source
  } catch (error) {
    const damage = damageOf(error as Error)
    if (damage === undefined) throw error
    throw step() === undefined ? new Refused(damage) : readError(`${step()}: ${damage}`)
  }
}

/** In Go's words. The errors of the tar library have no code. */
function damageOf(error: Error): string | undefined {
  if (error instanceof DecompressionError) return error.message
  if (error.message === 'Unexpected end of data') return 'unexpected EOF'
  if (/^(Invalid (tar )?header|Header exceeds)/.test(error.message)) return 'archive/tar: invalid tar header'
  return undefined
}

function metaOf(bytes: Buffer): ArchiveMeta {
  const wrong = (why: string) => readError(`${readFailures['meta.json']}: ${why}`)
  let meta: ArchiveMeta | null
  try {
    meta = JSON.parse(bytes.toString())
  } catch {
    throw wrong('unexpected end of JSON input')
  }
  if (typeof meta !== 'object' || meta === null) throw wrong(`expected an object, received ${bytes}`)
  return meta
}

function expectSums(given: string, expected: [name: string, sum: string][]): void {
  const wrong = (why: string) => readError(`failed checking integrity of snapshot: ${why}`)
  const said = new Map<string, string>()
  for (const line of given.split('\n').filter((each) => each !== '')) {
    const [, sum = '', name = ''] = /^([0-9a-fA-F]+) +(.+)$/.exec(line) ?? []
    if (sum === '')
      throw wrong(`expected a checksum and a file name on each line of SHA256SUMS, received ${JSON.stringify(line)}`)
    said.set(name, sum.toLowerCase())
  }
  for (const [name] of said) {
    if (!expected.some(([known]) => known === name)) throw wrong(`list missing hash for ${JSON.stringify(name)}`)
  }
  for (const [name, sum] of expected) {
    if (!said.has(name)) throw wrong(`file missing for ${JSON.stringify(name)}`)
    if (said.get(name) !== sum) throw wrong(`hash check failed for ${JSON.stringify(name)}`)
  }
}

/** The compressed data is truncated or corrupt. */
class DecompressionError extends Refused {
  override name = 'Damaged'
}

const gzipHeaderBytes = 10

async function* unpacked(packed: AsyncIterable<Uint8Array>, packing: Compression): AsyncGenerator<Uint8Array> {
  try {
    yield* packing.gunzipped(expectGzip(packed))
  } catch (error) {
    const reason = zlibErrors[(error as NodeJS.ErrnoException).code ?? '']
    if (reason === undefined) throw error
    throw new DecompressionError(/data check/.test((error as Error).message) ? 'gzip: invalid checksum' : reason, {
      cause: error,
    })
  }
}

/** Go's messages by zlib's error codes. */
const zlibErrors: Readonly<Record<string, string>> = {
  Z_BUF_ERROR: 'unexpected EOF',
  Z_DATA_ERROR: 'flate: corrupt input',
}

async function* expectGzip(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let head: Buffer | undefined = Buffer.alloc(0)
  for await (const piece of packed) {
    if (head === undefined) {
      yield piece
      continue
    }
    head = Buffer.concat([head, piece])
    if (head.length < gzipHeaderBytes) continue
    if (head.readUInt16BE(0) !== 0x1f8b) throw new Refused('failed to decompress snapshot: gzip: invalid header')
    yield head
    head = undefined
  }
  if (head === undefined) return
  throw new Refused(`failed to decompress snapshot: ${head.length === 0 ? 'EOF' : 'unexpected EOF'}`)
}
