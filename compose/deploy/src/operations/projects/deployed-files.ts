/** Decides which mounted files one deployment copies to which host, and removes the copies that no container needs any more. */

import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import { contains, type ProjectMount } from 'rollcall-core/model/placement/project-data'
import type { ContainerSpecification, KeptMount } from 'rollcall-core/model/revision'
import { identityOfSpecification } from 'rollcall-core/model/revision'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Completed } from '../../model/completed-step.ts'
import { checkoutIdOf, hasLocalData, localStats } from '../../resources/files/checkout.ts'
import { describeReport } from '../../resources/files/report.ts'
import type { Resources } from '../../resources/resources.ts'
import type { StoredRevision } from '../../resources/revisions/revision-files.ts'
import { type DeployedCopy, findDeployedCopy } from './deployed-copies.ts'
import type { LockedProject } from './locked-project.ts'
import type { ProjectModel } from './project-planner.ts'
import { containersOf } from './project-state.ts'

export type FileSource = Pick<ProjectModel, 'directory' | 'removesFiles'>

/** Each run of a pipeline can be a new checkout. */
const formerCheckoutsMax = 9

const mountKey = ({ path, isData }: ProjectMount): string => `${isData} ${path}`

export type ProjectWithFiles = LockedProject & { files: DeployedFiles }

export class DeployedFiles {
  readonly #resources: Resources
  readonly #deployment: LockedProject
  readonly #onEdit: (service: string) => Promise<void>
  readonly #queues = new SerialQueues()
  /** For each host, the mounts that containers had at the start or that have been copied since, with the directory of the copy. */
  readonly #known = new Map<Host, Map<string, ProjectMount & { copiedFrom?: string }>>()

  /** @param onEdit is called for each service whose read-only files have changed */
  constructor(resources: Resources, deployment: LockedProject, onEdit: (service: string) => Promise<void>) {
    this.#onEdit = onEdit
    this.#resources = resources
    this.#deployment = deployment
    for (const host of resources.hosts.all)
      this.#known.set(host, new Map(this.mountsInUse(host).map((mount) => [mountKey(mount), mount])))
  }

  /** Whether the service was last deployed from this directory, or has never been deployed. */
  isDeployedFrom(service: string, directory: string): boolean {
    const { directory: recorded = directory, checkout } = this.#deployment.state.record.services[service] ?? {}
    return recorded === directory || (checkout !== undefined && checkout === checkoutIdOf(directory))
  }

  /** The mounts that a one-off container must not refresh, because containers from another directory use the host's copy. */
  async deployedFromElsewhere(host: Host, directory: string, mounts: readonly ProjectMount[]): Promise<ProjectMount[]> {
    const { name: project, record } = this.#deployment.state
    const copyOf = (mount: ProjectMount): string =>
      pathOnHost({ project, adoptedDirectory: record.adoptedDirectories[host.name] }, mount)
    const deployed = this.mountsInUse(host, (service) => !this.isDeployedFrom(service, directory)).map(copyOf)
    const same = mounts.filter((mount) => deployed.includes(copyOf(mount)))
    const nested = mounts.filter(
      (mount) => !same.includes(mount) && deployed.some((path) => contains(path, copyOf(mount))),
    )
    const facts = await this.#resources.files.examine(host, nested.map(copyOf))
    return [...same, ...nested.filter((_mount, at) => facts[at]?.exists)]
  }

  /** Spares the host the synchronization of these services' mounts. */
  noteCurrent(host: Host, directory: string, services: readonly string[]): void {
    for (const mount of this.mountsInUse(host, (service) => services.includes(service)))
      this.#known.get(host)?.set(mountKey(mount), { ...mount, copiedFrom: directory })
  }

