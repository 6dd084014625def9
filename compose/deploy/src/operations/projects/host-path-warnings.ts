/** Warns about the paths that a new container mounts from its host, and that Docker would replace with an empty directory. */
import type { Host } from 'rollcall-core/engine/hosts'
import { MountTable } from 'rollcall-core/files/mount-table'
import { isSystemPath } from 'rollcall-core/model/data-places'
import { listOf, union } from 'rollcall-core/model/lists'
import { mountsOf } from 'rollcall-core/model/placement/project-data'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import { hasLocalData, localStats } from '../../resources/files/checkout.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectModel } from './project-planner.ts'

export interface MountedPath {
  name: string
  isWritable: boolean
}

export class HostPathWarnings {
  readonly #resources: Resources
  readonly #queues = new SerialQueues()
  /** By `HOST PATH`. Undefined if the host could not be examined. */
  readonly #hasData = new Map<string, boolean | undefined>()

  constructor(resources: Resources) {
    this.#resources = resources
  }

  async of(
    host: Host,
    { project, directory }: ProjectModel,
    service: string,
    paths: readonly MountedPath[],
  ): Promise<string[]> {
    const warnings: string[] = []
    for (const { name: path, isWritable } of paths.filter(needsContent)) {
      const all = mountsOf(project, directory).flatMap((each) =>
        each.kind === 'path' && needsContent(each) ? each.name : [],
      )
      if ((await this.#examine(host, path, all)) !== false) continue
      const hosts = await this.#resources.hosts.reachable()
      const found = await Promise.all(hosts.map((each) => this.#examine(each, path, all)))
      const names = listOf(hosts.flatMap(({ name }, at) => (found[at] ? name : [])))
      if (names && !isWritable)
        warnings.push(
          `${service} mounts ${path}, which is on ${names}, but missing or empty on ${host.name}. Copy the path to ${host.name}, or set the label rollcall.host.`,
        )
      else if (!names && hasLocalFiles(path))
        warnings.push(
          `${service} mounts ${path}, which is on this machine, but on no reachable host, so the mount is an empty directory. Copy the path to ${host.name}, or move the files into the project directory.`,
        )
    }
    return warnings
  }

  /** Each examination starts a container, so the first one includes the paths of all services. */
  #examine(host: Host, path: string, all: string[]): Promise<boolean | undefined> {
    return this.#queues.run(host, async () => {
      if (!this.#hasData.has(`${host.name} ${path}`)) {
        const paths = union([path], all)
        // A host needs no helper image to mount its own paths.
        const facts = await this.#resources.files.examine(host, paths).catch(() => [])
        for (const [at, each] of paths.entries()) this.#hasData.set(`${host.name} ${each}`, facts[at]?.hasData)
      }
      return this.#hasData.get(`${host.name} ${path}`)
    })
  }
}

/** New data normally starts empty. */
const needsContent = ({ name, isWritable }: MountedPath): boolean =>
  !isWritable || (!isSystemPath(name) && hasLocalFiles(name))

function hasLocalFiles(path: string): boolean {
  // This machine may be a host, or may mount the same share.
  const table = process.platform === 'linux' ? new MountTable('') : undefined
  if (table?.isOnNetwork(path)) return false
  const stats = localStats(path)
  return stats !== undefined && (stats.isFile() || (stats.isDirectory() && hasLocalData(path)))
}
