/** The copies of a project's mounted files on the hosts, and the search for data directories. docs/reference/images-and-files.md has the rules. */

import { stat } from 'node:fs/promises'
import { posix } from 'node:path'
import type { Cluster } from '../../engine/cluster.ts'
import type { Host } from '../../engine/hosts.ts'
import type { Channel } from '../../helper/channel.ts'
import {
  type Conversation,
  createHelper,
  type HelperContainer,
  runHelper,
  tooOld,
} from '../../helper/helper-container.ts'
import { HostDisk } from '../../helper/host-disk.ts'
import type { LocalMount } from '../../helper/local-files.ts'
import type { Owner } from '../../helper/protocol.ts'
import { type HostPath, identityOf, type Request, type TreeName, toBytes } from '../../helper/protocol.ts'
import type { ProjectPlace } from '../../model/host-paths.ts'
import { directoryOf, pathOnHost, projectsDirectory, splitParents } from '../../model/host-paths.ts'
import type { ManifestEntry } from '../../model/moves/move-record.ts'
import type { ProjectMount } from '../../model/placement/project-data.ts'
import { checkoutOf } from './checkout.ts'
import { describeReport, describeTransfer } from './report.ts'
import { type Origin, upload } from './upload.ts'

export interface FileSet extends ProjectPlace {
  /** The project directory on the user's machine. */
  directory: string
  /** The mounts to refresh. */
  mounts: readonly ProjectMount[]
  /** What the project's containers on this host mount. */
  mountsInUse?: readonly ProjectMount[]
  /** ROLLCALL_REMOVE_FILES is set. */
  removesFiles?: boolean | undefined
}

export interface PathFacts {
  exists: boolean
  /** Whether the path is a file, or a directory that is not empty. */
  hasData: boolean
  /** Whether the path is the very same file or directory as on the user's machine, because the plugin runs on this host. */
  isLocal: boolean
}

const examiner: HelperContainer = { name: 'rollcall-examine', Binds: ['/:/host:ro'] }

/** Where a host's manifests describe a mount. Pure. */
export function manifestEntryOf(place: ProjectPlace, mount: ProjectMount): ManifestEntry {
  const directory = directoryOf(place.project)
  const [tree, base] = mount.isData && place.adoptedDirectory ? ['adopted', '/'] : ['project', directory]
  return { file: `${directory}/${tree}-manifest.json`, path: toBytes(posix.relative(base, pathOnHost(place, mount))) }
}

const localMountOf = (place: ProjectPlace, mount: ProjectMount, source: string): LocalMount => ({
  ...mount,
  path: manifestEntryOf(place, mount).path,
  source: toBytes(source),
  isProject: splitParents(mount.path).rest.length === 0,
})

export class ProjectFiles {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Looks at absolute paths of the host. Changes nothing. */
  async examine(host: Host, paths: readonly string[]): Promise<PathFacts[]> {
    if (paths.length === 0) return []
    return run(host, examiner, (channel) => examine(channel, 'host', paths, paths))
  }

  /** The paths in an adopted directory that have received files of the project. */
  adoptedPaths(host: Host, project: string): Promise<string[]> {
    return run(host, examiner, async (channel, version) => {
      if (version < 2) return []
      await channel.send({ action: 'list-adopted', project } satisfies Request)
      return channel.receive<string[]>()
    })
  }

  /** Creates a directory and its parents, and flushes them. */
  createDirectory(host: Host, path: string): Promise<void> {
    return run(host, { name: 'rollcall-mkdir', Binds: [`${path}:/project`] }, async (channel, version) => {
      if (version < 2) return
      await channel.send({ action: 'flush' } satisfies Request)
      await channel.receive()
    })
  }

  /** Copies and refreshes the mounts, and lists the changes. Never overwrites or removes what a container wrote. */
  async synchronize(host: Host, files: FileSet): Promise<void> {
    const { project, directory, mounts, mountsInUse = [], removesFiles = false, adoptedDirectory = '' } = files
    if (mounts.length === 0) return
    const treeOf = ({ isData }: ProjectMount): TreeName => (isData && adoptedDirectory ? 'adopted' : 'project')
    const mountsIn = (tree: TreeName, all: readonly ProjectMount[]): LocalMount[] =>
      all
        .filter((mount) => treeOf(mount) === tree)
        .map((mount) => localMountOf(files, mount, posix.resolve(directory, mount.path)))
    const adopted = mounts.filter((mount) => treeOf(mount) === 'adopted')
    const levels = Math.max(0, ...adopted.map(({ path }) => splitParents(path).levels))
    const Source = posix.resolve(adoptedDirectory, '../'.repeat(levels))
    const container = {
      name: `rollcall-files-${project}`,
      Binds: [`${directoryOf(project)}:/project`],
      Mounts: adopted.length === 0 ? [] : [{ Type: 'bind', Source, Target: posix.join('/adopted', Source) }],
    }
    const root = await containerRootOf(host)
    const show = (lines: string[]): void => {
      for (const line of lines) this.#cluster.log(line)
    }
    await run(host, container, async (channel, version) => {
      const refresh = async (tree: TreeName): Promise<void> => {
        const listed = mountsIn(tree, mounts)
        const report = await upload(channel, tree, listed, root, {
          version,
          isPartial: true,
          otherMounts: mountsIn(tree, mountsInUse).map(({ path }) => path),
          checkout: { ...(await checkoutOf(directory, listed, root)), removesFiles },
          onTransfer: (count, bytes) => show(describeTransfer(host.name, count, bytes)),
        })
        show(describeReport(host.name, files, report))
      }
      if (version < 2)
        show([
          `Warning: ${host.name} runs an older Rollcall, so changed files are not listed, get their local owner, and are never removed. Run scripts/upgrade.sh on ${host.name}.`,
        ])
      await refresh('project')
      if (adopted.length === 0) return
      const [facts] = await examine(channel, 'adopted', [adoptedDirectory], [directory])
      if (!facts?.isLocal) await refresh('adopted')
    })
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
    }
    try {
      const places = await disk.call(
        'places',
        mounts.map(({ source }) => source),
      )
      const copies = mounts.map((mount, at) =>
        localMountOf({ project, adoptedDirectory: undefined }, { ...mount, isData: false }, places[at]?.path as string),
      )
      const root = await containerRootOf(to)
      const container = { name: `rollcall-files-${project}`, Binds: [`${directoryOf(project)}:/project`] }
      await run(to, container, (channel, version) =>
        upload(channel, 'project', copies, root, { version, origin, isPartial: true }),
      )
    } finally {
      await disk.close()
    }
  }

  /** Removes the copies of the project's files, including its secrets. Keeps data, and the mounts that are in use. */
  async cleanUp(host: Host, project: string, mountsInUse: readonly ProjectMount[] = []): Promise<void> {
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
    await runHelper(host, id, async (channel, version) => {
      const otherMounts = mountsInUse.map(
        (mount) => manifestEntryOf({ project, adoptedDirectory: undefined }, mount).path,
      )
      await upload(channel, 'project', [], root, { version, otherMounts })
      await channel.send({ action: 'remove-if-empty', project } satisfies Request)
      await channel.receive()
    })
  }
}

async function run<T>(host: Host, container: HelperContainer, converse: Conversation<T>): Promise<T> {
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
  const info = await engine.info()
  const isRemapped = info.SecurityOptions?.includes('name=userns')
  const [, uid = 0, gid = 0] = (isRemapped && /\/(\d+)\.(\d+)$/.exec(info.DockerRootDir)) || []
  return { uid: Number(uid), gid: Number(gid) }
}
