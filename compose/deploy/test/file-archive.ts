/** The tar archive of one ASCII file, with only the fields that the doubles read. */
import { join } from 'node:path'

const blockSize = 512

export function pack(name: string, content: string): string {
  const header = name.padEnd(124, '\0') + content.length.toString(8).padStart(11, '0')
  return header.padEnd(blockSize, '\0') + content.padEnd(3 * blockSize, '\0')
}

export function unpack(archive: string, directory: string): [path: string, content: string] {
  const field = (start: number): string => archive.slice(start, archive.indexOf('\0', start))
  return [join(directory, field(345), field(0)), field(blockSize)]
}
