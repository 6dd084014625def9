/** The copies of a project's mounted files on the hosts, and the search for data directories. docs/reference/images-and-files.md has the rules. */

import { stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { containerRootOf } from 'rollcall-core/engine/container-root'
import type { Host } from 'rollcall-core/engine/hosts'
import { toBytes } from 'rollcall-core/files/byte-paths'
import type { LocalMount } from 'rollcall-core/files/local-files'
import { ownerOnHost, withParents } from 'rollcall-core/files/local-files'
import { Refusal } from 'rollcall-core/model/errors'
import type { ProjectPlace } from 'rollcall-core/model/host-paths'
import { directoryOf, pathOnHost, projectsDirectory, splitParents } from 'rollcall-core/model/host-paths'
import type { ManifestEntry } from 'rollcall-core/model/moves/move-record'
import type { ProjectMount } from 'rollcall-core/model/placement/project-data'
import type { KeptMount } from 'rollcall-core/model/revision'
import type { NetworkFacts } from 'rollcall-core/model/shared-data'
import type { Channel } from 'rollcall-core/protocol/channel'
import type { LocalEntry } from 'rollcall-core/protocol/file-sync'
import { type HostPath, identityOf, type Request, type TreeName } from 'rollcall-core/protocol/file-sync'
import {
  type Conversation,
  createHelper,
  type HelperContainer,
  runHelper,
} from 'rollcall-core/protocol/helper-container'
import type { Cluster } from '../../engine/cluster.ts'
import { HostDisk } from '../../helper/host-disk.ts'
import { CopyProgress } from '../copy-progress.ts'
import { checkoutOf } from './checkout.ts'
import { FileHelpers } from './file-helpers.ts'
import { describeReport } from './report.ts'
import { hostStampOf } from './stamps.ts'
import type { UploadOptions } from './upload.ts'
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
  network: NetworkFacts
}

interface MountCopyOptions {
  /** A helper of the source host, which stays open. */
  disk?: HostDisk
  /** Also removes the files that the source lacks, as `restore` does. */
  mirror?: { checkout: string; mountsInUse: readonly ProjectMount[] }
}