  noteDirectory(service: string, directory: string): void {
    const record = serviceRecordIn(this.#deployment.state.record, service)
    const checkout = checkoutIdOf(directory)
    const last = record.checkout && record.directory ? [{ id: record.checkout, directory: record.directory }] : []
    const former = [...last, ...(record.formerCheckouts ?? [])].filter(({ id }) => id !== checkout)
    const formerCheckouts = former.length > 0 ? former.slice(0, formerCheckoutsMax) : undefined
    Object.assign(record, { directory, checkout, formerCheckouts })
  }

  /**
   * Warns about each read-only mount that the host would get empty.
   * @throws Refusal if the source is missing, while a container uses that source from elsewhere
   */
  async requireCopyable(host: Host, directory: string, mounts: readonly ProjectMount[]): Promise<void> {
    const { hosts, files } = this.#resources
    const { name: project, containers, record } = this.#deployment.state
    for (const mount of mounts) {
      const source = posix.resolve(directory, mount.path)
      if (mount.isData || hasLocalData(source)) continue
      const copy = pathOnHost({ project, adoptedDirectory: undefined }, mount)
      const uses = containers.flatMap(({ host: name, container }) => {
        // Plain Compose and adopted projects mount the project directory on the host.
        const bases = [composeIdentity(container.Labels)?.directory, record.adoptedDirectories[name]]
        const paths = [copy, ...bases.map((base) => base && posix.resolve(base, mount.path))]
        const path = container.Mounts?.find(({ Source }) => paths.includes(Source))?.Source
        return hosts.all.flatMap((each) => (path && each.name === name ? { host: each, path } : []))
      })
      if (uses.some((use) => use.host === host && use.path === copy)) continue
      const [use] = uses
      const isDeployed = use !== undefined && (await files.examine(use.host, [use.path]))[0]?.hasData
      const location = isDeployed ? ` Its deployed copy is ${use.path} on ${use.host.name}.` : ''
      if (localStats(source))
        this.#deployment.warnEachTime(
          `${source} has no visible files, so its mount on ${host.name} has none either.${location}`,
        )
      else if (!isDeployed)
        this.#deployment.warnEachTime(`${source} does not exist, so its mount is an empty directory.`)
      else
        throw new Refusal(
          `${source} does not exist, so ${host.name} would get an empty directory. Restore the path.${location}`,
        )
    }
  }

