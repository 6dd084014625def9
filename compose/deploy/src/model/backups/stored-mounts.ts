/** Translates between the paths that a container has seen and the directories of its backup. Pure. */
import { posix } from 'node:path'
import { unescape as percentDecoded } from 'node:querystring'
import type { BackedUpContainer } from 'rollcall-core/model/backups/backed-up-containers'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { composeIdentity } from 'rollcall-core/model/labels'
import { contains } from 'rollcall-core/model/placement/project-data'

export interface StoredMount {
  /** The path in the container. */
  target: string
  /** The directory in the snapshot. */
  name: string
  /** Leads from that directory's data to the mount, whose source may lie inside the source of another mount. Usually ''. */
  subpath: string
}

/** The part of one mount that belongs to a wanted path. */
export interface StoredPart extends StoredMount {
  /** Leads from the mount to the wanted path. '' if the whole mount is wanted. */
  inside: string
}

/**
 * The mounts whose content the backup has. Of several replicas, the first replica counts.
 * @param containers empty for a backup without a counter, which describes no containers
 */
export function storedMountsOf(backup: Backup, containers: readonly BackedUpContainer[]): StoredMount[] {
  const names = Object.keys(backup.sizes).filter((name) => !backup.disposable?.includes(name))
  const numberOf = ({ summary }: BackedUpContainer): number => composeIdentity(summary.Labels)?.number ?? 0
  const [first] = containers
    .filter(({ summary }) => composeIdentity(summary.Labels)?.service === backup.service)
    .sort((one, other) => numberOf(one) - numberOf(other))
  // The reverse of `directoryNameOf`.
  if (first === undefined)
    return names.map((name) => ({ target: `/${percentDecoded(name.replaceAll('_', '/'))}`, name, subpath: '' }))
  const { Mounts, HostConfig } = first.details
  return (Mounts ?? []).flatMap(({ Name, Source, Destination: target }) => {
    const inVolume = HostConfig.Mounts?.find(({ Target }) => Target === target)?.VolumeOptions?.Subpath
    const keys = [Name ?? [], Source].flat().map((key) => (inVolume ? posix.join(key, inVolume, '.') : key))
    const matches = names.flatMap((name) => {
      const stored = backup.data?.[name]?.key
      const key = keys.find((each) => stored !== undefined && `${each}/`.startsWith(`${stored}/`))
      return key === undefined ? [] : { target, name, subpath: key.slice(stored?.length) }
    })
    return matches.slice(0, 1)
  })
}

/** The innermost mount that has the path, and then the mounts below the path. Each mount follows the mounts that it covers. */
export function partsOf(mounts: readonly StoredMount[], path: string): StoredPart[] {
  const sorted = mounts.toSorted((one, other) => one.target.length - other.target.length)
  const outer = sorted.findLast(({ target }) => contains(target, path))
  const inner = sorted.filter(({ target }) => target !== path && contains(path, target))
  return [
    ...(outer ? [{ ...outer, inside: path.slice(outer.target.length) }] : []),
    ...inner.map((mount) => ({ ...mount, inside: '' })),
  ]
}
