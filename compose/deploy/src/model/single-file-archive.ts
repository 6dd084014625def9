/** Docker's tar archive of one file. Pure. */

const blockSize = 512

/** Without the header, whose time differs for each container. */
export const contentOf = (archive: Buffer): string => archive.toString('latin1', headerStartOf(archive) + blockSize)

/** The file's text, without the padding. */
export function fileContentOf(archive: Buffer): string {
  const header = headerStartOf(archive)
  const size = Number.parseInt(archive.toString('latin1', header + 124, header + 135), 8)
  return archive.toString('utf8', header + blockSize, header + blockSize + size)
}

/** Docker extracts an archive only into an existing directory, but creates the parents of an entry. Sets the ustar prefix of the file. */
export function withDirectory(archive: Buffer, directory: string): Buffer {
  const header = archive.subarray(headerStartOf(archive)).subarray(0, blockSize)
  header.write(directory, 345, 155)
  const checksum = header.fill(' ', 148, 156).reduce((sum, byte) => sum + byte, 0)
  header.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148)
  return archive
}

function headerStartOf(archive: Buffer): number {
  const hasExtendedHeader = archive.toString('latin1', 156, 157) === 'x'
  const extendedBlocks = 1 + Math.ceil(Number.parseInt(archive.toString('latin1', 124, 135), 8) / blockSize)
  return hasExtendedHeader ? extendedBlocks * blockSize : 0
}
