/** Which mounts of a project are data that stays on one host, and which are files that the plugin copies. Pure. */

import { posix } from 'node:path'
import { isNeverData } from 'registry/data-paths'
import type { ComposeProject } from './compose-project.ts'

export interface DataItem {
  /** `volume:NAME` with Docker's name of the volume, `path:/absolute/path`, or `project:relative/path` (`project:.` for the directory itself). */
  key: string
  kind: 'volume' | 'path' | 'project'
  /** The key without its kind. */
  name: string
  /** The services that mount the item. */
  services: string[]
}

export interface ProjectMount {
  /** Relative to the project directory. Starts with `..` for a file outside of the directory. */
  path: string
  /** Whether a container of the project may write at, above or below this path. */
  isData: boolean
  /** Set for the file of a secret or config. */
  isSecret?: boolean | undefined
}

export interface Mount extends Omit<DataItem, 'services'> {
  service: string
  /** The absolute path as Compose sees it. Undefined if the mount cannot overlap with a path. */
  source: string | undefined
  isWritable: boolean
  isSecret?: boolean
}

/** The project directory of a container that has none. No path is below it, so all mounts are paths of the host. */
export const noDirectory = '/\0'

/**
 * Named volumes, writable mounts, and the read-only mounts that overlap with a writable mount. System paths such as Docker's socket are not data.
 * @param directory the project directory on the user's machine
 */
export function dataOf(project: ComposeProject, directory: string): DataItem[] {
  const items = new Map<string, DataItem>()
  for (const { key, kind, name, service } of dataMountsOf(project, directory))
    items.set(key, { key, kind, name, services: [...new Set(items.get(key)?.services).add(service)] })
  return [...items.values()]
}

/** The mounts, configs and secrets of a service whose source is on the user's machine. */
export function projectMountsOf(project: ComposeProject, directory: string, service: string): ProjectMount[] {
  const all = mountsOf(project, directory)
  const paths = new Map<string, boolean>()
  for (const mount of all.filter((mount) => mount.service === service)) {
    const { kind, name, source = '' } = mount
    if (kind === 'project') paths.set(name, isData(mount, all))
    else if (project.parentPaths?.includes(source) && !isData(mount, all))
      paths.set(posix.relative(directory, source), false)
  }
  const isSecret = (path: string): boolean =>
    all.some((mount) => mount.isSecret && mount.service === service && mount.name === path)
  return [...paths].map(([path, isData]) => ({ path, isData, ...(isSecret(path) && { isSecret: true }) }))
}

/**
 * The value for `ComposeProject.parentPaths`. Compose normally prints `../shared.conf` like a path of the host.
 * @param unresolved the output of `docker compose config --no-path-resolution`
 */
export function parentPathsOf(unresolved: ComposeProject, directory: string): string[] {
  return Object.values(unresolved.services)
    .flatMap(({ volumes }) => volumes ?? [])
    .flatMap(({ type, source = '' }) =>
      type === 'bind' && posix.normalize(source).startsWith('..') ? [posix.resolve(directory, source)] : [],
    )
}

export function dataMountsOf(project: ComposeProject, directory: string): Mount[] {
  return mountsOf(project, directory).filter((mount, _, all) => isData(mount, all))
}

/** The data that belongs to one host. Needs `ComposeProject.sharedData`. */
export function localMountsOf(project: ComposeProject, directory: string): Mount[] {
  return dataMountsOf(project, directory).filter(({ key }) => !project.sharedData?.includes(key))
}

/** Whether both mounts are of one volume, or one mount sees what is written through the other. */
export function sharesData(a: Mount, b: Mount): boolean {
  if (a.source === undefined || b.source === undefined) return a.kind === 'volume' && a.key === b.key
  return (a.isWritable || b.isWritable) && (contains(a.source, b.source) || contains(b.source, a.source))
}

const isData = (mount: Mount, all: Mount[]): boolean => all.some((other) => sharesData(mount, other))

export const contains = (parent: string, path: string): boolean => !/^\.\.(\/|$)/.test(posix.relative(parent, path))

/** Without the system paths. */
export function mountsOf(project: ComposeProject, directory: string): Mount[] {
  const mounts: Mount[] = []
  for (const [service, { volumes, configs, secrets }] of Object.entries(project.services)) {
    const add = (kind: Mount['kind'], name: string, source: string | undefined, isWritable: boolean) =>
      mounts.push({ key: `${kind}:${name}`, kind, name, service, source, isWritable })
    const addPath = (path: string, isWritable: boolean, mayBeInProject: boolean) => {
      const source = posix.resolve(directory, path)
      if (mayBeInProject && contains(directory, source))
        add('project', posix.relative(directory, source) || '.', source, isWritable)
      else if (!isNeverData(source)) add('path', source, source, isWritable)
    }
    for (const { type, source, read_only } of volumes ?? []) {
      if (!source) continue
      if (type === 'bind') addPath(source, !read_only, true)
      if (type !== 'volume') continue
      const { name = `${project.name}_${source}`, driver_opts: options } = project.volumes?.[source] ?? {}
      add('volume', name, undefined, !read_only)
      if (options?.device && /\br?bind\b/.test(options.o ?? '')) addPath(options.device, !read_only, false)
    }
    const files = [
      ...(configs ?? []).map(({ source }) => project.configs?.[source]?.file),
      ...(secrets ?? []).map(({ source }) => project.secrets?.[source]?.file),
    ]
    for (const file of files.filter((file) => file !== undefined)) {
      const source = posix.resolve(directory, file)
      const name = posix.relative(directory, source) || '.'
      // The copy of a file outside of the project is private, so it overlaps with no path of the host.
      const shared = contains(directory, source) ? source : undefined
      mounts.push({
        key: `project:${name}`,
        kind: 'project',
        name,
        service,
        source: shared,
        isWritable: false,
        isSecret: true,
      })
    }
  }
  return mounts
}
