/** The containers and volumes of all reachable hosts, without those that belong to Rollcall itself. */

import type { Host, Hosts } from 'rollcall-core/engine/hosts'
import type { ContainerSummary, Labels, Volume } from 'rollcall-core/model/docker-shapes'
import { projectLabel } from 'rollcall-core/model/labels'

export interface Located<T> {
  host: Host
  value: T
}

const ownImage = /^rollcall\/(registry|registrator|network|entry)(:|$)/
/** Set by the installer on the DNS standby, the file server and Traefik, and by the plugin on its temporary containers. */
const ownLabels = ['rollcall.former', 'rollcall.files', 'rollcall.settings', 'rollcall.helper']

export class Inventory {
  readonly #hosts: Hosts
  /** For each host, the names of the Compose projects in which Rollcall runs. Users can choose the name. */
  readonly #ownProjects = new Map<Host, Promise<string[]>>()

  constructor(hosts: Hosts) {
    this.#hosts = hosts
  }

  /** Spares a request. @param lists all containers of some hosts */
  noteContainers(lists: readonly Located<ContainerSummary[]>[]): void {
    for (const { host, value } of lists) this.#ownProjects.set(host, Promise.resolve(ownProjectsIn(value)))
  }

  /** Begins to read what each list needs. */
  async prepare(): Promise<void> {
    for (const host of await this.#hosts.reachable()) void this.#ownProjectsOf(host)
  }

  /** @param query with its `?` */
  async containers(query = '?all=1'): Promise<Located<ContainerSummary>[]> {
    const lists = await this.#hosts.collect<ContainerSummary[]>(`/containers/json${query}`)
    return this.#withoutOwn(lists)
  }

  async volumes(query = ''): Promise<{ found: Located<Volume>[]; warnings: string[] }> {
    const lists = await this.#hosts.collect<{ Volumes: Volume[] | null; Warnings?: string[] | null }>(
      `/volumes${query}`,
    )
    return {
      found: await this.#withoutOwn(lists.map(({ host, value }) => ({ host, value: value.Volumes ?? [] }))),
      warnings: lists.flatMap(({ host, value }) => value.Warnings?.map((warning) => `${host.name}: ${warning}`) ?? []),
    }
  }

  /** Whether a container, volume or network of this host belongs to Rollcall. */
  async isOwn(host: Host, { Labels, Image = '' }: { Labels?: Labels | null; Image?: string }): Promise<boolean> {
    if (ownImage.test(Image) || ownLabels.some((label) => Labels?.[label] !== undefined)) return true
    const project = Labels?.[projectLabel]
    return project !== undefined && (await this.#ownProjectsOf(host)).includes(project)
  }

  async #withoutOwn<T extends Volume | ContainerSummary>(lists: Located<T[]>[]): Promise<Located<T>[]> {
    const filtered = lists.map(async ({ host, value: list }) => {
      const kept: Located<T>[] = []
      for (const value of list) if (!(await this.isOwn(host, value))) kept.push({ host, value })
      return kept
    })
    return (await Promise.all(filtered)).flat()
  }

  #ownProjectsOf(host: Host): Promise<string[]> {
    const read = async (): Promise<string[]> =>
      ownProjectsIn(await host.engine.containers.list({ label: ['com.docker.compose.service=registry'] }))
    const projects = this.#ownProjects.get(host) ?? read()
    this.#ownProjects.set(host, projects)
    projects.catch(() => this.#ownProjects.delete(host))
    return projects
  }
}

const ownProjectsIn = (containers: readonly ContainerSummary[]): string[] =>
  containers
    .filter(({ Labels }) => Labels['com.docker.compose.service'] === 'registry')
    // A container lists its image by ID once the name has moved to a newer image.
    .filter(({ Image, Labels }) => ownImage.test(Image) || Labels['rollcall.sources'] !== undefined)
    .map(({ Labels }) => Labels[projectLabel] ?? '')
