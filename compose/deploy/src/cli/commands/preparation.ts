/**
 * Brings the files and built images of a command's services to their hosts. This waits for Compose's first change to a container, so
 * that an invalid project or a failed build changes no file, and no service is down while an image is copied.
 */
import { type FSWatcher, watch } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { during } from 'rollcall-core/engine/activities'
import type { Host } from 'rollcall-core/engine/hosts'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { messageOf } from 'rollcall-core/model/errors'
import { composeIdentity, mountsLabel } from 'rollcall-core/model/labels'
import { type ProjectMount, projectMountsOf } from 'rollcall-core/model/placement/project-data'
import type { ProjectWithFiles } from '../../operations/projects/deployed-files.ts'
import type { ProxyContext } from '../../proxy/call.ts'
import { localStats } from '../../resources/files/checkout.ts'
import { imagesOfService, plannedHosts } from '../../resources/images/project-images.ts'
import { type ComposeArguments, isSet } from './compose-arguments.ts'
import type { LocalProject } from './local-project.ts'

/** An editor saves a file in several steps. */
const quietPeriod = 300

export class Preparation {
  readonly #context: ProxyContext
  readonly #local: LocalProject
  readonly #parsed: ComposeArguments
  readonly #hosts: Record<string, string[]>
  readonly #watchers: FSWatcher[] = []
  #result: Promise<void> | undefined
  #timer: NodeJS.Timeout | undefined

  /** @param hosts the planned hosts of each service */
  constructor(context: ProxyContext, local: LocalProject, parsed: ComposeArguments, hosts: Record<string, string[]>) {
    this.#context = context
    this.#local = local
    this.#parsed = parsed
    this.#hosts = hosts
  }

  /** Changes nothing. @throws Refusal */
  async check({ files }: ProjectWithFiles): Promise<void> {
    const { directory, services } = this.#local
    await this.#onEachHost(services, (host, names) => files.requireCopyable(host, directory, this.#mountsOf(names)))
  }

  /** Only the first call has an effect. */
  run({ withImages }: { withImages: boolean }): Promise<void> {
    const { project, directory, services } = this.#local
    this.#result ??= this.#context.deployments.change(project.name, async (deployment) => {
      const { files } = deployment
      // A command that stays attached may have begun another deployment.
      await deployment.place(this.#local, services)
      const keepsContainers = this.#parsed.command === 'run' || isSet(this.#parsed, 'no-recreate')
      if (withImages && !keepsContainers)
        await this.#onEachHost(services, (host, names) => this.#provideBuiltImages(host, names))
      const { updates } = deployment.backups
      if (withImages && !keepsContainers) await updates.beforeUp(this.#local)
      const labelsOf = (name: string): Labels[] =>
        deployment.state.containers
          .map(({ container }) => container.Labels)
          .filter((labels) => composeIdentity(labels)?.service === name)
      const refreshed = services.filter(
        (name) => !keepsContainers || (labelsOf(name).length > 0 && files.isDeployedFrom(name, directory)),
      )
      // A container of plain Compose mounts no read-only copies. Its replacement gets them when it is created.
      const mountsOf = (name: string): ProjectMount[] =>
        this.#mountsOf([name]).filter(({ isData }) => isData || labelsOf(name).every((labels) => mountsLabel in labels))
      await this.#onEachHost(refreshed, (host, names) =>
        files.copy(host, this.#local, names.flatMap(mountsOf), { services: names }),
      )
      if (!keepsContainers && refreshed.some((name) => deployment.state.record.services[name]?.hasChanged))
        await updates.beforeChange(this.#local)
      for (const name of refreshed) if (name in deployment.state.record.services) files.noteDirectory(name, directory)
    })
    return this.#result
  }

  /** Copies each edit of a read-only mount until `close` is called. */
  watch(): void {
    const { project, directory, services } = this.#local
    const readOnly = (names: string[]): ProjectMount[] => this.#mountsOf(names).filter(({ isData }) => !isData)
    const warn = (error: unknown): void => this.#context.log(`Warning: cannot copy edited files: ${messageOf(error)}`)
    const copy = ({ files }: ProjectWithFiles): Promise<void> =>
      this.#onEachHost(services, (host, names) => files.copy(host, this.#local, readOnly(names), { again: true }))
    const onEdit = (): void => {
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => this.#context.deployments.change(project.name, copy).catch(warn), quietPeriod)
    }
    for (const source of new Set(readOnly(services).map(({ path }) => resolve(directory, path)))) {
      const stats = localStats(source)
      if (stats === undefined) continue
      const watcher = stats.isDirectory()
        ? watch(source, { recursive: true }, onEdit)
        : watch(dirname(source), (_event, name) => name === basename(source) && onEdit())
      this.#watchers.push(watcher.on('error', warn))
    }
  }

  close(): void {
    clearTimeout(this.#timer)
    for (const watcher of this.#watchers) watcher.close()
  }

  async #provideBuiltImages(host: Host, services: string[]): Promise<void> {
    const { images } = this.#context
    const { project } = this.#local
    const built = services.filter((name) => project.services[name]?.build !== undefined)
    for (const image of new Set(built.flatMap((name) => imagesOfService(project, name)))) {
      const hosts = plannedHosts({ project, hosts: this.#hosts }, image)
      // Compose may use another name. That image reaches the host when its container is created.
      await during(`Providing the image ${image} on ${host.name}`, () =>
        images.provide(host, image, { project: project.name, hosts }),
      ).catch((error) => {
        if (error.status !== 404) throw error
      })
    }
  }

  #mountsOf(services: string[]): ProjectMount[] {
    return services.flatMap((name) => projectMountsOf(this.#local.project, this.#local.directory, name))
  }

  async #onEachHost(services: string[], work: (host: Host, names: string[]) => Promise<void>): Promise<void> {
    const results = this.#context.hosts.all.map((host) =>
      work(
        host,
        services.filter((name) => this.#hosts[name]?.includes(host.name)),
      ),
    )
    // The lock must outlast every copy.
    await Promise.allSettled(results)
    await Promise.all(results)
  }
}
