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

const places = { name: 0, mode: 100, owner: 108, group: 116, size: 124, time: 136, sum: 148, type: 156, magic: 257 }
const longestOctal = 8 ** 11

/** @param at milliseconds since 1970 */
export function tarHeader(name: string, size: number, at: number): Buffer {
  const header = Buffer.alloc(tarBlockBytes)
  const octal = (value: number, place: number, digits: number) =>
    header.write(value.toString(8).padStart(digits, '0'), place, 'latin1')
  header.write(name, places.name, 'latin1')
  octal(0o600, places.mode, 7)
  octal(0, places.owner, 7)
  octal(0, places.group, 7)
  if (size < longestOctal) octal(size, places.size, 11)
  else {
    header[places.size] = 0x80
    header.writeUIntBE(size, places.size + 6, 6)
  }
  octal(Math.floor(at / 1000), places.time, 11)
  header.write('0', places.type, 'latin1')
  header.write('ustar\0', places.magic, 'latin1')
  header.write('00', places.magic + 6, 'latin1')
  octal(sumOf(header), places.sum, 6)
  header.write('\0 ', places.sum + 6, 'latin1')
  return header
}

/** Name and size of the file that follows; undefined for an invalid header. */
export function tarEntry(header: Buffer): { name: string; size: number } | undefined {
  const text = (place: number, length: number) => header.toString('utf8', place, place + length).replace(/\0.*$/s, '')
  if (Number.parseInt(text(places.sum, 8), 8) !== sumOf(header)) return undefined
  const binary = header[places.size] === 0x80
  const size = binary ? header.readUIntBE(places.size + 6, 6) : Number.parseInt(text(places.size, 12), 8)
  return Number.isSafeInteger(size) ? { name: text(places.name, 100), size } : undefined
}

export function isTarEnd(header: Buffer): boolean {
  return header.every((byte) => byte === 0)
}

/** The header's checksum, for which its own field counts as blanks. */
function sumOf(header: Buffer): number {
  let sum = 8 * 0x20
  for (const [place, byte] of header.entries()) if (place < places.sum || place >= places.sum + 8) sum += byte
  return sum
}
