/**
 * Small JSON files in the data directory. They are replaced atomically, and durable when the promise resolves. Each has a checksum,
 * because a flipped bit may give another port or node id and still be valid JSON. A file edited by hand may be without one.
 *
 * A file is `{ checksum, document }`, which is format 1. A file of a higher format has a `format` as well, and its
 * checksum is that of `[format, document]`.
 *
 * A secret may be stored beside the document, with a checksum of its own.
 */
import { crc32 } from 'node:zlib'
import { Corrupt, TooNew } from '../../errors.ts'
import { parseJsonText } from '../../formats/json-text.ts'
import type { Disk } from '../../io/io.ts'
import { decodeTextFile } from '../../lib/text-file.ts'

/** The newest format of these files that this build understands. */
const newestFormat = 1

/** Undefined when the file does not exist. @throws Corrupt when it is not JSON, or fails its checksum; TooNew */
export async function loadJson(disk: Pick<Disk, 'read'>, file: string): Promise<unknown> {
  return (await loadWithSecret(disk, file)).document
}

/** As `loadJson`, and returns the secret beside the document; '' for none. */
export async function loadWithSecret(
  disk: Pick<Disk, 'read'>,
  file: string,
): Promise<{ document: unknown; secret: string }> {
  const bytes = await disk.read(file)
  if (bytes === undefined) return { document: undefined, secret: '' }
  let value: unknown
  try {
    value = parseJsonText(decodeTextFile(bytes))
  } catch (error) {
    // The received text may be a secret.
    const reason = (error as Error).message.replace(/, received .*/s, '')
    throw new Corrupt(`${file} in the data directory is not valid JSON: ${reason}; restore or delete the file`, {
      cause: error,
    })
  }
  if (value === null || typeof value !== 'object' || !('checksum' in value || 'document' in value)) {
    return { document: value, secret: '' }
  }
  const { format, checksum, document, secret = '', secretChecksum } = value as Record<string, unknown>
  const content = format === undefined ? document : [format, document]
  const isSecretSound = secret === '' || (typeof secret === 'string' && secretChecksum === checksumOf(secret))
  if (document === undefined || checksum !== checksumOf(content) || !isSecretSound) {
    throw new Corrupt(
      `${file} in the data directory has an invalid checksum; restore or delete the file. If you edited it ` +
        'on purpose, replace its contents with only the value of its "document" field',
    )
  }
  if (typeof format === 'number' && format > newestFormat) {
    throw new TooNew(`${file} in the data directory`, format, newestFormat)
  }
  return { document, secret: secret as string }
}

/** @param secret '' for none */
export function saveJson(disk: Disk, file: string, value: unknown, secret = ''): Promise<void> {
  return writeFileAtomically(disk, file, checksummedText(value, secret))
}

/** The document with its checksum, as `loadJson` reads it. */
export function checksummedText(value: unknown, secret = ''): string {
  const beside = secret === '' ? {} : { secret, secretChecksum: checksumOf(secret) }
  return `${JSON.stringify({ checksum: checksumOf(value), document: value, ...beside }, null, 1)}\n`
}

/** Writes a temporary file and renames it, so that a crash leaves either the old or the new text. */
export async function writeFileAtomically(disk: Disk, file: string, text: string): Promise<void> {
  const beside = `${file}.new`
  await disk.remove(beside)
  await disk.write(beside, 0, [new TextEncoder().encode(text)])
  await disk.sync(beside)
  await disk.rename(beside, file)
  await disk.syncFolder(file.includes('/') ? file.slice(0, file.lastIndexOf('/')) : '')
}

/** CRC-32 of the compact JSON, in hexadecimal, so that whitespace in the file does not matter. */
function checksumOf(document: unknown): string {
  return crc32(JSON.stringify(document)).toString(16).padStart(8, '0')
}
