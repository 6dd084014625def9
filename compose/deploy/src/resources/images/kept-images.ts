/** The tags that keep the images of a project's revisions. Without a tag, a rebuild or `docker image prune` would remove an old image. */

import { hash } from 'node:crypto'
import type { Host } from 'rollcall-core/engine/hosts'
import type { KeptImage } from 'rollcall-core/model/revision'
import { parseImageName } from './image-name.ts'

const marker = 'rollcall-revision-'

export const isKeptName = (name: string): boolean => /:rollcall-revision-[0-9a-f]{20}$/.test(name)

/** The registry lists this hash, which does not reveal the image's name. */
export const keptHashOf = ({ name, version }: Pick<KeptImage, 'name' | 'version'>): string =>
  hash('sha256', `${parseImageName(name).repository} ${version[0]}`).slice(0, 12)

const prefixOf = (project: string): string => `:${marker}${hash('sha256', project).slice(0, 8)}`

/** Another repository would give the image a further digest in the containerd store. */
export function keptNameOf(project: string, image: Pick<KeptImage, 'name' | 'version'>): string {
  const { repository } = parseImageName(image.name)
  const isId = /^(sha256|[0-9a-f]{64})$/.test(repository)
  return `${isId ? 'image' : repository}${prefixOf(project)}${keptHashOf(image)}`
}

/** Docker removes an image with its last tag, unless a container uses the image. */
export async function releaseImages({ engine }: Host, project: string, keptHashes: readonly string[]): Promise<void> {
  const images = await engine.call<{ RepoTags: string[] | null }[]>('GET', '/images/json')
  for (const name of images.flatMap(({ RepoTags }) => RepoTags ?? [])) {
    const [, ownHash] = name.split(prefixOf(project))
    if (!isKeptName(name) || ownHash === undefined || keptHashes.includes(ownHash)) continue
    await engine.call('DELETE', `/images/${name}`).catch((error) => {
      if (![404, 409].includes(error.status)) throw error
    })
  }
}
