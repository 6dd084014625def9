/** Finds the hosts that have the paths which containers mount from their host. Docker would replace a missing path with an empty directory. */
import type { Host } from 'rollcall-core/engine/hosts'
import { MountTable } from 'rollcall-core/files/mount-table'
import { isSystemPath } from 'rollcall-core/model/data-places'
import { listOf, union } from 'rollcall-core/model/lists'
import { hostState, usesHardware } from 'rollcall-core/model/placement/drained-hosts'
import type { HostFiles, PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { hostBoundPortsOf } from 'rollcall-core/model/placement/ports'
import { dataMountsOf, mountsOf } from 'rollcall-core/model/placement/project-data'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import { hasLocalData, localStats } from '../../resources/files/checkout.ts'
import type { Resources } from '../../resources/resources.ts'
import { containersOf, type ProjectState } from './project-state.ts'

type Project = Pick<PlacementInput, 'project' | 'directory'>

export interface MountedPath {
  name: string
  isWritable: boolean
}

export class HostPathSurvey {
  readonly #resources: Resources
  readonly #state: ProjectState
  readonly #queues = new SerialQueues()
  /** By `HOST PATH`. Undefined if the host could not be examined. */
  readonly #hasData = new Map<string, boolean | undefined>()

  constructor(resources: Resources, state: ProjectState) {
    this.#resources = resources
    this.#state = state
  }

  /** The read-only paths of these services that some host has and another host lacks. Asks no host if there is only one. */
  async unevenFiles(model: Project, services: readonly string[]): Promise<HostFiles[]> {
    const { hosts } = this.#resources
    const mounts = this.#readOnlyMounts(model).filter(({ service }) => services.includes(service))
    if (mounts.length === 0 || hosts.all.length < 2) return []
    const all = union(mounts.map(({ path }) => path))
    const reachable = await hosts.reachable()
    const uneven: HostFiles[] = []
    for (const { service, path } of mounts) {
      const found = await Promise.all(reachable.map((host) => this.#examine(host, path, all)))
      const lackingHosts = reachable.flatMap(({ name }, at) => (found[at] === false ? name : []))
      if (found.includes(true) && lackingHosts.length > 0)
        uneven.push({
          service,
          path,
          lackingHosts,
          formerHosts: this.#formerHostsOf(service, path),
          mayStay: belongsToItsHosts(model, service),
        })
    }
    return uneven
  }

  /** For a container that is about to be created. */
  async warningsFor(
    host: Host,
    { project, directory }: Project,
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
          `${service} mounts ${path}, which is on ${names}, but missing or empty on ${host.name}. Copy the path to ${host.name}.`,
        )
      else if (!names && hasLocalFiles(path))
        warnings.push(
          `${service} mounts ${path}, which is on this machine, but on no reachable host, so the mount is an empty directory. Copy the path to ${host.name}, or move the files into the project directory.`,
        )
    }
    return warnings
  }

  /** Leaves out data, the files that `up` copies, and the paths whose content differs from host to host, such as logs. */
  #readOnlyMounts({ project, directory }: Project): { service: string; path: string }[] {
    const ignored = [...dataMountsOf(project, directory).map(({ key }) => key), ...(project.sharedData ?? [])]
    // A model that was rebuilt from containers lacks `parentPaths`, but those containers mount the copies.
    const isCopied = (service: string, path: string): boolean =>
      project.isFromContainers
        ? containersOf(this.#state, service).length > 0 && this.#formerHostsOf(service, path).length === 0
        : project.parentPaths?.includes(path) === true
    return mountsOf(project, directory)
      .filter(({ kind, key, name }) => kind === 'path' && !ignored.includes(key) && !hostState.test(name))
      .flatMap(({ service, name: path }) => (isCopied(service, path) ? [] : { service, path }))
  }

  /** After `down`, the record tells only where the service ran. */
  #formerHostsOf(service: string, path: string): string[] {
    const containers = containersOf(this.#state, service)
    if (containers.length === 0) return Object.values(this.#state.record.services[service]?.replicas ?? {})
    return containers.flatMap(({ host, container }) =>
      container.Mounts?.some(({ Source }) => Source === path) ? host : [],
    )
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

/** Whether a move to another host would cut off clients, or change what the service does. */
function belongsToItsHosts({ project }: Project, name: string): boolean {
  const service = project.services[name]
  return service?.deploy?.mode === 'global' || usesHardware(service) || hostBoundPortsOf(service, name).length > 0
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
