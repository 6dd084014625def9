/** The volumes and paths that the services of a Compose file mount, by the names that `x-rollcall.data` uses. Pure. */
import { posix } from 'node:path'
import { type DataKind, dataKindOf } from './data-kinds.ts'
import type { DataMode, DataModes } from './data-modes.ts'
import { deviceOf, isSystemPath } from './data-places.ts'
import { databaseAt } from './database-data.ts'
import { union } from './lists.ts'
import type { ComposeProject, ComposeService } from './placement/compose-project.ts'
import { contains, dataMountsOf, mountsOf } from './placement/project-data.ts'

/** One volume or path, with all its uses. A volume with the option `bind` and its device are the same mount. */
export interface DeclaredMount {
  /** As a user writes it: `uploads`, `./cache` or `/mnt/media`. */
  name: string
  /** The names of its volumes, in the Compose file and in Docker. */
  volumeNames: string[]
  /** The absolute path as Compose sees it. */
  path: string | undefined
  /** The values of `DataItem.key`. */
  keys: string[]
  /** `external` is a volume of which only the hosts know the kind. `copied` is a path that `up` copies from the user's machine. */
  kind: DataKind | 'external' | 'copied'
  uses: MountUse[]
}

interface MountUse {
  service: string
  target: string
  isWritable: boolean
  /** The name of the database whose data the service keeps in the mount. */
  database: string | undefined
}

type Entry = NonNullable<ComposeService['volumes']>[number]
type Source = Omit<DeclaredMount, 'keys' | 'uses'>

/** Without anonymous volumes, secrets and configs. @param directory the project directory on the user's machine */
export function declaredMountsOf(project: ComposeProject, directory: string): DeclaredMount[] {
  const dataKeys = dataMountsOf(project, directory).map(({ key }) => key)
  const mounts = new Map<string, DeclaredMount>()
  for (const [service, definition] of Object.entries(project.services))
    for (const entry of definition.volumes ?? []) {
      const keys = keysOf(project, directory, entry)
      const isData = keys.some((key) => dataKeys.includes(key))
      const source = sourceOf(project, directory, entry, isData)
      if (source === undefined) continue
      const identity = source.path ?? `${keys}`
      const mount = mounts.get(identity) ?? { ...source, keys: [], uses: [] }
      const { target, read_only } = entry
      const database = read_only ? undefined : databaseAt(definition, target)
      mount.volumeNames = union(mount.volumeNames, source.volumeNames)
      mount.keys = union(mount.keys, keys)
      mount.uses.push({ service, target, isWritable: !read_only, database })
      mounts.set(identity, mount)
    }
  return [...mounts.values()]
}

export const isWritten = ({ uses }: DeclaredMount): boolean => uses.some(({ isWritable }) => isWritable)

export const modeOfDeclared = (modes: DataModes | undefined, { keys }: DeclaredMount): DataMode | undefined =>
  keys.map((key) => modes?.[key]).find(Boolean)

/** Such as "the volume uploads". */
export const describeMount = ({ name, volumeNames }: DeclaredMount): string =>
  `the ${volumeNames.includes(name) ? 'volume' : 'path'} ${name}`

/** The name as a key of `x-rollcall.data`, with the quotes and escapes that a Compose file needs. */
export function dataKeyText({ name }: Pick<DeclaredMount, 'name'>): string {
  const isPlain = /^(\.\.?\/|[a-z/])[\w./-]*$/i.test(name) && !/^(true|false|null)$/i.test(name)
  return isPlain ? name : `'${name.replace(/[$']/g, '$&$&')}'`
}

const keysOf = (project: ComposeProject, directory: string, entry: Entry): string[] =>
  mountsOf({ ...project, services: { only: { volumes: [entry] } } }, directory).map(({ key }) => key)

function sourceOf(project: ComposeProject, directory: string, entry: Entry, isData: boolean): Source | undefined {
  const { type, source } = entry
  if (!source) return undefined
  if (type === 'volume') return volumeSourceOf(project, directory, source)
  if (type !== 'bind') return undefined
  const path = posix.resolve(directory, source)
  if (contains(directory, path)) {
    const name = `./${posix.relative(directory, path)}`
    return { name, volumeNames: [], path, kind: isData ? 'local' : 'copied' }
  }
  const isCopied = !isData && project.parentPaths?.includes(path)
  return { name: path, volumeNames: [], path, kind: isCopied ? 'copied' : isSystemPath(path) ? 'system-path' : 'local' }
}

function volumeSourceOf(project: ComposeProject, directory: string, name: string): Source {
  const definition = project.volumes?.[name] ?? {}
  const { name: Name = `${project.name}_${name}`, driver = 'local', driver_opts = {}, external } = definition
  const volume = { Name, Driver: driver, Options: driver_opts, Mountpoint: '' }
  const device = deviceOf(volume)
  const path = device && posix.resolve(directory, device)
  const kind = external ? 'external' : dataKindOf({ volume, paths: path ? [path] : [] })
  return { name, volumeNames: [name, Name], path, kind }
}
