/**
 * Checks the record's adopted directories against the hosts. Containers mount these directories and root writes to them, so a token that
 * can change the record must not choose them. A container of the project confirms its directory, and leaves a marker when it is removed.
 */

import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { Refusal } from 'rollcall-core/model/errors'
import { projectsDirectory } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels, mountsLabel } from 'rollcall-core/model/labels'
import type { ProjectMount } from 'rollcall-core/model/placement/project-data'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from './project-state.ts'

export class Adoptions {
  readonly #resources: Resources
  readonly #state: ProjectState
  /** The confirmed directories that may have no marker yet, by host. */
  readonly #confirmed: Map<string, string>

  constructor(resources: Resources, state: ProjectState) {
    this.#resources = resources
    this.#state = state
    this.#confirmed = new Map(
      Object.entries(state.record.adoptedDirectories).filter(([host, directory]) => this.#isInUse(host, directory)),
    )
  }

  /**
   * @param localDirectory the user's own project directory, which needs no confirmation
   * @throws Refusal if only the record names the host's adopted directory
   */
  async verify(host: Host, localDirectory?: string, mounts: readonly ProjectMount[] = []): Promise<void> {
    const { name, record } = this.#state
    const directory = record.adoptedDirectories[host.name]
    if (directory === undefined || this.#confirmed.get(host.name) === directory) return
    if (directory !== localDirectory && !(await this.#isConfirmedByHost(host, directory, mounts))) {
      throw new Refusal(
        `the record of project ${name} says that its data is in ${JSON.stringify(directory)} on ${host.name}, but nothing on that host confirms this. ` +
          `If the directory is right, run as root on ${host.name}: mkdir -p ${this.#markerOf(directory)}. ` +
          `Otherwise, run: registry kv delete rollcall/deploy/projects/${name}`,
      )
    }
    this.#confirmed.set(host.name, directory)
  }

  /** Call at the end of a deployment. */
  async leaveMarker(host: Host): Promise<void> {
    const directory = this.#confirmed.get(host.name)
    if (directory === undefined || directory !== this.#state.record.adoptedDirectories[host.name]) return
    if (!this.#isInUse(host.name, directory))
      await this.#resources.files.createDirectory(host, this.#markerOf(directory))
  }

  /** A deployment that did not reach its end has left no marker, but the manifest names the paths that have received files. */
  async #isConfirmedByHost(host: Host, directory: string, mounts: readonly ProjectMount[]): Promise<boolean> {
    const { files } = this.#resources
    if (this.#isInUse(host.name, directory)) return true
    const [marker] = await files.examine(host, [this.#markerOf(directory)])
    if (marker?.exists) return true
    const paths = mounts.length === 0 ? [] : await files.adoptedPaths(host, this.#state.name)
    return mounts.some(({ path }) => paths.includes(posix.resolve(directory, path)))
  }

  #isInUse(host: string, directory: string): boolean {
    return this.#state.containers.some(({ host: name, container: { Labels, Mounts } }) => {
      if (name !== host) return false
      if (!(mountsLabel in Labels)) return composeIdentity(Labels)?.directory === directory
      const paths = mountsInLabels(Labels).flatMap(({ path, isData }) => (isData ? posix.resolve(directory, path) : []))
      return paths.length > 0 && paths.every((path) => Mounts?.some(({ Source }) => Source === path))
    })
  }

  #markerOf(directory: string): string {
    const hash = createHash('sha256').update(`${this.#state.name} ${directory}`).digest('hex')
    return `${projectsDirectory}/.adopted/${hash.slice(0, 32)}`
  }
}
