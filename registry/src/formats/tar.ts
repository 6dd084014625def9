/**
 * The subset of tar for an archive of a few plain files: POSIX.1-1988 `ustar`, with large sizes as GNU tar and Go write
 * them.
 */

export const tarBlockBytes = 512
/** Two empty blocks after the last file. */
export const tarEnd = Buffer.alloc(2 * tarBlockBytes)

/** Fills the last block of a file. */
export function tarPadding(size: number): Buffer {
  return Buffer.alloc((tarBlockBytes - (size % tarBlockBytes)) % tarBlockBytes)
}

const offsets = { name: 0, mode: 100, owner: 108, group: 116, size: 124, time: 136, sum: 148, type: 156, magic: 257 }
const longestOctal = 8 ** 11

/** @param at milliseconds since 1970 @param owner the ID of the user and of the group */
export function tarHeader(name: string, size: number, at: number, owner = 0): Buffer {
  const header = Buffer.alloc(tarBlockBytes)
  const octal = (value: number, offset: number, digits: number) =>
    header.write(value.toString(8).padStart(digits, '0'), offset, 'latin1')
  header.write(name, offsets.name, 'latin1')
  octal(0o600, offsets.mode, 7)
  octal(owner, offsets.owner, 7)
  octal(owner, offsets.group, 7)
  if (size < longestOctal) octal(size, offsets.size, 11)
  else {
    header[offsets.size] = 0x80
    header.writeUIntBE(size, offsets.size + 6, 6)
  }
  octal(Math.floor(at / 1000), offsets.time, 11)
  header.write('0', offsets.type, 'latin1')
  header.write('ustar\0', offsets.magic, 'latin1')
  header.write('00', offsets.magic + 6, 'latin1')
  octal(sumOf(header), offsets.sum, 6)
  header.write('\0 ', offsets.sum + 6, 'latin1')
  return header
}

/** Name and size of the file that follows; undefined for an invalid header. */
export function tarEntry(header: Buffer): { name: string; size: number } | undefined {
  const text = (offset: number, length: number) =>
    header.toString('utf8', offset, offset + length).replace(/\0.*$/s, '')
  if (Number.parseInt(text(offsets.sum, 8), 8) !== sumOf(header)) return undefined
  const binary = header[offsets.size] === 0x80
  const size = binary ? header.readUIntBE(offsets.size + 6, 6) : Number.parseInt(text(offsets.size, 12), 8)
  return Number.isSafeInteger(size) ? { name: text(offsets.name, 100), size } : undefined
}

export function isTarEnd(header: Buffer): boolean {
  return header.every((byte) => byte === 0)
}

/** The header's checksum, for which its own field counts as blanks. */
function sumOf(header: Buffer): number {
  let sum = 8 * 0x20
  for (const [offset, byte] of header.entries()) if (offset < offsets.sum || offset >= offsets.sum + 8) sum += byte
  return sum
}
