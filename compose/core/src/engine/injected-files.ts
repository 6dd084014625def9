/** Reads the secrets and configs that Compose has written into a container's own file system. */

import { buffer } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import { readTar } from 'registry/tar'
import type { ContainerSummary } from '../model/docker-shapes.ts'
import { PluginError } from '../model/errors.ts'
import type { InjectedFile } from '../model/revision.ts'
import { notesIn } from '../model/service-notes.ts'
import type { Engine } from './engine.ts'

export async function injectedFilesOf(engine: Engine, summary: ContainerSummary): Promise<InjectedFile[]> {
  const files: InjectedFile[] = []
  for (const path of notesIn(summary.Labels)?.injectedPaths ?? (await addedSecrets(engine, summary))) {
    const source = `/containers/${summary.Id}/archive?${new URLSearchParams({ path })}`
    const archive = await engine.stream({ method: 'GET', path: source }).then(buffer, (error) => {
      // The container has deleted the file, or Compose has not written it yet.
      if (!(error instanceof PluginError && error.status === 404)) throw error
    })
    if (archive !== undefined) files.push({ path, archive: archive.toString('base64') })
  }
  return files
}

/** The bytes of the file. Its archive also has a time, which differs for each container. */
export async function injectedContentOf({ archive }: InjectedFile): Promise<Buffer> {
  for await (const { content } of readTar([Buffer.from(archive, 'base64')])) return await buffer(content)
  return Buffer.alloc(0)
}

export async function haveSameContents(one: readonly InjectedFile[], other: readonly InjectedFile[]): Promise<boolean> {
  return isDeepStrictEqual(
    await Array.fromAsync(one, injectedContentOf),
    await Array.fromAsync(other, injectedContentOf),
  )
}

/** Without notes, only the secrets in their usual directory can be found. */
async function addedSecrets(engine: Engine, summary: ContainerSummary): Promise<string[]> {
  const changes = await engine.find<{ Path: string }[] | null>(`/containers/${summary.Id}/changes`)
  return (changes ?? [])
    .map(({ Path }) => Path)
    .filter(
      (path) => /^\/run\/secrets\/[^/]+$/.test(path) && !summary.Mounts?.some((each) => each.Destination === path),
    )
}
