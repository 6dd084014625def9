/** Reads and writes the secrets and configs that Compose has written into a container's own file system. */

import { posix } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { ContainerOnHost } from '../../engine/hosts.ts'
import { PluginError } from '../../model/errors.ts'
import type { InjectedFile } from '../../model/revision.ts'
import { notesIn } from '../../model/service-notes.ts'
import type { Original } from './original.ts'

const blockSize = 512

export async function injectedFilesOf(original: Original): Promise<InjectedFile[]> {
  const { host, summary } = original
  const files: InjectedFile[] = []
  for (const path of notesIn(summary.Labels)?.injectedPaths ?? (await addedSecrets(original))) {
    const source = `/containers/${summary.Id}/archive?${new URLSearchParams({ path })}`
    const archive = await host.engine.stream({ method: 'GET', path: source }).then(buffer, (error) => {
      // The container has deleted the file, or Compose has not written it yet.
      if (!(error instanceof PluginError && error.status === 404)) throw error
    })
    if (archive !== undefined) files.push({ path, archive: archive.toString('base64') })
  }
  return files
}

export async function injectFiles({ host, id }: ContainerOnHost, files: readonly InjectedFile[]): Promise<void> {
  for (const { path, archive } of files) {
    const body = Readable.from([withDirectory(Buffer.from(archive, 'base64'), posix.dirname(path).slice(1))])
    const headers = { 'content-type': 'application/x-tar' }
    await buffer(await host.engine.stream({ method: 'PUT', path: `/containers/${id}/archive?path=/`, headers, body }))
  }
}

/** Without the header, whose time differs for each container. */
export function injectedContentOf({ archive }: InjectedFile): string {
  const bytes = Buffer.from(archive, 'base64')
  return bytes.toString('latin1', headerStartOf(bytes) + blockSize)
}

function headerStartOf(archive: Buffer): number {
  const hasExtendedHeader = archive.toString('latin1', 156, 157) === 'x'
  const extendedBlocks = 1 + Math.ceil(Number.parseInt(archive.toString('latin1', 124, 135), 8) / blockSize)
  return hasExtendedHeader ? extendedBlocks * blockSize : 0
}

/** Without notes, only the secrets in their usual directory can be found. */
async function addedSecrets({ host, summary }: Original): Promise<string[]> {
  const changes = await host.engine.find<{ Path: string }[] | null>(`/containers/${summary.Id}/changes`)
  return (changes ?? [])
    .map(({ Path }) => Path)
    .filter(
      (path) => /^\/run\/secrets\/[^/]+$/.test(path) && !summary.Mounts?.some((each) => each.Destination === path),
    )
}

/** Docker extracts an archive only into an existing directory, but creates the parents of an entry. Sets the ustar prefix of the only file. */
function withDirectory(archive: Buffer, directory: string): Buffer {
  const header = archive.subarray(headerStartOf(archive)).subarray(0, blockSize)
  header.write(directory, 345, 155)
  const checksum = header.fill(' ', 148, 156).reduce((sum, byte) => sum + byte, 0)
  header.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148)
  return archive
}
