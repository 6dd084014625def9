/** The copies of a project's mounted files on the hosts, and the search for data directories. docs/reference/images-and-files.md has the rules. */
import { stat } from 'node:fs/promises'
import { posix } from 'node:path'
import type { Cluster } from '../engines/cluster.ts'
import type { Host } from '../engines/hosts.ts'
import { PluginError } from '../errors.ts'
import { HostDisk } from '../moves/host-disk.ts'
import type { ManifestEntry } from '../moves/move-record.ts'
import type { ProjectMount } from '../placement/project-data.ts'
import type { Channel } from './channel.ts'
import { createHelper, type HelperContainer, runHelper, tooOld } from './helper-container.ts'
import type { LocalMount, Owner } from './local-files.ts'
import { type HostPath, identityOf, type Request, toBytes } from './protocol.ts'
import { type Origin, upload } from './upload.ts'

export interface FileSet {
  project: string
  /** The project directory on the user's machine. */
  directory: string
  /** Everything that the project's containers on this host mount. */
  mounts: readonly ProjectMount[]
  /** The host's directory in which an adopted project has its data mounts. Without it, the data is below Rollcall's directory. */
  adoptedDirectory: string | undefined
}

export interface PathFacts {
  exists: boolean
  /** Whether the path is a file, or a directory that is not empty. */
  hasData: boolean
  /** Whether the path is the very same file or directory as on the user's machine, because the plugin runs on this host. */
  isLocal: boolean
}

const projectsDirectory = '/var/lib/rollcall-projects'
const shownPathsMax = 5

/** The path on the host that a container mounts instead of the user's path. Pure. */
export function pathOnHost(
  { project, adoptedDirectory }: Pick<FileSet, 'project' | 'adoptedDirectory'>,
  mount: ProjectMount,
): string {
  if (mount.isData && adoptedDirectory) return posix.resolve(adoptedDirectory, mount.path)
  const { levels, rest } = splitPath(mount.path)
  return posix.resolve(directoryOf(project), levels === 0 ? 'files' : `parent-${levels}`, ...rest)
}

/** Where a host's manifests describe a mount. Pure. */
export function manifestEntryOf(
  place: Pick<FileSet, 'project' | 'adoptedDirectory'>,
  mount: ProjectMount,
): ManifestEntry {
  const directory = directoryOf(place.project)
  const [tree, base] = mount.isData && place.adoptedDirectory ? ['adopted', '/'] : ['project', directory]
  return { file: `${directory}/${tree}-manifest.json`, path: toBytes(posix.relative(base, pathOnHost(place, mount))) }
}

/** Separates the leading `..` from the other parts. */
function splitPath(path: string): { levels: number; rest: string[] } {
  const parts = posix.normalize(path).split('/')
  const rest = parts.filter((part) => !['', '.', '..'].includes(part))
  return { levels: parts.filter((part) => part === '..').length, rest }
}

function directoryOf(project: string): string {
  if (/^\w[\w.-]*$/.test(project)) return `${projectsDirectory}/${project}`
  throw new PluginError(400, `invalid project name "${project}": use only letters, digits, hyphens and underscores`)
}

export class ProjectFiles {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Looks at absolute paths of the host. Changes nothing. */
  async examine(host: Host, paths: readonly string[]): Promise<PathFacts[]> {
    if (paths.length === 0) return []
    const container = { name: 'rollcall-examine', Binds: ['/:/host:ro'] }
    return run(host, container, (channel) => examine(channel, 'host', paths, paths))
  }

