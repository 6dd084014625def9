/** The parts of an image reference, `[REGISTRY/]PATH[:TAG][@DIGEST]`. Pure. */

interface ImageName {
  /** As Docker prints it: without `docker.io/` and `library/`. */
  repository: string
  registry: string
  /** The tag, or the digest if the reference has a digest. */
  version: string
  isDigest: boolean
  /** Names exactly one image. To some endpoints, a repository without a tag means all its tags. */
  reference: string
}

export function parseImageName(name: string): ImageName {
  const [, path = '', tag = 'latest', digest] = /^(.*?)(?::([^:/@]+))?(?:@(.*))?$/s.exec(name) ?? []
  const repository = path.replace(/^(index\.)?docker\.io\//, '').replace(/^library\/(?=[^/]+$)/, '')
  return {
    repository,
    registry: /^([^/]*[.:][^/]*|localhost)\//.exec(repository)?.[1] ?? 'docker.io',
    version: digest ?? tag,
    isDigest: digest !== undefined,
    reference: digest === undefined ? `${repository}:${tag}` : `${repository}@${digest}`,
  }
}

/** Whether the client has named the image by its ID, or by the start of its ID. */
export const isIdOf = (name: string, { Id }: { Id: string }): boolean =>
  Id.startsWith(name.startsWith('sha256:') ? name : `sha256:${name}`)