  /**
   * Refreshes the host's copies of exactly these mounts, once in each deployment unless `again` is set.
   * @param services the services that are being deployed. The mounts of all other services are protected
   */
  copy(
    host: Host,
    { directory, removesFiles }: FileSource,
    wanted: readonly ProjectMount[],
    { services = [], again = false }: { services?: readonly string[]; again?: boolean } = {},
  ): Promise<void> {
    return this.#queues.run(host, async () => {
      const { state, planner, adoptions } = this.#deployment
      const known = this.#known.get(host) ?? new Map()
      const mounts = wanted.filter((mount) => again || known.get(mountKey(mount))?.copiedFrom !== directory)
      if (mounts.length === 0) return
      state.record.fileHosts = union(state.record.fileHosts, [host.name])
      if (planner.usesDirectoryInPlace(host.name)) state.record.adoptedDirectories[host.name] ??= directory
      const data = mounts.filter(({ isData }) => isData)
      if (data.length > 0) await adoptions.verify(host, directory, data)
      await this.#deployment.save()
      const adoptedDirectory = state.record.adoptedDirectories[host.name]
      const mountsInUse = this.mountsInUse(host, (service) => !services.includes(service))
      const changed = await this.#resources.files.synchronize(host, {
        project: state.name,
        directory,
        mounts,
        mountsInUse,
        removesFiles,
        adoptedDirectory,
      })
      for (const { host: name, container } of containersOf(state)) {
        const sources = mountsInLabels(container.Labels).flatMap(({ path, isData }) =>
          isData ? [] : posix.resolve(directory, path),
        )
        if (name !== host.name || !changed.some((path) => sources.some((source) => contains(source, path)))) continue
        await this.#onEdit(composeIdentity(container.Labels)?.service ?? '')
      }
      if (changed.length > 0) await this.#deployment.save()
      for (const mount of mounts) known.set(mountKey(mount), { ...mount, copiedFrom: directory })
    })
  }

  /** Changes nothing. @throws Refusal if neither the revision nor a reachable host has the files of a mount */
  async requireRestorable(host: Host, { revision }: Pick<StoredRevision, 'revision'>): Promise<void> {
    await this.#copiesFor(host, revision.service, revision.mounts)
  }

  /** Restores these mounts on the host from a revision. A mount without files gets the deployed files. @throws Refusal as `requireRestorable` */
  restore(
    host: Host,
    { revision, host: source }: Pick<StoredRevision, 'revision' | 'host'>,
    mounts: readonly KeptMount[],
  ): Promise<void> {
    return this.#queues.run(host, async () => {
      if (mounts.length === 0) return
      const { state, revisionFiles } = this.#deployment
      const { service, project, containers } = revision
      const { directory } = identityOfSpecification(containers[0] as ContainerSpecification)
      const copies = await this.#copiesFor(host, service, mounts)
      state.record.fileHosts = union(state.record.fileHosts, [host.name])
      await this.#deployment.save()
      await this.#deployment.confirmLock()
      const checkout = state.record.services[service]?.checkout ?? ''
      const mountsInUse = this.mountsInUse(host, (other) => other !== service)
      for (const [from, own] of Map.groupBy(copies, (copy) => copy.host))
        await this.#resources.files.copyMounts(
          from,
          host,
          project,
          own.map(({ mount, source }) => ({ ...mount, source })),
          {
            disk: revisionFiles.diskOf(from),
            mirror: { checkout, mountsInUse },
          },
        )
      await this.#resources.files.restore(host, { project, directory, mounts, mountsInUse, checkout }, (hash, size) =>
        revisionFiles.contents(source, [[hash, size]]),
      )
      const known = this.#known.get(host)
      for (const mount of mounts)
        if (!known?.has(mountKey(mount))) known?.set(mountKey(mount), { ...mount, copiedFrom: directory })
    })
  }

  async removeUnused(host: Host, _after: Completed<'observation'>): Promise<void> {
    const { record, name } = this.#deployment.state
    if (record.move || record.restore || !record.fileHosts.includes(host.name)) return
    const mounts = [...this.mountsInUse(host), ...this.#standbyMounts(host)]
    const unused = [...(this.#known.get(host)?.values() ?? [])].filter(
      ({ path }) => !mounts.some((mount) => mount.path === path),
    )
    if (mounts.length === 0 || unused.length > 0) await this.#resources.files.cleanUp(host, name, mounts)
    // Only relative paths are shown, so any directory of the project serves.
    const directory = Object.values(record.services).find((service) => service.directory)?.directory
    if (directory !== undefined) {
      const paths = (all: ProjectMount[]): string[] => all.map(({ path }) => posix.resolve(directory, path))
      const removed = paths(unused.filter(({ isData, copiedFrom }) => !isData && !copiedFrom)).filter(
        (path) => !paths(mounts).some((other) => contains(other, path)),
      )
      for (const line of describeReport(host.name, { directory, mounts: unused }, { removed, skipped: [] }))
        this.#resources.log(line)
    }
    if (mounts.length === 0) record.fileHosts = record.fileHosts.filter((each) => each !== host.name)
  }

  mountsInUse(host: Host, isWanted: (service: string) => boolean = () => true): ProjectMount[] {
    return this.#deployment.state.containers.flatMap((each) =>
      each.host === host.name && isWanted(composeIdentity(each.container.Labels)?.service ?? '')
        ? mountsInLabels(each.container.Labels)
        : [],
    )
  }

  #standbyMounts({ name }: Host): ProjectMount[] {
    const { failovers = {}, scheduledJobs = {} } = this.#deployment.state.record
    return [
      ...Object.values(failovers).filter(({ hosts }) => name in hosts),
      ...Object.values(scheduledJobs).filter(({ hosts }) => hosts.includes(name)),
    ].flatMap(({ mounts }) => mounts)
  }

  /** What the target needs besides the files of the revision. */
  async #copiesFor(
    target: Host,
    service: string,
    mounts: readonly KeptMount[],
  ): Promise<(DeployedCopy & { mount: ProjectMount })[]> {
    const mountsOn = (host: Host): ProjectMount[] => [
      ...(this.#known.get(host)?.values() ?? []),
      ...this.#standbyMounts(host),
    ]
    const copies = []
    for (const mount of mounts.filter(({ files }) => files === undefined)) {
      const copy = await findDeployedCopy(this.#resources, this.#deployment.state, { target, service, mount }, mountsOn)
      if (copy) copies.push({ ...copy, mount })
    }
    return copies
  }
}