const longTransfer = { files: 1000, bytes: 20e6 }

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
  readonly helpers = new FileHelpers()
  readonly stampOf = hostStampOf
  readonly #cluster: Cluster
  readonly #progress: CopyProgress

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#progress = new CopyProgress(process.stderr, (line) => cluster.log(line))
  }

  /** Looks at absolute paths of the host. Changes nothing. @param projectDirectory its network mount may be touched */
  async examine(host: Host, paths: readonly string[], projectDirectory?: string): Promise<PathFacts[]> {
    if (paths.length === 0) return []
    return this.converse(host, this.#examiner, (channel) => examine(channel, 'host', paths, paths, projectDirectory))
  }

  /** The paths in an adopted directory that have received files of the project. */
  adoptedPaths(host: Host, project: string): Promise<string[]> {
    return this.converse(host, this.#examiner, async (channel) => {
      await channel.send({ action: 'list-adopted', project } satisfies Request)
      return channel.receive<string[]>()
    })
  }

  /** Creates a directory and its parents, and flushes them. */
  createDirectory(host: Host, path: string): Promise<void> {
    return this.converse(host, { name: 'rollcall-mkdir', Binds: [`${path}:/project`] }, async (channel) => {
      await channel.send({ action: 'flush' } satisfies Request)
      await channel.receive()
    })
  }

  /** Copies and refreshes the mounts, and lists the changes. Never overwrites or removes what a container wrote. @returns the changed local paths */
  async synchronize(host: Host, files: FileSet): Promise<string[]> {
    const { project, directory, mounts, mountsInUse = [], removesFiles = false, adoptedDirectory = '' } = files
    const changed: string[] = []
    if (mounts.length === 0) return changed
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
    await this.converse(host, container, async (channel) => {
      const refresh = async (tree: TreeName): Promise<void> => {
        const listed = mountsIn(tree, mounts)
        const report = await upload(channel, tree, listed, root, {
          isPartial: true,
          otherMounts: mountsIn(tree, mountsInUse).map(({ path }) => path),
          checkout: { ...(await checkoutOf(directory, listed, root)), removesFiles },
          track: this.#tracker(host),
        })
        for (const line of describeReport(host.name, files, report)) this.#cluster.log(line)
        changed.push(...(report.added ?? []), ...(report.updated ?? []), ...(report.removed ?? []))
      }
      await refresh('project')
      if (adopted.length === 0) return
      const [facts] = await examine(channel, 'adopted', [adoptedDirectory], [directory])
      if (!facts?.isLocal) await refresh('adopted')
    })
    return changed
  }

  /**
   * Restores read-only mounts on the host from a revision, and lists the changes.
   * @param checkout the ID of the directory that has deployed the mounts last. Its next `up` then removes what that directory lacks
   */
  async restore(
    host: Host,
    files: Pick<FileSet, 'project' | 'directory' | 'mountsInUse'> & { mounts: readonly KeptMount[]; checkout: string },
    contentOf: (hash: string, size: number) => AsyncIterable<Buffer>,
  ): Promise<void> {
    const { project, directory, mountsInUse = [] } = files
    const place = { project, adoptedDirectory: undefined }
    const kept = files.mounts.filter((mount) => mount.files?.length)
    if (kept.length === 0) return
    const root = await containerRootOf(host)
    const mounts = kept.map(({ files: _, ...mount }) =>
      localMountOf(place, mount, posix.resolve(directory, mount.path)),
    )
    const all = kept.flatMap(({ files = [] }, at) => {
      const { path, source } = mounts[at] as LocalMount
      return files.map(([rest, file]) => ({ path: path + rest, source: source + rest, file }))
    })
    const hashes = new Map(all.map(({ source, file }) => [source, file.content]))
    const entries = new Map<string, LocalEntry>(
      all.map(({ path, file }) => [path, { ...file, ...ownerOnHost(file, root) }]),
    )
    const origin: Origin = {
      listFiles: async () => withParents(entries, mounts, root),
      contentOf: (source, size) => contentOf(hashes.get(source) as string, size),
    }
    const trackedPaths = all.flatMap(({ path, file }) => (file.isTracked ? path : []))
    const container = { name: `rollcall-files-${project}`, Binds: [`${directoryOf(project)}:/project`] }
    const report = await this.converse(host, container, (channel) =>
      upload(channel, 'project', mounts, root, {
        origin,
        isPartial: true,
        track: this.#tracker(host),
        otherMounts: mountsInUse.map((mount) => manifestEntryOf(place, mount).path),
        checkout: { id: files.checkout, removesFiles: true, trackedPaths },
      }),
    )
    for (const line of describeReport(host.name, files, report)) this.#cluster.log(line)
  }

  /** Gives `to` the copies of files that `from` has at each `source`, and keeps its other copies. The caller holds the project's lock. */
  async copyMounts(
    from: Host,
    to: Host,
    project: string,
    mounts: (ProjectMount & { source: string })[],
    { disk: openDisk, mirror }: MountCopyOptions = {},
  ): Promise<void> {
    const place = { project, adoptedDirectory: undefined }
    const scope = mirror && {
      checkout: { id: mirror.checkout, removesFiles: true },
      otherMounts: mirror.mountsInUse.map((mount) => manifestEntryOf(place, mount).path),
    }
    const disk = openDisk ?? HostDisk.of(from, `rollcall-read-${project}`)
    const origin: Origin = {
      listFiles: async (listed, owner) => new Map(await disk.call('list', listed, owner)),
      contentOf: (source, size) => disk.stream('read', source, size),
    }
    try {
      const places = await disk.call(
        'places',
        mounts.map(({ source }) => source),
      )
      const missing = places.find(({ type }) => type === 'missing')
      if (missing)
        throw new Refusal(
          `${missing.path} no longer exists on ${from.name}, so ${to.name} would get an empty directory. Run "docker rollcall compose up -d" in the project's directory, and then run this command again.`,
        )
      const copies = mounts.map((mount, at) =>
        localMountOf(place, { ...mount, isData: false }, places[at]?.path as string),
      )
      const root = await containerRootOf(to)
      const container = { name: `rollcall-files-${project}`, Binds: [`${directoryOf(project)}:/project`] }
      await this.converse(to, container, (channel) =>
        upload(channel, 'project', copies, root, {
          ...scope,
          origin,
          isPartial: true,
          track: this.#tracker(to),
        }),
      )
    } finally {
      if (disk !== openDisk) await disk.close()
    }
  }

  /** Removes the copies of the project's files, including its secrets. Keeps data, and the mounts that are in use. */
  async cleanUp(host: Host, project: string, mountsInUse: readonly ProjectMount[] = []): Promise<void> {
    await this.helpers.close(host, `rollcall-files-${project}`)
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
      const otherMounts = mountsInUse.map(
        (mount) => manifestEntryOf({ project, adoptedDirectory: undefined }, mount).path,
      )
      await upload(channel, 'project', [], root, { otherMounts })
      await channel.send({ action: 'remove-if-empty', project } satisfies Request)
      await channel.receive()
    })
  }

  /** Runs one conversation with the host's side of `protocol/file-sync.ts`. */
  converse<T>(host: Host, container: HelperContainer, conversation: Conversation<T>): Promise<T> {
    return this.helpers.converse(host, container, conversation)
  }

  get #examiner(): HelperContainer {
    const [project] = this.helpers.lockedProjects
    return { name: project ? `rollcall-examine-${project}` : 'rollcall-examine', Binds: ['/:/host:ro'] }
  }

  #tracker(host: Host): NonNullable<UploadOptions['track']> {
    return (count, bytes, send) =>
      count >= longTransfer.files || bytes >= longTransfer.bytes
        ? this.#progress.track(`${count === 1 ? '1 file' : `${count} files`} to ${host.name}`, bytes, send)
        : send()
  }
}

async function examine(
  channel: Channel,
  root: 'host' | 'adopted',
  paths: readonly string[],
  localPaths: readonly string[],
  projectDirectory?: string,
): Promise<PathFacts[]> {
  await channel.send({ action: 'examine', root, paths, projectDirectory } satisfies Request)
  const facts = (await channel.receive<HostPath[]>()).map(async ({ identity, ...rest }, at) => {
    // A path on a network mount has no identity, and this machine may be that host.
    if (identity === undefined) return { ...rest, isLocal: false }
    const local = await stat(localPaths[at] ?? '', { bigint: true }).then(identityOf, () => undefined)
    return { ...rest, isLocal: local === identity }
  })
  return Promise.all(facts)
}