  /** Copies and refreshes the files, and removes copies that are no longer mounted. Never overwrites or removes what a container wrote. */
  async synchronize(host: Host, files: FileSet): Promise<void> {
    const { project, directory, mounts, adoptedDirectory = '' } = files
    if (mounts.length === 0) return this.cleanUp(host, project)
    const adopted = mounts.filter(({ isData }) => isData && adoptedDirectory)
    const copied = mounts.filter((mount) => !adopted.includes(mount))
    const below = (base: string) => (mount: ProjectMount) => ({
      path: toBytes(posix.relative(base, pathOnHost(files, mount))),
      source: toBytes(posix.resolve(directory, mount.path)),
      isData: mount.isData,
      isProject: splitPath(mount.path).rest.length === 0,
    })
    const levels = Math.max(0, ...adopted.map(({ path }) => splitPath(path).levels))
    const Source = posix.resolve(adoptedDirectory, '../'.repeat(levels))
    const container = {
      name: `rollcall-files-${project}`,
      Binds: [`${directoryOf(project)}:/project`],
      Mounts: adopted.length === 0 ? [] : [{ Type: 'bind', Source, Target: posix.join('/adopted', Source) }],
    }
    const root = await containerRootOf(host)
    const skipped = await run(host, container, async (channel) => {
      const copies: LocalMount[] = copied.map(below(directoryOf(project)))
      const paths = await upload(channel, 'project', copies, root)
      if (adopted.length === 0) return paths
      const [facts] = await examine(channel, 'adopted', [adoptedDirectory], [directory])
      return facts?.isLocal ? paths : [...paths, ...(await upload(channel, 'adopted', adopted.map(below('/')), root))]
    })
    if (skipped.length === 0) return
    const names = skipped.slice(0, shownPathsMax).map((path) => posix.relative(directory, path) || '.')
    const others = skipped.length > names.length ? ` and ${skipped.length - names.length} more` : ''
    this.#cluster.log(
      `Warning: ${host.name} keeps its own version of ${names.join(', ')}${others}, which changed there. ` +
        'To overwrite a file with your local version, use docker rollcall compose cp',
    )
  }

  /** Gives `to` the copies of files that `from` has at each `source`, and keeps its other copies. The caller holds the project's lock. */
  async copyMounts(
    from: Host,
    to: Host,
    project: string,
    mounts: (ProjectMount & { source: string })[],
  ): Promise<void> {
    const disk = HostDisk.of(from, `rollcall-read-${project}`)
    const origin: Origin = {
      listFiles: async (listed, owner) => new Map(await disk.call('list', listed, owner)),
      contentOf: (source, size) => disk.read(source, size),
      isPartial: true,
    }
    try {
      const places = await disk.call(
        'places',
        mounts.map(({ source }) => source),
      )
      const copies = mounts.map((mount, at) => ({
        path: manifestEntryOf({ project, adoptedDirectory: undefined }, mount).path,
        source: toBytes(places[at]?.path as string),
        isData: false,
        isProject: splitPath(mount.path).rest.length === 0,
      }))
      const root = await containerRootOf(to)
      const container = { name: `rollcall-files-${project}`, Binds: [`${directoryOf(project)}:/project`] }
      await run(to, container, (channel) => upload(channel, 'project', copies, root, origin))
    } finally {
      await disk.close()
    }
  }

  /** Removes the copies of the project's files, including its secrets. Keeps data. */
  async cleanUp(host: Host, project: string): Promise<void> {
    // For a project without files, this request fails and remains the only one.
    const id = await createHelper(host, {
      name: `rollcall-files-${project}`,
      Mounts: [
        { Type: 'bind', Source: directoryOf(project), Target: '/project' },
        { Type: 'bind', Source: projectsDirectory, Target: '/projects' },
      ],
    }).catch((error) => {
      if (error.status !== 404 && !/source path does not exist/.test(error.message)) throw error
    })
    if (id === undefined) return
    const root = await containerRootOf(host)
    await runHelper(host, id, async (channel) => {
      await upload(channel, 'project', [], root)
      await channel.send({ action: 'remove-if-empty', project } satisfies Request)
      await channel.receive()
    })
  }
}

async function run<T>(host: Host, container: HelperContainer, converse: (channel: Channel) => Promise<T>): Promise<T> {
  const id = await createHelper(host, container).catch((error) => {
    throw error.status === 404 ? tooOld(host) : error
  })
  return runHelper(host, id, converse)
}

async function examine(
  channel: Channel,
  root: 'host' | 'adopted',
  paths: readonly string[],
  localPaths: readonly string[],
): Promise<PathFacts[]> {
  await channel.send({ action: 'examine', root, paths } satisfies Request)
  const facts = (await channel.receive<HostPath[]>()).map(async ({ identity, ...rest }, at) => {
    const local = await stat(localPaths[at] ?? '', { bigint: true }).then(identityOf, () => undefined)
    return { ...rest, isLocal: local !== undefined && local === identity }
  })
  return Promise.all(facts)
}

/** With userns-remap, Docker names its directory after the user and the group to which it maps root. */
export async function containerRootOf({ engine }: Host): Promise<Owner> {
  const info = await engine.call<{ DockerRootDir: string; SecurityOptions: string[] | null }>('GET', '/info')
  const isRemapped = info.SecurityOptions?.includes('name=userns')
  const [, uid = 0, gid = 0] = (isRemapped && /\/(\d+)\.(\d+)$/.exec(info.DockerRootDir)) || []
  return { uid: Number(uid), gid: Number(gid) }
}
