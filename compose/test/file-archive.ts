/** The tar archive of one ASCII file. Written by hand, so that the doubles do not share the product's library. */
import { join } from 'node:path'

const blockSize = 512

export function pack(name: string, content: string): string {
  const header = Buffer.alloc(blockSize)
  header.write(name)
  header.write('0000444', 100)
  header.write(content.length.toString(8).padStart(11, '0'), 124)
  header.write('        0', 148)
  header.write('ustar\x0000', 257)
  const checksum = header.reduce((sum, byte) => sum + byte, 0)
  header.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148)
  return header.toString() + content.padEnd(3 * blockSize, '\0')
}

export function unpack(archive: string, directory: string): [path: string, content: string] {
  const field = (start: number): string => archive.slice(start, archive.indexOf('\0', start))
  return [join(directory, field(345), field(0)), field(blockSize)]
}
