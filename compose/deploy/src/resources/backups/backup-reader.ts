/** Reads the files of one backup through one host, from any copy of that backup. Needs no quorum. */
import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { migratedContainers } from 'rollcall-core/migrations/backed-up-containers'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import type { BackupSource } from 'rollcall-core/model/backups/recovery-plan'
import { storedJson } from 'rollcall-core/model/stored-json'
import type { PathSearch } from 'rollcall-recovery/restic/path-search'
import type { SnapshotEntry } from 'rollcall-recovery/restic/restic'
import * as z from 'zod/mini'
import type { Cluster } from '../../engine/cluster.ts'
import { partsOf, type StoredMount, type StoredPart, storedMountsOf } from '../../model/backups/stored-mounts.ts'
import { withAnyCopy } from './backup-list.ts'
import type { RecoveryHosts } from './recovery-hosts.ts'

export interface FoundEntry {
  /** Leads from the wanted path to the entry: '' or the path of an inner mount, with a leading slash. */
  position: string
  entry: SnapshotEntry
}

/** `path` is the wanted path without symbolic links. */
export type PathLookup =
  | { result: 'found'; path: string; entries: FoundEntry[] }
  /** `directory` is the last directory on the way. `nearby` has some of its `count` entries. */
  | { result: 'missing'; path: string; directory: string; nearby: string[]; count: number }
  | { result: 'unmounted' | 'loop'; path: string }

const linksMax = 8
const containersSchema = z.object({
  containers: z.array(z.object({ summary: z.object({}), details: z.object({ HostConfig: z.object({}) }) })),
})

export class BackupReader {
  readonly backup: Backup
  readonly #cluster: Cluster
  readonly #recovery: RecoveryHosts
  readonly #host: Host
  #mounts: Promise<StoredMount[]> | undefined

  /** @param hosts not empty. A host with a copy is preferred */
  constructor(cluster: Cluster, recovery: RecoveryHosts, backup: Backup, hosts: readonly Host[]) {
    this.backup = backup
    this.#cluster = cluster
    this.#recovery = recovery
    this.#host = hosts.find(({ name }) => backup.copies.some(({ place }) => place === name)) ?? (hosts[0] as Host)
  }

  mounts(): Promise<StoredMount[]> {
    this.#mounts ??= this.#readMounts()
    return this.#mounts
  }

  /** Follows symbolic links as the container would, also from one mount into another. @param path in the container */
  async lookUp(path: string, linkCount = 0): Promise<PathLookup> {
    if (linkCount > linksMax) return { result: 'loop', path }
    const entries: FoundEntry[] = []
    let miss: PathLookup = { result: 'unmounted', path }
    for (const part of partsOf(await this.mounts(), path)) {
      const search = await this.#find(part)
      const position = posix.resolve('/', posix.relative(path, part.target + part.inside)).replace(/^\/$/, '')
      if (search.result === 'found') entries.push({ position, entry: search.entry })
      // The search may have ended before it has reached the source of the mount.
      else if (part.inside === '' || search.rest.length > part.inside.length) continue
      else {
        const reached = path.slice(0, path.length - search.rest.length)
        if (search.result === 'link')
          return this.lookUp(posix.resolve(posix.dirname(reached), search.target + search.rest), linkCount + 1)
        miss = { result: 'missing', path, directory: reached, nearby: search.nearby, count: search.count }
      }
    }
    return entries.length > 0 ? { result: 'found', path, entries } : miss
  }

  /**
   * Repeats `receive` with another copy after a failure.
   * @param path of an entry. Undefined for the whole snapshot
   * @param receive gets the content of a file, or else a tar archive
   */
  async transfer(path: string | undefined, receive: (chunks: AsyncIterable<Buffer>) => Promise<void>): Promise<void> {
    const client = await this.#recovery.clientOf(this.#host)
    await this.#read((source, id) =>
      receive(
        path === undefined
          ? client.stream('archive', source, this.backup, id)
          : client.stream('archivePath', source, this.backup, id, path),
      ).catch(async (error) => {
        await client.close()
        throw error
      }),
    )
  }

  async #readMounts(): Promise<StoredMount[]> {
    if (this.backup.counter === undefined) return storedMountsOf(this.backup, [])
    const text = await this.#read((source, id) =>
      this.#recovery.call(this.#host, 'readContainers', source, this.backup, id),
    )
    const { containers } = migratedContainers(
      storedJson(text, containersSchema, "the backup's list of containers", 'Choose another backup with --at'),
    )
    return storedMountsOf(this.backup, containers)
  }

  #find({ name, subpath, inside }: StoredPart): Promise<PathSearch> {
    return this.#read((source, id) =>
      this.#recovery.call(this.#host, 'findPath', source, this.backup, id, name, subpath + inside),
    )
  }

  #read<T>(read: (source: BackupSource, id: string) => Promise<T>): Promise<T> {
    return withAnyCopy(this.#cluster, this.#recovery, this.#host, this.backup, (source, { snapshot }) =>
      read(source, snapshot.id),
    )
  }
}
