/** Reads files as a container sees them, through Docker's archives. This works for a stopped container and for an image without a shell. */
import { buffer, text } from 'node:stream/consumers'
import { readTar, type TarEntry } from 'registry/tar'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import type { Owner } from 'rollcall-core/protocol/file-sync'
import type { FileAttributes } from '../../model/file-access.ts'

export interface ContainerFile extends FileAttributes {
  /** Relative to the requested path; '' for that path itself. */
  path: string
}

const timeout = 5000
const headerBytes = 512

/** Docker sends the content too, so a listing ends after this many bytes. */
const listedBytesMax = 500_000

/**
 * The path itself, and then the first files and directories below it. Leaves out links and special files.
 * @param root the host's user and group that the container sees as root. Docker's archives have the host's IDs
 */
export async function listContainerFiles(
  container: ContainerOnHost,
  path: string,
  root: Owner,
): Promise<ContainerFile[]> {
  const files: ContainerFile[] = []
  let bytes = 0
  for await (const { header, content } of archiveOf(container, path)) {
    const { name, type, mode, size, pax } = header
    const relative = name.split('/').filter(Boolean).slice(1).join('/')
    // Large IDs are in the extended header.
    const uid = idInContainer(Number(pax?.uid ?? header.uid), root.uid)
    const gid = idInContainer(Number(pax?.gid ?? header.gid), root.gid)
    const isDirectory = type === 'directory'
    if (isDirectory || type === 'file') files.push({ path: relative, uid, gid, mode: mode & 0o7777, isDirectory })
    bytes += headerBytes + size
    if (bytes > listedBytesMax) break
    await buffer(content)
  }
  return files
}

const idInContainer = (id: number, rootId: number): number => (id < rootId ? id : id - rootId)

/** Returns '' for a missing file. */
export async function readContainerFile(container: ContainerOnHost, path: string): Promise<string> {
  try {
    for await (const { header, content } of archiveOf(container, path))
      if (header.size <= listedBytesMax) return await text(content)
      else throw new Error(`${path} has ${header.size} bytes; expected at most ${listedBytesMax}`)
  } catch (error) {
    if ((error as { status?: number }).status !== 404) throw error
  }
  return ''
}

async function* archiveOf({ host, id }: ContainerOnHost, path: string): AsyncIterable<TarEntry> {
  const archive = await host.engine.stream({
    method: 'GET',
    path: `/containers/${id}/archive?${new URLSearchParams({ path })}`,
    signal: AbortSignal.timeout(timeout),
  })
  try {
    yield* readTar(archive)
  } finally {
    // Docker locks the container until the archive ends.
    archive.destroy()
  }
}
