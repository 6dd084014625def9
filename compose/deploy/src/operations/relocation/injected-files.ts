/** Copies the secrets and configs that Compose has written into a container's own file system. */

import { posix } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { ContainerOnHost } from '../../engine/hosts.ts'
import { PluginError } from '../../model/errors.ts'
import { notesIn } from '../../model/service-notes.ts'
import type { Original } from './original.ts'

const blockSize = 512

export async function copyInjectedFiles(original: Original, copy: ContainerOnHost): Promise<void> {
  const { host, summary } = original
  for (const path of notesIn(summary.Labels)?.injectedPaths ?? (await addedSecrets(original))) {
    const source = `/containers/${summary.Id}/archive?${new URLSearchParams({ path })}`
    const archive = await host.engine.stream({ method: 'GET', path: source }).then(buffer, (error) => {
      // The container has deleted the file, or Compose has not written it yet.
      if (!(error instanceof PluginError && error.status === 404)) throw error
    })
    if (archive === undefined) continue
    const body = Readable.from([withDirectory(archive, posix.dirname(path).slice(1))])
    const headers = { 'content-type': 'application/x-tar' }
    const target = `/containers/${copy.id}/archive?path=/`
    await buffer(await copy.host.engine.stream({ method: 'PUT', path: target, headers, body }))
  }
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
  const hasExtendedHeader = archive.toString('latin1', 156, 157) === 'x'
  const extendedBlocks = 1 + Math.ceil(Number.parseInt(archive.toString('latin1', 124, 135), 8) / blockSize)
  const header = archive.subarray(hasExtendedHeader ? extendedBlocks * blockSize : 0).subarray(0, blockSize)
  header.write(directory, 345, 155)
  const checksum = header.fill(' ', 148, 156).reduce((sum, byte) => sum + byte, 0)
  header.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148)
  return archive
}
