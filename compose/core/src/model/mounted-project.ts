/** Finds the files and directories of the project among the mounts of a container. Pure. */
import { posix } from 'node:path'
import type { ContainerSummary, MountPoint } from './docker-shapes.ts'
import { type ProjectPlace, pathOnHost } from './host-paths.ts'
import { composeIdentity, mountsInLabels, mountsLabel } from './labels.ts'
import { contains, type ProjectMount } from './placement/project-data.ts'

/** `source` is the absolute path on the host. */
export type HostMount = ProjectMount & { source: string }

/** @param all the containers of the project */
export function projectMountsOn(
  place: ProjectPlace,
  container: ContainerSummary,
  all: readonly ContainerSummary[],
): HostMount[] {
  if (mountsLabel in container.Labels)
    return mountsInLabels(container.Labels).map((mount) => ({ ...mount, source: pathOnHost(place, mount) }))
  // Plain Compose has mounted the files of a project directory on the host.
  const directory = composeIdentity(container.Labels)?.directory ?? ''
  const bindsOf = ({ Mounts }: ContainerSummary): MountPoint[] => (Mounts ?? []).filter(({ Type }) => Type === 'bind')
  const written = all.flatMap(bindsOf).filter(({ RW }) => RW)
  return bindsOf(container)
    .filter(({ Source }) => directory !== '' && contains(directory, Source))
    .map(({ Source: source }) => ({
      path: posix.relative(directory, source) || '.',
      isData: written.some(({ Source }) => contains(Source, source) || contains(source, Source)),
      source,
    }))
}
